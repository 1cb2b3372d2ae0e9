-- Returns the end of the flushed WAL, or NULL on a standby or if a managed service withholds it.
CREATE OR REPLACE FUNCTION queen._flushed_lsn() RETURNS pg_lsn
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN pg_current_wal_flush_lsn();
EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state THEN
    RETURN NULL;
END $$;

-- Returns how far p_required synchronous standbys have confirmed the WAL at this session's synchronous_commit level,
-- and how long the last confirmation took. Both are NULL without pg_read_all_stats.
CREATE OR REPLACE FUNCTION queen._confirmed_wal(p_required integer, OUT lsn pg_lsn, OUT lag interval)
LANGUAGE sql VOLATILE AS $$
    SELECT l.lsn, l.lag
    FROM pg_catalog.pg_stat_replication s
    CROSS JOIN LATERAL (VALUES ('remote_write', s.write_lsn, s.write_lag), ('on', s.flush_lsn, s.flush_lag),
        ('remote_apply', s.replay_lsn, s.replay_lag)) l (level, lsn, lag)
    WHERE s.sync_state IN ('sync', 'quorum') AND l.level = current_setting('synchronous_commit')
    ORDER BY l.lsn DESC NULLS LAST
    OFFSET p_required - 1 LIMIT 1
$$;

/*
 * Reports whether the standbys keep the commit of an old transaction waiting. PostgreSQL does not record when a wait
 * began, and a long transaction may have reached its commit just now. So this watches for a sign of progress.
 *
 * Bounds:    one second.
 */
CREATE OR REPLACE FUNCTION queen._standbys_are_stalled(p_required integer, p_xact_start timestamptz) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_before record := queen._confirmed_wal(p_required);
BEGIN
    IF r_before.lsn >= queen._flushed_lsn() THEN
        RETURN false;
    ELSIF r_before.lag > interval '10 seconds' THEN
        RETURN true;
    END IF;
    FOR v_try IN 1 .. 20 LOOP
        PERFORM pg_sleep(0.05), pg_stat_clear_snapshot();
        IF (queen._confirmed_wal(p_required)).lsn > r_before.lsn OR NOT EXISTS (
            SELECT FROM pg_catalog.pg_stat_activity a WHERE a.wait_event = 'SyncRep' AND a.xact_start = p_xact_start
        ) THEN
            RETURN false;
        END IF;
    END LOOP;
    RETURN true;
EXCEPTION WHEN insufficient_privilege THEN
    RETURN true;
END $$;

/*
 * Returns the lag of this standby. seconds is 0 if it has replayed all that its primary has announced, and otherwise
 * the age of the last replayed commit. bytes is NULL while it is not connected.
 *
 * Bounds:    half a second.
 */
CREATE OR REPLACE FUNCTION queen._standby_lag(OUT seconds double precision, OUT bytes bigint)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_announced pg_lsn := queen._announced_lsn();
BEGIN
    IF v_announced IS NOT NULL THEN
        bytes := greatest(v_announced - pg_last_wal_replay_lsn(), 0);
    END IF;
    seconds := CASE WHEN bytes = 0 THEN 0 ELSE greatest(0, extract(epoch FROM
        clock_timestamp() - coalesce(pg_last_xact_replay_timestamp(), pg_postmaster_start_time()))) END;
    -- The last commit is also old if the primary has had no other since. The replay then catches up in a moment.
    IF bytes > 0 AND seconds > 5 THEN
        FOR v_try IN 1 .. 10 LOOP
            PERFORM pg_sleep(0.05);
            IF pg_last_wal_replay_lsn() >= v_announced THEN
                seconds := 0;
                RETURN;
            END IF;
        END LOOP;
    END IF;
EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state THEN
    RETURN; -- a managed service may withhold these functions
END $$;
