/*
 * Tells a server whether a pop came back empty because of its group's controls, and for how long they will refuse it
 * unless log_list_changes_v2 reports a change. While an open transaction holds a slot, the bucket or a refund, and while
 * a slot has a lease whose end would not be reported, the server must ask again soon.
 *
 * p_leases is false for a pop with autoAck, which needs no slot. The bucket has the tokens of a rate limit, and a refund returns those
 * of unstarted messages. The result has seconds, and leases_only, which means that a pop with autoAck may still succeed.
 *
 * Locks:     tries the group's bucket and one slot. Never waits.
 * Bounds:    the group's slots.
 * Raises:    QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_check_controls_v2(
    p_queue text,
    p_consumer_group text,
    p_leases boolean DEFAULT true,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.refusal_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    c_soon CONSTANT double precision := 0.05; -- seconds
    v_queue_id uuid := (SELECT q.id FROM queen._named_queue(queen._tenant(p_tenant_id), p_queue) q);
    v_seconds double precision := queen._seconds_until_allowed(v_queue_id, p_consumer_group, p_leases, p_lock => true);
    v_now timestamptz := clock_timestamp();
BEGIN
    -- The time is known, but a refund that has not been applied yet may shorten it.
    IF v_seconds IS NOT NULL THEN
        RETURN QUERY
        SELECT CASE WHEN v_seconds < 'infinity' AND EXISTS (
            SELECT FROM queen.group_refunds f
            WHERE f.queue_id = v_queue_id AND f.consumer_group = p_consumer_group AND NOT f.applied
        ) THEN least(v_seconds, c_soon) ELSE v_seconds END AS seconds, false AS leases_only;
        RETURN;
    END IF;
    -- Other consumers hold the slots or the bucket. If every slot has a lease whose end will be reported, the server can wait for
    -- that report or the first expiry.
    RETURN QUERY
    SELECT CASE
        WHEN p_leases AND count(*) >= (SELECT c.max_concurrency FROM queen._controls(v_queue_id, p_consumer_group) c)
        THEN date_part('epoch', min(l.expires_at) - v_now) ELSE c_soon END AS seconds, p_leases AS leases_only
    FROM queen._slot_holders(v_queue_id, p_consumer_group) l
    WHERE l.expires_at > v_now AND queen._end_is_recorded(l.acquired_at, l.locker, v_now);
END $$;
COMMENT ON FUNCTION queen.log_check_controls_v2(text, text, boolean, uuid) IS
'Returns the seconds after which the controls of a group may allow a delivery: 0 if they do now, and infinity while it '
'is paused. Set p_leases to false for a pop with autoAck.';
