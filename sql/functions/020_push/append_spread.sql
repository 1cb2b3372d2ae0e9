/*
 * The short path of _spread and _push_spread for one message. Returns NULL, having stored no message, if the partition
 * is missing or busy, or if the message may be a duplicate.
 *
 * Locks:     one partition, as log_push_v1.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._append_spread(
    r_queue queen._spread_queue, p_payloads text[], p_id text, p_key text, p_headers text, p_nonce bigint,
    p_trace_id uuid, p_producer_sub text, p_deduplicates boolean, p_skip_locked boolean
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_nonce bigint := coalesce(p_nonce, queen._draw_nonce()) & 4398046511103;
    v_number integer := queen._message_number(p_id, p_key, p_headers, r_queue.spread, r_queue.numbered);
    v_base integer := 0;
    v_name text;
    r_locked record;
    r_row queen.push_row;
BEGIN
    IF p_headers IS NOT NULL THEN
        v_base := CASE WHEN r_queue.ordered THEN 0 ELSE queen._priority_base(p_headers) END;
        v_number := v_number + v_base;
    END IF;
    IF v_number IS NULL THEN
        v_number := CASE WHEN r_queue.ordered THEN (queen._free_numbers(r_queue, v_nonce, 1, true))[1]
            ELSE queen._lock_pooled(r_queue, v_nonce, v_base) END;
    END IF;
    v_name := queen._spread_name(v_number);
    -- The lookup is that of _named_partition.
    IF p_skip_locked THEN
        SELECT p AS partition, p.ctid INTO r_locked FROM queen.log_partitions p
        WHERE p.queue_id = r_queue.id AND p.name BETWEEN v_name AND v_name
        ORDER BY p.name DESC FOR NO KEY UPDATE SKIP LOCKED;
    ELSE
        SELECT p AS partition, p.ctid INTO r_locked FROM queen.log_partitions p
        WHERE p.queue_id = r_queue.id AND p.name BETWEEN v_name AND v_name
        ORDER BY p.name DESC FOR NO KEY UPDATE;
    END IF;
    IF NOT FOUND THEN
        RETURN NULL;
    ELSIF r_queue.ordered THEN
        v_name := queen._record_spread(r_queue.name);
    END IF;
    r_row := (queen._append_one(r_locked.partition, r_locked.ctid, p_payloads, p_id, p_key, p_headers,
        v_nonce + v_number, p_trace_id, p_producer_sub, p_deduplicates))[1];
    r_row.items := '{0}';
    RETURN CASE WHEN r_row.status IS NOT NULL THEN ARRAY[r_row] END;
END $$;
