/*
 * Stores the values of several leased jobs in one transaction. p_batches is an array of objects with the columns of
 * _emitted_batch. The result has an object for each, with one of these as its status:
 *
 *   stored      The job has the values.
 *   dropped     The run can store no further values.
 *   busy        A lock was held. The batch must be sent again.
 *   plaintext   The queue is encrypted, and the batch is not.
 *   lease_lost  The lease has ended.
 *   refused     The batch is invalid, and error says why.
 *
 * Locks:     for each batch, its queue if that has had no values, and its open message or cursor; waits at most 10 ms for each.
 * Isolation: READ COMMITTED.
 * Bounds:    64 batches, because each takes a subtransaction, and PostgreSQL's snapshots become slower with more.
 * Raises:    QN400 for more batches; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_emit_v1(p_batches json, p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait('10ms');
    v_tenant_id uuid := queen._tenant(p_tenant_id);
    v_batches queen._emitted_batch[] := ARRAY(SELECT b FROM json_populate_recordset(NULL::queen._emitted_batch, p_batches) b);
    v_results json[] := '{}';
    v_detail text;
BEGIN
    IF cardinality(v_batches) > 64 THEN
        PERFORM queen._raise('QN400', 'batches has more than 64 elements', 'batches');
    END IF;
    -- A loop, because each batch can fail by itself.
    FOR i IN 1 .. cardinality(v_batches) LOOP
        BEGIN
            v_results[i] := json_build_object('status', CASE WHEN queen._store_batch(v_tenant_id, v_batches[i]) THEN 'stored' ELSE 'dropped' END);
        EXCEPTION
            WHEN lock_not_available THEN
                v_results[i] := '{"status": "busy"}';
            WHEN SQLSTATE 'QN409' THEN
                GET STACKED DIAGNOSTICS v_detail = PG_EXCEPTION_DETAIL;
                v_results[i] := json_build_object('status', CASE v_detail WHEN 'values' THEN 'plaintext' ELSE 'lease_lost' END);
            WHEN SQLSTATE 'QN400' OR SQLSTATE 'QN413' THEN
                v_results[i] := json_build_object('status', 'refused', 'error', sqlerrm);
        END;
    END LOOP;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN to_json(v_results);
END $$;
COMMENT ON FUNCTION queen.log_emit_v1(json, uuid) IS
'Stores the values that several leased jobs have emitted, and returns a status for each batch.';
