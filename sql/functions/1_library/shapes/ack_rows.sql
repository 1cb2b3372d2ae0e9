-- Row types that the private functions of 2_log/ack pass to each other.

-- The acks of one (partition, group, lease), for _apply_acks. The arrays have one element per item, and any but the
-- first two may be NULL. NULL in a boolean means false.
CREATE OR REPLACE VIEW queen._ack_request AS
SELECT
    NULL::uuid AS partition_id,
    NULL::text AS consumer_group,
    NULL::text AS lease_id,                    -- NULL or empty for an ack without a lease
    NULL::text[] AS transaction_ids,
    NULL::text[] AS statuses,
    NULL::text[] AS errors,
    NULL::bigint[] AS offsets,                 -- see _resolve_offsets
    NULL::integer[] AS retry_after_ms,         -- takes precedence over the queue's back-off, unless it is -1
    NULL::integer[] AS default_retry_after_ms, -- applies if the queue has no back-off
    NULL::boolean AS require_lease,            -- see _lease_error
    NULL::boolean AS skip_locked,              -- a locked cursor gives no results instead of a wait
    NULL::boolean AS allow_repeat,             -- repeating the ack of the last completed lease is a no-op, not an error
    NULL::text[] AS stacks, -- the stack traces of the errors
    NULL::integer[] AS retry_after_seconds     -- replaces the value of a retry_after_ms that is set, unless it is -1
WHERE false;

-- What an ack does to a cursor; see _decide_acks.
CREATE OR REPLACE VIEW queen._ack_decision AS
SELECT
    NULL::bigint AS committed, -- the cursor's new position
    NULL::boolean AS released,      -- the lease ends
    NULL::boolean AS finished,      -- the batch is complete or its failing message is disposed of, so the counters reset
    NULL::integer AS retries, -- the cursor's new batch_retry_count
    NULL::boolean AS dead_lettered,
    NULL::bigint AS stop_offset,    -- the item at which the ack stops, or NULL
    NULL::text AS stop_status, -- the status of that item
    NULL::integer AS stop_item,     -- its position, from 1
    NULL::integer AS backoff_ms,    -- the queue's delay before the retry, which doubles with each failure, plus jitter
    NULL::boolean AS canceled       -- the message at stop_offset is canceled, so the next pop drops it
WHERE false;

-- An item of an ack that gives an open message any status but completed; see _release_messages.
CREATE OR REPLACE VIEW queen._release AS
SELECT
    NULL::integer AS item,
    NULL::uuid AS partition_id,
    NULL::text AS consumer_group,
    NULL::text AS lease_id,
    NULL::bigint AS "offset",
    NULL::text AS transaction_id,
    NULL::text AS status,
    NULL::text AS error,
    NULL::text AS stack,
    NULL::integer AS retry_after_ms, -- this and the next two are as in _ack_request
    NULL::integer AS default_retry_after_ms,
    NULL::integer AS retry_after_seconds
WHERE false;

-- A consumer's request to extend its leases, with what it reports about them. Except in timed_out, NULL in a boolean means false.
CREATE OR REPLACE VIEW queen._extension_request AS
SELECT
    NULL::uuid AS tenant_id,
    NULL::text AS consumer_group, -- a lease's id does not tell its group; NULL tries the cursors of all groups
    NULL::integer AS seconds,     -- the lease lasts at least this long from now
    NULL::boolean AS skip_locked, -- a locked lease is reported instead of waited for
    -- _expire_lease uses these to decide whether a message has caused a crash.
    NULL::boolean AS alone,       -- nothing else runs in the consumer's process
    NULL::boolean AS shared,      -- takes that back
    NULL::boolean AS timed_out,   -- whether the handler has outlived its timeout; NULL if it has none
    NULL::boolean AS stopping,    -- the consumer is stopping, so an expiry is no crash
    NULL::boolean AS alive        -- it will call again if it loses the lease; see await_consumer.sql
WHERE false;
