/*
 * Appends dead letters to partitions of one queue with transaction ids dlq:<id>, and deletes exactly those that were
 * stored. p_partition_ids and p_only_group have an element for each. Keys, headers, trace ids, producers and encryption
 * envelopes are preserved. In an encrypted queue, p_sealed_payload replaces a plaintext payload. Results follow the order
 * of p_ids; a row that was moved or deleted concurrently is reported as gone, and one whose unique key is held as a duplicate.
 *
 * Locks:     the caller must have locked the partition rows in an earlier statement. Then as _lock_replays and
 *            _reserve_replay_keys.
 * Isolation: READ COMMITTED.
 * Bounds:    the given rows.
 */
CREATE OR REPLACE FUNCTION queen._move_dead_letters(
    r_queue queen.queues,
    p_ids uuid[],
    p_partition_ids uuid[],
    p_only_group boolean[],
    p_sealed_payload text,
    p_by_id boolean DEFAULT false -- see _keep_outdated
) RETURNS SETOF queen.replay_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_replays queen._replay[] := queen._lock_replays(p_ids, p_partition_ids, p_only_group,
        r_queue.encryption_enabled AND p_sealed_payload IS NULL);
    v_pushed queen._replay[];
    v_letters queen._replay[];
BEGIN
    v_replays := queen._keep_outdated(r_queue, v_replays, p_by_id);
    v_replays := queen._reserve_replay_keys(r_queue, v_replays);
    v_replays := queen._wait_behind_busy(r_queue, v_replays);
    -- A loop, because a segment is for all groups or for one.
    FOR v_letters IN
        SELECT array_agg(u ORDER BY u.partition_id, u.item) FROM unnest(v_replays) u WHERE u.result IS NULL
        GROUP BY u.only_group ORDER BY min(u.item)
    LOOP
        v_pushed := v_pushed || queen._push_replays(v_letters, r_queue.dedup_window_seconds,
            CASE WHEN r_queue.encryption_enabled THEN p_sealed_payload END);
    END LOOP;
    PERFORM queen._assign_keys(r_queue.tenant_id, r_queue.name, array_agg(u.unique_key),
        array_agg(queen._encode_reference(r_queue.name, u.partition, 'dlq:' || u.dlq_id, u."offset", NULL)))
    FROM unnest(v_pushed) u WHERE u.result = 'moved' AND u.unique_key IS NOT NULL;
    PERFORM queen._record_redrives(array_agg(u.dlq_id), array_agg(u.partition_id), array_agg(u."offset"))
    FROM unnest(v_pushed) u WHERE u.result = 'moved';
    RETURN QUERY
    SELECT u.dlq_id, u.result, r_queue.name, u.partition, u.consumer_group, u.transaction_id, u.failed_at,
        CASE WHEN u.result = 'duplicate' THEN '00000000-0000-0000-0000-000000000000' ELSE u.message_id END, u."offset", u.code, u.error
    FROM (SELECT * FROM unnest(v_pushed) UNION ALL SELECT * FROM unnest(v_replays) x WHERE x.result IS NOT NULL) u
    ORDER BY u.item;
END $$;

/*
 * Returns a replay for each dead letter, with a result if it cannot be moved. p_needs_envelope refuses plaintext.
 *
 * Locks:     the dead letters, last in the lock order, FOR UPDATE SKIP LOCKED; a locked one is busy.
 */
