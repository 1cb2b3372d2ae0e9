/*
 * The short path of enqueue_v2 for a job whose queue and payload it has checked. The job becomes an arrival or a message. Returns
 * NULL, having stored nothing, if it is unique or expiring, if it repeats a canceled job, or if its options are invalid.
 *
 * Locks:     none for an arrival; otherwise the partition, then the job's id. Waits at most 5 s for each.
 */
CREATE OR REPLACE FUNCTION queen._store_one_job(p_tenant_id uuid, p_queue text, p_queue_id uuid, p_ordered boolean, p_payload text, p_options jsonb)
RETURNS queen.enqueued_job_v2
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_key text := CASE WHEN jsonb_typeof(p_options -> 'partition') = 'string' THEN p_options ->> 'partition' END;
    v_id text COLLATE "C" := CASE WHEN jsonb_typeof(p_options -> 'transactionId') = 'string' THEN p_options ->> 'transactionId' END;
    v_priority text := CASE WHEN jsonb_typeof(p_options -> 'priority') = 'string' THEN p_options ->> 'priority' END;
    v_given jsonb := p_options -> 'headers';
    v_headers text;
    r_job queen.enqueued_job_v2;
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
    -- Only a job without a key in an unordered queue can have a priority.
    IF v_priority IS NOT NULL THEN
        IF p_ordered OR v_key IS NOT NULL OR v_priority NOT IN ('high', 'normal', 'low') THEN
            RETURN NULL;
        END IF;
        v_given := coalesce(v_given, '{}') || jsonb_build_object('regent-priority', v_priority);
    END IF;
    v_headers := queen._headers_text(v_given);
    -- Try to store an arrival. p_priority_base is 0 for normal priority.
    IF p_ordered OR v_id IS NOT NULL THEN
        NULL; -- it must hold its partition or its id until the commit
    ELSIF v_key <> 'Default' THEN
        -- The jobs of one_run_per replace each other in the order of their commits. _store_jobs deals with a key that is busy.
        RETURN CASE WHEN NOT (queen._is_bad_name(v_key) OR queen._is_default_or_spread(v_key) OR queen._has_one_run_per(p_tenant_id, p_queue))
            THEN queen._add_arrival(p_queue_id, p_queue, p_payload, v_key, p_priority_base => 0, p_headers => v_headers) END;
    ELSE
        r_job := queen._add_arrival(p_queue_id, p_queue, p_payload, p_key => NULL,
            p_priority_base => CASE WHEN v_priority IS NULL THEN 0 ELSE queen._priority_base(v_headers) END, p_headers => v_headers);
    END IF;
    -- Without an arrival, append the job to its partition.
    RETURN CASE WHEN r_job.reference IS NOT NULL THEN r_job
        ELSE queen._append_one_job(p_tenant_id, p_queue, coalesce(v_key, 'Default'), p_payload, p_options ->> 'transactionId', v_headers) END;
END $$;

-- The part of _store_one_job that appends the job to a partition.
CREATE OR REPLACE FUNCTION queen._append_one_job(p_tenant_id uuid, p_queue text, p_key text, p_payload text, p_id text, p_headers text)
RETURNS queen.enqueued_job_v2
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_appended queen._appended := queen._append_one(p_tenant_id, p_queue, p_key, p_payload, p_id, p_key => NULL, p_headers => p_headers);
    r_row queen.push_row;
    v_reference text;
BEGIN
    IF r_appended.at IS NULL THEN -- _append_one has declined, so use the general push
        IF NOT queen._is_bad_name(p_key) THEN -- the name of an existing partition needs no check
            r_row := (queen._push_one_group(queen._new_push_request(p_tenant_id, ARRAY[p_queue], ARRAY[p_key], '{1}'),
                ARRAY[p_payload], queen._array_of(p_id), p_headers => queen._array_of(p_headers)))[1];
        END IF;
        IF r_row.status IS NOT NULL AND r_row.code IS NULL THEN
            r_appended.partition := queen._partition_name(r_row.partition_id);
            r_appended.transaction_id := coalesce(p_id, r_row.id_base::text);
            r_appended.at := coalesce(r_row.item_offsets[1], r_row.base_offset);
        END IF;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    IF r_appended.at IS NULL THEN
        RETURN NULL;
    END IF;
    v_reference := queen._encode_reference(p_queue, r_appended.partition, r_appended.transaction_id, r_appended.at, p_deliver_at => NULL);
    IF r_row.status = 'duplicate' THEN
        IF queen._is_canceled_job(p_tenant_id, v_reference) THEN
            RETURN NULL; -- _store_jobs may release its id
        END IF;
    END IF;
    -- The fields are item, reference, duplicate, transaction_id and canceling.
    RETURN ROW(0, v_reference, (r_row.status = 'duplicate') IS TRUE, r_appended.transaction_id, false)::queen.enqueued_job_v2;
END $$;

-- The short path of enqueue_v2 for a delayed job. Returns NULL, having stored nothing, if it may repeat or replace another.
CREATE OR REPLACE FUNCTION queen._delay_one_job(p_tenant_id uuid, p_queue text, p_payload text, p_options jsonb) RETURNS queen.enqueued_job_v2
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
    r_job queen.enqueued_job;
BEGIN
    IF p_options ?| '{transactionId,debounceKey,unique,uniqueKey}' OR coalesce(p_options ->> 'delayMs', p_options ->> 'deliverAt') IS NULL THEN
        RETURN NULL;
    END IF;
    v_timeout := queen._limit_lock_wait();
    r_job := queen._schedule_job(p_tenant_id, p_queue,
        (queen._parse_jobs(ARRAY[p_payload], p_options, p_rules => NULL, p_max_jobs => 1))[1],
        p_sealed => false, p_producer_sub => NULL, p_sequence => nextval('queen.log_timers_id_seq'));
    v_timeout := set_config('lock_timeout', v_timeout, true);
    -- The item is 0, and canceling is false.
    RETURN ROW(0, r_job.reference, r_job.duplicate, r_job.transaction_id, false)::queen.enqueued_job_v2;
END $$;
