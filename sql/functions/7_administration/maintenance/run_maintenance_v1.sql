/*
 * Runs all maintenance steps, committing after each. A procedure that commits cannot have SECURITY DEFINER or a SET
 * clause.
 *
 * Locks:     those of each step, one step per transaction.
 * Isolation: READ COMMITTED; call it outside of a transaction block.
 * Bounds:    each step is bounded; at most p_max_steps of each kind. The daily check of the watermarks reads all
 *            partitions whatever p_max_steps is, because it stores no position to continue from.
 * Raises:    as the steps; 2D000 inside a transaction block.
 */
CREATE OR REPLACE PROCEDURE queen.run_maintenance_v1(p_max_steps integer DEFAULT 1000, p_trace_days integer DEFAULT 0)
LANGUAGE plpgsql AS $$
DECLARE
    v_done boolean;
    v_function text;
    v_id uuid;
    v_ids uuid[];
    v_locked uuid[];
    v_fence bigint;
    r_due queen.retention_due_row[];
    r_batch record;
    r_step queen.sweep_row;
    r_rest queen.sweep_row[];
    r_left queen.sweep_row[];
    v_state text;
    v_wait boolean;
    r_walk queen.walk_row;
    r_feed queen.feed_row;
    v_warning text;
    v_warnings text[];
    -- Use a qualified function instead of ||, which the caller's search_path could resolve to another user's
    -- operator.
    v_holder text := pg_catalog.concat('run_maintenance_v1/', pg_catalog.pg_backend_pid());
