/*
 * Works like enqueue_many_v2 for a server, which has validated the payloads. p_sealed tells whether it has encrypted them,
 * and must match the queue's setting. p_lock_timeout_ms limits each wait until the transaction ends. p_apply_definition
 * is false for a call of the task's own code.
 *
 * Raises:    QN400, whose message begins with jobs[N] if it concerns one job; QN403 for another tenant; QN409 with detail p_sealed[0]
 *            for an encryption mismatch; QN413; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_enqueue_v2(
    p_queue text,
    p_payloads text[],
    p_options jsonb,
    p_sealed boolean,
    p_producer_sub text,
    p_lock_timeout_ms integer,
    p_tenant_id uuid,
    p_apply_definition boolean DEFAULT true
) RETURNS SETOF queen.enqueued_job_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_rules jsonb := CASE WHEN p_apply_definition THEN queen._job_rules(v_tenant, p_queue)
        ELSE queen._own_rules(v_tenant, p_queue, p_options, p_definition => NULL) END;
BEGIN
    PERFORM set_config('lock_timeout', p_lock_timeout_ms::text, true) WHERE p_lock_timeout_ms >= 0;
    RETURN QUERY SELECT * FROM queen._store_jobs(v_tenant, p_queue, queen._parse_jobs(p_payloads, p_options, v_rules, 10000),
        p_in_transaction => false, p_sealed => p_sealed IS TRUE, p_producer_sub => p_producer_sub, p_finds_canceling => true,
        p_awaits_keys => false);
END $$;
COMMENT ON FUNCTION queen.log_enqueue_v2(text, text[], jsonb, boolean, text, integer, uuid, boolean) IS
'Stores jobs for a server, which may have encrypted their payloads.';
