/*
 * Returns the replication status as it applies to the calling session. Without pg_read_all_stats the function owner
 * cannot see the state of standbys, and every connected one is assumed to be synchronous if any is required.
 *
 * Bounds:    one row; scans the server's sessions.
 */
CREATE OR REPLACE FUNCTION queen.get_replication_v1() RETURNS SETOF queen.replication_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.replication_row;
BEGIN
    r_out.timeline := queen.get_timeline_v1();
    r_out.required_standbys := CASE
        WHEN pg_is_in_recovery() OR current_setting('synchronous_commit') IN ('off', 'local') THEN 0
        ELSE queen._required_standbys(current_setting('synchronous_standby_names'))
    END;
    -- Base backups and logical subscribers are not standbys, unless commits wait for them.
    SELECT count(*),
           count(*) FILTER (WHERE coalesce(s.sync_state IN ('sync', 'quorum'), r_out.required_standbys > 0)),
           max(CASE WHEN s.replay_lsn >= s.sent_lsn AND s.state = 'streaming' THEN 0
               ELSE extract(epoch FROM s.replay_lag) END),
           max(CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_flush_lsn() - s.replay_lsn END)
    INTO r_out.standbys, r_out.synchronous_standbys, r_out.lag_seconds, r_out.lag_bytes
    FROM pg_catalog.pg_stat_replication s
    JOIN pg_catalog.pg_stat_activity a ON a.pid = s.pid
    WHERE s.state IS DISTINCT FROM 'backup'
      AND (a.datid IS NULL OR coalesce(s.sync_state <> 'async', r_out.required_standbys > 0));
    SELECT count(*),
           r_out.synchronous_standbys < r_out.required_standbys OR (r_out.required_standbys > 0
               AND coalesce(min(a.query_start) < clock_timestamp() - interval '10 seconds', false))
    INTO r_out.waiting_commits, r_out.commits_blocked
    FROM pg_catalog.pg_stat_activity a
    WHERE a.wait_event_type = 'IPC' AND a.wait_event = 'SyncRep';
    r_out.mode := CASE
        WHEN pg_is_in_recovery() THEN 'standby'
        WHEN r_out.required_standbys > 0 THEN 'synchronous'
        WHEN r_out.standbys > 0 THEN 'asynchronous'
        ELSE 'none'
    END;
    IF r_out.mode = 'standby' THEN
        SELECT l.seconds, l.bytes INTO r_out.lag_seconds, r_out.lag_bytes FROM queen._standby_lag() l;
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.get_replication_v1() IS
'Returns the replication mode, the timeline, the standbys and their lag, and the commits that wait for a standby. The '
'owner of the functions needs pg_read_all_stats for complete figures.';
REVOKE ALL ON FUNCTION queen.get_replication_v1() FROM PUBLIC;

-- Returns how many standbys a value of synchronous_standby_names makes a commit wait for.
CREATE OR REPLACE FUNCTION queen._required_standbys(p_names text) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_names = '' THEN 0
        ELSE coalesce(substring(lower(p_names) FROM E'^\\s*(?:first\\s|any\\s)?\\s*(\\d+)\\s*\\(')::integer, 1) END
$$;
REVOKE ALL ON FUNCTION queen._required_standbys(text) FROM PUBLIC;

-- Returns the lag of this standby. seconds is 0 if it has replayed all that its primary has announced, and otherwise
-- the age of the last replayed commit. bytes is NULL while it is not connected.
CREATE OR REPLACE FUNCTION queen._standby_lag(OUT seconds double precision, OUT bytes bigint)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    SELECT greatest(greatest(r.latest_end_lsn, pg_last_wal_receive_lsn()) - pg_last_wal_replay_lsn(), 0) INTO bytes
    FROM pg_catalog.pg_stat_wal_receiver r
    WHERE coalesce(r.status = 'streaming', true);
    seconds := CASE WHEN bytes = 0 THEN 0 ELSE greatest(0, extract(epoch FROM
        clock_timestamp() - coalesce(pg_last_xact_replay_timestamp(), pg_postmaster_start_time()))) END;
EXCEPTION WHEN insufficient_privilege OR feature_not_supported THEN
    RETURN; -- a managed service may withhold these functions
END $$;
REVOKE ALL ON FUNCTION queen._standby_lag() FROM PUBLIC;
