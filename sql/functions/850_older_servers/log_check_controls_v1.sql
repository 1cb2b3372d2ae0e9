/*
 * Tells a server whether a pop came back empty because of its group's controls. The result is as described for
 * _seconds_until_allowed, with -1 in place of NULL.
 *
 * Locks:     tries the group's bucket and one slot. Never waits.
 * Raises:    QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_check_controls_v1(
    p_queue text,
    p_consumer_group text,
    p_leases boolean DEFAULT true,
    p_tenant_id uuid DEFAULT NULL
) RETURNS double precision
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_queue_id uuid := (SELECT q.id FROM queen._named_queue(queen._tenant(p_tenant_id), p_queue) q);
BEGIN
    RETURN coalesce(queen._seconds_until_allowed(v_queue_id, p_consumer_group, p_leases, true), -1);
END $$;
COMMENT ON FUNCTION queen.log_check_controls_v1(text, text, boolean, uuid) IS
'Returns the seconds until the controls of a group allow a delivery: 0 if they do now, infinity while it is paused, '
'and -1 if it must wait for other consumers. Set p_leases to false for a pop with autoAck.';