BEGIN
    FOREACH v_function IN ARRAY ARRAY['log_mark_clock_v1', 'log_move_arrivals_step_v1'] LOOP
        FOR v_step IN 1 .. greatest(p_max_steps, 1) LOOP
            BEGIN
                EXECUTE pg_catalog.format('SELECT s.done FROM queen.%I() s', v_function) INTO v_done;
            EXCEPTION WHEN disk_full THEN
                RAISE WARNING 'the disk is full: %', sqlerrm; -- continue, because retention may make room
                v_done := true;
            END;
            COMMIT;
            EXIT WHEN v_done;
        END LOOP;
    END LOOP;
    FOR v_step IN 1 .. p_max_steps LOOP
        BEGIN
            SELECT pg_catalog.bool_or(s.more) IS NOT TRUE INTO v_done FROM queen.log_fire_timers_step_v1() s;
        EXCEPTION WHEN disk_full THEN
            RAISE WARNING 'the disk is full: %', sqlerrm; -- continue, because retention may make room
            v_done := true;
        END;
        COMMIT;
        EXIT WHEN v_done;
    END LOOP;
    FOR r_feed IN SELECT f.* FROM queen.log_list_feeds_v1() f LOOP
        FOR v_step IN 1 .. p_max_steps LOOP
            BEGIN
                SELECT s.done, s.warnings INTO v_done, v_warnings FROM queen.log_feed_step_v1(r_feed.queue_id) s;
            EXCEPTION WHEN OTHERS THEN
                v_done := true; -- continue with the other tasks
                v_warnings := ARRAY[sqlerrm];
            END;
            FOREACH v_warning IN ARRAY v_warnings LOOP
                RAISE WARNING 'feed of queue %: %', r_feed.queue, v_warning;
            END LOOP;
            COMMIT;
            EXIT WHEN v_done;
        END LOOP;
    END LOOP;
    FOREACH v_function IN ARRAY ARRAY['log_check_jobs_step_v1', 'log_settle_heads_step_v1', 'log_fold_partition_events_step_v1',
        'log_purge_dead_letters_step_v1', 'log_expire_kv_step_v1', 'log_refresh_kv_usage_step_v1',
        'log_index_times_step_v1',
        'log_reclaim_step_v1', 'log_expire_stream_state_step_v1', 'log_advance_compaction_step_v1'] LOOP
        FOR v_step IN 1 .. p_max_steps LOOP
            BEGIN
                -- Dynamic SQL, because these steps differ only in their names.
                EXECUTE pg_catalog.format('SELECT s.done FROM queen.%I() s', v_function) INTO v_done;
            EXCEPTION WHEN SQLSTATE 'QN503' OR disk_full THEN
                RAISE WARNING '%', sqlerrm; -- a reset has failed or the disk is full; continue with the other tasks
                v_done := true;
            END;
            COMMIT;
            EXIT WHEN v_done;
        END LOOP;
    END LOOP;
    PERFORM queen.log_register_task_v1('stats_refresh', 10000, p_keep => true),
        queen.log_register_task_v1('retained_bytes', 600000, p_keep => true);
    -- Statistics are refreshed on every call. Sizes are measured only when due, because that reads segment rows.
    SELECT c.fence INTO v_fence FROM queen.log_claim_task_v1('stats_refresh', v_holder, p_force => true) c;
    COMMIT;
    IF v_fence IS NOT NULL THEN
        BEGIN
            PERFORM queen.log_refresh_all_stats_v1(p_due_only => true);
        EXCEPTION WHEN OTHERS THEN
            RAISE WARNING 'counting queues failed: %', sqlerrm; -- continue with the other tasks
        END;
        PERFORM queen.log_release_task_v1('stats_refresh', v_fence, p_succeeded => true);
        COMMIT;
    END IF;
    SELECT c.fence INTO v_fence FROM queen.log_claim_task_v1('retained_bytes', v_holder) c;
    COMMIT;
    IF v_fence IS NOT NULL THEN
        BEGIN
            PERFORM queen.log_refresh_retained_bytes_v1(p_changed_only => true);
        EXCEPTION WHEN OTHERS THEN
            RAISE WARNING 'measuring queues failed: %', sqlerrm; -- continue with the other tasks
        END;
        PERFORM queen.log_release_task_v1('retained_bytes', v_fence, p_succeeded => true);
        COMMIT;
    END IF;
    -- The first pass waits for no lock. The second returns to the locked partitions, until a wait fails.
    v_ids := ARRAY(SELECT d.partition_id FROM queen.log_compact_due_v1(10000) d);
    <<compaction>>
    FOREACH v_wait IN ARRAY ARRAY[false, true] LOOP
        FOREACH v_id IN ARRAY v_ids LOOP
            FOR v_step IN 1 .. p_max_steps LOOP
                -- A locked or corrupt partition must not stop other partitions or retention.
                BEGIN
                    SELECT s.done INTO v_done FROM queen.log_compact_step_v1(v_id, p_wait => v_wait) s;
                EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
                    EXIT compaction WHEN v_wait;
                    v_locked := pg_catalog.array_append(v_locked, v_id);
                    v_done := true;
                WHEN OTHERS THEN
                    RAISE WARNING 'compaction of partition % failed: %', v_id, sqlerrm;
                    v_done := true;
                END;
                COMMIT;
                EXIT WHEN v_done;
            END LOOP;
        END LOOP;
        v_ids := ARRAY(SELECT i FROM pg_catalog.unnest(v_locked) i ORDER BY pg_catalog.random());
    END LOOP;
    -- Retention finds due partitions by their watermarks, so these are repaired first.
    PERFORM queen.log_register_task_v1('retention_watermark', 86400000, p_keep => true);
    SELECT c.fence INTO v_fence FROM queen.log_claim_task_v1('retention_watermark', v_holder) c;
    COMMIT;
    IF v_fence IS NOT NULL THEN
        LOOP
            BEGIN
                SELECT s.* INTO r_walk FROM queen.log_walk_watermarks_step_v1(r_walk.last_id) s;
            EXCEPTION WHEN OTHERS THEN
                RAISE WARNING 'checking retention watermarks failed: %', sqlerrm; -- continue with the other tasks
                r_walk.done := true;
            END;
            COMMIT;
            EXIT WHEN r_walk.done;
            EXIT WHEN NOT queen.log_renew_task_v1('retention_watermark', v_fence);
            COMMIT;
        END LOOP;
        PERFORM queen.log_release_task_v1('retention_watermark', v_fence, r_walk.done);
        COMMIT;
    END IF;
    -- The claim allows one retention run at a time across servers and sessions. It expires if this session dies.
    PERFORM queen.log_register_task_v1('retention', 5000, p_keep => true);
    SELECT c.fence INTO v_fence FROM queen.log_claim_task_v1('retention', v_holder, p_force => true) c;
    COMMIT;
    IF v_fence IS NULL THEN
        RAISE NOTICE 'retention is running elsewhere, or paused: see queen.maintenance_leases';
        RETURN;
    END IF;
    r_due := ARRAY(SELECT d FROM queen.log_retention_due_v1(100000, p_resume => true) d);
    v_wait := true;
    <<sweep>>
    FOR v_phase IN 1 .. 3 LOOP
        FOR r_batch IN
            SELECT d.queue_id, pg_catalog.array_agg(d.partition_id) AS ids
            FROM (
                SELECT u.*, pg_catalog.row_number() OVER (PARTITION BY u.queue_id ORDER BY u.ordinality) AS place
                FROM pg_catalog.unnest(r_due) WITH ORDINALITY u WHERE u.phase = v_phase AND p_max_steps > 0
            ) d
            GROUP BY d.queue_id, (d.place - 1) / 50
            ORDER BY pg_catalog.min(d.ordinality)
        LOOP
            BEGIN
                r_rest := ARRAY(
                    SELECT s FROM queen.log_sweep_many_step_v1(v_phase, r_batch.queue_id, r_batch.ids, p_now => r_due[1].at) s
                    WHERE s.state <> 'done');
            EXCEPTION WHEN OTHERS THEN
                -- One by one, a partition that fails does not affect the others.
                r_rest := ARRAY(SELECT ROW(v_phase, i, 0, 0, 'more', false)::queen.sweep_row FROM pg_catalog.unnest(r_batch.ids) i);
            END;
            r_left := pg_catalog.array_cat(r_left, r_rest);
            EXIT sweep WHEN NOT queen.log_renew_task_v1('retention', v_fence);
            COMMIT;
        END LOOP;
        -- Locked partitions come last, and the busy ones first among them. After one wait has failed, no step waits.
        FOR r_step IN
            SELECT l.* FROM pg_catalog.unnest(r_left) l
            WHERE CASE l.state WHEN 'more' THEN l.phase ELSE 3 END = v_phase
            ORDER BY l.state <> 'more', l.state <> 'busy', pg_catalog.random()
        LOOP
            CONTINUE WHEN r_step.state <> 'more' AND NOT v_wait;
            FOR v_step IN 1 .. p_max_steps LOOP
                BEGIN
                    SELECT s.state INTO v_state
                    FROM queen.log_sweep_step_v1(r_step.phase, r_step.partition_id, v_wait, p_now => r_due[1].at) s;
                EXCEPTION WHEN OTHERS THEN
                    -- Continue with the other partitions; the next call retries this one.
                    RAISE WARNING 'retention of partition % of queue % failed: %', r_step.partition_id,
                        (SELECT d.queue FROM pg_catalog.unnest(r_due) d WHERE d.partition_id = r_step.partition_id LIMIT 1), sqlerrm;
                    v_state := 'done';
                END;
                COMMIT;
                v_wait := v_wait AND v_state NOT IN ('busy', 'held');
                EXIT WHEN v_state NOT IN ('more', 'caught_up');
            END LOOP;
            EXIT sweep WHEN NOT queen.log_renew_task_v1('retention', v_fence);
            COMMIT;
        END LOOP;
    END LOOP;
    FOREACH v_function IN ARRAY ARRAY['log_cleanup_partitions_step_v1(p_resume => true)', 'log_forget_groups_step_v1()',
        'log_purge_metrics_step_v1()', 'log_purge_traces_step_v1($1)'] LOOP
        FOR v_step IN 1 .. p_max_steps LOOP
            BEGIN
                EXECUTE pg_catalog.format('SELECT s.done FROM queen.%s s', v_function) INTO v_done USING p_trace_days;
            EXCEPTION WHEN disk_full THEN
                RAISE WARNING 'the disk is full: %', sqlerrm;
                v_done := true;
            END;
            COMMIT;
            EXIT WHEN v_done;
        END LOOP;
    END LOOP;
    PERFORM queen.log_repair_searches_step_v1(150); -- a server checks 1,500 once a minute
    COMMIT;
    PERFORM queen.log_release_task_v1('retention', v_fence, p_succeeded => true);
    COMMIT;
END $$;
COMMENT ON PROCEDURE queen.run_maintenance_v1(integer, integer) IS
'Runs all maintenance in short transactions. If no Regent server is running, call it every few seconds, outside a '
'transaction block. Traces are deleted after p_trace_days, or never if that is 0.';
