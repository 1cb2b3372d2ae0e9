-- A forced cancellation does not wait, and runs no hook. The job's check passes it on to the children and to the hook's job.

/*
 * Forces the cancellations of some offsets in the group of their task.
 *
 * Locks:     the cancellations.
 * Bounds:    the open messages, redrives and entries of journals in the range, and the checks that watch it.
 */
CREATE OR REPLACE FUNCTION queen._force_cancellations(p_queue_id uuid, p_partition_id uuid, p_offsets int8multirange) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := queen._task_group(p_queue_id);
    -- A message that has ended no longer shows its delivery, but its hook may still be due.
    v_requested int8multirange := p_offsets * (
        SELECT coalesce(range_agg(queen._just(w.watched_offset)), '{}')
        FROM queen._watchers(p_partition_id, lower(p_offsets), upper(p_offsets) - 1) w WHERE w.item = 0 AND w.name = 'on_cancel');
BEGIN
    -- Force the jobs that are canceled already and have been delivered, and request the check of each one that this changes.
    WITH forced AS (
        INSERT INTO queen.log_cancellations AS stored (partition_id, "offset", queue_id, consumer_group, canceled_at, mode)
        SELECT p_partition_id, delivered.at, p_queue_id, v_group, canceled.at, 'forced'
        FROM queen._each_offset(queen._ever_delivered(p_partition_id, v_group, p_offsets) + v_requested) delivered
        CROSS JOIN LATERAL (
            SELECT min(x.canceled_at) FROM queen.log_cancellations x
            WHERE x.partition_id = p_partition_id AND x."offset" = delivered.at AND x.consumer_group IN ('', v_group)) canceled (at)
        WHERE canceled.at IS NOT NULL AND v_group IS NOT NULL
        ON CONFLICT ON CONSTRAINT log_cancellations_pkey DO UPDATE SET mode = excluded.mode WHERE stored.mode <> excluded.mode
        RETURNING stored."offset" AS at
    )
    INSERT INTO queen.job_checks (partition_id, "offset", name, watched_id, watched_offset)
    SELECT journal.*, 'on_cancel', p_partition_id, f.at FROM forced f CROSS JOIN LATERAL queen._journal_of(p_partition_id, f.at) journal;
END $$;

-- Reports whether the cancellation of the job of a journal has been forced.
CREATE OR REPLACE FUNCTION queen._is_forced(p_partition_id uuid, p_offset bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen._journal_messages(p_partition_id, p_offset) m
        WHERE (
            SELECT true FROM queen.log_cancellations x
            WHERE x.partition_id = m.partition_id AND x."offset" = m.at AND x.mode = 'forced' LIMIT 1));
END $$;

/*
 * Forces the cancellation of a hook's job, unless p_hook is NULL, and requests that of the children which are canceling already.
 * _check_job cancels the others.
 *
 * Locks:     the arrival, timer, delivery or dead letter of the hook's job; see cancel_job_v2.
 * Bounds:    the children that have not ended.
 */
CREATE OR REPLACE FUNCTION queen._force_descendants(r_check queen.job_checks, p_hook text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen._journal_owner(r_check.partition_id, r_check."offset") o,
        queen.cancel_job_v2(p_hook, p_force => true, p_tenant_id => o.tenant_id)
    WHERE p_hook IS NOT NULL;
    -- Cancel again each child whose message has a cancellation, for all groups ('') or for that of a task. That forces it.
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, cancels)
    SELECT DISTINCT child.partition_id, child."offset", child.name, child.item, true FROM queen.job_checks child
    WHERE child.partition_id = r_check.partition_id AND child."offset" = r_check."offset" AND (child.item > 0) IS TRUE
      AND (
        SELECT true FROM queen.log_cancellations x
        WHERE x.partition_id = child.watched_id AND x."offset" = child.watched_offset AND x.consumer_group IN ('', '__QUEUE_MODE__', 'tasks')
        LIMIT 1);
    INSERT INTO queen.job_checks (partition_id, "offset") VALUES (r_check.partition_id, r_check."offset");
END $$;
