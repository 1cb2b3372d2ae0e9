/*
 * Chooses and locks a partition for each key and priority among arrivals, and returns them in the order of their first arrivals.
 * The result has no partition_tid for one that is unavailable. The partitions are found by the queue's id, because a push by
 * name would create the queue again if it has just been deleted. With p_keep_times, jobs without a key get a partition that
 * has no later message.
 *
 * Locks:     the partitions of keys, in id order; then free pooled partitions, without waiting.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._lock_targets(r_queue queen.queues, p_arrivals queen.arrivals[], p_wait boolean, p_keep_times boolean)
RETURNS queen._arrival_target[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_targets queen._arrival_target[];
    v_keys text[];
    v_since timestamptz;
    r_target queen._arrival_target;
BEGIN
    IF r_queue.numbered_partitions > 0 THEN -- the queue has become a topic since, which can have no other partitions
        v_keys := ARRAY[queen._spread_name(0)];
        -- key, priority_base, jobs, since, partition_id, partition_tid
        v_targets := ARRAY[ROW(v_keys[1], 0, cardinality(p_arrivals), NULL, NULL, NULL)::queen._arrival_target];
    ELSE
        -- The two NULLs are partition_id and partition_tid, which are set below.
        SELECT array_agg(ROW(g.key, g.priority_base, g.jobs, g.since, NULL, NULL)::queen._arrival_target ORDER BY g.first),
            array_agg(g.key) FILTER (WHERE g.key IS NOT NULL)
        INTO v_targets, v_keys
        FROM (
            SELECT a.key, a.priority_base, count(*) AS jobs, min(a.position) AS first, min(a.enqueued_at) AS since
            FROM unnest(p_arrivals) a GROUP BY 1, 2) g;
    END IF;
    IF v_keys IS NOT NULL THEN
        v_targets := queen._lock_keys(r_queue.id, v_targets, v_keys, p_wait);
    END IF;
    -- Each target without a key takes a partition of its priority's pool.
    FOR i IN 1..cardinality(v_targets) LOOP
        r_target := v_targets[i];
        CONTINUE WHEN r_target.key IS NOT NULL;
        -- While the clock is behind an earlier reading, all jobs have that time, and each move would add a partition.
        v_since := CASE WHEN p_keep_times AND r_target.since < clock_timestamp() THEN r_target.since END;
        SELECT p.id, p.tid INTO r_target.partition_id, r_target.partition_tid
        FROM queen._lock_free_partition(r_queue.id, r_target.priority_base, v_since) p;
        v_targets[i] := r_target;
    END LOOP;
    RETURN v_targets;
END $$;

-- Creates and locks the partitions named p_keys, and returns p_targets with their ids and tids. Both stay NULL for a target without
-- a key, and for one whose partition is unavailable.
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
    IF p_wait THEN -- wait for the locks in id order, so that the last statement skips none
        PERFORM (SELECT true FROM queen.log_partitions p WHERE p.id = sorted.id FOR NO KEY UPDATE)
        FROM (SELECT n.id FROM unnest(p_keys) k (name), queen._named_partition(p_queue_id, k.name) n ORDER BY n.id OFFSET 0) sorted;
    END IF;
    RETURN ARRAY(
        SELECT ROW(t.key, t.priority_base, t.jobs, t.since, locked.id, locked.ctid)::queen._arrival_target
        FROM unnest(p_targets) t
        LEFT JOIN LATERAL (
            SELECT p.id, p.ctid FROM queen.log_partitions p WHERE p.id = (SELECT n.id FROM queen._named_partition(p_queue_id, t.key) n)
            FOR NO KEY UPDATE SKIP LOCKED) locked ON true);
END $$;

/*
 * Locks the first free partition in the pool of a priority, and adds one if none is free. Returns NULLs if the pool is exhausted.
 *
 * With p_since, a partition that has a message from that time on counts as taken while the pool can grow. Of the others it takes the
 * one that was written last, so that the jobs of a single producer stay together.
 *
 * Locks:     that partition FOR NO KEY UPDATE SKIP LOCKED, or a new one, for which it waits at most 1 ms.
 */
CREATE OR REPLACE FUNCTION queen._lock_free_partition(p_queue_id uuid, p_base integer, p_since timestamptz, OUT id uuid, OUT tid tid)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_number integer := p_base + queen._first_pooled();
    v_is_full boolean := false; -- the pool cannot grow, so the last round ignores p_since
BEGIN
    LOOP
        SELECT free.id, free.ctid INTO id, tid
        FROM (
            SELECT h.id FROM queen.partition_head h
            WHERE h.queue_id = p_queue_id AND queen._is_pooled(h.name, p_base) AND (v_is_full OR (h.head_stamp >= p_since) IS NOT TRUE)
            ORDER BY CASE WHEN p_since IS NOT NULL THEN h.head_stamp END DESC NULLS LAST, h.name OFFSET 0) candidate
        CROSS JOIN LATERAL (SELECT p.id, p.ctid FROM queen.log_partitions p WHERE p.id = candidate.id FOR NO KEY UPDATE SKIP LOCKED) free
        LIMIT 1;
        EXIT WHEN FOUND OR v_is_full;
        -- None is free. Create the next one that is missing, and look again.
        SELECT missing.number INTO v_number FROM generate_series(v_number, p_base + queen._last_pooled()) missing (number)
        WHERE (SELECT true FROM queen._named_partition(p_queue_id, queen._spread_name(missing.number))) IS NULL LIMIT 1;
        v_is_full := NOT FOUND;
        IF FOUND THEN
            PERFORM queen._try_create_partitions(p_queue_id, ARRAY[queen._spread_name(v_number)]);
            v_number := v_number + 1;
        END IF;
    END LOOP;
END $$;

/*
 * Creates partitions, except those that an open transaction is creating too. It finds them by halving the list.
 *
 * Locks:     the new partitions in name order; waits 1 ms for each, the shortest limit there is.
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
