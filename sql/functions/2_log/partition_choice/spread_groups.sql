/*
 * Divides the groups of a push that must be spread. If there are none, origins is NULL and the groups are unchanged.
 * Otherwise the groups without messages are left out. Each part adds its number to the nonce, which keeps message ids
 * unique. A caller that has yet to take locks which precede those of partitions sets p_may_lock to false, which
 * leaves only locks that nobody waits for.
 *
 * A *group* is a run of messages for one partition. It must be spread if that is Default in a spread, numbered or unordered queue. A
 * *part* has those of its messages that go to the same spread partition. 1_library/shapes/push_rows.sql describes the fields of the
 * result.
 *
 * Locks:     free spread partitions, which it creates if they are missing; it does not wait for those that are taken.
 */
CREATE OR REPLACE FUNCTION queen._spread(
    p_tenant_id uuid,
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_ids text[],
    p_keys text[],
    p_nonces bigint[],
    p_headers text[] DEFAULT NULL,
    p_may_lock boolean DEFAULT true
) RETURNS queen._spread_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ever_spread boolean;
    v_spread queen._spread_queue[]; -- by group, its queue if it must be spread, and otherwise NULL
BEGIN
    IF 'Default' = ANY (p_partitions) THEN
        -- Most queues have never been spread, and this query is cheaper to start than the next.
        v_ever_spread := true = ANY (ARRAY(
            SELECT (SELECT q.ever_spread FROM queen._named_queue(p_tenant_id, p_queues[g.i]) q)
            FROM (SELECT unnest(array_positions(p_partitions, 'Default')) AS i) g));
    END IF;
    IF v_ever_spread THEN
        v_spread := ARRAY(
            SELECT (SELECT ROW(q.id, p_tenant_id, g.queue, q.spread_partitions, q.numbered_partitions,
                        q.ordered)::queen._spread_queue
                    FROM queen._named_queue(p_tenant_id, g.queue) q
                    WHERE g.partition = 'Default' AND q.spread_partitions + q.numbered_partitions > 0)
            FROM (SELECT unnest(p_queues) AS queue, unnest(p_partitions) AS partition) g);
        IF num_nonnulls(VARIADIC v_spread) > 0 THEN
            RETURN queen._divide_groups(v_spread, p_queues, p_partitions, p_counts, p_ids, p_keys, p_nonces, p_headers,
                p_alone => p_may_lock AND cardinality(p_queues) = 1);
        END IF;
    END IF;
    RETURN ROW(p_queues, p_partitions, p_counts, p_nonces,
        NULL, NULL, NULL, p_nonces, NULL -- origins, is_spread, items, call_nonces, positions
    )::queen._spread_groups;
END $$;

/*
 * Implements _spread. p_spread has the queue of each group, or NULL if the group is not spread. p_alone says that the
 * call locks nothing for other groups.
 *
 * Locks:     free spread partitions, which it creates if they are missing; it does not wait for those that are taken.
 */
CREATE OR REPLACE FUNCTION queen._divide_groups(
    p_spread queen._spread_queue[],
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_ids text[],
    p_keys text[],
    p_nonces bigint[],
    p_headers text[],
    p_alone boolean
) RETURNS queen._spread_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen._spread_queue;
    r_part record;
    v_starts integer[]; -- by group, the number of items before it
    v_groups integer[] := '{}'; -- by item, its group, from 1
    v_numbers integer[]; -- by item, the number of its partition; NULL if it is not spread
    v_setting text; -- unused; an assignment is cheaper than PERFORM
    -- The columns of the result. Appending to a variable does not copy the array, as appending to a field would.
    v_queues text[];
    v_partitions text[];
    v_counts integer[];
    v_nonces bigint[];
    v_origins integer[] := '{}';
    v_is_spread boolean[];
    v_items integer[];
    v_positions integer[];
