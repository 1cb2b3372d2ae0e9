/*
 * Works like log_pop_v2, in the form that the servers of earlier releases expect. A first row without payloads reports
 * that the group conflates, or that p_conflation disagrees. With p_apart, each partition gets its own lease and p_batch
 * messages. With p_hold, a queue with minPopWaitTime returns only a row without payloads, whose conflation is NULL.
 */
CREATE OR REPLACE FUNCTION queen.log_pop_v1(
    p_queue text,
    p_partition text DEFAULT NULL,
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
    p_hold boolean DEFAULT false,
    p_apart boolean DEFAULT false
) RETURNS SETOF queen.pop_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_pop queen._pop_request := queen._subscribe(
        queen._new_pop(p_tenant_id, p_consumer_group, p_batch, p_max_partitions, p_lease_seconds, p_auto_ack,
            p_subscription_mode, p_subscription_from),
        p_queue, p_partition IS NOT NULL, p_conflation, p_waited_ms);
    v_slices queen.slice_row[];
BEGIN
    -- Only a registered group may wait: otherwise messages pushed meanwhile would not count as new.
    IF p_hold AND r_pop.min_pop_wait_time > 0 AND r_pop.conflates IS NOT NULL THEN
        RETURN QUERY SELECT * FROM queen._settings_row(NULL, NULL);
        RETURN;
    ELSIF r_pop.conflates OR p_conflation THEN
        RETURN QUERY SELECT * FROM queen._settings_row(r_pop.conflates IS NOT FALSE,
            (r_pop.conflates <> (p_conflation IS TRUE)) IS TRUE);
    END IF;
    r_pop.separate_leases := p_apart;
    v_slices := queen._pop(r_pop, queen._partition_list(r_pop.queue_id, p_partition));
    RETURN QUERY SELECT * FROM queen._pop_rows(v_slices);
END $$;
COMMENT ON FUNCTION queen.log_pop_v1(text, text, text, integer, integer, integer, boolean, text, text, uuid, boolean,
    integer, boolean, boolean) IS
'Like log_pop_v2, without the headers. An empty pop returns no row, and conflation is reported in a row of its own.';
