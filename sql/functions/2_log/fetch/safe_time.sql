/*
 * Computes the safe time: no segment with an earlier timestamp can still become visible. A push reads the clock after
 * its transaction has started and has an id, so the start of the oldest open transaction is a lower bound. A transaction
 * counts as open until its arrivals have been moved.
 *
 * Some transactions may not be visible: those hidden by privileges, prepared ones, and those on a standby's primary.
 * The bound is then the newest clock mark whose transaction id is below all running ones (see _mark_clock), or
 * p_fallback if there is no such mark. A backward clock step invalidates no result as long as a mark is recorded
 * within the five-second margin.
 *
 * The order of reads matters: clock, session activity, prepared transactions, arrivals. A transaction that is prepared or
 * committed in between appears in one of these lists; one in none is already in the log or has not started.
 *
 * degraded reports that some transactions may not be visible. held_by says in words what keeps the result more than five seconds
 * behind the present, and is otherwise NULL.
 *
 * Isolation: READ COMMITTED: a later statement must see what committed before the activity was read.
 * Bounds:    one scan of the sessions and of at most a day of clock marks.
 */
CREATE OR REPLACE FUNCTION queen._safe_time(
    p_fallback timestamptz,
    OUT safe_time timestamptz,
    OUT degraded boolean,
    OUT held_by text
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_bound timestamptz := clock_timestamp() - interval '5 seconds';
    r_oldest record;
    r_prepared record;
    v_mark timestamptz;
    v_arrivals_since timestamptz;
BEGIN
    PERFORM pg_stat_clear_snapshot(); -- activity is otherwise cached from the transaction's first read
    -- usesysid is NULL only for autovacuum. A walsender decodes with an old xact_start and has a transaction id only
    -- if it writes.
    -- hidden is true if the start of any session's transaction may be unknown: its columns are NULL for lack of privileges, or
    -- track_activities is off (the state disabled).
    SELECT a.pid, a.state, a.xact_start, bool_or(
               a.backend_type IS NULL OR a.state = 'disabled' OR (a.xact_start IS NULL AND a.backend_xid IS NOT NULL)
           ) OVER () AS hidden
    INTO r_oldest
    FROM pg_catalog.pg_stat_activity a
    WHERE a.datname = current_database() AND a.pid <> pg_backend_pid() AND a.usesysid IS NOT NULL
      AND (a.backend_type IS DISTINCT FROM 'walsender' OR a.backend_xid IS NOT NULL)
    ORDER BY a.xact_start NULLS LAST
    LIMIT 1;
    SELECT count(*) AS n, min(x.prepared) AS since INTO r_prepared
    FROM pg_catalog.pg_prepared_xacts x
    WHERE x.database = current_database();
    degraded := coalesce(r_oldest.hidden, false) OR r_prepared.n > 0 OR pg_is_in_recovery();
    IF degraded THEN
        SELECT m.marked_at INTO v_mark
        FROM queen.clock_marks m
        WHERE m.xid < (SELECT pg_snapshot_xmin(pg_current_snapshot()))
        ORDER BY m.marked_at DESC
        LIMIT 1;
        safe_time := least(v_bound, coalesce(v_mark, least(p_fallback, r_oldest.xact_start)));
    ELSE
        safe_time := least(v_bound, r_oldest.xact_start);
    END IF;
    v_arrivals_since := queen._arrivals_since(p_queue_id => NULL);
    safe_time := greatest(least(safe_time, v_arrivals_since), 'epoch'::timestamptz);
    IF safe_time < v_bound THEN
        held_by := CASE
            WHEN safe_time = v_arrivals_since
                THEN format('jobs that have not entered the log, the oldest since %s', queen._utc(v_arrivals_since))
            WHEN r_prepared.n > 0
                THEN format('%s prepared transactions, the oldest since %s', r_prepared.n, queen._utc(r_prepared.since))
            WHEN r_oldest.hidden
                THEN 'sessions whose activity the owner of the functions may not see (pg_read_all_stats)'
            WHEN degraded THEN 'transactions of the primary'
            ELSE format('session %s, %s, in a transaction since %s', r_oldest.pid, r_oldest.state,
                queen._utc(r_oldest.xact_start))
        END;
    END IF;
END $$;
