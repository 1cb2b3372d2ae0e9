-- Stores the parts into which _spread has divided the groups of a call, and returns rows that refer to the original groups. Every row
-- of a spread group has the column items, by which a server recognizes it. Locks and errors are those of _push_groups.
--
-- For example, if a group's items 0 and 2 go to Default-1 and item 1 to Default-3, the result has two rows for that group, with the
-- items {0,2} and {1}.
CREATE OR REPLACE FUNCTION queen._push_spread(
    r_push queen._push_request,
    r_spread queen._spread_groups,
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_headers text[]
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_parts queen._push_request;
    r_row queen.push_row;
    v_rows queen.push_row[] := '{}';
    v_items integer[] := r_spread.items; -- the items in the order of the parts, as positions in the call, from 0
    v_positions integer[] := r_spread.positions; -- the same items as positions in their original groups
    v_starts integer[] := 0 || queen._running_sums(r_spread.counts); -- by part, how many elements of those arrays precede it
    v_sealed boolean[];
    v_part integer;
    v_first integer;
    v_name text;
    v_unstored integer[] := '{}'; -- the groups that have been reported as failed or busy
BEGIN
    IF v_items IS NULL THEN -- all groups are empty
        RETURN '{}';
    ELSIF r_push.skip_locked IS NOT TRUE AND cardinality(r_spread.partitions) > 1 THEN
        PERFORM queen._lock_before_reserved(r_spread, p_ids, p_keys, r_push.tenant_id);
    END IF;
    -- Build a request in which each part is a group. A part is sealed if its original group is.
    FOREACH v_part IN ARRAY r_spread.origins LOOP
        v_sealed := array_append(v_sealed, r_push.sealed[v_part + 1]);
    END LOOP;
    r_parts := queen._new_push_request(r_push.tenant_id, r_spread.queues, r_spread.partitions, r_spread.counts, r_spread.nonces,
        v_sealed, r_push.skip_locked);
    r_parts.is_spread := r_spread.is_spread;
    r_parts.is_chosen := r_spread.is_spread;
    -- Store it, and translate grp and items of each row from the part to the original group.
    FOREACH r_row IN ARRAY queen._push_groups(r_parts,
        queen._pick(p_payloads, v_items), queen._pick(p_ids, v_items), queen._pick(p_keys, v_items),
        queen._pick(p_trace_ids, v_items), queen._pick(p_producer_subs, v_items), queen._pick(p_headers, v_items))
    LOOP
        v_part := r_row.grp + 1;
        r_row.grp := r_spread.origins[v_part];
        IF r_row.status IN ('failed', 'busy') THEN
            CONTINUE WHEN r_row.grp = ANY (v_unstored);
            v_unstored := array_append(v_unstored, r_row.grp);
            r_row.items := CASE WHEN r_spread.is_spread[v_part] THEN '{}'::integer[] END;
        ELSIF r_spread.is_spread[v_part] AND r_row.items IS NULL THEN -- the row has consecutive items from first_item on
            v_first := v_starts[v_part] + r_row.first_item;
            r_row.items := v_positions[v_first + 1 : v_first + r_row.frames];
        ELSIF r_spread.is_spread[v_part] THEN
            r_row.items := ARRAY(SELECT v_positions[v_starts[v_part] + k + 1] FROM unnest(r_row.items) k);
        END IF;
        -- An id does not tell in which partition of the id pool its job is, so the job's reference must name it.
        IF r_spread.is_spread[v_part] AND r_row.partition_id IS NOT NULL THEN
            v_name := CASE WHEN r_row.status = 'queued' THEN r_spread.partitions[v_part] ELSE queen._partition_name(r_row.partition_id) END;
            r_row.referenced_partition := CASE WHEN queen._is_in_id_pool(v_name) THEN v_name ELSE r_row.referenced_partition END;
        END IF;
        v_rows := array_append(v_rows, r_row);
    END LOOP;
    RETURN v_rows;
END $$;

/*
 * If a push has both reserved partitions and others, creates and locks the others, and claims their ids. It may have to wait
 * for these, and must not hold a reserved partition meanwhile.
 *
 * Locks:     missing queues and partitions, then the partitions that are not reserved in id order, then the ids of jobs.
 */
CREATE OR REPLACE FUNCTION queen._lock_before_reserved(r_spread queen._spread_groups, p_ids text[], p_keys text[], p_tenant_id uuid)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queues text[];
    v_partitions text[];
    v_own queen._own_id[];
BEGIN
    FOR i IN 1..cardinality(r_spread.partitions) LOOP
        CONTINUE WHEN queen._is_reserved(r_spread.partitions[i]);
        v_queues := array_append(v_queues, r_spread.queues[i]);
        v_partitions := array_append(v_partitions, r_spread.partitions[i]);
    END LOOP;
    IF cardinality(v_partitions) < cardinality(r_spread.partitions) THEN
        PERFORM queen._provision(v_queues, v_partitions, p_tenant_id)
        WHERE array_position(queen._partition_ids(v_queues, v_partitions, p_tenant_id), NULL) IS NOT NULL;
        PERFORM queen._lock_partitions(queen._resolve_groups(v_queues, v_partitions, p_tenant_id), p_skip_locked => false);
        v_own := queen._own_ids(queen._resolve_groups(r_spread.queues, r_spread.partitions, p_tenant_id, r_spread.counts),
            r_spread.partitions, r_spread.is_spread, queen._pick(p_ids, r_spread.items), queen._pick(p_keys, r_spread.items),
            p_deduplicates => true);
        PERFORM queen._claim_ids(v_own, p_skip_locked => false) WHERE v_own IS NOT NULL;
    END IF;
END $$;

-- Returns p_tids, which are the result of _lock_partitions for p_groups, or only NULLs if a part of a spread group has
-- an unavailable partition. p_later has the groups that share a partition with one of p_groups.
CREATE OR REPLACE FUNCTION queen._all_parts_or_none(
    p_groups queen._push_group[],
    p_later queen._push_group[],
    p_tids tid[],
    p_is_spread boolean[]
) RETURNS tid[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_i integer;
BEGIN
    FOREACH v_i IN ARRAY array_positions(p_tids, NULL) LOOP
        IF p_is_spread[p_groups[v_i].grp + 1] OR EXISTS (
            SELECT FROM unnest(p_later) l WHERE l.partition_id = p_groups[v_i].partition_id AND p_is_spread[l.grp + 1])
        THEN
            RETURN array_fill(NULL::tid, ARRAY[cardinality(p_tids)]);
        END IF;
    END LOOP;
    RETURN p_tids;
END $$;
