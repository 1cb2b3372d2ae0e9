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
    0::bigint AS size_bytes
WHERE false;
COMMENT ON VIEW queen.queue_count_row IS
'The counts of a queue, summed over its partitions: retained messages, those pending for the slowest group, those '
'under an active lease, completed messages, dead letters, the timestamp of the oldest pending message, the '
'number of offsets assigned, and the size.';
