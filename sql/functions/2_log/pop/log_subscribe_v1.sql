-- Calls _subscribe for a server, which then pops with log_claim_v1. Returns no row if the group could not be registered
-- now. Locks, isolation and errors are those of log_pop_v2.
CREATE OR REPLACE FUNCTION queen.log_subscribe_v1(
    p_queue text,
    p_consumer_group text,
    p_subscription_mode text DEFAULT NULL,
    p_subscription_from text DEFAULT NULL,
    p_conflation boolean DEFAULT false,
    p_waited_ms integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.subscription_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_pop queen._pop_request := queen._subscribe(
        queen._new_pop(p_tenant_id, p_consumer_group, p_subscription_mode => p_subscription_mode,
            p_subscription_from => p_subscription_from),
        p_queue, p_partition => NULL, p_conflation => p_conflation, p_waited_ms => p_waited_ms);
BEGIN
    IF queen._is_registered(r_pop) THEN
        PERFORM queen._touch_group(r_pop.queue_id, r_pop.consumer_group, p_lease_seconds => 0);
        RETURN QUERY SELECT r_pop.queue_id, r_pop.conflates, r_pop.min_pop_wait_time,
            -- The request's flag covers all groups of the queue, so ask about this one.
            r_pop.has_controls AND (queen._has_controls(r_pop.queue_id, r_pop.consumer_group)
                OR queen._kafka_hold_seconds(r_pop.queue_id, r_pop.consumer_group) IS NOT NULL) AS has_controls;
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_subscribe_v1(text, text, text, text, boolean, integer, uuid) IS
'Registers a consumer group on a queue as its first pop would, and returns the settings that apply to its pops.';
