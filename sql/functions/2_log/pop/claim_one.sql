-- Reports whether a request takes a lease, and no option or control affects what it may take. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_plain(r_pop queen._pop_request) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (r_pop.auto_ack OR r_pop.conflates OR r_pop.has_controls OR r_pop.by_priority
        OR greatest(r_pop.delay_seconds, r_pop.window_seconds) > 0) IS NOT TRUE
$$;

/*
 * The short path of _scan_list and _choose_batches for one ordered partition of a plain request. Returns its batch, whose
 * last_offset is NULL unless the partition is ready, its cursor is clean, and the batch is simply the offsets after the
 * cursor.
 *
 * Locks:     the cursor, FOR UPDATE SKIP LOCKED, if it returns a batch.
 */
CREATE OR REPLACE FUNCTION queen._claim_one(r_pop queen._pop_request, p_id uuid, p_listed_at timestamptz)
RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen._batch;
BEGIN
    SELECT p_id, p.name, p.log_start, p.head_offset, c.ctid, c.committed, c.committed + 1,
           CASE WHEN c.committed IS NOT NULL THEN least(p.head_offset, c.committed + r_pop.batch) END
    INTO r.partition_id, r.partition, r.log_start, r.head_offset, r.cursor_tid, r.committed, r.first_offset,
        r.last_offset
    FROM (
        SELECT x.name, x.log_start, x.restricted_to, x.last_gap, CASE WHEN x.settled THEN x.last_offset ELSE coalesce((
            SELECT s.end_offset FROM queen.log_segments s
            WHERE s.partition_id = p_id AND s.base_offset >= greatest(x.last_offset + 1, x.log_start)
            ORDER BY s.base_offset DESC LIMIT 1), x.last_offset) END AS head_offset
        FROM queen.log_partitions x
        -- IS TRUE rules out the indexes on queue_id.
        WHERE x.id = p_id AND (x.queue_id = r_pop.queue_id) IS TRUE AND (x.removed_frames = 0 OR x.last_gap IS NOT NULL)
        OFFSET 0
    ) p
    LEFT JOIN LATERAL (
        SELECT x.ctid, x.committed FROM queen.log_consumers x
        WHERE x.partition_id = p_id AND x.consumer_group = r_pop.consumer_group AND queen._is_clean(x, 'infinity')
          AND x.committed >= greatest(p.log_start - 1, p.restricted_to, p.last_gap) AND x.committed < p.head_offset
          AND (x.claimed_at BETWEEN p_listed_at AND clock_timestamp()) IS NOT TRUE
        FOR UPDATE SKIP LOCKED
    ) c ON true;
    RETURN r;
END $$;
