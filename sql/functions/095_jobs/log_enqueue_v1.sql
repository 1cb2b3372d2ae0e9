/*
 * Works like enqueue_many_v1 for a server, which has validated the payloads. p_sealed tells whether it has encrypted them,
 * and must match the queue's setting. p_lock_timeout_ms limits each wait until the transaction ends.
 *
 * Raises:    as enqueue_many_v1; QN409 with detail p_sealed[0] for an encryption mismatch; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_enqueue_v1(
    p_queue text,
    p_payloads text[],
    p_options jsonb,
    p_sealed boolean,
    p_producer_sub text,
    p_lock_timeout_ms integer,
    p_tenant_id uuid
) RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    IF (p_sealed IS TRUE) <> ((SELECT q.encryption_enabled FROM queen._named_queue(v_tenant, p_queue) q) IS TRUE) THEN
        PERFORM queen._raise('QN409', 'the encryption of the payload does not match the queue', 'p_sealed[0]');
    END IF;
    PERFORM set_config('lock_timeout', p_lock_timeout_ms::text, true) WHERE p_lock_timeout_ms IS NOT NULL;
    RETURN QUERY SELECT * FROM queen._enqueue(v_tenant, p_queue, queen._parse_jobs(p_payloads, p_options), p_sealed IS TRUE, p_producer_sub);
END $$;
COMMENT ON FUNCTION queen.log_enqueue_v1(text, text[], jsonb, boolean, text, integer, uuid) IS
'Stores jobs for a server, which may have encrypted their payloads.';
