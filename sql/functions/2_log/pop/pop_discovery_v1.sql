-- Calls pop_discovery_v2 and leaves out the headers.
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
AS $$
BEGIN
    RETURN QUERY
    SELECT r.id, r.transaction_id, r.partition, r.partition_id, r."offset", r.payload, r.key, r.created_at, r.lease_id,
           r.lease_expires_at, r.delivery_attempt
    FROM queen.pop_discovery_v2(p_namespace, p_task, p_batch, p_group, p_lease_seconds, p_auto_ack, p_max_partitions,
        p_subscription_mode, p_subscription_from, p_conflation) r;
END $$;
COMMENT ON FUNCTION queen.pop_discovery_v1(text, text, integer, text, integer, boolean, integer, text, text, boolean) IS
'Like pop_discovery_v2, without the headers.';
