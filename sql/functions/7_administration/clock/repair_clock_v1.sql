/*
 * Moves the times that were recorded while the clock was ahead to the present, in one transaction. They depend on each
 * other: new messages are stamped at or after the clock marks, and searches and sinks skip everything before theirs.
 * Changing only some of them would therefore hide messages.
 *
 * An open window of a sink may already be uploaded, so its messages must keep their timestamps until it is committed.
 * In that case the call only makes the tasks due, which lets the sink finish.
 *
 * Locks:     log_partitions in EXCLUSIVE mode, clock_marks in ACCESS EXCLUSIVE mode and the sequence clock_floor, which
 *            stops all pushes; then the sinks' pointers and the rows that it changes.
 * Isolation: READ COMMITTED only.
 * Bounds:    one scan of the partitions, cursors, dead letters and keys, and the segments from the future.
 * Raises:    QN403 unless the session may act for the default tenant; 55P03 if ten attempts to stop the writers fail.
 */
CREATE OR REPLACE FUNCTION queen.repair_clock_v1() RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_now timestamptz;
    v_waiting text;
    v_segments bigint := 0;
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    PERFORM queen._stop_writers();
    -- Lock the pointers and intents of all sinks. An intent is the record of an open window.
    PERFORM FROM queen.kv k
    WHERE k.tenant_id = queen._sink_tenant() AND k.namespace = 'queen-s3'
    ORDER BY k.key
    FOR UPDATE;
    v_now := clock_timestamp();
    PERFORM queen._repair_maintenance_times(v_now);
    SELECT string_agg(format('sink %s on queue %s', a.sink, a.queue), ', ' ORDER BY a.sink, a.queue) INTO v_waiting
    FROM queen.sink_queues a
    WHERE queen._sink_time((queen._sink_value(a.sink, a.queue, 'intent')).value -> 'tEnd') > v_now AND a.has_intent;
    IF v_waiting IS NULL THEN
        PERFORM queen._keep_future_positions(v_now);
        v_segments := queen._repair_message_times(v_now);
        PERFORM queen._repair_group_times(v_now), queen._repair_other_times(v_now),
            queen._repair_schedule_times(v_now);
        DELETE FROM queen.clock_marks m WHERE m.marked_at > v_now;
        -- Unlike setval, this is undone by a rollback.
        ALTER SEQUENCE queen.clock_floor RESTART;
        PERFORM queen._raise_clock_floor(v_now);
    ELSE
        RAISE WARNING 'the clock is not repaired yet: % must first finish its open window', v_waiting
            USING HINT = 'Check regent sink status, and call queen.repair_clock_v1() again.';
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_build_object('repaired', v_waiting IS NULL, 'segments', v_segments, 'waitingFor', v_waiting);
END $$;
COMMENT ON FUNCTION queen.repair_clock_v1() IS
'Moves timestamps that lie in the future to the present, after the clock was ahead and has been corrected. Messages '
'keep their ids and order. Pushes and pops wait while it runs. If repaired is false, the sink in waitingFor must finish '
'a window first; call it again.';

/*
 * Waits for the transactions that write messages or may have read a time from the future, and keeps out new ones. Such
 * a transaction can hold one of these locks and wait for another. Each attempt therefore gives up before PostgreSQL
 * would look for a deadlock, and releases what it has.
 *
 * Locks:     log_partitions in EXCLUSIVE mode; clock_marks in ACCESS EXCLUSIVE mode; the sequence clock_floor.
 * Raises:    55P03 after ten attempts of at most half a second for each lock.
 */
CREATE OR REPLACE FUNCTION queen._stop_writers() RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait('500ms');
BEGIN
    FOR v_attempt IN 1..10 LOOP
        BEGIN
            LOCK TABLE queen.log_partitions IN EXCLUSIVE MODE;
            LOCK TABLE queen.clock_marks IN ACCESS EXCLUSIVE MODE;
            ALTER SEQUENCE queen.clock_floor NO CYCLE; -- changes nothing; LOCK does not accept a sequence
            v_timeout := set_config('lock_timeout', v_timeout, true);
            RETURN;
        EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
            PERFORM pg_sleep(0.1);
        END;
    END LOOP;
    PERFORM queen._raise('55P03', 'open transactions or a dump keep the clock from being repaired; retry when they end');
END $$;
