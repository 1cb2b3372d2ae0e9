/*
 * Leases messages in the caller's transaction and returns one row for each. If the transaction rolls back, so does the
 * lease. A caller that polls passes the time since its first call as p_waited_ms.
 *
 * Locks, isolation, bounds and errors are those of log_pop_v2.
 */
CREATE OR REPLACE FUNCTION queen.pop_v1(
    p_queue text,
    p_batch integer DEFAULT 1,
    p_group text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_lease_seconds integer DEFAULT NULL,
    p_auto_ack boolean DEFAULT false,
    p_max_partitions integer DEFAULT NULL,
    p_subscription_mode text DEFAULT 'all',
    p_subscription_from text DEFAULT NULL,
    p_conflation boolean DEFAULT false,
    p_waited_ms integer DEFAULT NULL
) RETURNS SETOF queen.popped_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_pop queen._pop_request := queen._subscribe(
        queen._new_pop(p_tenant_id => NULL, p_group => p_group, p_batch => p_batch, p_max_partitions => p_max_partitions,
            p_lease_seconds => p_lease_seconds, p_auto_ack => p_auto_ack, p_subscription_mode => p_subscription_mode,
            p_subscription_from => p_subscription_from),
        p_queue, p_partition, p_conflation, p_waited_ms);
    v_slices queen.slice_row[] := queen._pop(r_pop, queen._partition_list(r_pop.queue_id, p_partition));
BEGIN
    IF v_slices IS NOT NULL THEN
        RETURN QUERY
        SELECT r.id, r.transaction_id, r.partition, r.partition_id, r."offset", r.payload, r.key, r.created_at,
               r.lease_id, r.lease_expires_at, r.delivery_attempt
        FROM queen._popped_messages(v_slices) r;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.pop_v1(text, integer, text, text, integer, boolean, integer, text, text, boolean, integer) IS
'Like pop_v2, without the headers.';
