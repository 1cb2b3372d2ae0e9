-- A single cancellation may be part of an application's long transaction, so it holds no cursor; see cancel_locks.sql. A
-- step of a bulk action is a short transaction of its own, and has too many messages for an advisory lock each. It holds
-- the cursors until it commits instead. A pop that has come first makes its jobs canceling, and a later one sees the rows.

/*
 * Cancels the jobs of runs that have the same queue and group, up to the first partition that it would have to wait for.
 *
 * The result has the number of runs that it has dealt with, the number of jobs that it has canceled (changed), and how many of those
 * have not ended yet (canceling).
 *
 * Locks:     _cancellation_lock in shared mode; as _hold_deliveries; the open messages, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    the given jobs, and as _finish_canceled.
 */
CREATE OR REPLACE FUNCTION queen._cancel_runs(p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_first queen._job_run := p_runs[1];
    -- The number of runs in the first partition.
    v_leading integer := (SELECT count(*) FROM unnest(p_runs) run WHERE run.partition_id = r_first.partition_id);
    v_at timestamptz := clock_timestamp();
    v_finished bigint;
    v_has_hook boolean := (SELECT queen._has_hook(q, '.on_cancel') FROM queen.queues q WHERE q.id = r_first.queue_id);
    v_deferred int8multirange;
    v_item integer;
    r_changes queen._job_changes;
BEGIN
    -- These two statements make pops look for cancellations; see cancel_locks.sql.
    PERFORM pg_advisory_xact_lock_shared(queen._cancellation_lock(r_first.queue_id));
    PERFORM nextval('queen.cancellation_count');
    -- Step after step needs the cursor of a large partition, so its rows are written before that is locked.
    PERFORM queen._store_cancellations(p_runs[:v_leading], v_at);
    r_changes.runs := queen._hold_deliveries(p_runs);
    p_runs := p_runs[:r_changes.runs];
    PERFORM queen._store_cancellations(p_runs[v_leading + 1:], v_at);

    -- A job that has finished since it was selected keeps its state, so its new row is deleted again. Such a job lies at or below
    -- the cursor and is not open. canceled_at identifies the rows of this call.
    DELETE FROM queen.log_cancellations d WHERE d.ctid = ANY (ARRAY(
        SELECT k.ctid FROM unnest(p_runs) run
        CROSS JOIN LATERAL (
            SELECT x.committed FROM queen.log_consumers x
            WHERE x.partition_id = run.partition_id AND x.consumer_group = run.consumer_group OFFSET 0) c
        CROSS JOIN LATERAL (
            SELECT x.ctid FROM queen.log_cancellations x
            WHERE x.partition_id = run.partition_id AND x."offset" BETWEEN lower(run.offsets) AND least(upper(run.offsets) - 1, c.committed)
              AND x."offset" <@ run.offsets AND x.consumer_group = run.consumer_group AND x.canceled_at = v_at AND (
                SELECT true FROM queen.log_open_messages m
                WHERE m.partition_id = run.partition_id AND m.consumer_group = run.consumer_group AND m."offset" = x."offset") IS NULL
            OFFSET 0) k));
    GET DIAGNOSTICS v_finished = ROW_COUNT;
    r_changes.changed := (SELECT sum(run.jobs) FROM unnest(p_runs) run) - v_finished;
    r_changes.canceling := 0;
    -- If the task has the hook on_cancel, or a check watches the jobs, request the hooks. That may defer their cancellations.
    PERFORM queen._request_cancel_hooks(run.queue_id, run.partition_id, coalesce(run.consumer_group, ''), run.offsets * (
        SELECT coalesce(range_agg(queen._just(x."offset")), '{}') FROM queen.log_cancellations x
        WHERE x.partition_id = run.partition_id AND x."offset" >= lower(run.offsets) AND x."offset" < upper(run.offsets)
          AND x.canceled_at = v_at), v_at)
    FROM unnest(p_runs) run
    WHERE v_has_hook OR (SELECT true FROM queen._watchers(run.partition_id, lower(run.offsets), upper(run.offsets) - 1) LIMIT 1);
    -- A loop, because the jobs whose cancellation is deferred, also since an earlier one, leave their runs.
    FOR v_item, v_deferred IN
        SELECT run.ordinality, range_agg(queen._just(k."offset")) FROM unnest(p_runs) WITH ORDINALITY run CROSS JOIN LATERAL (
            SELECT x."offset" FROM queen.log_cancellations x
            WHERE x.queue_id = run.queue_id AND x.partition_id = run.partition_id AND x.mode = 'deferred'
              AND x."offset" >= lower(run.offsets) AND x."offset" < upper(run.offsets) AND x."offset" <@ run.offsets
              AND x.consumer_group = run.consumer_group OFFSET 0) k
        GROUP BY run.ordinality
    LOOP
        p_runs[v_item].offsets := p_runs[v_item].offsets - v_deferred;
        r_changes.canceling := r_changes.canceling + queen._count_offsets(v_deferred);
    END LOOP;
    r_changes.canceling := r_changes.canceling + queen._finish_canceled(p_runs);
    RETURN r_changes;
END $$;

/*
 * Inserts the cancellations of runs. It also cancels the earlier messages of a redriven job, because a seek can make
 * them pending. The setting turns the trigger off, whose work _finish_canceled does.
 */
CREATE OR REPLACE FUNCTION queen._store_cancellations(p_runs queen._job_run[], p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM set_config('regent.bulk_cancellation', 'on', true);
    INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, canceled_at)
    SELECT run.partition_id, o.at, run.queue_id, coalesce(run.consumer_group, ''), p_at
    FROM unnest(p_runs) run, queen._each_offset(run.offsets) o
    ON CONFLICT DO NOTHING;
    PERFORM queen._alert_watchers(run.partition_id, lower(run.offsets), upper(run.offsets) - 1) FROM unnest(p_runs) run;
    -- Follow each job back through its redrives, and cancel the earlier messages that are still stored.
    WITH RECURSIVE origins (partition_id, at, consumer_group) AS (
        SELECT x.origin_partition_id, x.origin_offset, x.consumer_group FROM unnest(p_runs) run CROSS JOIN LATERAL (
            SELECT * FROM queen.log_redrives y
            WHERE y.partition_id = run.partition_id AND y."offset" >= lower(run.offsets) AND y."offset" < upper(run.offsets)
              AND y."offset" <@ run.offsets AND y.consumer_group = run.consumer_group OFFSET 0) x
        UNION
        SELECT x.origin_partition_id, x.origin_offset, x.consumer_group FROM origins o CROSS JOIN LATERAL (
            SELECT * FROM queen.log_redrives y
            WHERE y.partition_id = o.partition_id AND y."offset" = o.at AND y.consumer_group = o.consumer_group OFFSET 0) x
    )
    INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, canceled_at)
    SELECT o.partition_id, o.at, p.queue_id, o.consumer_group, p_at
    FROM origins o CROSS JOIN LATERAL (SELECT x.queue_id FROM queen.log_partitions x
        WHERE x.id = o.partition_id AND x.log_start <= o.at OFFSET 0) p
    ON CONFLICT DO NOTHING;
    PERFORM set_config('regent.bulk_cancellation', '', true);
