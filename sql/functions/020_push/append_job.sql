/*
 * The short path of enqueue_many_v2, for one job of an existing task that is not delayed, unique or expiring. Returns
 * NULL, having stored nothing, in any other case, and wherever _append_one does.
 *
 * A job without an id, key or priority goes to a pooled partition. If the last segment there has one message, the block
 * pooled does what _append_one would, with fewer statements and expressions. A new connection must plan each of those.
 *
 * Locks:     as _append_one.
 */
CREATE OR REPLACE FUNCTION queen._append_job(p_tenant_id uuid, p_queue text, p_payload text, p_options jsonb)
RETURNS queen._appended
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue_id uuid;
    v_ordered boolean;
    v_key text;
    v_id text COLLATE "C";
    v_priority text;
    v_given jsonb;
    v_headers text;
    v_bytes bigint := octet_length(p_payload);
    v_held text; -- as in _lock_pooled
    v_held_name text COLLATE "C";
    v_partition_id uuid;
    v_name text;
    v_log_start bigint;
    v_offset bigint;
    v_stamp timestamptz;
    v_cum bigint;
    v_written_at timestamptz; -- NULL if the partition's row must be updated
    v_id_base uuid;
BEGIN
    SELECT q.id, q.ordered INTO v_queue_id, v_ordered FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue AND q.deleted_at IS NULL AND NOT q.encryption_enabled
      AND (q.records_completions OR q.set_options IS NULL);
    IF NOT FOUND OR p_payload IS NULL OR current_setting('transaction_isolation') <> 'read committed' THEN
        RETURN NULL;
    ELSIF strpos(p_payload, E'\\u') > 0 THEN
        PERFORM queen._check_surrogates(ARRAY[p_payload::json]);
    END IF;
    IF p_options IS NOT NULL THEN
        v_key := p_options ->> 'partition';
        v_id := p_options ->> 'transactionId';
        v_priority := p_options ->> 'priority';
        v_given := p_options -> 'headers';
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
            IF v_ordered OR v_key IS NOT NULL OR v_priority NOT IN ('high', 'normal', 'low') THEN
                RETURN NULL;
            END IF;
            v_given := coalesce(v_given, '{}') || jsonb_build_object('regent-priority', v_priority);
        END IF;
        IF v_given IS NOT NULL THEN
            v_headers := queen._headers_text(v_given);
            v_bytes := v_bytes + coalesce(octet_length(v_headers), 0);
        END IF;
    END IF;

    <<pooled>>
    BEGIN
        EXIT pooled WHEN v_ordered OR coalesce(v_key, v_id, v_priority) IS NOT NULL;
        v_held := current_setting('regent.pooled_partitions', true);
        IF v_held <> '' THEN
            v_held_name := 'Default-' || nullif(left(split_part(v_held, v_queue_id || '0', 2), 4), '');
        END IF;
        -- The conditions are those of _is_pooled. INTO stops at the first row, so only that is locked.
        SELECT p.id, p.name, p.log_start, p.last_offset, p.last_stamp, CASE WHEN p.settled THEN p.last_cum END,
            CASE WHEN NOT p.settled AND p.oldest_live_at IS NOT NULL AND p.oldest_txn_at IS NOT NULL THEN p.last_write_at END
        INTO v_partition_id, v_name, v_log_start, v_offset, v_stamp, v_cum, v_written_at FROM queen.log_partitions p
        WHERE p.queue_id = v_queue_id AND p.name BETWEEN coalesce(v_held_name, 'Default-2000') AND 'Default-2255'
          AND p.name LIKE 'Default-____' AND rtrim(p.name, '0123456789') = 'Default-'
        ORDER BY p.name FOR NO KEY UPDATE SKIP LOCKED;
        EXIT pooled WHEN NOT FOUND;
        IF v_held_name IS NULL THEN
            v_held := set_config('regent.pooled_partitions', concat(v_held, v_queue_id, '0', right(v_name, 4), ' '), true);
        END IF;
        SELECT greatest(v_offset, s.end_offset) + 1, coalesce(v_cum, s.cum_bytes) + v_bytes,
            greatest(clock_timestamp(), now(), queen._clock_floor(), greatest(v_stamp, s.created_at) + interval '1 microsecond')
        INTO v_offset, v_cum, v_stamp FROM queen.log_segments s
        WHERE s.partition_id = v_partition_id AND s.base_offset >= v_log_start ORDER BY s.base_offset DESC LIMIT 1;
        EXIT pooled WHEN NOT FOUND;
        PERFORM FROM queen.clock_marks m WHERE m.marked_at > v_stamp;
        EXIT pooled WHEN FOUND;
        v_id_base := queen._id_base(v_stamp, queen._draw_nonce() + right(v_name, 4)::integer);
        v_id := v_id_base;
        -- This inserts nothing unless the id is above all others of the partition.
        INSERT INTO queen.log_txns (partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
        SELECT v_partition_id, v_offset, v_offset, v_stamp, ARRAY[hashtextextended(v_id, queen._id_seed(v_partition_id))],
            v_id, v_id, v_id, false
        FROM queen.log_txns t WHERE t.partition_id = v_partition_id AND t.base_offset = v_offset - 1 AND t.high < v_id;
        EXIT pooled WHEN NOT FOUND;
        INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes,
            orig_bytes, cum_bytes, payloads, headers)
        VALUES (v_partition_id, v_offset, v_offset, v_stamp, v_id_base, 1, v_bytes, v_bytes, v_cum, ARRAY[p_payload],
            CASE WHEN v_headers IS NOT NULL THEN ARRAY[v_headers] END);
        IF queen._may_notify() THEN
            PERFORM queen._notify_push(v_partition_id, v_offset);
        END IF;
        IF v_written_at IS NULL OR v_stamp - v_written_at > interval '1 second' THEN
            PERFORM queen._record_head(v_partition_id, v_offset, v_stamp, v_cum);
        END IF;
        RETURN ROW(v_partition_id, v_name, v_offset, v_id_base, v_id, v_stamp, true)::queen._appended;
    END;
    RETURN queen._append_one(p_tenant_id, p_queue, coalesce(v_key, 'Default'), p_payload, p_options ->> 'transactionId', NULL,
        v_headers, NULL, false, NULL, NULL);
END $$;
