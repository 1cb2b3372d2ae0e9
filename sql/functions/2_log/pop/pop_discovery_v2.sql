-- Calls _pop_labelled and returns one row per message.
CREATE OR REPLACE FUNCTION queen.pop_discovery_v2(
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
) RETURNS SETOF queen.popped_message_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_slices queen.slice_row[] := (queen._pop_labelled(
        queen._new_pop(p_tenant_id => NULL, p_group => p_group, p_batch => p_batch, p_max_partitions => p_max_partitions,
            p_lease_seconds => p_lease_seconds, p_auto_ack => p_auto_ack, p_subscription_mode => p_subscription_mode,
            p_subscription_from => p_subscription_from),
        p_namespace, p_task, p_conflation, p_waited_ms => NULL)).slices;
BEGIN
    RETURN QUERY SELECT * FROM queen._popped_messages(v_slices);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.pop_discovery_v2(text, text, integer, text, integer, boolean, integer, text, text, boolean) IS
'Leases the next messages of all queues with a namespace, a task or both. Acknowledge them with ack_lease_v1 or '
'ack_v1 before the lease expires, or they are redelivered.';
