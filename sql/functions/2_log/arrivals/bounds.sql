-- While an old snapshot is open, the indexes keep an entry for every arrival that has been moved since it was taken. A
-- search therefore reads only the positions at which an arrival can still exist. Maintenance records those in a row, so a
-- rollback, a failover and an old snapshot each get the bounds that belong to their data.

-- Returns the positions at which this snapshot can have arrivals. A row that a dump or logical replication has copied is
-- ignored, because its cluster has other transaction ids.
CREATE OR REPLACE FUNCTION queen._possible_positions() RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_positions int8multirange;
BEGIN
    -- row_xid is the xmin with which the row was written. A copy has another xmin.
    SELECT CASE WHEN b.xmin = b.row_xid THEN b.positions END INTO v_positions FROM queen.arrival_bounds b ORDER BY b.xid DESC LIMIT 1;
    RETURN coalesce(v_positions, queen._all_positions());
END $$;

/*
 * Records narrower bounds, if p_force is true or 256 transactions have passed. They keep the positions of the remaining
 * arrivals and of the open transactions. They also keep all positions since the previous call, so that short transactions
 * need no range of their own.
 *
 * The row is replaced instead of updated, because an old snapshot would keep a growing chain of its versions.
 *
 * Locks:     an advisory lock, without waiting.
 * Isolation: READ COMMITTED.
 * Bounds:    the open transactions, and 100 arrivals.
 */
CREATE OR REPLACE FUNCTION queen._narrow_positions(p_force boolean) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_max_listed CONSTANT integer := 100;
    r_last record;
    v_recent bigint; -- the first position of the previous call's transaction
    v_row_xid xid;
BEGIN
    SELECT b.xid, b.xmin = b.row_xid AS is_valid INTO r_last FROM queen.arrival_bounds b ORDER BY b.xid DESC LIMIT 1;
    IF r_last.is_valid AND NOT p_force AND pg_snapshot_xmax(pg_current_snapshot())::text::bigint - r_last.xid::text::bigint < 256 THEN
        RETURN;
    ELSIF NOT pg_try_advisory_xact_lock(queen._lock_id('arrival_bounds')) THEN
        RETURN;
    ELSIF pg_current_xact_id_if_assigned() IS NULL THEN -- the previous bounds remain true if this commit is lost
        PERFORM set_config('synchronous_commit', 'off', true);
    END IF;
    v_recent := queen._first_position(least(CASE WHEN r_last.is_valid THEN r_last.xid END, pg_current_xact_id()));
    -- One statement, so that a transaction is either listed as open, or its arrivals are visible.
    WITH remaining AS (
        SELECT int8range(queen._first_position(a.xid), CASE WHEN row_number() OVER () < c_max_listed THEN queen._first_position(a.xid)
            + queen._positions_per_transaction() END) AS positions -- the last range has no end, because more may follow
        FROM (SELECT x.xid FROM queen._all_arrivals() x LIMIT c_max_listed) a
    ), possible AS (
        SELECT r.positions FROM remaining r -- the transactions that still have arrivals
        UNION ALL
        -- The open transactions.
        SELECT int8range(queen._first_position(t.xid), queen._first_position(t.xid) + queen._positions_per_transaction())
        FROM pg_snapshot_xip(pg_current_snapshot()) t (xid)
        UNION ALL
        -- The recent and future ones.
        SELECT int8range(least(v_recent, queen._first_position(pg_snapshot_xmax(pg_current_snapshot()))), NULL)
    ), replaced AS ( -- deletes the previous row, or all rows if that one is a copy
        DELETE FROM queen.arrival_bounds b
        WHERE b.xid >= CASE WHEN r_last.is_valid THEN least(r_last.xid, pg_current_xact_id()) ELSE '0' END AND b.xid <> pg_current_xact_id()
    )
    INSERT INTO queen.arrival_bounds AS b (xid, row_xid, positions)
    SELECT pg_current_xact_id(), xid(pg_current_xact_id()), range_agg(p.positions) * queen._possible_positions() FROM possible p
    ON CONFLICT (xid) DO UPDATE SET positions = excluded.positions -- a second call in one transaction
    RETURNING nullif(b.xmin, b.row_xid) INTO v_row_xid;
    IF v_row_xid IS NOT NULL THEN -- in a subtransaction, the row's xmin is not the transaction's id
        UPDATE queen.arrival_bounds b SET row_xid = v_row_xid WHERE b.xid = pg_current_xact_id();
    END IF;
END $$;

-- Makes the next search read all positions. An arrival outside the bounds, such as one copied from another cluster, has been *hidden*
-- from searches. The archive may then have passed its time, so all arrivals count as begun now. It waits for _narrow_positions.
CREATE OR REPLACE FUNCTION queen._reveal_arrivals() RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(queen._lock_id('arrival_bounds'));
    UPDATE queen.arrivals a SET began_at = (SELECT clock_timestamp())
    WHERE EXISTS (SELECT FROM queen.arrivals hidden WHERE NOT hidden.position <@ (SELECT queen._possible_positions()));
    DELETE FROM queen.arrival_bounds;
END $$;
