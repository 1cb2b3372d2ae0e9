-- Calls _pop_labelled and returns its result in the form of log_pop_v2. Without p_lease_seconds, each queue's own lease
-- time applies.
CREATE OR REPLACE FUNCTION queen.log_pop_discovery_v2(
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
    p_waited_ms integer DEFAULT NULL,
    p_worker text DEFAULT NULL
) RETURNS SETOF queen.pop_row_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_found record := queen._pop_labelled(
        queen._new_pop(p_tenant_id, p_consumer_group, p_batch, p_max_partitions, p_lease_seconds, p_auto_ack,
            p_subscription_mode, p_subscription_from, p_workers => nullif(ARRAY[p_worker], ARRAY[NULL])),
        p_namespace, p_task, p_conflation, p_waited_ms);
BEGIN
    RETURN QUERY
    -- The outer join returns one row with the two flags even if there are no slices.
    SELECT r_found.conflates, r_found.conflict, s.* FROM (SELECT) one LEFT JOIN unnest(r_found.slices) s ON true;
END $$;
COMMENT ON FUNCTION queen.log_pop_discovery_v2(text, text, text, integer, integer, integer, boolean, text, text, uuid,
    boolean, integer, text) IS
'Leases the next messages of all queues with a namespace, a task or both, under one lease. Returns slices of segments '
'in offset order.';
