CREATE OR REPLACE FUNCTION queen._max_moved() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 1000
$$;

/*
 * Appends the oldest arrivals of a queue to its log, and returns their number, their partitions and the last position. Those of a
 * deleted queue are dropped. An arrival stays if another transaction holds its row or the partition of its key, unless p_wait is
 * true. p_positions restricts the search.
 *
 * A job was valid when it was enqueued, so it is stored even if its queue has been encrypted or ordered since.
 *
 * Locks:     the arrivals FOR UPDATE, then as _lock_targets and _follow_arrivals. Without p_wait, it skips all locked rows.
 * Isolation: READ COMMITTED.
 * Bounds:    _max_moved arrivals. It also passes over those that stay.
 */
CREATE OR REPLACE FUNCTION queen._move_arrivals(p_queue_id uuid, p_wait boolean DEFAULT false, p_positions int8multirange DEFAULT NULL,
    OUT moved integer, OUT partition_ids uuid[], OUT last_position bigint)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_positions int8multirange := coalesce(p_positions, queen._possible_positions());
    v_busy_keys text[] := '{}';
    v_arrivals queen.arrivals[];
    v_tids tid[];
    v_targets queen._arrival_target[];
    v_is_blocked boolean;
    r_queue queen.queues;
BEGIN
    moved := 0;
    IF p_wait THEN
        PERFORM FROM unnest(v_positions) r (positions) CROSS JOIN LATERAL (
            SELECT FROM queen.arrivals x WHERE x.queue_id = p_queue_id AND x.position >= lower(r.positions) AND x.position < upper(r.positions)
            ORDER BY x.position FOR UPDATE) a
        LIMIT queen._max_moved();
    END IF;
    -- A loop, because the arrivals of busy keys must not keep those behind them waiting.
    LOOP
        SELECT array_agg(taken.arrival), array_agg(taken.ctid) INTO v_arrivals, v_tids
        FROM (
            SELECT a.* FROM unnest(v_positions) r (positions) CROSS JOIN LATERAL (
                SELECT x AS arrival, x.ctid FROM queen.arrivals x
                WHERE x.queue_id = p_queue_id AND x.position >= lower(r.positions) AND x.position < upper(r.positions)
                  AND coalesce(x.key, '') <> ALL (v_busy_keys)
                ORDER BY x.position FOR UPDATE SKIP LOCKED) a
            LIMIT queen._max_moved()) taken;
        IF v_tids IS NULL THEN
            RETURN;
        END IF;
        SELECT * INTO r_queue FROM queen.queues q WHERE q.id = p_queue_id;
        IF r_queue.id IS NULL OR r_queue.deleted_at IS NOT NULL THEN
            PERFORM queen._drop_arrival_signals(v_arrivals);
            EXIT;
        END IF;
        v_targets := queen._lock_targets(r_queue, v_arrivals, p_wait);
        SELECT v_busy_keys || array_agg(coalesce(t.key, '')), count(*) > 0 INTO v_busy_keys, v_is_blocked
        FROM unnest(v_targets) t WHERE t.partition_tid IS NULL;
        IF v_is_blocked AND r_queue.numbered_partitions > 0 THEN -- all arrivals have the same target
            RETURN;
        END IF;
        CONTINUE WHEN v_is_blocked;
        partition_ids := queen._append_arrivals(r_queue, v_arrivals, v_targets);
        EXIT;
    END LOOP;
    DELETE FROM queen.arrivals a WHERE a.ctid = ANY (v_tids);
    moved := cardinality(v_tids);
    last_position := (v_arrivals[moved]).position;
END $$;

/*
 * Moves all arrivals of a queue, for an action that must find each job in the log. A preview does so too, because its time
 * decides which jobs the action includes. Nothing happens in a transaction that can only preview.
 *
 * Locks:     as _move_arrivals; with p_wait, it waits at most 5 s for each.
 */
CREATE OR REPLACE FUNCTION queen._move_all_arrivals(p_queue_id uuid, p_wait boolean DEFAULT true) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    v_positions int8multirange := queen._possible_positions();
    v_timeout text;
    r_move record;
BEGIN
    IF current_setting('transaction_read_only') = 'on' OR current_setting('transaction_isolation') <> 'read committed' THEN
        RETURN;
    END IF;
    v_timeout := queen._limit_lock_wait();
    LOOP
        r_move := queen._move_arrivals(p_queue_id, p_wait, v_positions);
        EXIT WHEN r_move.moved < queen._max_moved();
        -- The next move would otherwise pass all rows that this transaction has deleted.
        v_positions := v_positions * int8multirange(int8range(r_move.last_position, NULL));
    END LOOP;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;

-- Appends arrivals to the locked partitions of their targets, and returns the ids of those.
CREATE OR REPLACE FUNCTION queen._append_arrivals(r_queue queen.queues, p_arrivals queen.arrivals[], p_targets queen._arrival_target[])
RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_target queen._arrival_target;
    v_groups queen._push_group[];
    v_partition_tids tid[];
    v_partition_ids uuid[];
    v_count integer := 0;
    r_items record;
    v_rows queen.push_row[];
BEGIN
    FOREACH r_target IN ARRAY p_targets LOOP
        v_groups := array_append(v_groups, ROW(coalesce(cardinality(v_groups), 0), r_target.partition_id, v_count + 1,
            v_count + r_target.jobs, r_queue.dedup_window_seconds, false, NULL, NULL)::queen._push_group);
        v_partition_tids := array_append(v_partition_tids, r_target.partition_tid);
        v_partition_ids := array_append(v_partition_ids, r_target.partition_id);
        v_count := v_count + r_target.jobs;
    END LOOP;
    IF cardinality(p_targets) > 1 THEN -- the targets are in the order of their first arrivals
        p_arrivals := ARRAY(
            SELECT w.arrival
            FROM (SELECT a AS arrival, min(a.position) OVER (PARTITION BY a.key, a.priority_base) AS first FROM unnest(p_arrivals) a) w
            ORDER BY w.first, (w.arrival).key, (w.arrival).priority_base, (w.arrival).position);
    END IF;
    SELECT array_agg(a.payload) AS payloads, array_agg(a.id::text) AS ids, array_agg(a.headers) AS headers,
        tstzrange(min(a.enqueued_at), max(a.enqueued_at), '[]') AS enqueued, count(a.canceled_at) + count(a.signal_hash) AS marked
    INTO r_items FROM unnest(p_arrivals) a;
    -- The ids are unique, and an empty array of message ids turns deduplication off.
    v_rows := queen._append(v_groups, v_partition_tids, r_items.payloads, r_items.ids, p_keys => NULL, p_trace_ids => NULL,
        p_producer_subs => NULL, p_message_ids => '{}', p_headers => queen._unless_all_null(r_items.headers));
    IF r_items.marked > 0 OR NOT r_items.enqueued <@ queen._prompt_arrivals(v_rows[1].created_at) OR r_queue.numbered_partitions > 0 THEN
        PERFORM queen._follow_arrivals(r_queue, p_arrivals, v_rows);
    END IF;
    RETURN v_partition_ids;
END $$;

-- Returns when a job must have been enqueued to be found by that time in a segment with this timestamp. The function is inlined.
CREATE OR REPLACE FUNCTION queen._prompt_arrivals(p_stamp timestamptz) RETURNS tstzrange
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT tstzrange(p_stamp - interval '1 second', p_stamp, '[]')
$$;
