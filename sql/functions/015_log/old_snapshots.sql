-- While an old snapshot is open, PostgreSQL keeps every version of a row, and each update of a partition row checks all
-- of them in its unique indexes. A push to a busy partition then sets last_write_at up to five minutes ahead, so that the
-- pushes until that time can leave the row alone. Readers need only that it is not more than a second before the last
-- push, and merely look at the partition for longer. It never moves back, because a scan watermark may have passed the
-- time of that push. Whatever shows it to users takes _last_write.

-- Returns the time to which a busy partition's last_write_at may be set, or NULL. The function is inlined.
CREATE OR REPLACE FUNCTION queen._rare_updates_until() RETURNS timestamptz
LANGUAGE sql VOLATILE AS $$
    SELECT to_timestamp(pg_sequence_last_value('queen.rare_updates_until'))
$$;

-- Returns the last_write_at that a push at p_stamp sets ahead, or NULL. A partition with few or rare pushes collects few
-- versions, and there may be too many such partitions for every search to visit. The function is inlined.
CREATE OR REPLACE FUNCTION queen._write_ahead(
    p_until timestamptz,
    p_stamp timestamptz,
    p_last_offset bigint,
    p_last_write_at timestamptz
) RETURNS timestamptz
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    -- p_until is further ahead only if the clock has stepped back.
    SELECT CASE WHEN p_until BETWEEN p_stamp AND p_stamp + interval '301 seconds' AND p_last_offset >= 32
        AND p_last_write_at > p_stamp - interval '10 seconds' THEN p_until END
$$;

-- Returns the second of a partition's last push, or the one before it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._last_write(p_last_write_at timestamptz, p_head_stamp timestamptz) RETURNS timestamptz
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT least(p_last_write_at, date_trunc('second', p_head_stamp))
$$;

/*
 * Sets _rare_updates_until ahead by half the age of the oldest snapshot, if that is over 15 seconds. The versions of a
 * row then grow with the logarithm of the age for ten minutes, and by one every five minutes afterwards.
 *
 * Bounds:    one scan of the sessions, and the clock marks since that snapshot, for at most an hour.
 */
CREATE OR REPLACE FUNCTION queen._watch_snapshots(p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_age integer := age(pg_snapshot_xmin(pg_current_snapshot())::xid); -- covers the writers of all databases
    v_from timestamptz := p_now - interval '1 hour';
    v_seconds double precision;
BEGIN
    -- A walsender has no database. usesysid is NULL only for autovacuum, whose snapshots keep nothing.
    SELECT greatest(v_age, max(age(a.backend_xmin))) INTO v_age FROM pg_catalog.pg_stat_activity a
    WHERE (a.datname = current_database() OR a.datid IS NULL) AND a.usesysid IS NOT NULL;
    IF has_table_privilege('pg_catalog.pg_replication_slots', 'SELECT')
       AND has_function_privilege('pg_catalog.pg_get_replication_slots()', 'EXECUTE') THEN
        SELECT greatest(v_age, max(age(s.xmin))) INTO v_age FROM pg_catalog.pg_replication_slots s;
    END IF;
    -- A mark gets its id when the next one is recorded, so the snapshot is known to be older only than the second mark
    -- after the last one that it can see.
    SELECT extract(epoch FROM p_now - m.marked_at) INTO v_seconds FROM queen.clock_marks m
    WHERE m.marked_at > coalesce((
        SELECT x.marked_at FROM queen.clock_marks x
        WHERE x.marked_at BETWEEN v_from AND p_now AND x.xid <> '18446744073709551615' AND age(x.xid::xid) > v_age
        ORDER BY x.marked_at DESC LIMIT 1), v_from)
    ORDER BY m.marked_at OFFSET 1 LIMIT 1;
    IF v_seconds > 15 THEN
        PERFORM setval('queen.rare_updates_until', (extract(epoch FROM p_now) + least(v_seconds / 2, 300))::bigint);
    END IF;
END $$;
