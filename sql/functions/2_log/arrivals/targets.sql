/*
 * Chooses and locks a partition for each key and priority among arrivals, and returns them in the order of their first arrivals.
 * The result has no partition_tid for one that is unavailable. The partitions are found by the queue's id, because a push by
 * name would create the queue again if it has just been deleted.
 *
 * Locks:     the partitions of keys, in id order; then as _lock_free_partition.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._lock_targets(r_queue queen.queues, p_arrivals queen.arrivals[], p_wait boolean)
RETURNS queen._arrival_target[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_targets queen._arrival_target[];
    v_keys text[];
    r_target queen._arrival_target;
BEGIN
    IF r_queue.numbered_partitions > 0 THEN -- the queue has become a topic since, which can have no other partitions
        v_keys := ARRAY[queen._spread_name(0)];
        v_targets := ARRAY[ROW(v_keys[1], 0, cardinality(p_arrivals), NULL, NULL)::queen._arrival_target];
    ELSE
        SELECT array_agg(ROW(g.key, g.priority_base, g.jobs, NULL, NULL)::queen._arrival_target ORDER BY g.first, g.key, g.priority_base),
            array_agg(g.key) FILTER (WHERE g.key IS NOT NULL)
        INTO v_targets, v_keys
        FROM (SELECT a.key, a.priority_base, count(*) AS jobs, min(a.position) AS first FROM unnest(p_arrivals) a GROUP BY 1, 2) g;
    END IF;
    IF v_keys IS NOT NULL THEN
        v_targets := queen._lock_keys(r_queue.id, v_targets, v_keys, p_wait);
    END IF;
    FOR i IN 1..cardinality(v_targets) LOOP
        r_target := v_targets[i];
        CONTINUE WHEN r_target.key IS NOT NULL;
        SELECT p.id, p.tid INTO r_target.partition_id, r_target.partition_tid FROM queen._lock_free_partition(r_queue.id, r_target.priority_base) p;
        v_targets[i] := r_target;
    END LOOP;
    RETURN v_targets;
END $$;

-- The part of _lock_targets for the targets that have one of p_keys.
CREATE OR REPLACE FUNCTION queen._lock_keys(p_queue_id uuid, p_targets queen._arrival_target[], p_keys text[], p_wait boolean)
RETURNS queen._arrival_target[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_missing text[] := ARRAY(SELECT k.name FROM unnest(p_keys) k (name) WHERE NOT EXISTS (SELECT FROM queen._named_partition(p_queue_id, k.name)));
BEGIN
    IF v_missing <> '{}' AND p_wait THEN
        PERFORM queen._create_partitions(array_fill(p_queue_id, ARRAY[cardinality(v_missing)]), v_missing);
    ELSIF v_missing <> '{}' THEN
        PERFORM queen._try_create_partitions(p_queue_id, v_missing);
    END IF;
    IF p_wait THEN
        PERFORM (SELECT true FROM queen.log_partitions p WHERE p.id = sorted.id FOR NO KEY UPDATE)
        FROM (SELECT n.id FROM unnest(p_keys) k (name), queen._named_partition(p_queue_id, k.name) n ORDER BY n.id OFFSET 0) sorted;
    END IF;
    RETURN ARRAY(
        SELECT ROW(t.key, t.priority_base, t.jobs, locked.id, locked.ctid)::queen._arrival_target
        FROM unnest(p_targets) t
        LEFT JOIN LATERAL (
            SELECT p.id, p.ctid FROM queen.log_partitions p WHERE p.id = (SELECT n.id FROM queen._named_partition(p_queue_id, t.key) n)
            FOR NO KEY UPDATE SKIP LOCKED) locked ON true);
END $$;

/*
 * Locks the first free partition in the pool of a priority, and adds one if none is free. Returns NULLs if the pool is exhausted.
 *
 * Locks:     that partition FOR NO KEY UPDATE SKIP LOCKED, or as _try_create_partitions.
 */
CREATE OR REPLACE FUNCTION queen._lock_free_partition(p_queue_id uuid, p_base integer, OUT id uuid, OUT tid tid)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    FOR v_number IN p_base + queen._first_pooled() .. p_base + queen._last_pooled() + 1 LOOP
        SELECT p.id, p.ctid INTO id, tid FROM queen.log_partitions p WHERE p.queue_id = p_queue_id AND queen._is_pooled(p.name, p_base)
        ORDER BY p.name LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED;
        EXIT WHEN FOUND OR v_number > p_base + queen._last_pooled();
        PERFORM queen._try_create_partitions(p_queue_id, ARRAY[queen._spread_name(v_number)])
        WHERE NOT EXISTS (SELECT FROM queen._named_partition(p_queue_id, queen._spread_name(v_number)));
    END LOOP;
END $$;

/*
 * Creates partitions, except those that an open transaction is creating too. It finds them by halving the list.
 *
 * Locks:     as _create_partitions; waits 1 ms for each, the shortest limit there is.
 */
CREATE OR REPLACE FUNCTION queen._try_create_partitions(p_queue_id uuid, p_names text[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
BEGIN
    v_timeout := queen._limit_lock_wait('1ms');
    PERFORM queen._create_partitions(array_fill(p_queue_id, ARRAY[cardinality(p_names)]), p_names);
    v_timeout := set_config('lock_timeout', v_timeout, true);
EXCEPTION WHEN lock_not_available THEN
    IF cardinality(p_names) > 1 THEN
        PERFORM queen._try_create_partitions(p_queue_id, p_names[:cardinality(p_names) / 2]),
            queen._try_create_partitions(p_queue_id, p_names[cardinality(p_names) / 2 + 1:]);
    END IF;
END $$;
