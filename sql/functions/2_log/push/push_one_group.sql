/*
 * Does what _push does for a request with one valid group of unencrypted messages. One lock cannot be taken out of order,
 * so it is taken during the lookup. If the partition is missing or busy, the queue is encrypted or undecided, the isolation
 * level is not READ COMMITTED or a job has an id of its own, _push handles the call.
 *
 * Locks:     the partition, or whatever _push needs for these exceptions.
 */
CREATE OR REPLACE FUNCTION queen._push_one_group(
    r_push queen._push_request,
    p_payloads text[],
    p_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_trace_ids text[] DEFAULT NULL,
    p_producer_subs text[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue_id uuid;
    v_window integer;
    v_ever_spread boolean;
    v_kind text;
    r_queue queen._spread_queue;
    v_number integer; -- of a spread partition
    v_name text := r_push.partitions[1];
    r_locked record;
    r_row queen.push_row;
    v_rows queen.push_row[];
BEGIN
    -- 1. Read the queue. If it is missing, encrypted or undecided, phase 3 finds no partition.
    SELECT q.id, q.dedup_window_seconds, q.ever_spread, q.kind
    INTO v_queue_id, v_window, v_ever_spread, v_kind FROM queen.queues q
    WHERE q.tenant_id = r_push.tenant_id AND q.name = r_push.queues[1] AND q.deleted_at IS NULL
      AND NOT q.encryption_enabled AND q.kind <> 'undecided';
    -- 2. Choose a spread partition for Default. Conditions are nested, because each operator in one is set up anew in every transaction.
    IF v_ever_spread THEN
        IF v_name = 'Default' THEN
            SELECT q.id, q.tenant_id, q.name, queen._spread_width(q.spread_partitions, q.ordered),
                   q.numbered_partitions, q.ordered
            INTO r_queue FROM queen.queues q WHERE q.id = v_queue_id;
        END IF;
        IF r_queue.spread + r_queue.numbered > 0 THEN -- NULL unless the group is for Default
            IF current_setting('transaction_isolation') <> 'read committed' THEN
                RETURN queen._push(r_push, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
            END IF;
            r_push.nonces := ARRAY[coalesce(r_push.nonces[1], queen._draw_nonce()) & queen._max_nonce()];
            v_number := queen._common_number(r_queue, p_ids, p_keys, p_headers, r_push.nonces[1]);
            IF v_number IS NULL THEN -- the messages go to several partitions
                RETURN queen._push_spread(r_push,
                    queen._divide_groups(ARRAY[r_queue], r_push.queues, r_push.partitions, r_push.counts, p_ids, p_keys, r_push.nonces,
                        p_headers, p_alone => true),
                    p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
            END IF;
            v_name := queen._spread_name(v_number);
        END IF;
    END IF;
    IF p_ids IS NOT NULL THEN
        -- A job with an id of its own needs a row in job_ids. If phase 2 has chosen the partition, its kind tells:
        -- generated ids select a reserved one, and own ids a hashed one. Otherwise the form of the ids tells.
        IF v_kind = 'task' AND coalesce(queen._is_hashed(v_number), queen._has_own_ids(p_ids)) THEN
            RETURN queen._push(r_push, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
        END IF;
    END IF;
    -- 3. Lock the partition. The lookup is that of _named_partition.
    IF r_push.skip_locked THEN
        SELECT p.id, p.ctid INTO r_locked FROM queen.log_partitions p
        WHERE p.queue_id = v_queue_id AND p.name BETWEEN v_name AND v_name
        ORDER BY p.name DESC FOR NO KEY UPDATE SKIP LOCKED;
    ELSE
        SELECT p.id, p.ctid INTO r_locked FROM queen.log_partitions p
        WHERE p.queue_id = v_queue_id AND p.name BETWEEN v_name AND v_name
        ORDER BY p.name DESC FOR NO KEY UPDATE;
    END IF;
    IF NOT FOUND OR current_setting('transaction_isolation') <> 'read committed' THEN
        RETURN queen._push(r_push, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    END IF;
    -- 4. Write the group.
    v_rows := queen._append_groups(
        ARRAY[ROW(0, r_locked.id, -- grp, partition_id
            1, cardinality(p_payloads), -- first_item, last_item
            v_window, false, -- dedup_window_seconds, encrypted
            r_push.nonces[1] + coalesce(v_number, 0), NULL -- nonce, task_id
        )::queen._push_group],
        ARRAY[r_locked.ctid], queen._new_append_options(), p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    IF v_number IS NOT NULL THEN -- a server recognizes the rows of a spread group by their items, as in _push_spread
        FOR i IN 1..cardinality(v_rows) LOOP
            r_row := v_rows[i];
            CONTINUE WHEN r_row.items IS NOT NULL;
            r_row.items := ARRAY(SELECT generate_series(r_row.first_item, r_row.first_item + r_row.frames - 1));
            v_rows[i] := r_row;
        END LOOP;
    END IF;
    RETURN v_rows;
END $$;
