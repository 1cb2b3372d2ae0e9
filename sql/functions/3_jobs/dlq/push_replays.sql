/*
 * Pushes replays that have the same only_group and are sorted by partition, and returns them with their results.
 * p_sealed_payload, if given, replaces a plaintext payload. p_window is the queue's deduplication window in seconds.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    the given rows.
 */
CREATE OR REPLACE FUNCTION queen._push_replays(p_replays queen._replay[], p_window integer, p_sealed_payload text) RETURNS queen._replay[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := p_replays[1].only_group;
    v_groups queen._push_group[];
    v_tids tid[];
    v_rows queen.push_row[];
    r_items record;
    r_pushed queen.push_row;
    r_replay queen._replay;
    v_index integer;
BEGIN
    SELECT array_agg(CASE WHEN p_sealed_payload IS NOT NULL AND NOT queen._are_envelopes(ARRAY[d.payload])
            THEN p_sealed_payload ELSE d.payload END) AS payloads,
        array_agg('dlq:' || u.dlq_id) AS ids, array_agg(d.key) AS keys, array_agg(d.trace_id::text) AS traces,
        array_agg(d.producer_sub) AS subs, array_agg(d.new_headers) AS headers
    INTO r_items
    FROM unnest(p_replays) u CROSS JOIN LATERAL (
        SELECT x.payload, x.key, x.trace_id, x.producer_sub, queen._redrive_headers(x, v_group) AS new_headers
        FROM queen.log_dlq x WHERE x.id = u.dlq_id OFFSET 0) d;
    -- Make a group of each partition's replays. The NULLs are encrypted, nonce and task_id.
    SELECT array_agg(ROW(g.grp, g.partition_id, g.first_item, g.last_item, p_window, NULL, NULL, NULL)::queen._push_group),
        array_agg((SELECT p.ctid FROM queen.log_partitions p WHERE p.id = g.partition_id))
    INTO v_groups, v_tids
    FROM (
        SELECT row_number() OVER (ORDER BY u.partition_id) - 1 AS grp, u.partition_id,
            min(u.ordinality) AS first_item, max(u.ordinality) AS last_item
        FROM unnest(p_replays) WITH ORDINALITY u GROUP BY u.partition_id ORDER BY u.partition_id
    ) g;
    v_rows := queen._append_groups(v_groups, v_tids, queen._new_append_options(), r_items.payloads, r_items.ids, r_items.keys,
        r_items.traces, r_items.subs, r_items.headers);
    PERFORM queen._restrict_to_group(x.partition_id, v_group, min(x.base_offset), max(x.base_offset + x.frames - 1))
    FROM unnest(v_rows) x WHERE v_group IS NOT NULL AND x.status = 'queued' GROUP BY x.partition_id;
    -- Copy the result of each message to its replay. A row lists its positions in the group in items, or else has frames of them
    -- from first_item on.
    FOREACH r_pushed IN ARRAY v_rows LOOP
        FOR v_frame IN 0..coalesce(cardinality(r_pushed.items), r_pushed.frames) - 1 LOOP
            v_index := v_groups[r_pushed.grp + 1].first_item + coalesce(r_pushed.items[v_frame + 1], r_pushed.first_item + v_frame);
            r_replay := p_replays[v_index];
            IF r_pushed.status = 'queued' THEN
                r_replay.result := 'moved';
                r_replay.message_id := queen._frame_id(r_pushed.id_base, v_frame);
                r_replay."offset" := r_pushed.base_offset + v_frame;
            ELSE
                r_replay.result := 'duplicate';
                r_replay."offset" := r_pushed.item_offsets[v_frame + 1];
                r_replay.error := 'the partition already has a message with this transactionId; the dead letter is kept';
            END IF;
            p_replays[v_index] := r_replay;
        END LOOP;
    END LOOP;
    RETURN p_replays;
END $$;
