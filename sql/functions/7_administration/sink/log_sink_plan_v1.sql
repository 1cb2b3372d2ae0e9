/*
 * Returns the open intent of a queue, its next window, or how long to wait. Moves the pointer over a span that has no
 * messages or losses. The partitions are read after the safe time is computed, so no message before it is missed.
 *
 * The result's action is resume, open or wait. A window ends at p_target_bytes or after p_max_window_ms, and p_poll_ms is the
 * shortest wait.
 *
 * Locks:     the pointer's row, the task's row and the row of sink_queues, after the window has been computed.
 * Isolation: READ COMMITTED only.
 * Bounds:    a binary search in each partition written since the pointer, and a few times the segment headers of the
 *            window.
 * Raises:    QN409 if the pointer or intent is unreadable; QN400 for a limit below 1; 40001 if the caller has lost the
 *            task or the pointer has changed; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_sink_plan_v1(
    p_sink text,
    p_queue text,
    p_fence bigint,
    p_target_bytes bigint,
    p_max_window_ms bigint,
    p_poll_ms bigint
) RETURNS SETOF queen.sink_window_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET work_mem = '32MB'
AS $$
DECLARE
    r_out queen.sink_window_row;
    r_safe record;
    r_next record;
    v_began timestamptz := clock_timestamp();
BEGIN
    PERFORM queen._require_whole_server();
    IF (p_target_bytes > 0 AND p_max_window_ms > 0 AND p_poll_ms > 0) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_target_bytes, p_max_window_ms and p_poll_ms must be at least 1');
    END IF;
    r_out := queen._sink_position(p_sink, p_queue);
    IF r_out.action = 'resume' THEN
        RETURN NEXT r_out;
        RETURN;
    END IF;
    -- Make sure that no later message gets a time before v_began. Otherwise, if the clock is ahead only for a moment, no clock
    -- mark may record that, and later messages would lie behind the pointer.
    PERFORM queen._raise_clock_floor(v_began);
    r_safe := queen._safe_time(r_out.t_start);
    r_safe.safe_time := least(r_safe.safe_time, v_began);
    r_next := queen._next_sink_window(p_sink, p_queue, r_out.t_start, r_safe.safe_time, p_target_bytes,
        queen._maintenance_period(p_max_window_ms));

    PERFORM queen._lock_sink(p_sink, p_queue, p_fence, r_out.version);
    -- Write the first pointer, or move it over a time without messages.
    IF r_out.version IS NULL OR r_next.t_start > r_out.t_start THEN
        r_out.version := queen._put_sink_value(p_sink, p_queue, 'committed',
            coalesce((queen._sink_value(p_sink, p_queue, 'committed')).value, '{"k": 0}')
                || jsonb_build_object('tEnd', queen._utc(r_next.t_start)));
    END IF;
    UPDATE queen.sink_queues a
    SET archived_until = r_next.t_start, windows = r_out.k - 1, planned_end = r_next.t_end, has_intent = false,
        safe_time_held_by = r_safe.held_by
    WHERE a.queue = p_queue AND a.sink = p_sink;
    r_out.t_start := r_next.t_start;
    IF r_next.t_end IS NOT NULL THEN
        r_out.action := 'open';
        r_out.t_end := r_next.t_end;
    ELSE
        -- A window that is filling is checked often, unless it has so many partitions that the check is expensive: the wait
        -- is 20 times the duration of this call, up to a minute. An idle queue waits for the whole minute or p_max_window_ms.
        r_out.wait_ms := greatest(p_poll_ms, least(p_max_window_ms, 60000,
            CASE WHEN NOT r_next.idle THEN (extract(epoch FROM clock_timestamp() - v_began) * 20000)::bigint END));
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_sink_plan_v1(text, text, bigint, bigint, bigint, bigint) IS
'Returns a sink''s next step on a queue: finish the open intent, open a window, or wait. Moves the pointer over time '
'without messages.';

/*
 * Returns the number and start of a queue's next window, with action resume if it has an intent and wait otherwise.
 * The version is NULL before the first pointer is written.
 *
 * Raises:    QN409 if the pointer or intent is unreadable, or the pointer was deleted.
 */
CREATE OR REPLACE FUNCTION queen._sink_position(
    p_sink text,
    p_queue text
) RETURNS queen.sink_window_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_pointer queen.kv := queen._sink_value(p_sink, p_queue, 'committed');
    v_intent jsonb := (queen._sink_value(p_sink, p_queue, 'intent')).value;
    r_out queen.sink_window_row := ROW('wait', 0, r_pointer.version, -- action, wait_ms, version
        1, NULL, 'epoch', -- k, t_start, t_end
        '', '', '', '', -- format, compression, key, manifest
        (r_pointer.value ? 'rewound') IS TRUE); -- whether a repair of the clock has moved the pointer back
BEGIN
    IF r_pointer.version IS NULL THEN
        -- A missing pointer is valid only before the first window. Otherwise t_start stays NULL, which raises the error below.
        SELECT a.archived_until INTO r_out.t_start FROM queen.sink_queues a
        WHERE a.queue = p_queue AND a.sink = p_sink AND a.windows = 0 AND v_intent IS NULL;
    ELSE
        r_out.k := queen._sink_number(r_pointer.value -> 'k') + 1;
        r_out.t_start := queen._sink_time(r_pointer.value -> 'tEnd');
    END IF;
    IF r_out.k IS NULL OR r_out.t_start IS NULL THEN
        PERFORM queen._raise('QN409', format('the pointer %s in namespace queen-s3 is missing or unreadable',
            queen._sink_key(p_sink, p_queue, 'committed')));
    ELSIF v_intent IS NULL OR queen._sink_number(v_intent -> 'k') < r_out.k THEN
        RETURN r_out;
    END IF;
    -- The intent is not committed yet. It must be complete, and begin where the pointer ends.
    r_out.action := 'resume';
    r_out.t_end := queen._sink_time(v_intent -> 'tEnd');
    r_out.format := v_intent ->> 'format';
    r_out.compression := v_intent ->> 'compression';
    r_out.key := v_intent ->> 'key';
    r_out.manifest := v_intent ->> 'manifest';
    IF (r_out IS NOT NULL AND queen._sink_number(v_intent -> 'k') = r_out.k
        AND queen._sink_time(v_intent -> 'tStart') = r_out.t_start) IS NOT TRUE THEN
        PERFORM queen._raise('QN409', format('the intent %s in namespace queen-s3 does not follow the pointer',
            queen._sink_key(p_sink, p_queue, 'intent')));
    END IF;
    RETURN r_out;
END $$;