END $$;

/*
 * Finishes those canceled messages of runs that are open or follow a cursor, and returns the number that are leased.
 *
 * Locks:     the caller holds the cursors. The open messages, SKIP LOCKED.
 * Bounds:    the given jobs, and as _pass_canceled where other messages precede them.
 */
CREATE OR REPLACE FUNCTION queen._finish_canceled(p_runs queen._job_run[]) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := p_runs[1].consumer_group;
    v_now timestamptz := clock_timestamp();
    v_outcomes queen._job_outcome[];
    v_ids uuid[];
    v_leased bigint;
    v_run int8range;
    r_cursor queen.log_consumers;
    r_partition record;
BEGIN
    -- 1. Delete the open messages that have no live lease, and count the others.
    WITH open AS MATERIALIZED (
        SELECT m.* FROM unnest(p_runs) run CROSS JOIN LATERAL (
            SELECT x.ctid AS tid, x.lease_id IS NOT NULL AND x.due_at > v_now AS is_leased FROM queen.log_open_messages x
            WHERE x.partition_id = run.partition_id AND x.consumer_group = v_group AND x."offset" >= lower(run.offsets)
              AND x."offset" < upper(run.offsets) AND x."offset" <@ run.offsets OFFSET 0) m
    ), dropped AS (
        DELETE FROM queen.log_open_messages d WHERE d.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.log_open_messages x WHERE x.ctid = ANY (ARRAY(SELECT o.tid FROM open o WHERE NOT o.is_leased))
            FOR UPDATE SKIP LOCKED))
        RETURNING d AS message
    )
    SELECT array_agg(queen._message_outcome(d.message, 'canceled')), (SELECT count(*) FROM open o WHERE o.is_leased)
    INTO v_outcomes, v_leased FROM dropped d;

    -- 2. Move each cursor past the canceled messages after it. A loop, because the functions of this folder change one cursor at a time.
    FOR r_partition IN
        SELECT x.cursor, p.log_start, p.removed_frames > 0 OR (p.restricted_to > (x.cursor).committed) IS TRUE AS has_gaps, run.offsets
        FROM (SELECT y.partition_id, range_agg(y.offsets) AS offsets FROM unnest(p_runs) y GROUP BY 1) run
        CROSS JOIN LATERAL (SELECT y AS cursor FROM queen.log_consumers y
            WHERE y.partition_id = run.partition_id AND y.consumer_group = v_group OFFSET 0) x
        CROSS JOIN LATERAL (SELECT * FROM queen.log_partitions y WHERE y.id = run.partition_id OFFSET 0) p
    LOOP
        r_cursor := r_partition.cursor;
        v_ids := array_append(v_ids, r_cursor.partition_id);
        r_partition.offsets := r_partition.offsets * queen._offsets(r_cursor.committed + 1, upper(r_partition.offsets));
        CONTINUE WHEN isempty(r_partition.offsets);
        IF r_cursor.lease_expires_at > v_now THEN
            -- A leased cursor stays. The canceled messages of its batch count as leased; of a conflated one, only the last does.
            v_leased := v_leased + queen._count_offsets(r_partition.offsets
                * queen._offsets(CASE WHEN r_cursor.lease_conflated THEN r_cursor.batch_end ELSE 0 END, r_cursor.batch_end));
        ELSIF r_partition.has_gaps OR r_cursor.lease_conflated
            OR lower(r_partition.offsets) <> greatest(r_cursor.committed + 1, r_partition.log_start) THEN
            -- The messages are not simply the offsets that follow the cursor.
            PERFORM queen._pass_canceled(r_cursor, p_open_before => NULL);
        ELSE
            -- This is what _pass_canceled would do, but with one outcome and without reading the messages.
            -- v_run is the first unbroken range of the offsets. It ends at the lowest offset that is missing from them.
            v_run := int8range(lower(r_partition.offsets),
                lower(queen._offsets(lower(r_partition.offsets), upper(r_partition.offsets)) - r_partition.offsets));
            v_outcomes := array_append(v_outcomes, queen._run_outcome(r_cursor, lower(v_run), upper(v_run) - 1, 'canceled'));
            r_cursor.total_consumed := r_cursor.total_consumed + upper(v_run) - lower(v_run);
            r_cursor.skipped := queen._unreported(r_cursor, r_partition.log_start);
            r_cursor := queen._after_offset(r_cursor, upper(v_run) - 1);
            PERFORM queen._store_cursor(r_cursor);
            -- The message after the range may have been canceled earlier, or have expired.
            IF queen._is_canceled(r_cursor.partition_id, v_group, upper(v_run))
                OR queen._is_too_late(r_cursor.partition_id, v_group, upper(v_run), v_now) THEN
                PERFORM queen._pass_canceled(r_cursor, p_open_before => NULL);
            END IF;
        END IF;
    END LOOP;
    PERFORM queen._record_outcomes(v_outcomes);
    PERFORM queen._record_lease_changes(v_ids, array_fill(v_group, ARRAY[cardinality(v_ids)])) WHERE v_ids IS NOT NULL;
    RETURN v_leased;
END $$;
