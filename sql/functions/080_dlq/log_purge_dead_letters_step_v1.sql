/*
 * Deletes dead letters older than their queue's deadLetterRetentionSeconds. Counts them per queue in
 * dead_letter_removals. Queues without the option keep their dead letters.
 *
 * Dead letters are indexed by time but not by queue, so the queues that share a lifetime are searched together. A
 * stored position keeps the search from rereading the old dead letters of other queues.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the dead letters SKIP
 *            LOCKED; then the queue's row in dead_letter_removals; then the positions.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows dead letters (at most 10000); per lifetime, the dead letters of all queues that have reached
 *            it since the previous call.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for p_max_rows below 1. No stored option
 *            value causes an error.
 */
CREATE OR REPLACE FUNCTION queen.log_purge_dead_letters_step_v1(
    p_max_rows integer DEFAULT 1000,
    p_now timestamptz DEFAULT NULL
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_custom_plan
SET enable_seqscan = off
SET jit = off AS $$
DECLARE
    r_out queen.step_row;
    v_now timestamptz := coalesce(p_now, clock_timestamp());
    v_horizon timestamptz;
    r_class record;
    v_ids uuid[];
    v_queue_ids uuid[];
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
    v_horizon := queen._change_horizon();
    FOR r_class IN SELECT * FROM queen._dead_letter_lifetimes(v_now)
    LOOP
        SELECT v_ids || array_agg(x.id), v_queue_ids || array_agg(x.queue_id) INTO v_ids, v_queue_ids
        FROM (
            SELECT l.id, p.queue_id
            FROM queen.log_dlq l
            CROSS JOIN LATERAL (SELECT o.queue_id FROM queen.log_partitions o WHERE o.id = l.partition_id OFFSET 0) p
            WHERE l.failed_at >= r_class.scanned_to AND l.failed_at < r_class.before
              AND p.queue_id = ANY (r_class.queue_ids)
            ORDER BY l.failed_at
            LIMIT least(p_max_rows, 10000) - coalesce(cardinality(v_ids), 0)
            FOR UPDATE OF l SKIP LOCKED
        ) x;
    END LOOP;
    WITH gone AS (
        DELETE FROM queen.log_dlq d USING unnest(v_ids, v_queue_ids) u (id, queue_id)
        WHERE d.id = u.id
        RETURNING u.queue_id, d.failed_at
    )
    INSERT INTO queen.dead_letter_removals AS a (queue_id, removed, newest_failed_at, last_removed_at)
    SELECT g.queue_id, count(*), max(g.failed_at), v_now FROM gone g GROUP BY g.queue_id ORDER BY g.queue_id
    ON CONFLICT (queue_id) DO UPDATE
    SET removed = a.removed + EXCLUDED.removed,
        newest_failed_at = greatest(a.newest_failed_at, EXCLUDED.newest_failed_at),
        last_removed_at = greatest(a.last_removed_at, EXCLUDED.last_removed_at);
    FOR r_class IN SELECT * FROM queen._dead_letter_lifetimes(v_now)
    LOOP
        -- Stop at the first dead letter that was locked or beyond the limit.
        PERFORM queen._store_task_position('dead_letters', r_class.queue_ids[1], r_class.settings,
            least(v_horizon, r_class.before, (
                SELECT l.failed_at FROM queen.log_dlq l
                WHERE l.failed_at >= r_class.scanned_to AND l.failed_at < r_class.before
                  AND (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = l.partition_id)
                      = ANY (r_class.queue_ids)
                ORDER BY l.failed_at
                LIMIT 1)));
    END LOOP;
    r_out.worked := coalesce(cardinality(v_ids), 0);
    r_out.done := r_out.worked < least(p_max_rows, 10000);
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_purge_dead_letters_step_v1(integer, timestamptz) IS
'Deletes dead letters older than their queue''s deadLetterRetentionSeconds. Processes one batch and returns its size; '
'repeat until done is true.';

-- Groups the queues by deadLetterRetentionSeconds, and returns the groups with dead letters of any queue in the range
-- from scanned_to to before.
CREATE OR REPLACE FUNCTION queen._dead_letter_lifetimes(p_now timestamptz)
RETURNS TABLE (queue_ids uuid[], settings text, scanned_to timestamptz, before timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT c.ids, c.settings, s.scanned_to, c.before
    FROM (
        SELECT array_agg(q.id ORDER BY q.id) AS ids, bit_xor(uuid_hash_extended(q.id, 0))::text AS settings,
            p_now - make_interval(secs => q.dead_letter_retention_seconds) AS before
        FROM queen.queues q
        WHERE q.dead_letter_retention_seconds > 0 AND q.deleted_at IS NULL
        GROUP BY q.dead_letter_retention_seconds
    ) c
    CROSS JOIN LATERAL (SELECT * FROM queen._task_position('dead_letters', c.ids[1], c.settings) OFFSET 0) s
    WHERE s.scanned_to > c.before -- the clock has stepped back, so the position must follow
       OR (SELECT min(l.failed_at) FROM queen.log_dlq l WHERE l.failed_at >= s.scanned_to) < c.before
    ORDER BY c.ids[1]
$$;
