/*
 * Ends the pause of a queue, and lifts the holds of its groups.
 *
 * Locks:     the queue row FOR NO KEY UPDATE; waits up to 5 s.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for an invalid name; QN404 for an unknown queue; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.resume_queue_v1(
    p_queue text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT queen._set_queue_paused(p_queue, queen._tenant(p_tenant_id), p_paused => false)
$$;
COMMENT ON FUNCTION queen.resume_queue_v1(text, uuid) IS
'Undoes pause_queue_v1, and lifts all holds on the queue. Groups that were paused separately stay paused, and are listed in pausedGroups.';
