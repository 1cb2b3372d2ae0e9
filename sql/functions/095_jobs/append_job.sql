/*
 * The short path of enqueue_v2 for a job with options, whose queue and payload it has checked. Returns NULL, having stored
 * nothing, if the job is delayed, unique or expiring or its options are invalid, and wherever _append_one does.
 *
 * Locks:     as _append_one.
 */
CREATE OR REPLACE FUNCTION queen._append_job(p_tenant_id uuid, p_queue text, p_queue_id uuid, p_ordered boolean, p_payload text, p_options jsonb)
RETURNS queen._appended
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_key text := CASE WHEN jsonb_typeof(p_options -> 'partition') = 'string' THEN p_options ->> 'partition' END;
    v_id text COLLATE "C" := CASE WHEN jsonb_typeof(p_options -> 'transactionId') = 'string' THEN p_options ->> 'transactionId' END;
    v_priority text := CASE WHEN jsonb_typeof(p_options -> 'priority') = 'string' THEN p_options ->> 'priority' END;
    v_given jsonb := p_options -> 'headers';
    v_headers text;
    r queen._appended;
BEGIN
    -- The comparison finds other options, and values of other types. A key is valid if its partition exists.
    IF p_options <> jsonb_strip_nulls(jsonb_build_object('partition', v_key, 'transactionId', v_id, 'priority', v_priority,
        'headers', v_given)) OR v_key = '' OR v_given ?| '{regent-expires-at,regent-priority,regent-unique-key}' THEN
        RETURN NULL;
    ELSIF v_id IS NOT NULL THEN
        IF octet_length(v_id) NOT BETWEEN 1 AND 65535 OR v_id ~ E'[\\x01-\\x1f\\x7f]' THEN
            RETURN NULL;
        END IF;
    END IF;
    IF v_priority IS NOT NULL THEN
        IF p_ordered OR v_key IS NOT NULL OR v_priority NOT IN ('high', 'normal', 'low') THEN
            RETURN NULL;
        END IF;
        v_given := coalesce(v_given, '{}') || jsonb_build_object('regent-priority', v_priority);
    END IF;
    v_headers := queen._headers_text(v_given);
    IF NOT p_ordered AND coalesce(v_key, v_id, v_priority) IS NULL THEN
        r := queen._append_pooled(p_queue_id, p_payload, v_headers, queen._draw_nonce());
        IF r.at IS NOT NULL THEN
            RETURN r;
        END IF;
    END IF;
    RETURN queen._append_one(p_tenant_id, p_queue, coalesce(v_key, 'Default'), p_payload, p_options ->> 'transactionId', NULL,
        v_headers, NULL, false, NULL, NULL);
END $$;
