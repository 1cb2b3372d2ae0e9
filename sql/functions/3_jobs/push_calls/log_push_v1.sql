/*
 * Pushes groups of messages for a server. Group g is p_counts[g] consecutive items for (p_queues[g], p_partitions[g]).
 * Missing queues and partitions are created. A group never stores a transaction id twice; across groups and calls, the
 * queue's deduplication window applies. p_nonces (42 random bits per group) lets log_find_push_v1 resolve an unknown
 * commit outcome. With a random p_call_id, log_abandon_push_v1 can stop the call; this needs READ COMMITTED.
 *
 * Payloads and headers are JSON text that the server has validated. A group for the default partition of a spread,
 * numbered or unordered queue has rows for several partitions.
 *
 * The messages for a task get its rules, except those that p_own_options marks as calls of the task's own code.
 *
 * A group fails with QN409 if it has plaintext for an encrypted queue, or if p_sealed disagrees with the queue. Without
 * p_sealed, any payload shaped like an envelope counts as one.
 *
 * An *envelope* is an encrypted payload, and p_sealed says for each group whether the server has encrypted it. p_producer_subs has the
 * authenticated sender of each item. With p_skip_locked, a group whose partition is locked is returned as busy.
 *
 * Locks:     free spread partitions, without waiting; missing queues in name order; missing partitions; partitions in id order, FOR NO
 *            KEY UPDATE; then the ids of jobs. If a message needs the rules of a task, each group takes its locks in turn, beginning
 *            with its unique keys and timers.
 * Isolation: any; above READ COMMITTED, a concurrent push causes 40001.
 * Raises:    QN400 for mismatched arrays, invalid names, a partition that a numbered queue does not have, a priority without effect,
 *            and a message that is ambiguous or cannot meet its task's rules; 40001 if a partition is deleted concurrently; QN503 if
 *            the call has been abandoned.
 */
CREATE OR REPLACE FUNCTION queen.log_push_v1(
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_payloads text[],
    p_transaction_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_nonces bigint[] DEFAULT NULL,
    p_skip_locked boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL,
    p_trace_ids text[] DEFAULT NULL,
    p_producer_subs text[] DEFAULT NULL,
    p_sealed boolean[] DEFAULT NULL,
    p_call_id bigint DEFAULT NULL,
    p_headers text[] DEFAULT NULL,
    p_own_options boolean[] DEFAULT NULL
) RETURNS SETOF queen.push_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_appended queen._appended;
    r_row queen.push_row;
    v_rows queen.push_row[];
    v_is_single boolean := cardinality(p_queues) = 1 AND p_counts[1] > 0 AND p_sealed[1] IS NOT TRUE; -- one group without encryption
    v_is_checked boolean; -- the arguments have passed the checks
    r_push queen._push_request;
    v_ruled queen._ruled_group[]; -- NULL unless a message needs the rules of a task
BEGIN
    IF p_own_options IS NOT NULL THEN
        IF array_dims(p_own_options) <> array_dims(p_payloads) THEN
            PERFORM queen._raise_unequal('p_own_options');
        END IF;
    END IF;
    p_tenant_id := queen._tenant(p_tenant_id);

    -- Check what is needed before _push, which checks everything.
    IF p_counts = '{1}' AND p_trace_ids IS NULL THEN
        v_is_checked := queen._is_one_message(p_queues, p_partitions, p_payloads, p_nonces, p_sealed, p_transaction_ids, p_keys,
            p_producer_subs, p_headers);
    END IF;
    IF v_is_checked IS NOT TRUE THEN
        r_push := queen._new_push_request(p_tenant_id, p_queues, p_partitions, p_counts, p_nonces, p_sealed, p_skip_locked);
        IF v_is_single THEN
            v_is_checked := queen._check_push(r_push, p_payloads, p_transaction_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
        ELSIF p_headers IS NOT NULL THEN
            PERFORM queen._check_push(r_push, p_payloads, p_headers => p_headers);
        END IF;
    END IF;
    IF p_headers IS NOT NULL THEN
        PERFORM queen._check_priorities(p_tenant_id, p_queues, p_partitions, p_counts, p_headers);
        v_is_single := v_is_single AND queen._loaded_for(p_headers[1]) IS NULL; -- a message for one consumer group needs _push_by_rules
    END IF;

    -- Store the messages, by the short path if possible.
    IF v_is_single AND p_counts[1] = 1 THEN
        r_appended := queen._append_one(p_tenant_id, p_queues[1], p_partitions[1], p_payloads[1], p_transaction_ids[1], p_keys[1],
            p_headers[1], ROW(p_nonces[1], p_skip_locked, p_trace_ids[1]::uuid, p_producer_subs[1])::queen._server_arguments,
            p_checks_rules => p_own_options[1] IS NOT TRUE);
    END IF;
    IF r_appended.at IS NOT NULL THEN
        RETURN NEXT ROW(0, 'queued', r_appended.partition_id, -- grp, status, partition_id
            r_appended.at, r_appended.message_id, r_appended.created_at, -- base_offset, id_base, created_at
            1, 0, -- frames, first_item
            CASE WHEN r_appended.partition <> p_partitions[1] THEN '{0}'::integer[] END, -- items, set if the message was spread
            NULL, NULL, NULL, NULL, -- item_ids, item_offsets, code, error
            r_appended.referenced_partition, NULL -- reference
        )::queen.push_row;
    ELSE
        IF r_push.tenant_id IS NULL THEN -- one message has not needed it so far
            r_push := queen._new_push_request(p_tenant_id, p_queues, p_partitions, p_counts, p_nonces, p_sealed, p_skip_locked);
        END IF;
        -- Calls of a task's own code make an undecided queue a task, and are refused if their arguments are ambiguous.
        IF true = ANY (p_own_options) THEN
            PERFORM queen._decide_marked(p_tenant_id, p_queues, p_counts, p_own_options, p_skip_locked);
            p_headers := queen._check_own_pushes(p_tenant_id, p_queues, p_partitions, p_counts, p_payloads, p_headers, p_own_options,
                p_may_refuse => true);
        END IF;
        IF (true = ALL (p_own_options)) IS NOT TRUE THEN
            v_ruled := queen._ruled_groups(r_push, p_payloads, p_transaction_ids, p_keys, p_headers, p_own_options);
        END IF;
        IF v_is_single AND v_ruled IS NULL THEN
            v_rows := queen._push_one_group(r_push, p_payloads, queen._unless_all_null(p_transaction_ids), p_keys, p_trace_ids,
                p_producer_subs, p_headers);
        ELSE
            v_rows := queen._push_by_rules(r_push, v_ruled, p_payloads, p_transaction_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
        END IF;
    END IF;
    IF p_call_id IS NOT NULL THEN
        PERFORM queen._check_not_abandoned(p_call_id);
    END IF;
    FOREACH r_row IN ARRAY coalesce(v_rows, '{}') LOOP
        RETURN NEXT r_row;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_push_v1(text[], text[], integer[], text[], text[], text[], bigint[], boolean, uuid,
    text[], text[], boolean[], bigint, text[], boolean[]) IS
'Pushes groups of messages to partitions in one call. Returns one row per stored segment and one for the duplicates '
'of each group.';
