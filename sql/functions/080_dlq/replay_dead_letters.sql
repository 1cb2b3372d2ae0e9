/*
 * Appends dead letters to one partition with transaction ids dlq:<id>, and deletes exactly those that were stored.
 * Keys, trace ids, producers and encryption envelopes are preserved. In an encrypted queue, p_sealed_payload replaces
 * a plaintext payload. Results follow the order of p_ids; a row that was moved or deleted concurrently is reported as
 * gone.
 *
 * Locks:     the caller must have locked the partition row in an earlier statement. Then the dead letters, last in
 *            the lock order, FOR UPDATE in id order; with p_skip_locked, a locked row is reported as busy.
 * Isolation: READ COMMITTED.
 * Bounds:    the given rows.
 */
CREATE OR REPLACE FUNCTION queen._replay_dead_letters(
    r_part queen.log_partitions,
    p_queue text,
    p_window integer,
    p_encrypted boolean,
    p_ids uuid[],
    p_skip_locked boolean,
    p_sealed_payload text DEFAULT NULL
) RETURNS SETOF queen.replay_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_held uuid[];
    v_replayable uuid[];
    v_payloads text[];
    v_keys text[];
    v_traces text[];
    v_subs text[];
    r_out queen.replay_row;
    r_pushed record;
BEGIN
    IF p_skip_locked THEN
        v_held := ARRAY(SELECT d.id FROM queen.log_dlq d WHERE d.id = ANY (p_ids) ORDER BY d.id FOR UPDATE SKIP LOCKED);
    ELSE
        v_held := ARRAY(SELECT d.id FROM queen.log_dlq d WHERE d.id = ANY (p_ids) ORDER BY d.id FOR UPDATE);
    END IF;
    SELECT array_agg(d.id ORDER BY u.ord),
           array_agg(CASE WHEN p_encrypted AND p_sealed_payload IS NOT NULL
               AND NOT queen._are_envelopes(ARRAY[d.payload])
                          THEN p_sealed_payload ELSE d.payload END ORDER BY u.ord),
           array_agg(d.key ORDER BY u.ord), array_agg(d.trace_id::text ORDER BY u.ord),
           array_agg(d.producer_sub ORDER BY u.ord)
    INTO v_replayable, v_payloads, v_keys, v_traces, v_subs
    FROM unnest(p_ids) WITH ORDINALITY u (id, ord)
    JOIN queen.log_dlq d ON d.id = u.id
    WHERE d.id = ANY (v_held) AND queen._replay_error(d.payload, p_encrypted AND p_sealed_payload IS NULL) IS NULL;
    SELECT array_agg(s.id) AS ids, array_agg(s.status) AS statuses, array_agg(s.message_id) AS message_ids,
        array_agg(s.at) AS offsets
    INTO r_pushed
    FROM queen._push_dead_letters(r_part, p_window, v_replayable, v_payloads, v_keys, v_traces, v_subs) s;

    -- A loop, because results keep the input order and each outcome is handled differently.
    FOR r_out IN
        SELECT u.id, CASE WHEN s.status = 'queued' THEN 'moved' WHEN s.status IS NOT NULL THEN s.status
                          WHEN d.id IS NULL THEN 'gone' WHEN d.id <> ALL (v_held) THEN 'busy' ELSE 'failed' END,
               p_queue, r_part.name, coalesce(d.consumer_group, ''), coalesce(d.transaction_id, ''),
               coalesce(d.failed_at, 'epoch'),
               CASE WHEN s.status = 'queued' THEN s.message_id
                   WHEN s.status = 'duplicate' THEN '00000000-0000-0000-0000-000000000000' END,
               s.at, NULL, NULL
        FROM unnest(p_ids) WITH ORDINALITY u (id, ord)
        LEFT JOIN queen.log_dlq d ON d.id = u.id
        LEFT JOIN unnest(r_pushed.ids, r_pushed.statuses, r_pushed.message_ids, r_pushed.offsets) s (id, status,
            message_id, at) ON s.id = u.id
        ORDER BY u.ord
    LOOP
        IF r_out.result = 'moved' THEN
            DELETE FROM queen.log_dlq d WHERE d.id = r_out.dlq_id;
        ELSIF r_out.result = 'failed' THEN
            r_out.code := 'QN409';
            r_out.error := (SELECT queen._replay_error(d.payload, p_encrypted AND p_sealed_payload IS NULL)
                FROM queen.log_dlq d WHERE d.id = r_out.dlq_id);
        ELSIF r_out.result = 'duplicate' THEN
            r_out.error := 'the partition already has a message with this transactionId; the dead letter is kept';
        ELSIF r_out.result = 'busy' THEN
            r_out.error := 'another session holds the dead letter; try again';
        END IF;
        RETURN NEXT r_out;
    END LOOP;
END $$;
REVOKE ALL ON FUNCTION queen._replay_dead_letters(queen.log_partitions, text, integer, boolean, uuid[], boolean, text)
    FROM PUBLIC;

/*
 * Pushes dead letter payloads through _append and returns one result for each.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    the given rows.
 */
CREATE OR REPLACE FUNCTION queen._push_dead_letters(
    r_part queen.log_partitions,
    p_window integer,
    p_ids uuid[],
    p_payloads text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[]
) RETURNS TABLE (id uuid, status text, message_id uuid, at bigint)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows queen.push_row[];
BEGIN
    IF p_ids IS NULL THEN
        RETURN;
    END IF;
    v_rows := queen._append(ARRAY[ROW(0, r_part.id, 1, cardinality(p_ids), p_window, NULL, NULL)::queen._push_group],
        ARRAY(SELECT p.ctid FROM queen.log_partitions p WHERE p.id = r_part.id), p_payloads,
        ARRAY(SELECT 'dlq:' || i FROM unnest(p_ids) WITH ORDINALITY u (i, ord) ORDER BY ord),
        p_keys, p_trace_ids, p_producer_subs);
    RETURN QUERY
    SELECT p_ids[coalesce(r.items[k + 1], r.first_item + k) + 1], r.status,
           CASE WHEN r.status = 'queued' THEN queen._frame_id(r.id_base, k) ELSE r.item_ids[k + 1] END,
           CASE WHEN r.status = 'queued' THEN r.base_offset + k ELSE r.item_offsets[k + 1] END
    FROM unnest(v_rows) r
    CROSS JOIN LATERAL generate_series(0, coalesce(cardinality(r.items), r.frames) - 1) k;
END $$;
REVOKE ALL ON FUNCTION queen._push_dead_letters(queen.log_partitions, integer, uuid[], text[], text[], text[], text[])
    FROM PUBLIC;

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
REVOKE ALL ON FUNCTION queen._replay_error(text, boolean) FROM PUBLIC;
