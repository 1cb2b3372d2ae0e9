-- Implements push_many_v1 and push_many_v2. It checks the arguments, pushes a group of messages for each partition, and expands
-- the result, which has a row for each segment, to a row for each message.
CREATE OR REPLACE FUNCTION queen._push_many(
    p_queue text,
    p_payloads json[],
    p_partitions text[],
    p_transaction_ids text[],
    p_keys text[],
    p_headers jsonb[]
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
    v_rows queen.push_row[];
    v_items integer := cardinality(p_payloads);
    v_payloads text[] := p_payloads::text[];
    v_partitions text[] := coalesce(p_partitions, '{Default}');
    v_headers text[] := queen._headers_texts(p_headers, coalesce(v_items, 0));
    v_tenant uuid := queen._current_tenant();
    v_rules jsonb;
    v_counts integer[]; -- the size of each group
    v_starts integer[] := '{0}'::integer[]; -- the number of messages before each group
    v_order integer[]; -- input positions, from 0, grouped by partition
BEGIN
    IF p_transaction_ids IS NOT NULL OR p_keys IS NOT NULL THEN
        PERFORM queen._check_items(p_transaction_ids, p_keys);
    END IF;
    -- Searching for one character is much faster than for two, and most payloads have no backslash.
    IF strpos(array_to_string(v_payloads, ''), E'\\') > 0 THEN
        PERFORM queen._check_surrogates(p_payloads);
    END IF;
    IF cardinality(p_transaction_ids) <> v_items OR cardinality(p_keys) <> v_items
       OR cardinality(p_partitions) NOT IN (1, v_items) THEN
        PERFORM queen._raise('QN400', 'every array must have one element a payload', 'p_transaction_ids');
    ELSIF NOT (queen._is_list(p_payloads) AND queen._is_list(p_partitions) AND queen._is_list(p_transaction_ids)
        AND queen._is_list(p_keys)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_payloads');
    ELSIF coalesce(v_items, 0) = 0 THEN
        RETURN;
    ELSIF array_position(v_payloads, NULL) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'a payload must not be null; write the JSON null', 'p_payloads');
    ELSIF v_items = 1 THEN
        RETURN NEXT queen._push_one(p_queue, p_payloads[1], v_partitions[1], p_transaction_ids[1], p_keys[1], p_headers[1]);
        RETURN;
    ELSIF v_headers IS NOT NULL THEN
        PERFORM queen._check_priorities(v_tenant, array_fill(p_queue, ARRAY[cardinality(v_partitions)]),
            v_partitions, array_fill(v_items / cardinality(v_partitions), ARRAY[cardinality(v_partitions)]), v_headers);
    END IF;

    v_timeout := queen._limit_lock_wait();
    -- If any message needs the rules of a task, all are stored as jobs.
    SELECT m.rules INTO v_rules FROM queen._message_rules(v_tenant, ARRAY[p_queue]) m;
    IF v_rules <> '{}' THEN
        p_partitions := CASE WHEN cardinality(v_partitions) = 1 THEN array_fill(v_partitions[1], ARRAY[v_items]) ELSE v_partitions END;
        IF EXISTS (
            SELECT FROM unnest(p_partitions, v_headers, v_payloads) u (name, headers, payload)
            WHERE queen._needs_rules(v_rules, u.name, u.headers, u.payload)
        ) THEN
            RETURN QUERY SELECT * FROM queen._push_as_jobs(v_tenant, p_queue, v_rules, v_payloads, p_partitions,
                p_transaction_ids, p_keys, v_headers);
            v_timeout := set_config('lock_timeout', v_timeout, true);
            RETURN;
        END IF;
    END IF;
    -- Otherwise push one group, or sort the messages into a group for each partition.
    IF v_partitions[1] COLLATE "C" = ALL (v_partitions) THEN
        v_rows := queen._push_one_group(queen._new_push_request(v_tenant, ARRAY[p_queue], ARRAY[v_partitions[1]], ARRAY[v_items]),
            v_payloads, p_transaction_ids, p_keys, p_headers => v_headers);
    ELSE
        SELECT array_agg(s.item), array_agg(s.name) FILTER (WHERE s.first), array_agg(s.size) FILTER (WHERE s.first)
        INTO v_order, v_partitions, v_counts
        FROM (
            SELECT u.name, (u.ord - 1)::integer AS item, u.ord = min(u.ord) OVER w AS first,
                   (count(*) OVER w)::integer AS size
            FROM unnest(p_partitions COLLATE "C") WITH ORDINALITY u (name, ord)
            WINDOW w AS (PARTITION BY u.name)
            ORDER BY u.name, u.ord
        ) s;
        IF queen._is_bad_name(p_queue) THEN
            PERFORM queen._check_name(p_queue, 'queue'); -- before it is repeated for every partition
        ELSIF cardinality(v_order) < v_items THEN
            PERFORM queen._check_name(v_partitions[1], 'partition'); -- a single NULL for all payloads
        END IF;
        v_starts := 0 || queen._running_sums(v_counts);
        v_rows := queen._push(queen._new_push_request(v_tenant, array_fill(p_queue, ARRAY[cardinality(v_counts)]), v_partitions, v_counts),
            queen._pick(v_payloads, v_order), queen._pick(p_transaction_ids, v_order), queen._pick(p_keys, v_order),
            p_headers => queen._pick(v_headers, v_order));
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);

    -- k counts the messages of a row from 0. A row lists their positions in its group in items, or else they follow first_item.
    -- Duplicates have item_ids and item_offsets. The id of a stored message is that of its segment, with k as the last five hex digits.
    RETURN QUERY
    SELECT m.item, m.status, m.id::uuid, coalesce(p_transaction_ids[m.item + 1], m.id), m.at, m.name
    FROM (
        SELECT coalesce(v_order[r.start + coalesce(r.items[r.k + 1], r.first_item + r.k) + 1],
                        r.items[r.k + 1], r.first_item + r.k) AS item,
               coalesce(r.prefix || lpad(to_hex(r.k), 5, '0'), r.item_ids[r.k + 1]::text) AS id,
               coalesce(r.item_offsets[r.k + 1], r.base_offset + r.k) AS at, r.status, r.name
        FROM (
            SELECT s.*, generate_series(0, coalesce(cardinality(s.items), s.frames) - 1) AS k
            FROM (
                SELECT u.*, left(u.id_base::text, 31) AS prefix, v_starts[u.grp + 1] AS start,
                       CASE WHEN u.items IS NULL THEN v_partitions[u.grp + 1]
                           ELSE queen._partition_name(u.partition_id) END AS name
                FROM unnest(v_rows) u
                WHERE CASE WHEN u.code IS NULL THEN true ELSE queen._raise(u.code, u.error) IS NULL END -- raises the error of a refused group
                OFFSET 0 -- once per segment
            ) s
        ) r
        ORDER BY 1
    ) m;
END $$;
