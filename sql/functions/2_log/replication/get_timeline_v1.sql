/*
 * Returns the timeline that a primary writes or a standby receives, or 0 if it is unknown. The control file is not
 * used, because it shows the old timeline for some time after data of the new one has become visible.
 */
CREATE OR REPLACE FUNCTION queen.get_timeline_v1() RETURNS bigint
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    IF pg_is_in_recovery() THEN
        RETURN coalesce((SELECT r.received_tli FROM pg_catalog.pg_stat_wal_receiver r), 0);
    END IF;
    RETURN ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint; -- a WAL file's name begins with it
EXCEPTION WHEN insufficient_privilege OR undefined_function OR feature_not_supported
    OR object_not_in_prerequisite_state THEN
    RETURN 0; -- a managed service may withhold these functions
END $$;
COMMENT ON FUNCTION queen.get_timeline_v1() IS
'Returns the PostgreSQL timeline, which rises with each failover. Call it after reading messages: if it has changed, '
'offsets may have been reused. Returns 0 if it is unknown, as on a standby that is not connected to a primary.';
