/*
 * The head of each partition, from the partition row if it is settled and otherwise from its last segment. Not every push
 * updates the partition row, so its copy of the head (last_offset, last_stamp and last_cum) is current only while settled is true.
 *
 * Isolation: any; read it in the same statement as the data it is compared with.
 * Bounds:    one index lookup per unsettled partition.
 */
CREATE OR REPLACE VIEW queen.partition_head AS
SELECT
    p.id,
    p.queue_id,
    p.name,
    p.log_start,
    p.txns_start, -- the first offset that the deduplication index covers
    p.last_write_at,
    p.settled,
    p.created_at,
    p.oldest_live_at, -- the time of the first stored message
    p.removed_frames, -- with removed_bytes, what compaction or retention has removed from the middle of the log
    p.removed_bytes,
    greatest(p.last_offset, t.end_offset)::bigint AS head_offset,
    greatest(p.last_stamp, t.created_at)::timestamptz AS head_stamp,
    coalesce(t.cum_bytes, p.last_cum)::bigint AS head_cum
FROM queen.log_partitions p
LEFT JOIN LATERAL (
    SELECT s.end_offset, s.created_at, s.cum_bytes
    FROM queen.log_segments s
    -- Test settled here: a join condition would be evaluated after the lookup.
    WHERE NOT p.settled AND s.partition_id = p.id AND s.base_offset >= p.log_start
    ORDER BY s.base_offset DESC
    LIMIT 1
) t ON true;
COMMENT ON VIEW queen.partition_head IS
'The head of each partition. head_offset is the last assigned offset (-1 before the first push), head_stamp its '
'timestamp and head_cum the cumulative byte count.';
