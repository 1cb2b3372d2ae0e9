/*
 * Ends the requests of all servers for announcements, and tells them to poll again.
 *
 * Locks:     the NOTIFY lock, at commit.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_withdraw_announcements_v1() RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_whole_server();
    IF queen._is_announcing() THEN
        PERFORM set_config('synchronous_commit', 'off', true), pg_notify('queen_wake', 'poll'),
            setval('queen.announce_until', 0);
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_withdraw_announcements_v1() IS
'Ends what log_request_announcements_v1 has asked for, and makes all servers poll for changes again.';
