/*
 * Opens journals and records steps for several leased jobs in one transaction. p_calls is an array of objects with the columns
 * of _journal_call. The result is an array with one answer for each.
 *
 * A call that fails, meets a lock or would return a large journal has no effect, and its answer is {"alone": true}. The caller
 * repeats it with log_open_journal_v1 or log_record_result_v1, and so gets its error or waits without delaying the others.
 *
 * Locks:     for each call, its _journal_lock in shared mode, its entries, and its open message or cursor; waits at most 10 ms for each.
 * Isolation: READ COMMITTED.
 * Bounds:    64 calls, because each can take a subtransaction, and PostgreSQL's snapshots become slower with more.
 * Raises:    QN400 for more calls; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_call_journals_v1(p_calls json, p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait('10ms');
    v_tenant_id uuid := queen._tenant(p_tenant_id);
    v_calls queen._journal_call[] := ARRAY(SELECT c FROM json_populate_recordset(NULL::queen._journal_call, p_calls) c);
    v_stored json[];
    v_answers json[] := '{}';
BEGIN
    IF cardinality(v_calls) > 64 THEN
        PERFORM queen._raise('QN400', 'calls has more than 64 elements', 'calls');
    END IF;
    v_stored := queen._store_usual_results(v_tenant_id, v_calls);
    -- A loop, because each of the other calls can fail by itself.
    FOR i IN 1 .. cardinality(v_calls) LOOP
        v_answers[i] := coalesce(v_stored[i], queen._try_journal_call(v_tenant_id, v_calls[i]), '{"alone": true}');
    END LOOP;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN to_json(v_answers);
END $$;
COMMENT ON FUNCTION queen.log_call_journals_v1(json, uuid) IS
'Opens journals and records steps for several leased jobs at once. A call that would fail or delay the others has no effect, and '
'must be repeated alone.';
