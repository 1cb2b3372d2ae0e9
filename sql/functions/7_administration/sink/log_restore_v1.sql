/*
 * Stores a batch of archived messages exactly once, by moving the source's position from p_from to p_to in the same
 * transaction. If the position is not p_from, nothing is stored. Returns the position. The messages are grouped as
 * for log_push_v1 and are not deduplicated. A numbered queue places them as _restored_numbers describes. If all
 * have the same header regent-only-group, only that group receives them.
 *
 * Locks:     a missing queue, or its row for the first envelopes; the position's row, then as log_push_v1 and _restrict_to_group.
 * Isolation: READ COMMITTED only.
 * Raises:    QN409 for a unique task, and for plaintext if the queue is encrypted; 22P02 for invalid JSON; as log_push_v1.
 */
CREATE OR REPLACE FUNCTION queen.log_restore_v1(
    p_queue text,
    p_source text,
    p_from bigint,
    p_to bigint,
    p_partitions text[],
    p_counts integer[],
    p_payloads text[],
    p_transaction_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_headers text[] DEFAULT NULL
) RETURNS bigint
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._current_tenant();
    r_push queen._push_request := queen._new_push_request(v_tenant,
        array_fill(p_queue, ARRAY[coalesce(cardinality(p_partitions), 0)]), p_partitions, p_counts);
    r_queue queen.queues;
    v_rows queen.push_row[];
    v_position bigint;
    v_only_group text;
BEGIN
    -- 1. Check the arguments and the queue.
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(p_queue, 'queue'), queen._check_name(p_source, 'p_source');
    PERFORM queen._check_push(r_push, p_payloads, p_transaction_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    PERFORM queen._check_items(p_transaction_ids, p_keys), queen._check_surrogates(p_payloads::json[]);
    -- The limits of _headers_text do not apply, because Regent may have added headers.
    IF EXISTS (
        SELECT FROM unnest(p_headers::jsonb[]) h
        WHERE jsonb_typeof(h) <> 'object' OR h @? 'strict $.* ? (@.type() != "string")') THEN
        PERFORM queen._raise('QN400', 'headers must be an object of strings', 'headers');
    ELSIF (p_from >= 0 AND p_to > p_from) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_to must be above p_from', 'p_to');
    END IF;
    PERFORM queen._ensure_queue(p_queue, v_tenant); -- it stays undecided: the archive does not say whether its messages were jobs
    r_queue := queen._find_queue(p_queue, v_tenant);
    PERFORM queen._raise('QN409', format('task %s is unique, and a restore could run equal jobs at the same time; restore into another '
        'queue, and enqueue the payloads from there', to_json(p_queue)), 'queue')
    FROM queen._message_rules(v_tenant, ARRAY[p_queue]) m WHERE m.rules ?| '{unique,needsUniqueKey}';
    -- An envelope is an encrypted payload, which has the member authTag. Record that the queue now holds some. strpos spares most
    -- payloads the parsing.
    UPDATE queen.queues q SET was_encrypted = true
    WHERE q.id = r_queue.id AND NOT queen._may_hold_envelopes(q) AND EXISTS (
        SELECT FROM unnest(p_payloads) x WHERE CASE WHEN strpos(x, '"authTag"') > 0 THEN queen._are_envelopes(ARRAY[x]) END);
    -- 2. Lock the position, which shows whether the batch has already been stored.
    INSERT INTO queen.sink_restores (queue_id, source, position) VALUES (r_queue.id, p_source, 0)
    ON CONFLICT DO NOTHING;
    SELECT r.position INTO v_position FROM queen.sink_restores r
    WHERE r.queue_id = r_queue.id AND r.source = p_source
    FOR UPDATE;
    IF v_position <> p_from THEN
        RETURN v_position;
    END IF;
    -- 3. Store the messages, and move the position.
    IF cardinality(p_payloads) > 0 AND r_queue.numbered_partitions > 0 THEN
        v_rows := queen._push_numbered(v_tenant, p_queue,
            queen._restored_numbers(r_queue, p_partitions, p_counts, p_keys, p_headers), p_payloads, p_transaction_ids,
            p_keys, p_trace_ids, p_producer_subs, p_headers);
    ELSIF cardinality(p_payloads) > 0 THEN
        -- The ids in spread partitions count for Default, even if the queue will only be spread when its task is defined.
        r_push.is_chosen := ARRAY(SELECT queen._is_default_or_spread(n) FROM unnest(p_partitions) n);
        r_push.deduplicates := false;
        v_rows := queen._push_groups(r_push, p_payloads, p_transaction_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    END IF;
    PERFORM queen._raise('QN409', format('queue "%s" is encrypted, but the archive holds plaintext', p_queue))
    FROM unnest(v_rows) r WHERE r.status = 'failed';
    v_only_group := p_headers[1]::jsonb ->> 'regent-only-group';
    IF v_only_group IS NOT NULL
       AND NOT EXISTS (SELECT FROM unnest(p_headers::jsonb[]) h WHERE h ->> 'regent-only-group' IS DISTINCT FROM v_only_group) THEN
        PERFORM queen._restrict_loaded(r, v_only_group) FROM unnest(v_rows) r WHERE r.status = 'queued';
    END IF;
    UPDATE queen.sink_restores r SET position = p_to WHERE r.queue_id = r_queue.id AND r.source = p_source;
    RETURN p_to;
END $$;
COMMENT ON FUNCTION queen.log_restore_v1(text, text, bigint, bigint, text[], integer[], text[], text[], text[], text[],
    text[], text[]) IS
'Stores a batch of archived messages exactly once and returns the restore''s position in their source.';

/*
 * Returns the partition number of each message that is restored into a numbered queue. The archived queue may have had
 * another hash or another number of partitions, so a key decides as in a push. Messages without one stay together in
 * the order of their archived partition.
 *
 * Raises:    QN400 for a partition that is neither Default nor a spread one.
 */
CREATE OR REPLACE FUNCTION queen._restored_numbers(
    r_queue queen.queues,
    p_partitions text[],
    p_counts integer[],
    p_keys text[],
    p_headers text[]
) RETURNS integer[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._check_name(n, 'partition'), queen._check_numbered(r_queue.name, r_queue.numbered_partitions, n)
    FROM unnest(p_partitions) n WHERE queen._partition_number(n) IS NULL;
    RETURN ARRAY(
        SELECT coalesce(queen._key_number(p_keys[i], p_headers[i], r_queue.numbered_partitions),
            queen._partition_number(g.name) % r_queue.numbered_partitions, 0)
        FROM unnest(p_partitions, p_counts, queen._running_sums(p_counts)) g (name, size, last)
        CROSS JOIN LATERAL generate_series(g.last - g.size + 1, g.last) i
        ORDER BY i);
END $$;
