-- Returns the number of arrivals that one move takes at most.
CREATE OR REPLACE FUNCTION queen._max_moved() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 1000
$$;

/*
 * Appends the oldest arrivals of a queue to its log, and returns their number, their partitions and the last position. Those of a
 * deleted queue are dropped. An arrival stays if another transaction holds its row or the partition of its key, unless p_wait is
 * true. p_positions restricts the search.
 *
 * Each job keeps the time of its enqueue. The exception is for a pop that wants p_wanted jobs: if there are no more than that, and
 * they are recent and have no key or priority, they share one segment with the present time, as in _claim_arrivals.
 *
 * A job was valid when it was enqueued, so it is stored even if its queue has been encrypted or ordered since.
 *
 * Locks:     the arrivals FOR UPDATE, the partitions of their keys in id order, free pooled partitions, then _cancellation_lock in
 *            shared mode. Without p_wait, it skips all locked rows.
 * Isolation: READ COMMITTED.
 * Bounds:    _max_moved arrivals. It also passes over those that stay.
 */
CREATE OR REPLACE FUNCTION queen._move_arrivals(p_queue_id uuid, p_wait boolean DEFAULT false, p_positions int8multirange DEFAULT NULL,
    p_wanted integer DEFAULT 0, OUT moved integer, OUT partition_ids uuid[], OUT last_position bigint)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_positions int8multirange := coalesce(p_positions, queen._possible_positions());
    v_busy_keys text[] := '{}'; -- the keys whose partitions are unavailable; '' stands for the arrivals without a key
    v_arrivals queen.arrivals[];
    v_tids tid[];
    v_targets queen._arrival_target[];
    v_share_segment boolean;
    v_is_blocked boolean;
    r_queue queen.queues;
BEGIN
    moved := 0;
    IF p_wait THEN -- wait for the rows here, so that the loop skips none of them
        PERFORM FROM unnest(v_positions) r (positions) CROSS JOIN LATERAL (
            SELECT FROM queen.arrivals x WHERE x.queue_id = p_queue_id AND x.position >= lower(r.positions) AND x.position < upper(r.positions)
            ORDER BY x.position FOR UPDATE) a
        LIMIT queen._max_moved();
    END IF;
    -- A loop, because the arrivals of busy keys must not keep those behind them waiting.
    LOOP
        -- 1. Lock the oldest arrivals.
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
            PERFORM queen._drop_arrival_signals(v_arrivals); -- the arrivals themselves are deleted after the loop
            EXIT;
        END IF;
        -- 2. Lock their partitions, and start again without the keys for which that fails. The arrivals share a segment in the case
        -- that the header describes, and if the queue has become a Kafka topic.
        v_share_segment := r_queue.numbered_partitions > 0 OR (cardinality(v_arrivals) <= p_wanted AND NOT EXISTS (
            SELECT FROM unnest(v_arrivals) a
            WHERE a.key IS NOT NULL OR a.priority_base <> 0 OR a.enqueued_at < lower(queen._prompt_arrivals((SELECT clock_timestamp())))));
        v_targets := queen._lock_targets(r_queue, v_arrivals, p_wait, p_keep_times => NOT v_share_segment);
        SELECT v_busy_keys || array_agg(coalesce(t.key, '')), count(*) > 0 INTO v_busy_keys, v_is_blocked
        FROM unnest(v_targets) t WHERE t.partition_tid IS NULL;
        IF v_is_blocked AND r_queue.numbered_partitions > 0 THEN -- all arrivals have the same target
            RETURN;
        END IF;
        CONTINUE WHEN v_is_blocked;
        -- 3. Append them.
        IF v_share_segment THEN
            PERFORM queen._append_arrivals(r_queue, v_arrivals, v_targets[1]);
        ELSE
            PERFORM queen._append_with_times(r_queue, v_arrivals, v_targets);
        END IF;
        partition_ids := ARRAY(SELECT t.partition_id FROM unnest(v_targets) t);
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
 * Locks:     the arrivals, then their partitions. With p_wait, it waits at most 5 s for each, and otherwise skips those that are
 *            locked.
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

/*
 * Moves the arrivals of a queue before a pop, and returns their partitions. Of a backlog that needs several moves, it also takes
 * the jobs that the pop must prefer to the oldest: those of p_key, or else of a higher priority. For p_wanted, see _move_arrivals.
 *
 * Locks:     the arrivals, then their partitions; never waits.
 * Bounds:    two moves, and a search among 100,000 arrivals.
 */
CREATE OR REPLACE FUNCTION queen._move_for_pop(p_queue_id uuid, p_wanted integer DEFAULT 0, p_key text DEFAULT NULL) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_oldest record := queen._move_arrivals(p_queue_id, p_wanted => p_wanted);
    v_may_have_low boolean; -- normal jobs are urgent only if there may be low ones
    v_urgent int8multirange;
BEGIN
    IF r_oldest.moved < queen._max_moved() THEN
        RETURN r_oldest.partition_ids;
    END IF;
    v_may_have_low := queen._has_priorities(p_queue_id);
    SELECT range_agg(queen._just(urgent.position)) INTO v_urgent
    FROM (
        SELECT backlog.position
        FROM (SELECT a.position, a.priority_base, a.key FROM queen._arrivals(p_queue_id, r_oldest.last_position) a LIMIT 100000) backlog
        -- priority_base is 3000 for high priority, and 0 for normal.
        WHERE CASE WHEN p_key IS NULL THEN backlog.priority_base = 3000 OR (backlog.priority_base = 0 AND v_may_have_low)
            ELSE backlog.key = p_key END
        ORDER BY backlog.priority_base DESC, backlog.position LIMIT queen._max_moved()) urgent;
    RETURN r_oldest.partition_ids || (SELECT m.partition_ids FROM queen._move_arrivals(p_queue_id, p_positions => coalesce(v_urgent, '{}')) m);
END $$;
