/*
 * The part of _append_one for an unordered queue and a message without an id, key or priority, which goes to a pooled
 * partition. Returns NULL, having stored nothing, unless one is free and its last segment has one message. The caller has
 * checked the queue, the message and the isolation level.
 *
 * Most jobs take this path, and a new connection must plan each of its statements and expressions, so it has few. Operands
 * have exactly the types of their operators, also in the inlined functions, because a search for casts reads many catalog rows.
 *
 * Locks:     as _lock_pooled.
 */
CREATE OR REPLACE FUNCTION queen._append_pooled(p_queue_id uuid, p_payload text, p_headers text, p_nonce bigint)
RETURNS queen._appended
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_bytes bigint := octet_length(p_payload);
    v_held text; -- as in _lock_pooled
    v_held_name text COLLATE "C";
    v_partition_id uuid;
    v_name text;
    v_number text;
    v_log_start bigint;
    v_offset bigint;
    v_stamp timestamptz;
    v_cum bigint;
    v_written_at timestamptz; -- NULL if the partition's row must be updated
    v_id_base uuid;
    v_id text COLLATE "C";
BEGIN
    IF p_headers IS NOT NULL THEN
        v_bytes := v_bytes + octet_length(p_headers);
    END IF;
    v_held := current_setting('regent.pooled_partitions', true);
    IF v_held <> '' THEN
        v_held_name := 'Default-' || nullif(left(split_part(v_held, p_queue_id::text || '0', 2), 4), '');
    END IF;
    -- The conditions are those of _is_pooled.
    SELECT p.id, p.name, p.log_start, p.last_offset, p.last_stamp, CASE WHEN p.settled THEN p.last_cum END,
        CASE WHEN NOT p.settled AND p.oldest_live_at IS NOT NULL AND p.oldest_txn_at IS NOT NULL THEN p.last_write_at END
    INTO v_partition_id, v_name, v_log_start, v_offset, v_stamp, v_cum, v_written_at FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND p.name BETWEEN coalesce(v_held_name, 'Default-2000') AND 'Default-2255'
      AND octet_length(p.name) = 12 AND rtrim(p.name, '0123456789') = 'Default-'
    ORDER BY p.name LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    v_number := right(v_name, 4);
    IF v_held_name IS NULL THEN
        v_held := set_config('regent.pooled_partitions', concat(v_held, p_queue_id, '0', v_number, ' '), true);
    END IF;
    SELECT greatest(v_offset, s.end_offset) + 1, coalesce(v_cum, s.cum_bytes) + v_bytes,
        greatest(clock_timestamp(), now(), queen._clock_floor(), greatest(v_stamp, s.created_at) + interval '1 microsecond')
    INTO v_offset, v_cum, v_stamp FROM queen.log_segments s
    WHERE s.partition_id = v_partition_id AND s.base_offset >= v_log_start ORDER BY s.base_offset DESC LIMIT 1;
    PERFORM FROM queen.clock_marks m WHERE m.marked_at > v_stamp;
    IF FOUND THEN
        RETURN NULL;
    END IF;
    v_id_base := queen._id_base(v_stamp, p_nonce + v_number::bigint);
    v_id := v_id_base;
    -- This inserts nothing unless there is a last segment, and the id is above all others of the partition.
    INSERT INTO queen.log_txns (partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
    SELECT v_partition_id, v_offset, v_offset, v_stamp, ARRAY[hashtextextended(v_id, queen._id_seed(v_partition_id))],
        v_id, v_id, v_id, false
    FROM queen.log_txns t WHERE t.partition_id = v_partition_id AND t.base_offset = v_offset - 1 AND t.high < v_id;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes,
        orig_bytes, cum_bytes, payloads, headers)
    VALUES (v_partition_id, v_offset, v_offset, v_stamp, v_id_base, 1, v_bytes, v_bytes, v_cum, ARRAY[p_payload],
        CASE WHEN p_headers IS NOT NULL THEN ARRAY[p_headers] END);
    IF queen._may_notify() THEN
        PERFORM queen._notify_push(v_partition_id, v_offset);
    END IF;
    IF v_written_at IS NULL OR v_stamp - v_written_at > interval '1 second' THEN
        PERFORM queen._record_head(v_partition_id, v_offset, v_stamp, v_cum);
    END IF;
    RETURN ROW(v_partition_id, v_name, v_offset, v_id_base, v_id, v_stamp, NULL, NULL)::queen._appended;
END $$;
