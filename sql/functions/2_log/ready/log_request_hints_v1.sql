/*
 * Asks for hints during the next p_seconds; hint_push.sql explains them. It replaces the requests of all servers, so 0
 * ends them. Returns false, and asks for nothing, if a notification could harm the transaction that sends it.
 *
 * Raises:    QN400 unless p_seconds is between 0 and 60; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_request_hints_v1(p_seconds integer) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_whole_server();
    IF (p_seconds BETWEEN 0 AND 60) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_seconds must be between 0 and 60', 'p_seconds');
    ELSIF NOT queen._can_announce() THEN
        RETURN false;
    END IF;
    -- The request is void after a crash, so its commit need not wait for the disk.
    PERFORM set_config('synchronous_commit', 'off', true),
        setval('queen.hint_until', floor(date_part('epoch', clock_timestamp()))::bigint + p_seconds);
    RETURN true;
END $$;
COMMENT ON FUNCTION queen.log_request_hints_v1(integer) IS
'Asks that pushes send a notification during the next seconds, if they can do so without delaying other commits, so '
'that a server that polls finds them sooner.';
