-- Calls log_pop_discovery_v2 and leaves out the headers.
CREATE OR REPLACE FUNCTION queen.log_pop_discovery_v1(
    p_namespace text,
    p_task text,
    p_consumer_group text DEFAULT NULL,
    p_batch integer DEFAULT 200,
    p_max_partitions integer DEFAULT NULL,
    p_lease_seconds integer DEFAULT NULL,
    p_auto_ack boolean DEFAULT false,
    p_subscription_mode text DEFAULT NULL,
    p_subscription_from text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_conflation boolean DEFAULT false,
    p_waited_ms integer DEFAULT NULL
) RETURNS SETOF queen.pop_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
AS $$
BEGIN
    RETURN QUERY
    SELECT r.partition_id, r.partition, r.lease_id, r.lease_expires_at, r.delivery_attempt, r.created_at, r.id_base,
           r.segment_base, r.first_offset, r.last_offset, r.payloads, r.transaction_ids, r.keys, r.trace_ids,
           r.producer_subs, r.offsets, r.conflation, r.conflation_conflict, r.skipped
    FROM queen.log_pop_discovery_v2(p_namespace, p_task, p_consumer_group, p_batch, p_max_partitions, p_lease_seconds,
        p_auto_ack, p_subscription_mode, p_subscription_from, p_tenant_id, p_conflation, p_waited_ms) r;
END $$;
COMMENT ON FUNCTION queen.log_pop_discovery_v1(text, text, text, integer, integer, integer, boolean, text, text, uuid,
    boolean, integer) IS
'Like log_pop_discovery_v2, without the headers.';
REVOKE ALL ON FUNCTION queen.log_pop_discovery_v1(text, text, text, integer, integer, integer, boolean, text, text,
    uuid, boolean, integer) FROM PUBLIC;
