-- Row types of pops. Those that start with an underscore are passed between the private functions of 2_log/pop.
CREATE OR REPLACE VIEW queen.slice_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    ''::text AS partition,
    0::bigint AS head_offset,
    NULL::bigint AS skipped,
    ''::text AS lease_id,
    NULL::timestamptz AS lease_expires_at,
    0::integer AS delivery_attempt,
    'epoch'::timestamptz AS created_at,
    '00000000-0000-0000-0000-000000000000'::uuid AS id_base,
    0::bigint AS segment_base,
    NULL::uuid[] AS message_ids,
    0::bigint AS first_offset,
    0::bigint AS last_offset,
    ARRAY[]::text[] AS payloads,
    NULL::text[] AS transaction_ids,
    NULL::text[] AS keys,
    NULL::text[] AS trace_ids,
    NULL::text[] AS producer_subs,
    NULL::bigint[] AS offsets,
    NULL::text[] AS headers,
    NULL::text AS handling,
    NULL::double precision AS due_in_seconds,
    NULL::bigint AS last_attempt_to,
    NULL::bigint[] AS journaled
WHERE false;
COMMENT ON VIEW queen.slice_row IS
'Delivered messages of one segment. Message i has the offset first_offset + i, or offsets[i] after compaction. With k '
'= offset - segment_base, its id is message_ids[k], or id_base + k if that array is NULL. Both count from 0. lease_id '
'is empty with autoAck. skipped, on the first slice of a partition, counts the offsets that retention deleted unread. '
'handling is singly if a batch handler should get the messages one at a time, and alone if the message should run '
'while no other does. due_in_seconds is NULL unless the messages are unordered; none of the partition''s open messages '
'is then due earlier. With log_claim_v1''s p_unordered_batch of 1, lease_id is that of the first message of a run. '
'On the queue of a task, the messages up to the offset last_attempt_to have no retry left. The jobs at the offsets in '
'journaled have recorded steps; only log_claim_v1 and log_pop_v2 set it.';

CREATE OR REPLACE VIEW queen.subscription_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    false AS conflation,
    0::integer AS min_pop_wait_time,
    false AS has_controls
WHERE false;
COMMENT ON VIEW queen.subscription_row IS 'The settings that apply to the pops of a consumer group on a queue.';

-- The arguments of a pop, with the settings of its queue and group. Except in conflates, NULL in a
-- boolean means false.
CREATE OR REPLACE VIEW queen._pop_request AS
SELECT
    NULL::uuid AS tenant_id,
    NULL::text AS consumer_group,
    NULL::text AS subscription_mode,   -- where the group starts if it is new; NULL if it must already be registered
    NULL::text AS subscription_from,
    NULL::integer AS batch,            -- messages in total, or per partition with separate_leases
    NULL::integer AS max_partitions,   -- 0 or less means no limit; see _partition_limit for NULL
    NULL::integer AS lease_seconds,    -- _load_queue replaces NULL and 0 with the queue's, or else a minute
    NULL::boolean AS auto_ack, -- the delivery completes the messages, without a lease
    NULL::boolean AS separate_leases,  -- each partition gets its own lease
    NULL::boolean AS lease_ahead,      -- the consumer may not start the batches at once; see _expire_lease
    NULL::text AS lease_id,            -- continues a lease that began on another queue
    -- _load_queue sets the next columns.
    NULL::uuid AS queue_id,
    NULL::boolean AS conflates,        -- the group gets only the newest message of a partition; NULL if it is not registered
    NULL::integer AS delay_seconds,
    NULL::integer AS window_seconds,
    NULL::integer AS min_pop_wait_time,
    NULL::integer AS max_deliveries,
    NULL::boolean AS has_controls,     -- the queue or a group is paused or has a limit, or this one has Kafka members
    -- _subscribe and _pop_labelled set these.
    NULL::boolean AS random_order,     -- an earlier first pop rolled back; see _shuffled_partitions
    NULL::timestamptz AS new_since,    -- if set, mode new starts at this time instead of at the head
    -- _load_controls sets these.
    NULL::integer AS max_messages,     -- in total, even with separate_leases; NULL means no limit
    NULL::queen.group_controls AS controls,
    -- _deliver stores the remaining columns with each lease.
    NULL::text[] AS workers,           -- the consumer's name, or one for each lease in order; empty if it has none
    NULL::boolean AS lease_shared,     -- the consumer runs other handlers too; see _expire_lease
    NULL::bigint AS token_position,    -- set by _deliver_within_limits; see _apply_refunds
    NULL::boolean AS unordered,        -- set by _load_queue; false if the group conflates
    NULL::integer AS unordered_batch,  -- see log_claim_v1
    NULL::queen.partition_controls AS partition_controls, -- set by _load_controls
    NULL::boolean AS by_labels,        -- the pop may visit any number of queues
    NULL::boolean AS by_priority,      -- _pop_by_priority has chosen the priority
    NULL::uuid[] AS excluded,          -- the ready partitions of a lower priority
    NULL::boolean AS records_completions, -- a task has defined the queue; set by _load_queue
    NULL::integer AS retry_limit,      -- set by _load_queue, only for the queue of a task
    NULL::boolean AS has_journals,     -- a job of the queue has used a journal; set by _load_queue
    NULL::boolean AS has_emitted       -- a job of the queue has emitted values; set by _load_queue
