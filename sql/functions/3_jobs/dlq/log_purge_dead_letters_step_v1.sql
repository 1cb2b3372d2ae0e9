/*
 * Deletes dead letters older than their queue's deadLetterRetentionSeconds. Counts them per queue in
 * dead_letter_removals and retention_history. Queues without the option keep their dead letters.
 *
 * Locks:     tries the advisory lock of retention, 737001, in shared mode (an exclusive holder stops this step); the dead letters
 *            SKIP LOCKED; then the queue's row in dead_letter_removals.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows dead letters (at most 10000), and one index lookup per queue with the option.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for p_max_rows below 1. No stored option
 *            value causes an error.
 */
CREATE OR REPLACE FUNCTION queen.log_purge_dead_letters_step_v1(
    p_max_rows integer DEFAULT 1000,
    p_now timestamptz DEFAULT NULL
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_out queen.step_row;
    v_now timestamptz := coalesce(p_now, clock_timestamp());
    v_max integer := least(p_max_rows, 10000);
    r_queue record;
    r_gone record;
    v_ids uuid[] := '{}';
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    r_out.worked := 0;
    r_out.done := true;
    IF NOT pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        RETURN NEXT r_out;
        RETURN;
    END IF;
    -- A loop, because a plan for an unknown queue may read the dead letters of all queues by time. The ordered range
    -- prevents that in the first lookup.
    FOR r_queue IN
        SELECT q.id, t.before FROM queen.queues q
        CROSS JOIN LATERAL (SELECT v_now - make_interval(secs => q.dead_letter_retention_seconds) AS before) t
        WHERE q.dead_letter_retention_seconds > 0 AND q.deleted_at IS NULL AND t.before > (
            SELECT l.failed_at FROM queen.log_dlq l WHERE l.queue_id BETWEEN q.id AND q.id
            ORDER BY l.queue_id, l.failed_at LIMIT 1)
    LOOP
        v_ids := v_ids || ARRAY(
            SELECT l.id FROM queen.log_dlq l WHERE l.queue_id = r_queue.id AND l.failed_at < r_queue.before
            ORDER BY l.failed_at LIMIT v_max - cardinality(v_ids)
            FOR UPDATE SKIP LOCKED);
        EXIT WHEN cardinality(v_ids) = v_max;
    END LOOP;
    WITH gone AS (
        DELETE FROM queen.log_dlq d WHERE d.id = ANY (v_ids)
        RETURNING d.queue_id, d.failed_at, d.partition_id, d."offset", octet_length(d.payload) AS bytes
    ), counted AS (
        INSERT INTO queen.dead_letter_removals AS a (queue_id, removed, newest_failed_at, last_removed_at)
        SELECT g.queue_id, count(*), max(g.failed_at), v_now FROM gone g GROUP BY g.queue_id ORDER BY g.queue_id
        ON CONFLICT (queue_id) DO UPDATE
        SET removed = a.removed + EXCLUDED.removed,
            newest_failed_at = greatest(a.newest_failed_at, EXCLUDED.newest_failed_at),
            last_removed_at = greatest(a.last_removed_at, EXCLUDED.last_removed_at)
    )
    SELECT array_agg(g.partition_id) AS ids, array_agg(g."offset") AS offsets,
        array_agg(g.queue_id) AS queue_ids, array_agg(g.bytes) AS bytes
    INTO r_gone FROM gone g;
    PERFORM queen._record_purge(r_gone.queue_ids, r_gone.bytes);
    -- ids are those of the partitions. If a message is deleted too, nothing is left of its job for a reference to find.
    PERFORM queen._forget_references_to(r_gone.ids, r_gone.offsets);
    r_out.worked := cardinality(v_ids);
    r_out.done := r_out.worked < v_max;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_purge_dead_letters_step_v1(integer, timestamptz) IS
'Deletes dead letters older than their queue''s deadLetterRetentionSeconds. Processes one batch and returns its size; '
'repeat until done is true.';

-- Writes deleted dead letters to retention_history. They count as rows, so that the sums of messages do not include them.
CREATE OR REPLACE FUNCTION queen._record_purge(p_queue_ids uuid[], p_bytes integer[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    INSERT INTO queen.retention_history (tenant_id, queue_id, partition_id, retention_type, rows_deleted, bytes_deleted)
    -- The nil UUID stands for no particular partition.
    SELECT (SELECT q.tenant_id FROM queen.queues q WHERE q.id = u.queue_id), u.queue_id, '00000000-0000-0000-0000-000000000000',
        'dead_letter_retention', count(*), coalesce(sum(u.bytes), 0)
    FROM unnest(p_queue_ids, p_bytes) u (queue_id, bytes) GROUP BY u.queue_id;
EXCEPTION WHEN disk_full THEN
    RAISE WARNING 'the disk is full, so retention_history lacks the deletion of % dead letters', cardinality(p_queue_ids)
        USING ERRCODE = 'disk_full';
END $$;
