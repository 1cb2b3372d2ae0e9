-- Row types for server metrics. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.cluster_metrics_row AS
SELECT
    0::bigint AS push_requests,
    0::bigint AS pop_requests,
    0::bigint AS ack_requests,
    0::bigint AS push_messages,
    0::bigint AS pop_messages,
    0::bigint AS ack_messages,
    0::bigint AS ack_success,
    0::bigint AS ack_failed,
    0::bigint AS transactions,
    0::bigint AS db_errors,
    0::bigint AS dlq,
    0::bigint AS dead_letters,
    NULL::timestamptz AS updated_at,
    0::bigint AS retained_bytes,
    0::bigint AS stats_age
WHERE false;
COMMENT ON VIEW queen.cluster_metrics_row IS
'Lifetime totals of all servers, with the dead letter count and retained bytes as last refreshed. updated_at is the '
'time of the latest metrics flush, or null before the first. stats_age is the age of the oldest stored counts in '
'seconds, or -1 before the first statistics refresh.';

CREATE OR REPLACE VIEW queen.queue_metrics_row AS
SELECT
    ''::text AS queue,
    0::double precision AS age_seconds,
    0::bigint AS push_requests,
    0::bigint AS push_messages,
    0::bigint AS pop_messages,
    0::bigint AS pop_empty,
    0::bigint AS transactions,
    0::bigint AS conflated,
    0::bigint AS ack_success,
    0::bigint AS ack_failed,
    0::double precision AS lag_ms,
    0::bigint AS lag_count,
    0::bigint AS max_lag_ms,
    0::double precision AS parked
WHERE false;
COMMENT ON VIEW queen.queue_metrics_row IS
'The most recent minute of metrics for a queue, and its age. lag_ms is the total age at delivery of lag_count '
'messages. A queue name used by two tenants has two rows.';

CREATE OR REPLACE VIEW queen.lag_row AS
SELECT
    ''::text AS queue,
    NULL::text AS consumer_group,
    0::bigint AS pending,
    0::bigint AS lag_seconds,
    0::bigint AS dead_letters,
    0::bigint AS series
WHERE false;
COMMENT ON VIEW queen.lag_row IS
'The lag of a queue as of the last statistics refresh (consumer_group is null), or the current lag of a group '
'(lag_seconds and dead_letters are 0). series is the number of rows of that kind before the limit is applied.';

CREATE OR REPLACE VIEW queen.restriction_row AS
SELECT
    ''::text AS queue,
    NULL::text AS consumer_group,
    false AS paused,
    false AS limited,
    0::bigint AS unpaused_lag_seconds,
    0::bigint AS series
WHERE false;
COMMENT ON VIEW queen.restriction_row IS
'A group that is paused or limited, or a queue (consumer_group is null) with the highest lag of its groups that are '
'not paused. series is the number of rows of that kind before the limit is applied.';

CREATE OR REPLACE VIEW queen.retained_bytes_row AS
SELECT
    ''::text AS queue,
    0::bigint AS retained_bytes,
    0::bigint AS segments,
    0::bigint AS series
WHERE false;
COMMENT ON VIEW queen.retained_bytes_row IS
'The stored size of a queue as last measured. series is the number of non-empty queues before the limit is applied.';

CREATE OR REPLACE VIEW queen.task_metrics_row AS
SELECT
    ''::text AS queue,
    0::bigint AS workers,
    0::bigint AS without_worker,
    0::bigint AS completed,
    0::bigint AS retried,
    0::bigint AS failed,
    '{}'::bigint[] AS waits,
    0::double precision AS wait_seconds,
    '{}'::bigint[] AS runs,
    0::double precision AS run_seconds,
    0::bigint AS series
WHERE false;
COMMENT ON VIEW queen.task_metrics_row IS
'The totals of a task. without_worker is its pending jobs if it has no worker. waits and runs count the durations up to each '
'bound and then all, and wait_seconds and run_seconds are their sums. series is the number of tasks before the limit is applied.';
