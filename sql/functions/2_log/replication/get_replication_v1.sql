/*
 * Returns the replication status as it applies to the calling session. Without pg_read_all_stats the function owner
 * cannot see the state of standbys, and every connected one is assumed to be synchronous if any is required.
 *
 * Bounds:    one row; scans the server's sessions. Takes up to a second if replication seems to have stopped.
 */
CREATE OR REPLACE FUNCTION queen.get_replication_v1() RETURNS SETOF queen.replication_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.replication_row;
    v_oldest timestamptz;
BEGIN
    r_out.timeline := queen.get_timeline_v1();
    r_out.required_standbys := CASE
        WHEN pg_is_in_recovery() OR current_setting('synchronous_commit') IN ('off', 'local') THEN 0
        ELSE queen._required_standbys(current_setting('synchronous_standby_names'))
    END;
    -- Base backups are not standbys. Nor are logical subscribers, which have a database (datid), unless commits wait for them.
    SELECT count(*),
           count(*) FILTER (WHERE coalesce(s.sync_state IN ('sync', 'quorum'), r_out.required_standbys > 0)),
           max(CASE WHEN s.replay_lsn >= s.sent_lsn AND s.state = 'streaming' THEN 0
               ELSE extract(epoch FROM s.replay_lag) END),
           max(queen._flushed_lsn() - s.replay_lsn)
    INTO r_out.standbys, r_out.synchronous_standbys, r_out.lag_seconds, r_out.lag_bytes
    FROM pg_catalog.pg_stat_replication s
    JOIN pg_catalog.pg_stat_activity a ON a.pid = s.pid
    WHERE s.state IS DISTINCT FROM 'backup'
      AND (a.datid IS NULL OR coalesce(s.sync_state <> 'async', r_out.required_standbys > 0));
    SELECT count(*), min(a.xact_start) INTO r_out.waiting_commits, v_oldest
    FROM pg_catalog.pg_stat_activity a
    WHERE a.wait_event_type = 'IPC' AND a.wait_event = 'SyncRep';
    r_out.commits_blocked := CASE
        WHEN r_out.synchronous_standbys < r_out.required_standbys THEN true -- too few are connected
        WHEN r_out.required_standbys > 0 AND v_oldest < clock_timestamp() - interval '10 seconds'
            THEN queen._standbys_are_stalled(r_out.required_standbys, v_oldest)
        ELSE false
    END;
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

-- Returns how many standbys a value of synchronous_standby_names makes a commit wait for. For example, 'ANY 2 (a, b, c)' gives 2, and
-- the plain list 'a, b' gives 1.
CREATE OR REPLACE FUNCTION queen._required_standbys(p_names text) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_names = '' THEN 0
        ELSE coalesce(substring(lower(p_names) FROM E'^\\s*(?:first\\s|any\\s)?\\s*(\\d+)\\s*\\(')::integer, 1) END
$$;
