-- Calls log_pop_discovery_v1 and returns one row per message.
CREATE OR REPLACE FUNCTION queen.pop_discovery_v1(
    p_namespace text DEFAULT NULL,
    p_task text DEFAULT NULL,
    p_batch integer DEFAULT 1,
    p_group text DEFAULT NULL,
    p_lease_seconds integer DEFAULT NULL,
    p_auto_ack boolean DEFAULT false,
    p_max_partitions integer DEFAULT NULL,
    p_subscription_mode text DEFAULT 'all',
    p_subscription_from text DEFAULT NULL,
    p_conflation boolean DEFAULT false
) RETURNS SETOF queen.popped_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET jit = off
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    RETURN QUERY
    SELECT m.*
    FROM queen.log_pop_discovery_v1(p_namespace, p_task, p_group, p_batch, p_max_partitions, p_lease_seconds,
        p_auto_ack,
        p_subscription_mode, p_subscription_from, NULL, p_conflation) r
    CROSS JOIN LATERAL queen._messages(r.partition_id, r.partition, r.lease_id, r.lease_expires_at, r.delivery_attempt,
        r.created_at, r.id_base, r.segment_base, r.first_offset, r.payloads, r.transaction_ids, r.keys, r.offsets) m
    WHERE r.skipped IS NULL OR queen._report_skipped(r.partition, r.skipped);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.pop_discovery_v1(text, text, integer, text, integer, boolean, integer, text, text, boolean) IS
'Leases the next messages of all queues with a namespace, a task or both. Acknowledge them with ack_lease_v1 or '
'ack_v1 before the lease expires, or they are redelivered.';
REVOKE ALL ON FUNCTION queen.pop_discovery_v1(text, text, integer, text, integer, boolean, integer, text, text, boolean)
    FROM PUBLIC;
