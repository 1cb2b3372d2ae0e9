-- Row types that the private functions of 2_log/partition_choice and 2_log/push pass to each other.

-- Consecutive items of a push that go to one partition.
CREATE OR REPLACE VIEW queen._push_group AS
SELECT
    NULL::integer AS grp,        -- position in the call, from 0
    NULL::uuid AS partition_id,  -- NULL if the partition does not exist
    NULL::integer AS first_item, -- positions in the item arrays, from 1
    NULL::integer AS last_item,
    NULL::integer AS dedup_window_seconds,
    NULL::boolean AS encrypted,
    NULL::bigint AS nonce,
    NULL::uuid AS task_id        -- the id of its queue, if that is a task; see _resolve_groups
WHERE false;

-- An item of a push whose id has a row in job_ids.
CREATE OR REPLACE VIEW queen._own_id AS
SELECT
    NULL::integer AS grp,
    NULL::integer AS position,   -- in the group, from 0
    NULL::uuid AS queue_id,
    NULL::uuid AS hash, -- of the queue and the id
    NULL::bigint AS scope, -- 0 for a job without a key, and otherwise it stands for the partition; see 2_log/push/job_ids.sql
    NULL::timestamptz AS since,  -- as _window_start, or NULL if the item is never a duplicate
    -- Where the job is about to be stored, if that is known.
    NULL::timestamptz AS stored_at,
    NULL::uuid AS partition_id,
    NULL::bigint AS at,
    -- These two are set if the job replaces a scheduled one with its id; see _move_scheduled.
    NULL::text AS id,
    NULL::text AS partition      -- Default in the scope 0
WHERE false;

-- A group with the end of its partition, as read under the lock.
CREATE OR REPLACE VIEW queen._placed_group AS
SELECT
    NULL::integer AS grp,
    NULL::uuid AS partition_id,
    NULL::integer AS first_item,
    NULL::integer AS last_item,
    NULL::integer AS dedup_window_seconds,
    NULL::bigint AS nonce,
    NULL::tid AS partition_tid,
    NULL::timestamptz AS lazy_until, -- a push up to this time need not update the partition row; NULL if any must
    NULL::bigint AS txns_start, -- the first offset that the deduplication index covers
    NULL::bigint AS next_offset, -- with next_stamp, the offset and time of the next segment
    NULL::timestamptz AS next_stamp,
    NULL::bigint AS cum_bytes,
    NULL::text AS highest_id         -- the first 64 characters of the partition's highest transaction id
WHERE false;

-- A segment that is about to be inserted, with the columns of its sidecar row.
CREATE OR REPLACE VIEW queen._new_segment AS
SELECT
    NULL::uuid AS partition_id,
    NULL::bigint AS base_offset,
    NULL::integer AS frames,
    NULL::timestamptz AS created_at,
    NULL::uuid AS id_base,
    NULL::bigint AS bytes,
    NULL::bigint AS cum_bytes,
    NULL::integer AS first_item,
    NULL::integer AS last_item,
    NULL::text[] AS payloads,
    NULL::text[] AS transaction_ids,
    NULL::text[] AS keys,
    NULL::bigint[] AS hashes, -- of the transaction ids
    NULL::text AS lowest_id, -- with highest_id, their range; see 2_log/push/id_index.sql
    NULL::text AS highest_id,
    NULL::text AS highest_earlier_id, -- the highest id of the partition before this segment
    NULL::text[] AS headers
WHERE false;

-- The values that a push copies to a partition row.
CREATE OR REPLACE VIEW queen._new_head AS
SELECT
    NULL::tid AS partition_tid,
    NULL::bigint AS last_offset,
    NULL::timestamptz AS first_stamp,
    NULL::timestamptz AS last_stamp,
    NULL::bigint AS cum_bytes
WHERE false;

-- An item of a push whose id has the same hash as the message k offsets into a segment.
CREATE OR REPLACE VIEW queen._hash_match AS
SELECT
    NULL::integer AS item,
    NULL::uuid AS partition_id,
    NULL::bigint AS base_offset,
    NULL::integer AS k
WHERE false;

-- A queue whose messages without a key are divided among several partitions.
CREATE OR REPLACE VIEW queen._spread_queue AS
SELECT
    NULL::uuid AS id,
    NULL::uuid AS tenant_id,
    NULL::text AS name,
    NULL::integer AS spread,   -- as _spread_width
    NULL::integer AS numbered, -- the option numberedPartitions; either this or spread is 0
    NULL::boolean AS ordered
WHERE false;

-- The groups of a push after _spread has divided some of them.
CREATE OR REPLACE VIEW queen._spread_groups AS
SELECT
    NULL::text[] AS queues,
    NULL::text[] AS partitions,
    NULL::integer[] AS counts,
    NULL::bigint[] AS nonces,
    NULL::integer[] AS origins,   -- the group of the call that each comes from, from 0
    NULL::boolean[] AS is_spread,
    NULL::integer[] AS items,     -- the positions of their items in the call, from 0
    NULL::bigint[] AS call_nonces, -- one per group of the call; given these, _spread chooses the same partitions again
    NULL::integer[] AS positions  -- like items, but counted within each item's group of the call
WHERE false;

-- A message that _append_one has stored.
CREATE OR REPLACE VIEW queen._appended AS
SELECT
    NULL::uuid AS partition_id,
    NULL::text AS partition,
    NULL::bigint AS at,
    NULL::uuid AS message_id,
    NULL::text AS transaction_id,
    NULL::timestamptz AS created_at,
    NULL::boolean AS is_task,
    NULL::text AS referenced_partition -- as in push_row
WHERE false;

-- The arrivals with the same key and priority, and the locked partition to which they go.
CREATE OR REPLACE VIEW queen._arrival_target AS
SELECT
    NULL::text AS key, -- NULL if any partition will do
    NULL::integer AS priority_base, -- 0 for normal, 3000 for high and 6000 for low priority
    NULL::integer AS jobs,
    NULL::timestamptz AS since, -- when the first of them was enqueued
    NULL::uuid AS partition_id,
    NULL::tid AS partition_tid
WHERE false;

-- An arrival and its place in the log.
CREATE OR REPLACE VIEW queen._moved_arrival AS
SELECT
    NULL::queen.arrivals AS arrival,
    NULL::uuid AS partition_id,
    NULL::bigint AS "offset",
    NULL::boolean AS is_late -- the time in its reference does not lead to its segment
WHERE false;
