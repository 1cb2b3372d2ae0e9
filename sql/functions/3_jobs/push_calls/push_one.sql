-- Implements push_v1 and push_v2.
CREATE OR REPLACE FUNCTION queen._push_one(
    p_queue text,
    p_payload json,
    p_partition text,
    p_transaction_id text,
    p_key text,
    p_headers jsonb
) RETURNS queen.pushed_message
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._current_tenant();
    v_payload text := p_payload;
    v_headers text;
    r_appended queen._appended;
    r_row queen.push_row;
    v_id uuid;
    v_rules jsonb;
    r_job queen.pushed_message;
BEGIN
    -- Skip the full checks when they cannot fail.
    IF coalesce(p_transaction_id, p_key) IS NOT NULL THEN
        IF octet_length(concat(p_transaction_id, p_key)) > 1024
           OR concat(p_transaction_id, p_key) COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]' THEN
            PERFORM queen._check_items(ARRAY[p_transaction_id], ARRAY[p_key]);
        END IF;
    END IF;
    IF v_payload IS NULL THEN
        PERFORM queen._raise('QN400', 'a payload must not be null; write the JSON null', 'p_payloads');
    ELSIF strpos(v_payload, E'\\u') > 0 THEN
        PERFORM queen._check_surrogates(ARRAY[p_payload]);
    END IF;
    IF p_headers IS NOT NULL THEN
        v_headers := queen._headers_text(p_headers);
        IF p_headers ? 'regent-priority' THEN
            PERFORM queen._check_priorities(v_tenant, ARRAY[p_queue], ARRAY[p_partition], '{1}', ARRAY[v_headers]);
        END IF;
        -- The message comes from an export, and is for one consumer group; see 3_jobs/jobs/loaded_copies.sql.
        IF p_headers ? 'regent-for-group' THEN
            r_job := queen._push_loaded(v_tenant, p_queue, p_partition, v_payload, p_transaction_id, p_key, v_headers);
            v_timeout := set_config('lock_timeout', v_timeout, true);
            RETURN r_job;
        END IF;
    END IF;
    -- Try the short path, which returns no offset if it declines. The first field of each result is the item, 0.
    r_appended := queen._append_one(v_tenant, p_queue, p_partition, v_payload, p_transaction_id, p_key, v_headers, p_checks_rules => true);
    IF r_appended.at IS NOT NULL THEN
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN ROW(0, 'queued', r_appended.message_id, r_appended.transaction_id, r_appended.at,
            r_appended.partition)::queen.pushed_message;
    END IF;
    -- A message that a rule of its task changes is stored as a job, and any other by the general push.
    v_rules := queen._rules_of_message(v_tenant, p_queue, p_partition, v_headers, v_payload);
    IF v_rules IS NOT NULL THEN
        SELECT * INTO r_job FROM queen._push_as_jobs(v_tenant, p_queue, v_rules, ARRAY[v_payload], ARRAY[p_partition],
            ARRAY[p_transaction_id], ARRAY[p_key], ARRAY[v_headers]);
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN r_job;
    END IF;
    r_row := (queen._push_one_group(queen._new_push_request(v_tenant, ARRAY[p_queue], ARRAY[p_partition], '{1}'),
        ARRAY[v_payload], queen._array_of(p_transaction_id), queen._array_of(p_key), p_headers => queen._array_of(v_headers)))[1];
    IF r_row.code IS NOT NULL THEN
        PERFORM queen._raise(r_row.code, r_row.error);
    ELSIF r_row.items IS NOT NULL THEN -- it may have gone to a spread partition
        p_partition := queen._partition_name(r_row.partition_id);
    END IF;
    v_id := coalesce(r_row.id_base, r_row.item_ids[1]); -- a duplicate has the id and offset of its original in item_ids and item_offsets
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN ROW(0, r_row.status, v_id, coalesce(p_transaction_id, v_id::text),
        coalesce(r_row.item_offsets[1], r_row.base_offset), p_partition)::queen.pushed_message;
END $$;
