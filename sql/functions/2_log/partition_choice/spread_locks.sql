-- A message without a key or transaction id can go to any spread partition, so it looks for one that it can lock
-- without waiting. That takes locks out of id order, which is safe if the push waits for no other partition afterwards.
-- It is also the lesser risk once the transaction holds a spread partition of the queue, because its pushes together
-- follow no order anyway. A setting of the transaction lists those queues.

-- Reports whether this transaction has pushed to a spread partition of an ordered queue. The setting has their names as JSON strings.
CREATE OR REPLACE FUNCTION queen._has_spread(p_queue text) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT (strpos(current_setting('regent.spread_queues', true), to_json(p_queue)::text) > 0) IS TRUE
$$;

-- Adds a queue to that setting. The result has no meaning.
CREATE OR REPLACE FUNCTION queen._record_spread(p_queue text) RETURNS text
LANGUAGE sql VOLATILE AS $$
    SELECT CASE WHEN NOT queen._has_spread(p_queue) THEN set_config('regent.spread_queues',
        coalesce(current_setting('regent.spread_queues', true), '') || to_json(p_queue)::text, true) END
$$;

-- Creates and locks partitions, unless that would wait. Reports whether it has all of them.
CREATE OR REPLACE FUNCTION queen._try_lock_spread(p_queues text[], p_partitions text[], p_tenant_id uuid)
RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_groups queen._push_group[] := queen._resolve_groups(p_queues, p_partitions, p_tenant_id);
BEGIN
    IF v_groups[cardinality(v_groups)].partition_id IS NULL THEN -- missing partitions come last
        PERFORM queen._provision_unless_busy(p_queues, p_partitions, p_tenant_id);
        v_groups := queen._resolve_groups(p_queues, p_partitions, p_tenant_id);
    END IF;
    RETURN array_position(queen._lock_partitions(v_groups, p_skip_locked => true), NULL) IS NULL;
END $$;

-- Calls _try_lock_spread for one partition. Each push of a transaction may meet a partition that another transaction is
-- creating, so it gives up on that after 1 ms, the shortest limit there is.
CREATE OR REPLACE FUNCTION queen._try_lock_number(r_queue queen._spread_queue, p_number integer) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_name text := queen._spread_name(p_number);
    v_locked boolean;
    v_timeout text;
BEGIN
    SELECT (SELECT true FROM queen.log_partitions p WHERE p.id = n.id FOR NO KEY UPDATE SKIP LOCKED) INTO v_locked
    FROM queen._named_partition(r_queue.id, v_name) n;
    IF NOT FOUND THEN
        v_timeout := queen._limit_lock_wait('1ms');
        v_locked := queen._try_lock_spread(ARRAY[r_queue.name], ARRAY[v_name], r_queue.tenant_id);
        v_timeout := set_config('lock_timeout', v_timeout, true);
    END IF;
    RETURN v_locked IS TRUE;
END $$;

/*
 * Returns, in ascending order, the numbers of the partitions among which p_messages without a key or id are dealt. In
 * an ordered queue they follow each other from one that the nonce chooses, without those that are locked. If all are,
 * the push has to wait. p_alone says that the call locks no partition for other messages.
 *
 * Locks:     those partitions, without waiting. In an ordered queue, none if this is the transaction's first push to it and p_alone is
 *            false.
 */
CREATE OR REPLACE FUNCTION queen._free_numbers(
    r_queue queen._spread_queue,
    p_nonce bigint,
    p_messages integer,
    p_alone boolean
) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_width integer := r_queue.spread + r_queue.numbered;
    v_numbers integer[];
    v_number integer;
BEGIN
    IF NOT r_queue.ordered THEN
        RETURN ARRAY[queen._lock_pooled(r_queue, p_nonce, 0)];
    ELSIF p_alone OR queen._has_spread(r_queue.name) THEN
        FOR i IN 1..v_width LOOP
            v_number := (p_nonce + i) % v_width;
            CONTINUE WHEN NOT queen._try_lock_number(r_queue, v_number);
            v_numbers := array_append(v_numbers, v_number);
            EXIT WHEN cardinality(v_numbers) = p_messages;
        END LOOP;
    END IF;
    IF cardinality(v_numbers) = 1 THEN
        RETURN v_numbers;
    END IF;
    -- If none has been locked, choose as many as are needed regardless of locks. The push waits for them later.
    RETURN ARRAY(
        SELECT n FROM unnest(coalesce(v_numbers,
            ARRAY(SELECT ((p_nonce + i) % v_width)::integer FROM generate_series(1, least(v_width, p_messages)) i))) n
        ORDER BY 1);
END $$;