WHERE false;

-- A range of offsets that a pop is about to deliver from one partition. Only an unordered partition can have several.
CREATE OR REPLACE VIEW queen._batch AS
SELECT
    NULL::uuid AS partition_id,
    NULL::text AS partition,
    NULL::bigint AS log_start,
    NULL::bigint AS head_offset,
    NULL::boolean AS has_gaps,        -- compaction has removed messages, or some pending ones are for a single group
    NULL::bigint AS first_offset,
    NULL::bigint AS last_offset,
    NULL::integer AS messages,        -- fewer than the offsets if there are gaps
    NULL::boolean AS isolated,        -- the message must be alone in its lease; see _expire_lease
    -- The group's locked cursor, or NULL if it has none in this partition.
    NULL::tid AS cursor_tid,
    NULL::bigint AS committed,
    NULL::bigint AS skipped,
    NULL::bigint AS attempt_offset,
    NULL::bigint AS attempt_end,
    NULL::integer AS attempt_count, -- how often the batch from attempt_offset to attempt_end has been delivered
    NULL::xid AS previous_locker,     -- see _partition_states and _rolled_back
    -- Where the scan found the partition. last_write_at and last_stamp are NULL in a scan of a list.
    NULL::timestamptz AS round_started_at, -- NULL in a new round; for a server's list, when the partition became ready
    NULL::integer AS visited,              -- partitions read so far, including this one
    NULL::timestamptz AS last_write_at,    -- the second of the last push that updated the partition row
    NULL::timestamptz AS last_stamp,       -- the exact time of a recent push, which orders those of one second
    NULL::text AS handling,                -- that of the cursor, if it applies to the first message
    NULL::timestamptz AS next_due,         -- that of the cursor
    -- _choose_runs sets these. In a due batch, the columns of the cursor describe its open message.
    NULL::text AS kind,                    -- new or due; NULL in an ordered partition
    NULL::integer AS leases,               -- how many it adds to the pop; NULL means 1
    -- A scan sets false, or NULL if the cursor has never delivered or does not exist. _choose_batches then decides.
    NULL::boolean AS may_be_canceled,
    -- What the group's limits in this partition allow; see _restrict_batch.
    NULL::integer AS max_messages,
    NULL::integer AS max_leases,
    NULL::boolean AS after_expiry          -- the cursor has an expired lease, or messages that are isolated because of one
WHERE false;

-- The batches that a pop has chosen so far. is_full means that it stopped choosing before the scan ended.
CREATE OR REPLACE VIEW queen._choice AS
SELECT NULL::queen._batch[] AS batches, NULL::boolean AS is_full
WHERE false;

-- What remains of a group's round, which is one pass of its pops through the partitions of a queue; see _search.
-- A round first visits the pending partitions below the scan watermark,
-- and then the others in the order of (last_write_at, last_stamp).
CREATE OR REPLACE VIEW queen._round AS
SELECT
    NULL::bigint AS version,         -- a group can have several activity rows, and the highest version counts
    NULL::timestamptz AS started_at, -- NULL in a new round
    NULL::integer AS list_position,  -- the partitions below the watermark that were visited; NULL after the last
    NULL::uuid[] AS still_pending,   -- those that remain
    NULL::timestamptz AS write_at,   -- where the scan of the others continues
    NULL::timestamptz AS stamp -- with write_at, a value of (last_write_at, last_stamp)
WHERE false;

CREATE OR REPLACE VIEW queen.pop_row_v2 AS
SELECT false AS conflation, false AS conflation_conflict, s.*
FROM (SELECT 1) AS one
LEFT JOIN queen.slice_row s ON true
WHERE false;
COMMENT ON VIEW queen.pop_row_v2 IS
'A slice_row, with whether the group conflates and whether the pop asked for the opposite. As in an outer join, a pop '
'that delivers nothing returns one row in which the columns of the slice are NULL.';

CREATE OR REPLACE VIEW queen.popped_message_v2 AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS id,
    ''::text AS transaction_id,
    ''::text AS partition,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    0::bigint AS "offset",
    'null'::json AS payload,
    NULL::text AS key,
    'epoch'::timestamptz AS created_at,
    ''::text AS lease_id,
    NULL::timestamptz AS lease_expires_at,
    0::integer AS delivery_attempt,
    NULL::jsonb AS headers
WHERE false;
COMMENT ON VIEW queen.popped_message_v2 IS 'One delivered message with its headers, which are null if it has none.';
