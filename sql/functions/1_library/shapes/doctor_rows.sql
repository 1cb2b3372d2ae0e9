-- Row types for the status views, doctor and verify. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.queue_status_row AS
SELECT
    ''::text AS queue,
    ''::text AS namespace,
    ''::text AS task,
    0::bigint AS partitions,
    0::bigint AS messages,
    0::bigint AS pending,
    0::bigint AS processing,
    0::bigint AS ready,
    0::bigint AS completed,
    0::bigint AS dead_letters,
    NULL::timestamptz AS oldest_pending_at,
    0::bigint AS lag_seconds,
    NULL::timestamptz AS newest_message_at,
    0::bigint AS size_bytes,
    0::bigint AS retained_bytes,
    0::double precision AS ingested_per_second,
    0::double precision AS processed_per_second,
    NULL::timestamptz AS rates_at,
    'epoch'::timestamptz AS created_at,
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    NULL::text AS held_by,
    0::bigint AS held_messages
WHERE false;
COMMENT ON VIEW queen.queue_status_row IS 'A row of queue_status.';

CREATE OR REPLACE VIEW queen.group_status_row AS
SELECT
    ''::text AS queue,
    ''::text AS consumer_group,
    0::bigint AS partitions,
    0::bigint AS partitions_behind,
    0::bigint AS behind,
    NULL::timestamptz AS oldest_pending_at,
    0::bigint AS lag_seconds,
    0::bigint AS leases,
    0::bigint AS consumed,
    NULL::timestamptz AS last_active_at,
    NULL::text AS subscription_mode,
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    ''::text AS group_state,
    0::bigint AS pending
WHERE false;
COMMENT ON VIEW queen.group_status_row IS 'A row of group_status.';

CREATE OR REPLACE VIEW queen.partition_status_row AS
SELECT
    ''::text AS queue,
    ''::text AS partition,
    0::bigint AS log_start,
    0::bigint AS head_offset,
    0::bigint AS messages,
    0::bigint AS pending,
    0::bigint AS processing,
    0::bigint AS ready,
    0::bigint AS completed,
    0::bigint AS dead_letters,
    NULL::timestamptz AS oldest_pending_at,
    0::bigint AS lag_seconds,
    NULL::timestamptz AS newest_message_at,
    0::bigint AS size_bytes,
    'epoch'::timestamptz AS last_write_at,
    false AS settled,
    'epoch'::timestamptz AS created_at,
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id
WHERE false;
COMMENT ON VIEW queen.partition_status_row IS 'A row of partition_status.';

CREATE OR REPLACE VIEW queen.retention_status_row AS
SELECT
    ''::text AS queue,
    false AS active,
    NULL::text AS inactive_because,
    ''::text AS cleanup_policy,
    false AS retention_enabled,
    0::bigint AS retention_seconds,
    0::bigint AS completed_retention_seconds,
    0::bigint AS max_wait_time_seconds,
    0::bigint AS retention_bytes,
    0::bigint AS retention_messages,
    0::bigint AS dead_letter_retention_seconds,
    0::bigint AS messages,
    0::bigint AS size_bytes,
    NULL::timestamptz AS oldest_message_at,
    0::bigint AS oldest_age_seconds,
    0::bigint AS overdue_seconds,
    0::bigint AS unreclaimed_partitions,
    0::bigint AS deleted_last_day,
    0::bigint AS deleted_bytes_last_day,
    NULL::timestamptz AS last_deleted_at,
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    false AS approximate
WHERE false;
COMMENT ON VIEW queen.retention_status_row IS 'A row of retention_status.';

CREATE OR REPLACE VIEW queen.maintenance_status_row AS
SELECT
    ''::text AS task,
    false AS enabled,
    0::double precision AS period_seconds,
    NULL::timestamptz AS next_due_at,
    0::bigint AS overdue_seconds,
    false AS running,
    NULL::text AS holder,
    NULL::timestamptz AS last_start_at,
    NULL::timestamptz AS last_end_at,
    NULL::bigint AS last_duration_ms,
    0::bigint AS runs
WHERE false;
COMMENT ON VIEW queen.maintenance_status_row IS 'A row of maintenance_status.';

CREATE OR REPLACE VIEW queen.doctor_row AS
SELECT
    ''::text AS check_name,
    ''::text AS severity,
    ''::text AS object,
    ''::text AS finding,
    NULL::text AS statement
WHERE false;
COMMENT ON VIEW queen.doctor_row IS
'A doctor finding: the check, its severity (error, warning or note), the affected object, a description and the '
'statements that fix it, one per line.';

CREATE OR REPLACE VIEW queen.verify_row AS
SELECT
    ''::text AS check_name,
    ''::text AS queue,
    ''::text AS partition,
    NULL::uuid AS partition_id,
    NULL::bigint AS "offset",
    ''::text AS finding
WHERE false;
COMMENT ON VIEW queen.verify_row IS
'An invariant violation: the code of the check, the partition, the offset if there is one, and a finding that '
'explains the check and gives the actual and expected values.';

CREATE OR REPLACE VIEW queen.verify_range_row AS
SELECT
    ''::text AS queue,
    ''::text AS partition,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    0::bigint AS log_start,
    0::bigint AS head_offset
WHERE false;
COMMENT ON VIEW queen.verify_range_row IS 'A partition to verify and its range of offsets.';
