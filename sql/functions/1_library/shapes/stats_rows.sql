-- Row types for stored statistics. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.queue_count_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    0::bigint AS partitions,
    0::bigint AS total,
    0::bigint AS pending,
    0::bigint AS processing,
    0::bigint AS completed,
    0::bigint AS dead,
    NULL::timestamptz AS oldest_pending_at,
    0::bigint AS pushed,
    0::bigint AS size_bytes,
    0::bigint AS open_messages,
    NULL::timestamptz AS newest_message_at
WHERE false;
COMMENT ON VIEW queen.queue_count_row IS
'The counts of a queue, summed over its partitions: retained messages, those pending for the slowest group, those '
'under an active lease, completed messages, dead letters, the timestamp of the oldest pending message, the '
'number of offsets assigned, the size, the open messages of all groups, and the timestamp of the newest message.';

-- The open messages of a cursor; see _count_open. It is NULL if the cursor is known to have none.
CREATE OR REPLACE VIEW queen._open_counts AS
SELECT
    NULL::bigint AS unfinished,   -- all rows, even those whose message retention has deleted
    NULL::bigint AS pending,      -- those whose message is stored
    NULL::bigint AS processing,   -- those of them that have an active lease
    NULL::bigint AS leases,       -- the active leases
    NULL::bigint AS first_offset, -- the oldest pending message
    NULL::bigint AS lease_offset, -- a message of the oldest active lease
    NULL::bigint AS stuck_offset, -- the oldest message whose handler is stuck, or else the oldest that keeps failing
    NULL::bigint AS error_offset  -- the oldest pending message that has an error
WHERE false;

-- The health of a task; see _task_health.
CREATE OR REPLACE VIEW queen._health AS
SELECT
    NULL::text AS state,          -- such as failing, stuck or late
    NULL::bigint AS affected,     -- the jobs that the problem affects
    NULL::text AS reason,         -- a description for the user
    NULL::bigint AS delay_seconds -- how long the oldest due job has waited
WHERE false;

-- The jobs of a task in some of its partitions. Most columns are those of task_counts. hung counts the running jobs that
-- seem stuck, and uncompleted the stored ones that have ended without completing.
CREATE OR REPLACE VIEW queen._job_counts AS
SELECT
    ''::text AS consumer_group,
    0::bigint AS pending,
    0::bigint AS running,
    0::bigint AS retrying,
    0::bigint AS postponed,
    0::bigint AS canceled,
    0::bigint AS failing, -- the jobs that wait after a failure, and those behind them
    0::bigint AS failures,
    0::bigint AS stuck, -- the stuck jobs, and those behind them
    0::bigint AS hung,
    0::bigint AS due,
    NULL::timestamptz AS due_at, -- when the oldest of the due jobs became due
    0::bigint AS unpassed_canceled, -- the canceled jobs that no pop has passed yet, without the expired ones
    0::bigint AS unpassed_expired, -- the expired jobs that no pop has passed yet
    NULL::timestamptz AS changes_at, -- when the next job becomes due or expires, so that the counts change
    0::bigint AS uncompleted,
    0::bigint AS uncompleted_canceled, -- the canceled ones among uncompleted
    false AS has_more_unfinished, -- this and the next: that count has stopped at its limit
    false AS has_more_uncompleted
WHERE false;
