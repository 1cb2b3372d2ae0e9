/*
 * Stores the groups of a push that follow another group of their partition. Each pass takes the next group of every
 * partition, so that it is deduplicated against the earlier ones. A pass gets only its own items, because _append_groups does
 * some work for every element of its arrays. Groups of the partitions in p_busy are busy too: trying the lock again
 * could let them overtake an earlier group.
 *
 * Locks:     the caller holds the other partitions, and has claimed the own_ids of r_options.
 */
CREATE OR REPLACE FUNCTION queen._push_later_groups(
    p_groups queen._push_group[],
    p_busy uuid[],
    r_options queen._append_options,
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_headers text[]
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_message_ids uuid[] := r_options.message_ids;
    r_pass record;
    r_group queen._push_group;
    r_row queen.push_row;
    v_groups queen._push_group[];
    v_items integer[]; -- positions in the item arrays, from 0
    v_rows queen.push_row[] := '{}';
BEGIN
    FOR r_pass IN
        SELECT n.busy, array_agg(n.g ORDER BY (n.g).partition_id) AS groups
        FROM (
            SELECT g, (g.partition_id IN (SELECT unnest(p_busy))) IS TRUE AS busy,
                   row_number() OVER (PARTITION BY g.partition_id ORDER BY g.grp) AS pass
            FROM unnest(p_groups) g
        ) n
        GROUP BY n.pass, n.busy
        ORDER BY n.pass
    LOOP
        -- Collect the items of this pass, and renumber its groups to refer to the shorter arrays that _pick builds from them.
        v_groups := '{}';
        v_items := '{}';
        FOREACH r_group IN ARRAY r_pass.groups LOOP
            IF r_pass.busy THEN
                v_rows := array_append(v_rows, queen._unstored_row(r_group.grp, 'busy'));
                CONTINUE;
            END IF;
            FOR v_item IN r_group.first_item - 1 .. r_group.last_item - 1 LOOP
                v_items := array_append(v_items, v_item);
            END LOOP;
            r_group.first_item := cardinality(v_items) - (r_group.last_item - r_group.first_item);
            r_group.last_item := cardinality(v_items);
            v_groups := array_append(v_groups, r_group);
        END LOOP;
        CONTINUE WHEN r_pass.busy;
        IF v_message_ids IS NOT NULL THEN
            r_options.message_ids := ARRAY(SELECT v_message_ids[i + 1] FROM unnest(v_items) i);
        END IF;
        -- An earlier pass may have updated the partition rows, so their locations are read again.
        FOREACH r_row IN ARRAY queen._append_groups(v_groups, queen._lock_partitions(v_groups, p_skip_locked => false), r_options,
            queen._pick(p_payloads, v_items), queen._pick(p_ids, v_items), queen._pick(p_keys, v_items),
            queen._pick(p_trace_ids, v_items), queen._pick(p_producer_subs, v_items), queen._pick(p_headers, v_items))
        LOOP
            v_rows := array_append(v_rows, r_row);
        END LOOP;
    END LOOP;
    RETURN v_rows;
END $$;
