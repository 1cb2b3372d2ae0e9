-- The arguments that the functions of 2_log/push pass to each other. 2_log/push/request.sql builds them.
--
-- The messages are in none of these rows, because PostgreSQL copies a row with all of its arrays on each call. That would make a
-- push of 100 messages 7% more expensive. They follow the row as six parallel arrays, the *items*, always in this order: payloads,
-- ids, keys, trace ids, producer subs and headers. All but the first can be NULL.

-- Where the items of a push go, and how they are stored. Each array has an element for each group of consecutive items.
CREATE OR REPLACE VIEW queen._push_request AS
SELECT
    NULL::uuid AS tenant_id,
    NULL::text[] AS queues,
    NULL::text[] AS partitions,
    NULL::integer[] AS counts,     -- of items
    NULL::bigint[] AS nonces,      -- the random part of the message ids, which is drawn where it is missing
    NULL::boolean[] AS sealed,     -- whether a server has encrypted the payloads; where it is missing, their shape decides
    NULL::boolean AS skip_locked,  -- report a group as busy instead of waiting for a lock
    -- Only those who call _push_groups directly change the following.
    NULL::boolean AS deduplicates, -- false if the items were accepted earlier, as those of a restore or a feed were
    NULL::boolean AS of_timers,    -- the items are timers that have become due
    NULL::boolean[] AS is_spread,  -- the group is one of the parts into which _spread has divided another
    NULL::boolean[] AS is_chosen   -- Regent has chosen the partition, so the group's ids count for Default
WHERE false;

-- How _append_groups stores its items.
CREATE OR REPLACE VIEW queen._append_options AS
SELECT
    NULL::boolean AS deduplicates,
    NULL::uuid[] AS message_ids,      -- by item, instead of generated ones; they end in 20 zero bits, and exclude deduplication
    NULL::bigint[] AS max_times,      -- by item, the max_time of a segment that begins with it
    NULL::queen._own_id[] AS own_ids, -- the ids that need a row in job_ids
    NULL::boolean AS skip_locked      -- do not wait for a transaction that has one of own_ids
WHERE false;

-- What only a server passes to _append_one.
CREATE OR REPLACE VIEW queen._server_arguments AS
SELECT
    NULL::bigint AS nonce,
    NULL::boolean AS skip_locked,
    NULL::uuid AS trace_id,
    NULL::text AS producer_sub
WHERE false;

-- The acks of a transaction, as log_transaction_v2 gets them.
CREATE OR REPLACE VIEW queen._transaction_ack_request AS
SELECT
    -- These four have an element for each run of consecutive acks.
    NULL::uuid[] AS partition_ids,
    NULL::text[] AS consumer_groups,
    NULL::text[] AS lease_ids,
    NULL::integer[] AS counts,
    -- These three have one for each ack.
    NULL::text[] AS transaction_ids,
    NULL::text[] AS statuses,
    NULL::text[] AS errors,
    NULL::text[] AS required_leases, -- the leases that the call names apart from its acks
    NULL::boolean AS require_lease   -- as in _ack_request
WHERE false;
