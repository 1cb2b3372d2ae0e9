-- A single cancellation may be part of an application's long transaction, so it holds no cursor; see cancel_locks.sql. A
-- step of a bulk action is a short transaction of its own, and has too many messages for an advisory lock each. It holds
-- the cursors until it commits instead. A pop that has come first makes its jobs canceling, and a later one sees the rows.

/*
 * Cancels the jobs of runs that have the same queue and group, up to the first partition that it would have to wait for.
 *
 * Locks:     _cancellation_lock in shared mode; as _hold_deliveries; the open messages, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    the given jobs, and as _finish_canceled.
 */
CREATE OR REPLACE FUNCTION queen._cancel_runs(p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_first queen._job_run := p_runs[1];
    v_leading integer := (SELECT count(*) FROM unnest(p_runs) u WHERE u.partition_id = r_first.partition_id);
    v_at timestamptz := clock_timestamp();
    v_finished bigint;
    v_has_hook boolean := (SELECT queen._has_hook(q, '.on_cancel') FROM queen.queues q WHERE q.id = r_first.queue_id);
    v_deferred int8multirange;
    v_item integer;
    r queen._job_changes;
BEGIN
    PERFORM pg_advisory_xact_lock_shared(queen._cancellation_lock(r_first.queue_id));
    PERFORM nextval('queen.cancellation_count');
    -- Step after step needs the cursor of a large partition, so its rows are written before that is locked.
    PERFORM queen._store_cancellations(p_runs[:v_leading], v_at);
    r.runs := queen._hold_deliveries(p_runs);
    p_runs := p_runs[:r.runs];
    PERFORM queen._store_cancellations(p_runs[v_leading + 1:], v_at);

    -- A job that has finished since it was selected keeps its state.
    DELETE FROM queen.log_cancellations d WHERE d.ctid = ANY (ARRAY(
        SELECT k.ctid FROM unnest(p_runs) u
        CROSS JOIN LATERAL (
            SELECT x.committed FROM queen.log_consumers x
            WHERE x.partition_id = u.partition_id AND x.consumer_group = u.consumer_group OFFSET 0) c
        CROSS JOIN LATERAL (
            SELECT x.ctid FROM queen.log_cancellations x
            WHERE x.partition_id = u.partition_id AND x."offset" BETWEEN lower(u.offsets) AND least(upper(u.offsets) - 1, c.committed)
              AND x."offset" <@ u.offsets AND x.consumer_group = u.consumer_group AND x.canceled_at = v_at AND (
                SELECT true FROM queen.log_open_messages m
                WHERE m.partition_id = u.partition_id AND m.consumer_group = u.consumer_group AND m."offset" = x."offset") IS NULL
            OFFSET 0) k));
    GET DIAGNOSTICS v_finished = ROW_COUNT;
    r.changed := (SELECT sum(u.jobs) FROM unnest(p_runs) u) - v_finished;
    r.canceling := 0;
    PERFORM queen._request_cancel_hooks(u.queue_id, u.partition_id, coalesce(u.consumer_group, ''), u.offsets * (
        SELECT coalesce(range_agg(queen._just(x."offset")), '{}') FROM queen.log_cancellations x
        WHERE x.partition_id = u.partition_id AND x."offset" >= lower(u.offsets) AND x."offset" < upper(u.offsets)
          AND x.canceled_at = v_at), v_at)
    FROM unnest(p_runs) u
    WHERE v_has_hook OR (SELECT true FROM queen._watchers(u.partition_id, lower(u.offsets), upper(u.offsets) - 1) LIMIT 1);
    -- A loop, because the jobs whose cancellation is deferred, also since an earlier one, leave their runs.
    FOR v_item, v_deferred IN
        SELECT u.ordinality, range_agg(queen._just(k."offset")) FROM unnest(p_runs) WITH ORDINALITY u CROSS JOIN LATERAL (
            SELECT x."offset" FROM queen.log_cancellations x
            WHERE x.queue_id = u.queue_id AND x.partition_id = u.partition_id AND x.mode = 'deferred'
              AND x."offset" >= lower(u.offsets) AND x."offset" < upper(u.offsets) AND x."offset" <@ u.offsets
              AND x.consumer_group = u.consumer_group OFFSET 0) k
        GROUP BY u.ordinality
    LOOP
        p_runs[v_item].offsets := p_runs[v_item].offsets - v_deferred;
        r.canceling := r.canceling + queen._count_offsets(v_deferred);
    END LOOP;
    r.canceling := r.canceling + queen._finish_canceled(p_runs);
    RETURN r;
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
    SELECT u.partition_id, o.at, u.queue_id, coalesce(u.consumer_group, ''), p_at FROM unnest(p_runs) u, queen._each_offset(u.offsets) o
    ON CONFLICT DO NOTHING;
    PERFORM queen._alert_watchers(u.partition_id, lower(u.offsets), upper(u.offsets) - 1) FROM unnest(p_runs) u;
    WITH RECURSIVE origins (partition_id, at, consumer_group) AS (
        SELECT x.origin_partition_id, x.origin_offset, x.consumer_group FROM unnest(p_runs) u CROSS JOIN LATERAL (
            SELECT * FROM queen.log_redrives y
            WHERE y.partition_id = u.partition_id AND y."offset" >= lower(u.offsets) AND y."offset" < upper(u.offsets)
              AND y."offset" <@ u.offsets AND y.consumer_group = u.consumer_group OFFSET 0) x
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
    c queen.log_consumers;
    r record;
BEGIN
    WITH open AS MATERIALIZED (
        SELECT m.* FROM unnest(p_runs) u CROSS JOIN LATERAL (
            SELECT x.ctid AS tid, x.lease_id IS NOT NULL AND x.due_at > v_now AS is_leased FROM queen.log_open_messages x
            WHERE x.partition_id = u.partition_id AND x.consumer_group = v_group AND x."offset" >= lower(u.offsets)
              AND x."offset" < upper(u.offsets) AND x."offset" <@ u.offsets OFFSET 0) m
    ), dropped AS (
        DELETE FROM queen.log_open_messages d WHERE d.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.log_open_messages x WHERE x.ctid = ANY (ARRAY(SELECT o.tid FROM open o WHERE NOT o.is_leased))
            FOR UPDATE SKIP LOCKED))
        RETURNING d AS message
    )
    SELECT array_agg(queen._message_outcome(d.message, 'canceled')), (SELECT count(*) FROM open o WHERE o.is_leased)
    INTO v_outcomes, v_leased FROM dropped d;

    -- A loop, because the functions of this folder change one cursor at a time.
    FOR r IN
        SELECT x.cursor, p.log_start, p.removed_frames > 0 OR (p.restricted_to > (x.cursor).committed) IS TRUE AS has_gaps, u.offsets
        FROM (SELECT y.partition_id, range_agg(y.offsets) AS offsets FROM unnest(p_runs) y GROUP BY 1) u
        CROSS JOIN LATERAL (SELECT y AS cursor FROM queen.log_consumers y
            WHERE y.partition_id = u.partition_id AND y.consumer_group = v_group OFFSET 0) x
        CROSS JOIN LATERAL (SELECT * FROM queen.log_partitions y WHERE y.id = u.partition_id OFFSET 0) p
    LOOP
        c := r.cursor;
        v_ids := array_append(v_ids, c.partition_id);
        r.offsets := r.offsets * queen._offsets(c.committed + 1, upper(r.offsets));
        CONTINUE WHEN isempty(r.offsets);
        IF c.lease_expires_at > v_now THEN
            v_leased := v_leased + queen._count_offsets(r.offsets * queen._offsets(CASE WHEN c.lease_conflated THEN c.batch_end
                ELSE 0 END, c.batch_end));
        ELSIF r.has_gaps OR c.lease_conflated OR lower(r.offsets) <> greatest(c.committed + 1, r.log_start) THEN
            PERFORM queen._pass_canceled(c, p_open_before => NULL);
        ELSE
            -- This is what _pass_canceled would do, but with one outcome and without reading the messages.
            v_run := int8range(lower(r.offsets), lower(queen._offsets(lower(r.offsets), upper(r.offsets)) - r.offsets));
            v_outcomes := array_append(v_outcomes, queen._run_outcome(c, lower(v_run), upper(v_run) - 1, 'canceled'));
            c.total_consumed := c.total_consumed + upper(v_run) - lower(v_run);
            c.skipped := queen._unreported(c, r.log_start);
            c := queen._after_offset(c, upper(v_run) - 1);
            PERFORM queen._store_cursor(c);
            IF queen._is_canceled(c.partition_id, v_group, upper(v_run)) OR queen._is_too_late(c.partition_id, v_group, upper(v_run), v_now) THEN
                PERFORM queen._pass_canceled(c, p_open_before => NULL);
            END IF;
        END IF;
    END LOOP;
    PERFORM queen._record_outcomes(v_outcomes);
    PERFORM queen._record_lease_changes(v_ids, array_fill(v_group, ARRAY[cardinality(v_ids)])) WHERE v_ids IS NOT NULL;
    RETURN v_leased;
END $$;
