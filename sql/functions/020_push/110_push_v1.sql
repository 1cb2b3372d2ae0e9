/*
 * Purpose:     push one message inside the caller's own transaction, from psql or an application.
 * Locks:       as log_push_v1, under a lock_timeout of 5 s.
 * Isolation:   READ COMMITTED; other levels are accepted and answer 40001 when another push came first.
 * Volatility:  VOLATILE: writes.
 * Bounds:      one message.
 * Idempotency: by p_transaction_id inside the queue's dedup window.
 * Raises:      QN400 (detail: the argument), QN409 on an encrypted queue, 40001, 55P03 (retry the transaction).
 * Source:      design 4, design 1 (application on the same database).
 */
CREATE OR REPLACE FUNCTION queen.push_v1(
    p_queue text,
    p_payload json,
    p_partition text DEFAULT 'Default',
    p_transaction_id text DEFAULT NULL,
    p_key text DEFAULT NULL
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET lock_timeout = '5s'
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
AS $$
DECLARE
    r_lane record;
    r_tail record;
    v_id uuid;
    v_text text COLLATE "C";
    v_stamp timestamptz;
    v_offset bigint;
    v_payload text := p_payload;
BEGIN
    -- The common message is stored by the statements of _push_lane, less what one message without an id does not need. A call of
    -- it would cost more than the statements do, which shows where a transaction is one message.
    IF p_transaction_id IS NULL AND p_key IS NULL AND strpos(v_payload, '\u') = 0
       AND current_setting('transaction_isolation') = 'read committed' THEN
        SELECT p.id, p.last_offset, p.last_stamp, p.log_start, p.txns_start, p.last_write_at,
               p.settled OR p.oldest_live_at IS NULL OR p.oldest_txn_at IS NULL AS asleep, octet_length(v_payload)::bigint AS bytes
        INTO r_lane
        FROM queen.log_partitions p
        WHERE p.queue_id = (SELECT q.id FROM queen._plain_queue(p_queue, NULL) q) AND p.name BETWEEN p_partition AND p_partition
        ORDER BY p.name -- by the key, as in _resolve_lanes
        FOR NO KEY UPDATE;
        SELECT * INTO r_tail FROM queen._lane_tail(r_lane.id, r_lane.log_start, r_lane.txns_start);
        v_stamp := greatest(clock_timestamp(), r_tail.earliest);
        IF r_tail.last >= r_lane.last_offset AND v_stamp > r_tail.created_at AND v_stamp > r_lane.last_stamp
           AND NOT r_lane.asleep AND r_lane.last_write_at >= v_stamp - interval '1 second' AND r_tail.high IS NOT NULL THEN
            v_id := queen._draw_id_base(v_stamp);
            v_text := v_id::text;
            v_offset := r_tail.last + 1;
            WITH segment AS (
                INSERT INTO queen.log_segments (
                    partition_id, base_offset, end_offset, created_at, id_base, frames, bytes, orig_bytes, cum_bytes, payloads)
                VALUES (r_lane.id, v_offset, v_offset, v_stamp, v_id, 1, r_lane.bytes, r_lane.bytes, r_tail.cum_bytes + r_lane.bytes, ARRAY[v_payload])
            )
            INSERT INTO queen.log_txns (partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
            VALUES (r_lane.id, v_offset, v_offset, v_stamp, ARRAY[hashtextextended(v_text, queen._id_seed(r_lane.id))],
                    v_text, v_text, greatest(r_tail.high COLLATE "C", v_text), v_text <= r_tail.high COLLATE "C");
            RETURN NEXT ROW(0, 'queued', v_id, v_text, v_offset, p_partition)::queen.pushed_message;
            RETURN;
        END IF;
    END IF;
    RETURN QUERY SELECT * FROM queen.push_many_v1(
        p_queue, ARRAY[p_payload], ARRAY[p_partition],
        CASE WHEN p_transaction_id IS NOT NULL THEN ARRAY[p_transaction_id] END,
        CASE WHEN p_key IS NOT NULL THEN ARRAY[p_key] END);
END $$;
COMMENT ON FUNCTION queen.push_v1(text, json, text, text, text) IS
'Push one message; it commits or rolls back with your transaction. Answers queued, or duplicate with the original''s id and offset.';
REVOKE ALL ON FUNCTION queen.push_v1(text, json, text, text, text) FROM PUBLIC;
