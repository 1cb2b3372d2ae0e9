/*
 * Deletes the oldest segments of a deleted queue's partitions, advancing the log starts first. The history counts only
 * visible segments; the others were counted when they were hidden.
 *
 * Locks:     the caller holds the partition rows; the segments, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max segments.
 */
CREATE OR REPLACE FUNCTION queen._reclaim_segments(p_queue_id uuid, p_ids uuid[], p_max integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows tid[];
    v_ids uuid[];
    r_cuts queen.retention_cut_row[];
BEGIN
    -- A locked segment is below the log start and is being deleted by a retention step. Waiting for it would
    -- deadlock.
    WITH taken AS MATERIALIZED (
        SELECT p.id, p.log_start, s.* FROM unnest(p_ids) u (id)
        CROSS JOIN LATERAL (SELECT x.id, x.log_start FROM queen.log_partitions x WHERE x.id = u.id OFFSET 0) p
        CROSS JOIN LATERAL (
            SELECT x.ctid AS row, x.base_offset, x.end_offset, x.frames, x.bytes FROM queen.log_segments x WHERE x.partition_id = u.id
            ORDER BY x.base_offset LIMIT p_max FOR UPDATE SKIP LOCKED) s
        LIMIT p_max
    )
    SELECT ARRAY(SELECT t.row FROM taken t), array_agg(v.id), array_agg(v.cut) INTO v_rows, v_ids, r_cuts
    FROM (
        SELECT t.id, ROW('__queue_deleted__', min(t.base_offset), max(t.end_offset) + 1, -- rule, first_offset, boundary
            count(*), sum(t.frames), sum(t.bytes), -- segments, frames, bytes
            0, false -- unread, clipped
        )::queen.retention_cut_row AS cut
        FROM taken t WHERE t.base_offset >= t.log_start GROUP BY t.id
    ) v;
    IF v_ids IS NOT NULL THEN
        PERFORM queen._record_cuts(p_queue_id, v_ids, r_cuts);
        PERFORM queen._record_sink_losses(u.id, u.boundary) FROM unnest(v_ids, r_cuts) u (id)
        WHERE EXISTS (SELECT FROM queen.sink_queues a WHERE a.queue = (SELECT q.name FROM queen.queues q WHERE q.id = p_queue_id));
        BEGIN
            PERFORM queen._move_log_starts(v_ids, ARRAY(SELECT c.boundary FROM unnest(r_cuts) c), p_reclaimed => false);
        EXCEPTION WHEN disk_full THEN
            NULL; -- nobody reads the partitions any more, and they are about to go
        END;
    END IF;
    DELETE FROM queen.log_segments s WHERE s.ctid = ANY (v_rows);
    RETURN cardinality(v_rows);
END $$;

/*
 * Deletes the oldest hash rows of a deleted queue's partitions and advances txns_start. Returns their number, to which
 * 100 ids in log_hashes add one.
 *
 * Locks:     the caller holds the partition rows; the hash rows, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max of those units, or one row.
 */
CREATE OR REPLACE FUNCTION queen._reclaim_txns(p_ids uuid[], p_max integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_units integer;
    v_ids uuid[];
BEGIN
    WITH oldest AS (
        SELECT l.*, sum(l.units) OVER (ORDER BY l.partition_id, l.base_offset) AS total
        FROM (
            SELECT t.* FROM unnest(p_ids) u (id)
            CROSS JOIN LATERAL (
                -- Only a row that is out_of_order has its ids in log_hashes, from which a trigger deletes them.
                SELECT x.ctid AS row, x.partition_id, x.base_offset, 1 + x.out_of_order::integer * (x.end_offset - x.base_offset + 1) / 100 AS units
                FROM queen.log_txns x WHERE x.partition_id = u.id ORDER BY x.base_offset LIMIT p_max FOR UPDATE SKIP LOCKED) t
            LIMIT p_max
        ) l
    ),
    taken AS (
        SELECT * FROM oldest o WHERE o.total - o.units < p_max -- the rows that begin within the limit
    ),
    gone AS (
        DELETE FROM queen.log_txns x WHERE x.ctid = ANY (ARRAY(SELECT k.row FROM taken k))
    )
    SELECT least(coalesce(sum(k.units), 0), p_max), array_agg(DISTINCT k.partition_id) INTO v_units, v_ids FROM taken k;
    BEGIN
        UPDATE queen.log_partitions p SET (txns_start, oldest_txn_at) = (
            SELECT coalesce(min(f.base_offset), greatest(p.txns_start, p.log_start)), min(f.created_at)
            FROM (SELECT t.base_offset, t.created_at FROM queen.log_txns t WHERE t.partition_id = p.id
                ORDER BY t.base_offset LIMIT 1) f)
        WHERE p.id = ANY (v_ids);
    EXCEPTION WHEN disk_full THEN
        NULL; -- as in _reclaim_segments
    END;
    RETURN v_units;
END $$;
