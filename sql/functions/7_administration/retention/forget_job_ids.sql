/*
 * Examines up to p_max_rows of job_ids, deletes those whose job and deduplication window are both gone, and returns how many
 * it has examined. Most jobs are deleted when their retention has passed, so a row is not examined before. One whose job is
 * still there waits for half of its age again. The rows of a deleted queue go at once.
 *
 * Locks:     the rows, SKIP LOCKED.
 * Bounds:    also three index lookups for each queue that has rows.
 */
CREATE OR REPLACE FUNCTION queen._forget_job_ids(p_max_rows integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue_id uuid := (SELECT k.queue_id FROM queen.job_ids k ORDER BY k.queue_id LIMIT 1);
    v_before timestamptz; -- NULL if the queue is deleted
    v_rows tid[];
    v_examined integer := 0;
BEGIN
    WHILE v_queue_id IS NOT NULL AND v_examined < p_max_rows LOOP
        -- The margin lets retention delete the job first. It also keeps the row for a push that has found it within the window.
        SELECT now() - make_interval(secs => greatest(q.dedup_window_seconds, q.completed_retention_seconds)) - interval '10 minutes'
        INTO v_before FROM queen.queues q WHERE q.id = v_queue_id AND q.deleted_at IS NULL;
        v_rows := ARRAY(
            SELECT k.ctid FROM queen.job_ids k WHERE k.queue_id = v_queue_id AND k.checked_at < coalesce(v_before, 'infinity')
            ORDER BY k.checked_at LIMIT p_max_rows - v_examined FOR UPDATE SKIP LOCKED);
        IF v_rows <> '{}' THEN
            DELETE FROM queen.job_ids k
            WHERE k.ctid = ANY (v_rows) AND (v_before IS NULL OR NOT queen._has_job(k.partition_id, k."offset"));
            UPDATE queen.job_ids k SET checked_at = now() + (now() - k.stored_at) / 2 WHERE k.ctid = ANY (v_rows);
            v_examined := v_examined + cardinality(v_rows);
        END IF;
        v_queue_id := (SELECT k.queue_id FROM queen.job_ids k WHERE k.queue_id > v_queue_id ORDER BY k.queue_id LIMIT 1);
    END LOOP;
    RETURN v_examined;
END $$;
