-- These functions store the messages whose ids need a row in job_ids; see job_ids.sql.

/*
 * Does the rest of _append_groups for a push with r_options.own_ids, the ids that the application has chosen. p_stored has, by item,
 * the offset of an earlier message with its id in the same partition, and is NULL if there are none. Returns NULL, having stored
 * nothing, if _claim_ids reports busy.
 *
 * An own id names its item by grp and position, so v_first_items[grp] + position is its subscript in the item arrays.
 *
 * Each id is claimed with the place that its job gets if the push has no duplicate, so that a row is usually written once.
 *
 * Locks:     the caller holds the partition rows. Then the rows of the ids in job_ids, in order.
 */
CREATE OR REPLACE FUNCTION queen._write_with_ids(
    p_groups queen._placed_group[],
    r_options queen._append_options,
    p_stored bigint[],
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_headers text[]
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._placed_group;
    v_own queen._own_id[] := r_options.own_ids;
    -- These four are by group.
    v_partition_ids uuid[];
    v_first_items integer[];
    v_offsets bigint[];
    v_stamps timestamptz[];
    v_claim text;
    v_stored_in uuid[]; -- by item, the partition of its original
    v_rows queen.push_row[];
    r record;
BEGIN
    FOREACH r_group IN ARRAY p_groups LOOP
        v_partition_ids[r_group.grp] := r_group.partition_id;
        v_first_items[r_group.grp] := r_group.first_item;
        v_offsets[r_group.grp] := r_group.next_offset;
        v_stamps[r_group.grp] := r_group.next_stamp;
    END LOOP;
    -- 1. An id that a canceled job has released is no duplicate, although the index of its partition still has it.
    IF p_stored IS NOT NULL THEN
        FOR r IN
            SELECT v_first_items[u.grp] + u.position AS item FROM unnest(v_own) u
            WHERE CASE WHEN p_stored[v_first_items[u.grp] + u.position] IS NOT NULL
                THEN (SELECT k.released_at IS NOT NULL FROM queen.job_ids k WHERE k.hash = u.hash AND k.scope = u.scope) END
        LOOP
            p_stored[r.item] := NULL;
        END LOOP;
    END IF;
    -- 2. Claim the ids that are no duplicates so far. Those of groups that are not in p_groups have no offset, and are left out.
    v_own := ARRAY(
        SELECT ROW(u.grp, u.position, u.queue_id, u.hash, u.scope, u.since,
            v_stamps[u.grp], v_partition_ids[u.grp], v_offsets[u.grp] + u.position, -- stored_at, partition_id, at
            u.id, u.partition)::queen._own_id
        FROM unnest(v_own) u WHERE v_offsets[u.grp] IS NOT NULL AND p_stored[v_first_items[u.grp] + u.position] IS NULL);
    v_claim := queen._claim_ids(v_own, r_options.skip_locked);
    IF v_claim = 'busy' THEN
        RETURN NULL;
    ELSIF v_claim = 'known' THEN -- add the duplicates of jobs in other partitions to p_stored
        p_stored := coalesce(p_stored, array_fill(NULL::bigint, ARRAY[cardinality(p_ids)]));
        v_stored_in := array_fill(NULL::uuid, ARRAY[cardinality(p_ids)]);
        FOR r IN SELECT u.grp, u.position, k.* FROM unnest(v_own) u CROSS JOIN LATERAL queen._id_holder(u.hash, u.scope, u.since) k LOOP
            p_stored[v_first_items[r.grp] + r.position] := r.at;
            v_stored_in[v_first_items[r.grp] + r.position] := r.partition_id;
        END LOOP;
        v_own := ARRAY(SELECT u FROM unnest(v_own) u WHERE p_stored[v_first_items[u.grp] + u.position] IS NULL);
        -- The remaining ids can still repeat each other in different partitions.
        IF cardinality(p_groups) > 1 AND cardinality(v_own) > 1 THEN
            FOR r IN SELECT * FROM queen._repeats_across_groups(p_groups, v_own, v_first_items, p_stored, p_ids) LOOP
                p_stored[r.item] := r.at;
                v_stored_in[r.item] := r.partition_id;
            END LOOP;
        END IF;
    END IF;
    -- 3. Write the messages, and record their places unless the claim already has the right ones. If every item has an own id, the
    -- claim has found any that occurs twice.
    IF r_options.deduplicates AND (p_stored IS NOT NULL OR (cardinality(p_ids) > cardinality(v_own) AND queen._has_repeats(p_ids))) THEN
        v_rows := queen._write_without_duplicates(p_groups, p_stored, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs,
            p_headers, v_stored_in);
        PERFORM queen._place_ids(v_own, v_rows);
    ELSE
        v_rows := queen._write_segments(p_groups, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs,
            r_options.message_ids, p_headers);
        PERFORM queen._place_ids(v_own, v_rows) WHERE v_claim <> 'new';
    END IF;
    -- 4. Replace the scheduled jobs with the same ids. _own_ids sets the field id only if the push should do so.
    IF v_own[1].id IS NOT NULL THEN
        PERFORM queen._move_scheduled(v_own);
    END IF;
    RETURN v_rows;
END $$;

-- Returns the items of a push that repeat the id of an item in another group, with the place that this one will get. p_own has the
-- ids that are no duplicates of stored jobs, and p_first_items the first item of each group.
CREATE OR REPLACE FUNCTION queen._repeats_across_groups(
    p_groups queen._placed_group[], p_own queen._own_id[], p_first_items integer[], p_stored bigint[], p_ids text[]
) RETURNS TABLE (item integer, partition_id uuid, at bigint)
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_items integer[]; -- the repeats
    v_originals queen._own_id[]; -- for each of them, the first item with its id
    v_offsets bigint[] := array_fill(NULL::bigint, ARRAY[cardinality(p_ids)]); -- by item
    v_item integer;
    r_original queen._own_id;
    r record;
BEGIN
    -- An item repeats the first one with its id if it is deduplicated at all, and either of them has the scope 0.
    SELECT array_agg(p_first_items[x.grp] + x.position), array_agg(x.first) INTO v_items, v_originals
    FROM (SELECT u.*, first_value(u) OVER (PARTITION BY u.hash ORDER BY u.grp, u.position) AS first FROM unnest(p_own) u) x
    WHERE x.since IS NOT NULL AND x.grp <> (x.first).grp AND 0 IN (x.scope, (x.first).scope);
    IF v_items IS NULL THEN
        RETURN;
    END IF;
    -- Compute the offset that each item gets once the repeats are left out. Any value, here -1, marks an item as a duplicate.
    FOREACH v_item IN ARRAY v_items LOOP
        p_stored[v_item] := -1;
    END LOOP;
    FOR r IN SELECT * FROM queen._split_duplicates(p_groups, p_stored, p_ids) LOOP
        FOR k IN 1..coalesce(cardinality(r.kept), 0) LOOP
            v_offsets[r.kept[k] + 1] := p_groups[r.n].next_offset + k - 1;
        END LOOP;
        FOR k IN 1..coalesce(cardinality(r.duplicates), 0) LOOP
            v_offsets[p_groups[r.n].first_item + r.duplicates[k]] := r.originals[k];
        END LOOP;
    END LOOP;
    FOR k IN 1..cardinality(v_items) LOOP
        r_original := v_originals[k];
        item := v_items[k];
        partition_id := r_original.partition_id;
        at := v_offsets[p_first_items[r_original.grp] + r_original.position];
        RETURN NEXT;
    END LOOP;
END $$;

-- Gives the rows of claimed ids the places at which a push with the result p_rows has stored their jobs.
CREATE OR REPLACE FUNCTION queen._place_ids(p_ids queen._own_id[], p_rows queen.push_row[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.job_ids AS k (hash, scope, queue_id, checked_at, stored_at, partition_id, "offset")
    SELECT DISTINCT ON (u.hash, u.scope) u.hash, u.scope, u.queue_id, u.stored_at, u.stored_at, u.partition_id, m.at
    FROM unnest(p_ids) u
    FULL JOIN ( -- FULL rules out a nested loop
        SELECT r.grp, coalesce(r.items[n + 1], r.first_item + n) AS position, r.base_offset + n AS at
        FROM unnest(p_rows) r, generate_series(0, r.frames - 1) n OFFSET 0) m ON m.grp = u.grp AND m.position = u.position
    WHERE num_nonnulls(u.grp, m.grp) = 2 -- only the matches, as in an inner join
    ORDER BY u.hash, u.scope, m.at DESC
    ON CONFLICT (hash, scope) DO UPDATE
    SET checked_at = excluded.checked_at, stored_at = excluded.stored_at, partition_id = excluded.partition_id, "offset" = excluded."offset"
    WHERE (k.partition_id, k."offset") IS DISTINCT FROM (excluded.partition_id, excluded."offset");
END $$;
