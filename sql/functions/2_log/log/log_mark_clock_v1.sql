/*
 * Records a *clock mark*: a row with a reading of the clock and a later transaction id (see _mark_clock below). Marks are a lower
 * bound for new timestamps if the clock steps back, and provide the safe time when session activity is not visible. Also deletes
 * marks older than a day, the member rows of leases that expired over an hour ago, queue_changes older than an hour and lease_changes
 * older than five minutes. Looks for an old snapshot; see _watch_snapshots.
 *
 * Locks:     the deleted rows, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    one row written; at most 1000 old rows of each kind removed, or 20,000 lease_changes. done is false if
 *            more may be left.
 */
CREATE OR REPLACE FUNCTION queen.log_mark_clock_v1() RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
    v_at timestamptz := queen._mark_clock();
    v_full boolean; -- one of the deletions has reached its limit
BEGIN
    -- A reading that is far ahead needs a mark of its own, which tells since when the clock has been behind it.
    INSERT INTO queen.clock_marks (marked_at, xid)
    SELECT f.at, pg_current_xact_id() FROM queen._clock_floor() f (at)
    WHERE f.at > v_at + interval '1 minute' AND NOT EXISTS (SELECT FROM queen.clock_marks m WHERE m.marked_at >= f.at)
    ON CONFLICT DO NOTHING;
    WITH marks AS (
        DELETE FROM queen.clock_marks m WHERE m.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.clock_marks x WHERE x.marked_at < v_at - interval '1 day'
            ORDER BY x.marked_at LIMIT 1000 FOR UPDATE SKIP LOCKED))
        RETURNING 1
    ), members AS (
        DELETE FROM queen.log_lease_members m WHERE m.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.log_lease_members x WHERE x.expires_at < v_at - interval '1 hour'
            ORDER BY x.expires_at LIMIT 1000 FOR UPDATE SKIP LOCKED))
        RETURNING 1
    ), queues AS (
        DELETE FROM queen.queue_changes c WHERE c.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.queue_changes x WHERE x.changed_at < v_at - interval '1 hour'
            ORDER BY x.changed_at LIMIT 1000 FOR UPDATE SKIP LOCKED))
        RETURNING 1
    ), leases AS (
        DELETE FROM queen.lease_changes c WHERE c.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.lease_changes x WHERE x.changed_at < v_at - interval '5 minutes'
            ORDER BY x.changed_at LIMIT 20000 FOR UPDATE SKIP LOCKED))
        RETURNING 1
    )
    SELECT 1000 IN ((SELECT count(*) FROM marks), (SELECT count(*) FROM members), (SELECT count(*) FROM queues))
        OR (SELECT count(*) FROM leases) = 20000
    INTO v_full;
    PERFORM queen._watch_snapshots(v_at);
    r_out.worked := 1;
    r_out.done := NOT v_full;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_mark_clock_v1() IS
'Records the current time, so that message timestamps and the safe time remain correct if the clock steps back. '
'Also deletes expired records of leases and changes; repeat until done is true. Servers call it every two seconds, or '
'five when idle, and run_maintenance_v1 on every run.';

/*
 * Inserts a clock mark with a placeholder transaction id (the maximum xid8) and assigns the current transaction id to
 * earlier marks that have none. Every transaction with a later id than a mark's could see that mark, so its
 * timestamps are not below it, whatever the clock has done since.
 *
 * Assigning the id together with the time would be wrong: the mark is invisible until commit, and if the clock
 * stepped back meanwhile, a push with a later id could use an earlier timestamp. The row locks allocate the id after
 * the snapshot that sees the marks. A transaction that already has an id assigns none, because it may predate them.
 *
 * A push above READ COMMITTED may have a snapshot that is older than the mark and an id that is later, and relies on
 * _clock_floor instead.
 *
 * p_by_search marks a call from a pop's search for partitions, which does not show that maintenance is running.
 * A search needs only one mark in each second of the clock, because last_write_at has no finer resolution.
 *
 * Locks:     the newest marks without an id, FOR UPDATE SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    inserts one row and reads the newest ten.
 */
CREATE OR REPLACE FUNCTION queen._mark_clock(p_by_search boolean DEFAULT false) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_at timestamptz := clock_timestamp();
    v_none xid8 := '18446744073709551615';
BEGIN
    IF pg_current_xact_id_if_assigned() IS NULL THEN
        UPDATE queen.clock_marks m SET xid = pg_current_xact_id()
        WHERE m.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.clock_marks x
            WHERE x.xid = v_none
              AND x.marked_at >= (SELECT min(n.marked_at)
                  FROM (SELECT t.marked_at FROM queen.clock_marks t ORDER BY t.marked_at DESC LIMIT 10) n)
            FOR UPDATE SKIP LOCKED));
    END IF;
    INSERT INTO queen.clock_marks (marked_at, xid, by_search)
    SELECT v_at, v_none, p_by_search
    WHERE NOT (p_by_search AND EXISTS (SELECT FROM queen.clock_marks m WHERE m.marked_at > date_trunc('second', v_at)))
    ON CONFLICT DO NOTHING;
    IF FOUND THEN
        PERFORM queen._raise_clock_floor(v_at);
    END IF;
    RETURN v_at;
END $$;
