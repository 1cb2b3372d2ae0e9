/*
 * Measures and records the stored size and segment count of every queue, or of those that changed.
 *
 * Locks:     tries the task's advisory lock; after the scan, ranges (SKIP LOCKED) and stats rows in queue id order.
 *            Takes no queue lock.
 * Isolation: READ COMMITTED only: rows must be read after their locks.
 * Bounds:    one index lookup per queue, and the visible segment rows of the measured queues and ranges, without
 *            payloads; writes one row per measured queue.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level; 55P03 if the
 *            rows of stats are held for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.log_refresh_retained_bytes_v1(p_changed_only boolean DEFAULT false) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_seqscan = on AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_busy boolean;
    v_since timestamptz;
    v_scan boolean; -- whether to read the segments of all queues in sequence
    v_queues uuid[]; -- the queues to measure whole; later all that were measured, in the order of v_bytes and v_segments
    v_ranged uuid[]; -- the queues to measure by range
    v_bytes bigint[];
    v_segments bigint[];
    v_updated integer := 0;
    v_changed integer := 0;
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    v_busy := NOT pg_try_advisory_xact_lock(queen._lock_id('retained_bytes'));
    IF NOT v_busy THEN
        v_since := queen._take_changes_since('retained_bytes');
        -- 1. Choose the queues. Scan if those to measure whole have more than a quarter of all partitions and segments.
        SELECT array_agg(queue.id) FILTER (WHERE work.due AND ranged.id IS NULL),
            array_agg(ranged.id) FILTER (WHERE work.due AND ranged.id = queue.id),
            sum(work.size) FILTER (WHERE work.due AND ranged.id IS NULL) > sum(work.size) / 4
        INTO v_queues, v_ranged, v_scan
        FROM queen.queues queue
        LEFT JOIN queen.stats ON stats.queue_id = queue.id
        LEFT JOIN (SELECT DISTINCT x.queue_id FROM queen.counted_ranges x WHERE p_changed_only) ranged (id)
            ON ranged.id = queue.id
        LEFT JOIN queen._changed_logs(CASE WHEN p_changed_only THEN v_since ELSE '-infinity' END) changed (id)
            ON changed.id = queue.id
        CROSS JOIN LATERAL (
            -- A queue is due if it has changed, or has no stored measurement: its row in queen.stats is missing, or has messages
            -- but no segments because it was missing at the last measurement.
            SELECT changed.id IS NOT NULL OR coalesce(stats.segment_count = 0 AND stats.total_messages > 0, true) AS due,
                1 + coalesce(stats.child_count + stats.segment_count, 0) AS size
        ) work
        WHERE queue.deleted_at IS NULL;
        -- 2. Measure them. The planner's statistics cannot tell a small queue from a large one beside it.
        PERFORM set_config('enable_seqscan', (v_scan IS TRUE)::text, true);
        SELECT array_agg(m.queue_id), array_agg(m.bytes), array_agg(m.segments) INTO v_queues, v_bytes, v_segments
        FROM queen._measure_queues(v_queues, v_scan IS TRUE) m;
        PERFORM set_config('enable_seqscan', 'on', true);
        SELECT v_queues || array_agg(m.queue_id), v_bytes || array_agg(m.bytes), v_segments || array_agg(m.segments)
        INTO v_queues, v_bytes, v_segments
        FROM queen._measure_ranges(v_ranged) m;
        -- 3. Store the sizes.
        SELECT s.updated, s.changed INTO v_updated, v_changed
        FROM queen._store_retained_bytes(v_queues, v_bytes, v_segments, clock_timestamp()) s;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_strip_nulls(json_build_object(
        'queuesUpdated', v_updated,
        'queuesChanged', v_changed,
        'retainedBytes', coalesce((SELECT sum(b) FROM unnest(v_bytes) b), 0),
        'segments', coalesce((SELECT sum(n) FROM unnest(v_segments) n), 0),
        'refreshedAt', queen._utc_ms(clock_timestamp()),
        'busy', nullif(v_busy, false)));
END $$;
COMMENT ON FUNCTION queen.log_refresh_retained_bytes_v1(boolean) IS
'Measures and records the stored size and segment count of every queue. Also records one sample per hour '
'for tracking growth. With p_changed_only, it measures and reports only the queues that changed since the last call.';

/*
 * Writes measured sizes to queen.stats, and each queue's first size of the hour to queue_size_history.
 *
 * Locks:     rows of stats in queue id order.
 * Isolation: READ COMMITTED.
 * Bounds:    one row per queue, plus the history of deleted queues.
 */
CREATE OR REPLACE FUNCTION queen._store_retained_bytes(
    p_queue_ids uuid[],
    p_bytes bigint[],
    p_segments bigint[],
    p_at timestamptz,
    OUT updated integer,
    OUT changed integer
)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.stats s WHERE s.stat_type = 'queue' ORDER BY s.queue_id FOR NO KEY UPDATE;
    SELECT count(*) INTO changed
    FROM queen.stats s
    JOIN unnest(p_queue_ids, p_bytes, p_segments) m (queue_id, bytes, segments) ON m.queue_id = s.queue_id
    WHERE s.stat_type = 'queue' AND (s.retained_bytes, s.segment_count) <> (m.bytes, m.segments);
    UPDATE queen.stats s
    SET retained_bytes = m.bytes, segment_count = m.segments
    FROM unnest(p_queue_ids, p_bytes, p_segments) m (queue_id, bytes, segments)
    WHERE s.stat_type = 'queue' AND s.queue_id = m.queue_id;
    GET DIAGNOSTICS updated = ROW_COUNT;
    INSERT INTO queen.queue_size_history (queue_id, hour_at, retained_bytes, segment_count)
    SELECT q.id, date_trunc('hour', p_at, 'UTC'), coalesce(m.bytes, s.retained_bytes),
        coalesce(m.segments, s.segment_count)
    FROM queen.queues q
    LEFT JOIN unnest(p_queue_ids, p_bytes, p_segments) m (queue_id, bytes, segments) ON m.queue_id = q.id
    LEFT JOIN queen.stats s ON s.queue_id = q.id
    WHERE q.deleted_at IS NULL AND coalesce(m.queue_id, s.queue_id) IS NOT NULL
    ON CONFLICT DO NOTHING;
    -- Delete the history of deleted queues. noted is a skip scan: one index lookup per queue, however long its history.
    WITH RECURSIVE noted AS (
        (SELECT h.queue_id FROM queen.queue_size_history h ORDER BY h.queue_id LIMIT 1)
        UNION ALL
        SELECT n.queue_id
        FROM noted o
        CROSS JOIN LATERAL (SELECT h.queue_id FROM queen.queue_size_history h WHERE h.queue_id > o.queue_id
            ORDER BY h.queue_id LIMIT 1) n
    )
    DELETE FROM queen.queue_size_history h
    WHERE h.queue_id = ANY (ARRAY(
        SELECT n.queue_id FROM noted n
        WHERE NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = n.queue_id AND q.deleted_at IS NULL)));
END $$;
