/*
 * Asks for 30 seconds of announcements; announce_change.sql explains them. If the request is granted, it also sends
 * p_echo, by which the server can tell that it receives the notifications of this database.
 *
 * A new request is refused if there has been a push since the call that returned p_position, because a busy database
 * would have to withdraw it at once. With p_renewal, the caller states that its last request was granted and has not
 * been withdrawn. The open transactions have then seen it.
 *
 * Returns the outcome (granted, busy or unavailable) and the position for the next call, which is a transaction id. The sequence
 * announce_until holds the end of the request, in seconds since the epoch. _has_open_changes looks for transactions that have written
 * and not yet committed, and so might not announce their change.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    one index lookup; unless it is a renewal or there has been a push, as _has_open_changes.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_request_announcements_v1(p_position bigint, p_renewal boolean, p_echo text)
RETURNS SETOF queen.announcement_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_next xid8 := pg_snapshot_xmax(pg_current_snapshot());
    v_in_force boolean := queen._is_announcing();
    v_renewed boolean := (v_in_force AND p_renewal) IS TRUE;
    r_out queen.announcement_row := ROW('busy', v_next::text::bigint);
BEGIN
    PERFORM queen._require_whole_server();
    IF NOT queen._can_announce() THEN
        r_out.outcome := 'unavailable';
    ELSIF NOT v_in_force AND EXISTS (
        SELECT FROM queen.log_txns x WHERE x.xid >= greatest(p_position, 0)::text::xid8 AND x.xid < v_next
    ) THEN
        NULL; -- busy
    ELSIF v_renewed OR NOT queen._has_open_changes() THEN
        -- The request is void after a crash, so its commit need not wait for the disk or a standby.
        PERFORM set_config('synchronous_commit', 'off', true),
            setval('queen.announce_until', date_part('epoch', clock_timestamp())::bigint + 30);
        -- Only this second look is sure to find a writer that has not seen the request. The first keeps a request
        -- that nobody can use from making pushes notify.
        IF v_renewed OR NOT queen._has_open_changes() THEN
            r_out.outcome := 'granted';
            PERFORM pg_notify('queen_wake', p_echo);
        END IF;
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_request_announcements_v1(bigint, boolean, text) IS
'Asks that pushes and other changes send a notification during the next 30 seconds, so that an idle server need not '
'poll for them. Pass the position that the previous call returned, or 0 at first.';
