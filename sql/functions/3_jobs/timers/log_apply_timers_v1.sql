/*
 * Applies timer operations for a server. Each element of p_operations has queue, timer_key, transaction_id and either
 * cancel: true or partition, payload and headers (JSON text in strings, which the caller has validated), delay_ms or
 * deliver_at, encrypted, sealed and grp. sealed tells whether the server encrypted the payload, and must match the
 * queue's setting. encrypted marks a payload that the client has encrypted itself. grp is only repeated in the error.
 *
 * Locks:     timer rows in (queue, timer_key) order, each as _accept_timer. p_lock_timeout_ms limits each wait until the
 *            transaction ends.
 * Isolation: any; above READ COMMITTED, a concurrent change of a timer causes 40001.
 * Raises:    QN400; QN409 with detail p_sealed[grp] for an encryption mismatch, as in log_transaction_v2; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_apply_timers_v1(
    p_operations json,
    p_producer_sub text DEFAULT NULL,
    p_lock_timeout_ms integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.timer_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_results queen.timer_result_row[];
    r_result queen.timer_result_row;
    r_timer queen.log_timers;
    r_op record;
BEGIN
    r_timer.tenant_id := queen._tenant(p_tenant_id);
    r_timer.producer_sub := p_producer_sub;
    IF json_typeof(p_operations) <> 'array' THEN
        PERFORM queen._raise('QN400', 'p_operations must be an array', 'p_operations');
    ELSIF p_lock_timeout_ms IS NOT NULL THEN
        PERFORM set_config('lock_timeout', p_lock_timeout_ms::text, true);
    END IF;
    -- A loop guarantees the lock order. Sequence numbers are drawn before sorting, in input order.
    FOR r_op IN
        WITH ops AS MATERIALIZED (
            SELECT o.*, nextval('queen.log_timers_id_seq') AS sequence
            FROM ROWS FROM (json_to_recordset(p_operations) AS (queue text, timer_key text, transaction_id text,
                cancel boolean, partition text, payload text, delay_ms float8, encrypted boolean, sealed boolean,
                grp integer, headers text, deliver_at timestamptz)) WITH ORDINALITY o
        )
        SELECT o.*, queen._is_encrypted(r_timer.tenant_id, o.queue) AS must_seal
        FROM ops o
        ORDER BY o.queue COLLATE "C", o.timer_key COLLATE "C", o.ordinality
    LOOP
        IF r_op.cancel THEN
            r_result := queen._delete_timer(r_timer.tenant_id, r_op.queue, r_op.timer_key);
            r_result.transaction_id := coalesce(r_result.transaction_id, r_op.transaction_id);
        ELSIF (r_op.sealed IS TRUE) <> r_op.must_seal THEN
            PERFORM queen._raise('QN409', 'the encryption of the payload does not match the queue',
                format('p_sealed[%s]', r_op.grp));
        ELSE
            r_timer.queue := r_op.queue;
            r_timer.timer_key := r_op.timer_key;
            r_timer.partition := r_op.partition;
            r_timer.transaction_id := r_op.transaction_id;
            r_timer.payload := r_op.payload;
            r_timer.headers := r_op.headers;
            r_timer.encrypted := r_op.encrypted OR r_op.sealed;
            -- The limits prevent an overflow. Any negative delay is due immediately.
            r_timer.deliver_at := coalesce(r_op.deliver_at,
                v_now + least(greatest(r_op.delay_ms, -1e12), 1e14) * interval '1 ms');
            r_result := queen._accept_timer(r_timer, r_op.sequence, p_in_transaction => false, p_sealed => r_op.must_seal);
        END IF;
        v_results[r_op.ordinality] := r_result;
    END LOOP;
    RETURN QUERY SELECT * FROM unnest(v_results);
END $$;
COMMENT ON FUNCTION queen.log_apply_timers_v1(json, text, integer, uuid) IS
'Schedules and cancels timers for a server, all or nothing. Returns one row per operation, in input order.';