BEGIN
    -- 1. Choose a partition for each item. The function uses loops, because a push has few groups and parts, and starting
    -- set-based statements would cost more than their work.
    FOR g IN 1..cardinality(p_queues) LOOP
        r_queue := p_spread[g];
        p_nonces[g] := coalesce(p_nonces[g], queen._draw_nonce()) & queen._max_nonce();
        v_starts[g] := cardinality(v_groups);
        v_groups := v_groups || array_fill(g, ARRAY[p_counts[g]]);
        IF r_queue.id IS NULL THEN
            v_numbers := v_numbers || array_fill(NULL::integer, ARRAY[p_counts[g]]);
        ELSE
            v_numbers := v_numbers || queen._group_numbers(r_queue, v_starts[g], p_counts[g], p_ids, p_keys, p_headers,
                p_nonces[g], p_alone);
        END IF;
    END LOOP;
    -- 2. Make a part of the items with the same group and partition.
    FOR r_part IN
        SELECT u.grp, u.number, array_agg(u.item) AS items, array_agg(u.item - v_starts[u.grp]) AS positions
        FROM (
            SELECT unnest(v_groups) AS grp, unnest(v_numbers) AS number,
                   generate_series(0, cardinality(v_groups) - 1) AS item
            ORDER BY 1, 2, 3
        ) u
        GROUP BY 1, 2 ORDER BY 1, 2
    LOOP
        v_queues := array_append(v_queues, p_queues[r_part.grp]);
        v_partitions := array_append(v_partitions,
            coalesce(queen._spread_name(r_part.number), p_partitions[r_part.grp]));
        v_counts := array_append(v_counts, cardinality(r_part.items));
        v_nonces := array_append(v_nonces, p_nonces[r_part.grp] + coalesce(r_part.number, 0));
        v_origins := array_append(v_origins, r_part.grp - 1);
        v_is_spread := array_append(v_is_spread, r_part.number IS NOT NULL);
        v_items := v_items || r_part.items;
        v_positions := v_positions || r_part.positions;
    END LOOP;
    -- 3. Note the ordered queues to which the transaction has now pushed; see spread_locks.sql. If this came earlier, a second group
    -- for the same queue would take locks as if the transaction held some already.
    FOREACH r_queue IN ARRAY p_spread LOOP
        CONTINUE WHEN r_queue.ordered IS NOT TRUE;
        v_setting := queen._record_spread(r_queue.name);
    END LOOP;
    RETURN ROW(v_queues, v_partitions, v_counts, v_nonces, v_origins, v_is_spread, v_items, p_nonces,
        v_positions)::queen._spread_groups;
END $$;

/*
 * Returns the partition numbers of the p_count items that follow the first p_skip. A message goes by its key, or else
 * by its transaction id or to the id pool. The others are dealt evenly among _free_numbers, and in ascending order of partitions, so that
 * a server can match them to the rows of log_find_pushes_v2.
 *
 * Locks:     free spread partitions, which it creates if they are missing; it does not wait for those that are taken.
 */
CREATE OR REPLACE FUNCTION queen._group_numbers(
    r_queue queen._spread_queue,
    p_skip integer,
    p_count integer,
    p_ids text[],
    p_keys text[],
    p_headers text[],
    p_nonce bigint,
    p_alone boolean
) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_numbers integer[] := ARRAY(
        SELECT queen._message_number(p_ids[u.i], p_keys[u.i], p_headers[u.i], r_queue.spread, r_queue.numbered,
            CASE WHEN NOT r_queue.ordered THEN r_queue.name END)
        FROM (SELECT generate_series(p_skip + 1, p_skip + p_count) AS i) u);
    v_base integer;
    v_unplaced integer[]; -- the positions of the messages without a key or id
    v_free integer[];
BEGIN
    -- Move the messages with a high or low priority to its partitions. The loop is empty without headers, and in an ordered queue.
    FOR i IN 1..CASE WHEN p_headers IS NULL OR r_queue.ordered THEN 0 ELSE p_count END LOOP
        v_base := queen._priority_base(p_headers[p_skip + i]);
        CONTINUE WHEN v_base = 0;
        v_numbers[i] := coalesce(v_numbers[i] + v_base, queen._lock_pooled(r_queue, p_nonce, v_base));
    END LOOP;
    IF p_ids IS NOT NULL AND NOT r_queue.ordered THEN
        v_numbers := queen._pool_own_ids(r_queue, v_numbers, p_skip, p_ids, p_keys, p_nonce);
    END IF;
    v_unplaced := array_positions(v_numbers, NULL);
    IF v_unplaced = '{}' THEN
        RETURN v_numbers;
    END IF;
    v_free := queen._free_numbers(r_queue, p_nonce, cardinality(v_unplaced),
        p_alone AND cardinality(v_unplaced) = p_count);
    IF cardinality(v_free) = 1 THEN
        RETURN array_replace(v_numbers, NULL, v_free[1]);
    END IF;
    -- Each partition gets an equal run: five messages for two partitions go to the first, first, first, second and second.
    FOR k IN 0 .. cardinality(v_unplaced) - 1 LOOP
        v_numbers[v_unplaced[k + 1]] := v_free[k::bigint * cardinality(v_free) / cardinality(v_unplaced) + 1];
    END LOOP;
    RETURN v_numbers;
END $$;
