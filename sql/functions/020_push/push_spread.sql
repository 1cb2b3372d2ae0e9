/*
 * Stores the groups of _spread, and returns rows that refer to the groups of the call. A group is stored entirely or
 * not at all, so with p_skip_locked one unavailable part makes the whole call busy. Locks and errors are those of
 * log_push_v1.
 */
CREATE OR REPLACE FUNCTION queen._push_spread(
    r_spread queen._spread_groups,
    p_counts integer[],
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_skip_locked boolean,
    p_tenant_id uuid,
    p_trace_ids text[],
    p_producer_subs text[],
    p_sealed boolean[],
    p_headers text[]
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_row queen.push_row;
    v_rows queen.push_row[] := '{}';
    v_items integer[] := r_spread.items;
    v_call_starts integer[] := 0 || queen._running_sums(p_counts);
    v_part_starts integer[] := 0 || queen._running_sums(r_spread.counts);
    v_queues text[];
    v_partitions text[];
    v_part integer;
    v_failed integer[] := '{}';
BEGIN
    SELECT array_agg(u.queue), array_agg(u.partition) INTO v_queues, v_partitions
    FROM unnest(r_spread.queues, r_spread.partitions, r_spread.is_spread) u (queue, partition, is_spread)
    WHERE u.is_spread;
    IF p_skip_locked AND NOT queen._try_lock_spread(v_queues, v_partitions, p_tenant_id) THEN
        RETURN ARRAY(SELECT queen._unstored_row(g, 'busy') FROM (SELECT DISTINCT unnest(r_spread.origins)) o (g));
    END IF;
    PERFORM queen._record_spread(q.name) FROM (SELECT DISTINCT unnest(v_queues)) q (name);
    FOREACH r_row IN ARRAY queen._push(r_spread.queues, r_spread.partitions, r_spread.counts,
        queen._pick(p_payloads, v_items), queen._pick(p_ids, v_items), queen._pick(p_keys, v_items), r_spread.nonces,
        p_skip_locked, p_tenant_id, queen._pick(p_trace_ids, v_items), queen._pick(p_producer_subs, v_items),
        ARRAY(SELECT p_sealed[g + 1] FROM unnest(r_spread.origins) g), queen._pick(p_headers, v_items),
        p_spread => false)
    LOOP
        v_part := r_row.grp + 1;
        r_row.grp := r_spread.origins[v_part];
        IF r_row.status = 'failed' THEN
            CONTINUE WHEN r_row.grp = ANY (v_failed);
            v_failed := array_append(v_failed, r_row.grp);
        ELSIF r_spread.is_spread[v_part] THEN
            r_row.items := ARRAY(
                SELECT v_items[v_part_starts[v_part] + coalesce(r_row.items[k + 1], r_row.first_item + k) + 1]
                    - v_call_starts[r_row.grp + 1]
                FROM generate_series(0, coalesce(cardinality(r_row.items), r_row.frames) - 1) k);
        END IF;
        v_rows := array_append(v_rows, r_row);
    END LOOP;
    RETURN v_rows;
END $$;