CREATE OR REPLACE FUNCTION queen._lock_replays(p_ids uuid[], p_partition_ids uuid[], p_only_group boolean[], p_needs_envelope boolean)
RETURNS queen._replay[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen._replay;
    r_checked queen._replay; -- the last whose group was checked, with the error
    v_replays queen._replay[] := '{}';
BEGIN
    FOR r IN
        SELECT u.item, u.id, u.partition_id, (SELECT p.name FROM queen.log_partitions p WHERE p.id = u.partition_id),
            d.consumer_group, d.transaction_id, d.failed_at, d.only_group, d.unique_key, d.error, NULL, NULL, NULL, NULL
        FROM unnest(p_ids, p_partition_ids, p_only_group) WITH ORDINALITY u (id, partition_id, only_group, item)
        LEFT JOIN LATERAL (
            SELECT x.consumer_group, x.transaction_id, x.failed_at, queen._only_group(x, u.only_group) AS only_group,
                queen._unique_key(x.headers) AS unique_key, queen._letter_error(x, p_needs_envelope) AS error
            FROM queen.log_dlq x WHERE x.id = u.id FOR UPDATE SKIP LOCKED) d ON true
    LOOP
        IF r.failed_at IS NULL THEN
            SELECT coalesce(d.consumer_group, ''), coalesce(d.transaction_id, ''), coalesce(d.failed_at, 'epoch'),
                CASE WHEN d.id IS NULL THEN 'gone' ELSE 'busy' END,
                CASE WHEN d.id IS NOT NULL THEN 'another session holds the dead letter; try again' END
            INTO r.consumer_group, r.transaction_id, r.failed_at, r.result, r.error
            FROM (SELECT) one LEFT JOIN queen.log_dlq d ON d.id = r.dlq_id;
        ELSIF r.only_group IS NOT NULL OR r.error IS NOT NULL THEN
            IF r.partition_id IS DISTINCT FROM r_checked.partition_id OR r.only_group IS DISTINCT FROM r_checked.only_group THEN
                r_checked := r;
                r_checked.error := queen._only_group_error(r.partition_id, r.only_group);
            END IF;
            r.code := CASE WHEN r_checked.error IS NOT NULL THEN 'QN400' WHEN r.error IS NOT NULL THEN 'QN409' END;
            r.error := coalesce(r_checked.error, r.error);
            r.result := CASE WHEN r.error IS NOT NULL THEN 'failed' END;
        END IF;
        v_replays := array_append(v_replays, r);
    END LOOP;
    RETURN v_replays;
END $$;

/*
 * Pushes replays that have the same only_group and are sorted by partition, and returns them with their results.
 * p_sealed_payload, if given, replaces a plaintext payload.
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
    r_row queen.push_row;
    r queen._replay;
    i integer;
BEGIN
    SELECT array_agg(CASE WHEN p_sealed_payload IS NOT NULL AND NOT queen._are_envelopes(ARRAY[d.payload])
            THEN p_sealed_payload ELSE d.payload END) AS payloads,
        array_agg('dlq:' || u.dlq_id) AS ids, array_agg(d.key) AS keys, array_agg(d.trace_id::text) AS traces,
        array_agg(d.producer_sub) AS subs, array_agg(d.new_headers) AS headers
    INTO r_items
    FROM unnest(p_replays) u CROSS JOIN LATERAL (
        SELECT x.payload, x.key, x.trace_id, x.producer_sub, queen._redrive_headers(x, v_group) AS new_headers
        FROM queen.log_dlq x WHERE x.id = u.dlq_id OFFSET 0) d;
    SELECT array_agg(ROW(g.grp, g.partition_id, g.first_item, g.last_item, p_window, NULL, NULL)::queen._push_group),
        array_agg((SELECT p.ctid FROM queen.log_partitions p WHERE p.id = g.partition_id))
    INTO v_groups, v_tids
    FROM (
        SELECT row_number() OVER (ORDER BY u.partition_id) - 1 AS grp, u.partition_id, min(u.ordinality) AS first_item, max(u.ordinality) AS last_item
        FROM unnest(p_replays) WITH ORDINALITY u GROUP BY u.partition_id ORDER BY u.partition_id
    ) g;
    v_rows := queen._append(v_groups, v_tids, r_items.payloads, r_items.ids, r_items.keys, r_items.traces, r_items.subs, NULL, r_items.headers);
    PERFORM queen._restrict_to_group(x.partition_id, v_group, min(x.base_offset), max(x.base_offset + x.frames - 1))
    FROM unnest(v_rows) x WHERE v_group IS NOT NULL AND x.status = 'queued' GROUP BY x.partition_id;
    FOREACH r_row IN ARRAY v_rows LOOP
        FOR k IN 0..coalesce(cardinality(r_row.items), r_row.frames) - 1 LOOP
            i := v_groups[r_row.grp + 1].first_item + coalesce(r_row.items[k + 1], r_row.first_item + k);
            r := p_replays[i];
            IF r_row.status = 'queued' THEN
                r.result := 'moved';
                r.message_id := queen._frame_id(r_row.id_base, k);
                r."offset" := r_row.base_offset + k;
            ELSE
                r.result := 'duplicate';
                r."offset" := r_row.item_offsets[k + 1];
                r.error := 'the partition already has a message with this transactionId; the dead letter is kept';
            END IF;
            p_replays[i] := r;
        END LOOP;
    END LOOP;
    RETURN p_replays;
END $$;

-- Returns the reason why a dead letter cannot be redriven, or NULL. A seek back lets its job be canceled after its failure.
CREATE OR REPLACE FUNCTION queen._letter_error(r queen.log_dlq, p_encrypted boolean) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM FROM queen.log_cancellations x
    WHERE x.partition_id = r.partition_id AND x."offset" = r."offset" AND x.consumer_group IN ('', r.consumer_group) AND x.canceled_at > r.failed_at;
    IF FOUND THEN
        IF (SELECT s.state IN ('canceled', 'canceling') FROM queen._states(r.partition_id, r.consumer_group, r."offset", r."offset", now()) s) THEN
            RETURN 'its job has been canceled since it failed';
        END IF;
    END IF;
    RETURN queen._replay_error(r.payload, p_encrypted);
END $$;

/*
 * Returns the reason why a dead letter's payload cannot be pushed to a queue, or NULL if it can.
 *
 * Bounds:    one payload.
 */
CREATE OR REPLACE FUNCTION queen._replay_error(
    p_payload text,
    p_encrypted boolean
) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_payload IS NULL THEN
        RETURN 'the message was already deleted when it failed, its payload is lost';
    ELSIF p_encrypted AND NOT queen._are_envelopes(ARRAY[p_payload]) THEN
        RETURN 'the queue is encrypted and the dead letter is not: replay it over HTTP, through a '
            'server that has a key';
    END IF;
    PERFORM p_payload::json;
    RETURN NULL;
EXCEPTION WHEN data_exception THEN
    RETURN 'the stored payload is damaged, it is no JSON';
END $$;
