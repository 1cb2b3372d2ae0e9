/*
 * The short path of enqueue_v2 for a job with options, whose queue and payload it has checked. Returns NULL, having stored
 * nothing, if the job is delayed, unique or expiring or its options are invalid, or if the push is refused.
 *
 * Locks:     as push_v2, or as _defer_busy_keys.
 */
CREATE OR REPLACE FUNCTION queen._append_job(p_tenant_id uuid, p_queue text, p_queue_id uuid, p_ordered boolean, p_payload text, p_options jsonb)
RETURNS queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_key text := CASE WHEN jsonb_typeof(p_options -> 'partition') = 'string' THEN p_options ->> 'partition' END;
    v_id text COLLATE "C" := CASE WHEN jsonb_typeof(p_options -> 'transactionId') = 'string' THEN p_options ->> 'transactionId' END;
    v_priority text := CASE WHEN jsonb_typeof(p_options -> 'priority') = 'string' THEN p_options ->> 'priority' END;
    v_given jsonb := p_options -> 'headers';
    v_headers text;
    r queen._appended;
    r_row queen.push_row;
    v_duplicate boolean;
    v_may_defer boolean := false; -- see busy_keys.sql
    v_timeout text;
BEGIN
    -- The comparison finds other options, and values of other types.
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
    IF NOT p_ordered AND v_id IS NULL THEN
        IF v_key IS NOT NULL THEN
            v_may_defer := v_key <> 'Default';
        ELSIF v_priority IS NULL AND current_setting('transaction_isolation') = 'read committed' THEN
            r := queen._append_pooled(p_queue_id, p_payload, v_headers, queen._draw_nonce());
        END IF;
    END IF;
    IF r.at IS NULL THEN
        v_key := coalesce(v_key, 'Default');
        r := queen._append_one(p_tenant_id, p_queue, v_key, p_payload, p_options ->> 'transactionId', NULL, v_headers, NULL, v_may_defer, NULL, NULL);
    END IF;
    IF r.at IS NULL THEN
        IF queen._is_bad_name(v_key) THEN -- The name of an existing partition needs no check.
            RETURN NULL;
        ELSIF v_may_defer THEN
            BEGIN
                v_timeout := queen._limit_key_wait();
                r_row := (queen._push(ARRAY[p_queue], ARRAY[v_key], '{1}', ARRAY[p_payload], NULL, NULL, NULL, false, p_tenant_id, NULL, NULL,
                    NULL, queen._array_of(v_headers)))[1];
                v_timeout := set_config('lock_timeout', v_timeout, true);
            EXCEPTION WHEN lock_not_available OR deadlock_detected OR serialization_failure THEN
                RETURN (SELECT j FROM queen._defer_busy_keys(p_tenant_id, p_queue, queen._parse_jobs(ARRAY[p_payload], p_options, NULL, 1)) j);
            END;
        ELSE
            r_row := (queen._push_partition(p_tenant_id, p_queue, v_key, ARRAY[p_payload], queen._array_of(p_options ->> 'transactionId'),
                NULL, p_headers => queen._array_of(v_headers)))[1];
        END IF;
        IF r_row.code IS NOT NULL THEN
            RETURN NULL;
        END IF;
        r.partition := queen._partition_name(r_row.partition_id);
        r.transaction_id := coalesce(v_id, r_row.id_base::text);
        r.at := coalesce(r_row.item_offsets[1], r_row.base_offset);
        v_duplicate := r_row.status = 'duplicate';
    END IF;
    RETURN ROW(0, queen._encode_reference(p_queue, r.partition, r.transaction_id, r.at, NULL), v_duplicate IS TRUE, r.transaction_id)::queen.enqueued_job;
END $$;
