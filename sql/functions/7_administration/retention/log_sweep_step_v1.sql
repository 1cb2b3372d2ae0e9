/*
 * Does one step of a phase of log_retention_due_v1 in one partition, by the current rules of its queue.
 *
 * A partition that one transaction after another locks would never be free for log_sweep_many_step_v1, so this step can
 * wait for it. It holds no other partition meanwhile, and so cannot deadlock.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the hidden segment or
 *            hash rows; then the partition row. Waits up to 1 s with p_wait, and otherwise 1 ms.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows (1 to 10000) segments or hash rows hidden, and as many deleted.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level, or for an
 *            unknown phase.
 */
CREATE OR REPLACE FUNCTION queen.log_sweep_step_v1(
    p_phase integer,
    p_partition_id uuid,
    p_wait boolean DEFAULT true,
    p_max_rows integer DEFAULT 1000,
    p_now timestamptz DEFAULT NULL
) RETURNS SETOF queen.sweep_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    c_hash_phase CONSTANT integer := 2;
    r_rules queen.retention_cutoff_row := queen._sweep_rules(p_phase,
        (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id), p_now);
    v_timeout text := queen._limit_lock_wait(CASE WHEN p_wait THEN '1s' ELSE '1ms' END);
    v_rows integer := least(greatest(coalesce(p_max_rows, 1000), 1), 10000);
    r_step queen.retention_step_row := ROW(0, 0, 0, 0, 0, NULL, true); -- all counts 0, no log_start, done
    v_state text;
BEGIN
    BEGIN
        IF r_rules.queue_id IS NOT NULL AND p_phase = c_hash_phase THEN
            SELECT * INTO r_step FROM queen.log_purge_hashes_step_v1(p_partition_id, r_rules.hashes_before, v_rows);
        ELSIF r_rules.queue_id IS NOT NULL THEN
            r_step := queen._retention_step(p_partition_id, r_rules, v_rows, queen._age_rule_of(p_phase));
        END IF;
        -- The state is more if the step has stopped at a limit, and caught_up if it has not but is not done.
        v_state := CASE WHEN r_step.done THEN 'done'
            WHEN greatest(r_step.segments, r_step.reclaimed) >= v_rows THEN 'more'
            -- A purge also has a limit on ids, and the deletion of jobs has limits on their number and size (10,000 and 16 MiB).
            WHEN p_phase = c_hash_phase AND r_step.frames >= 10 * v_rows THEN 'more'
            WHEN r_rules.completed_before IS NOT NULL AND (r_step.frames >= 10000 OR r_step.bytes >= 16777216) THEN 'more'
            ELSE 'caught_up' END;
    EXCEPTION WHEN lock_not_available THEN
        v_state := queen._locked_state(p_partition_id);
    END;
    RETURN NEXT ROW(p_phase, p_partition_id, r_step.segments, r_step.frames, v_state,
        queen._has_unrecorded_deletion(statement_timestamp()))::queen.sweep_row;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_sweep_step_v1(integer, uuid, boolean, integer, timestamptz) IS
'Applies a phase of retention to a batch of one partition''s oldest rows. Repeat while the state is more, and once after it '
'has become caught_up.';
