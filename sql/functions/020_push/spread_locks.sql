-- One push locks its partitions in id order, but the pushes of a transaction together follow no order. Once it holds a
-- spread partition of a queue, a transaction therefore sends the messages that can go anywhere only to partitions that
-- it can lock without waiting. A setting of the transaction lists those queues.

CREATE OR REPLACE FUNCTION queen._has_spread(p_queue text) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT (strpos(current_setting('regent.spread_queues', true), to_json(p_queue)::text) > 0) IS TRUE
$$;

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
    IF v_groups[cardinality(v_groups)].partition_id IS NULL THEN
        PERFORM queen._provision_unless_busy(p_queues, p_partitions, p_tenant_id);
        v_groups := queen._resolve_groups(p_queues, p_partitions, p_tenant_id);
    END IF;
    RETURN array_position(queen._lock_partitions(v_groups, true), NULL) IS NULL;
END $$;

/*
 * Returns the numbers of the partitions among which p_messages without a key or id are dealt. They follow each other
 * from one that the nonce chooses. Returns NULL if the messages are not spread, and so p_width is NULL.
 *
 * Locks:     none in a transaction's first push to the queue; afterwards those partitions, as _try_lock_spread.
 */
CREATE OR REPLACE FUNCTION queen._spread_numbers(
    p_tenant_id uuid,
    p_queue text,
    p_width integer,
    p_nonce bigint,
    p_messages bigint
) RETURNS integer[]
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    v_numbers integer[];
    v_number integer;
    v_timeout text;
BEGIN
    IF queen._has_spread(p_queue) THEN
        -- Every push of a long transaction may meet a partition that another transaction is creating.
        v_timeout := queen._limit_lock_wait('1ms');
        FOR i IN 1..p_width LOOP
            v_number := (p_nonce + i) % p_width;
            CONTINUE WHEN NOT queen._try_lock_spread(ARRAY[p_queue], ARRAY[queen._spread_name(v_number)], p_tenant_id);
            v_numbers := array_append(v_numbers, v_number);
            EXIT WHEN cardinality(v_numbers) = p_messages;
        END LOOP;
        v_timeout := set_config('lock_timeout', v_timeout, true);
    END IF;
    RETURN coalesce(v_numbers,
        ARRAY(SELECT ((p_nonce + i) % p_width)::integer FROM generate_series(1, least(p_width, p_messages)) i));
END $$;
