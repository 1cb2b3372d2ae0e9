/*
 * Stores a job of an unordered task as an arrival, and returns its id and reference. Returns NULL, having stored nothing, if
 * the job is too large to be written twice, or if the transaction has used up its positions. The caller has checked the
 * queue and the job. p_key and p_headers can be NULL.
 *
 * Most jobs take this path, and a new connection must plan each of its expressions, so it has few. Operands have exactly
 * the types of their operators, because a search for casts reads many catalog rows.
 *
 * Isolation: any. It reads no table, so it causes no serialization failure.
 */
CREATE OR REPLACE FUNCTION queen._add_arrival(
    p_queue_id uuid, p_queue text, p_payload text, p_key text, p_priority_base integer, p_headers text
) RETURNS queen.enqueued_job_v2
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- The number of this transaction's earlier arrivals, which a setting counts.
    v_earlier bigint := coalesce(nullif(current_setting('regent.arrivals', true), ''), '0')::bigint;
    v_xid xid8;
    v_now timestamptz;
    v_position bigint;
    v_id uuid;
BEGIN
    IF octet_length(p_payload) + coalesce(octet_length(p_headers), 0) > 4096 OR v_earlier = queen._positions_per_transaction() THEN
        RETURN NULL;
    END IF;
    v_xid := pg_current_xact_id();
    v_now := greatest(clock_timestamp(), now(), queen._clock_floor()); -- after the id, as _safe_time requires of a push
    v_position := queen._first_position(v_xid) + v_earlier;
    v_id := queen._arrival_id(v_now, v_position);
    -- A rollback to a savepoint undoes the setting together with the row.
    v_earlier := set_config('regent.arrivals', (v_earlier + 1::bigint)::text, true)::bigint;
    INSERT INTO queen.arrivals (queue_id, id, position, xid, began_at, enqueued_at, priority_base, key, headers, payload)
    VALUES (p_queue_id, v_id, v_position, v_xid, now(), v_now, p_priority_base, p_key, p_headers, p_payload);
    IF queen._may_notify() THEN
        PERFORM queen._notify_push(p_queue_id, v_position);
    END IF;
    RETURN ROW(0, -- item
        queen._encode_reference(p_queue, p_key, v_id::text, p_offset => NULL, p_deliver_at => v_now),
        false, v_id::text, false -- duplicate, transaction_id, canceling
    )::queen.enqueued_job_v2;
END $$;
