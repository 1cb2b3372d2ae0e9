-- While an old snapshot is open, PostgreSQL keeps every version of a row, and each update of a partition row checks all
-- of them in its unique indexes. A push to a busy partition then sets last_write_at up to half an hour ahead, so that
-- the pushes until that time can leave the row alone. Readers need only that it is not more than a second before the
-- last push, and merely look at the partition for longer. It never moves back, because a scan watermark may have passed
-- the time of that push. Whatever shows it to users takes _last_write, with the head_stamp of partition_head.

-- Returns the time to which a busy partition's last_write_at may be set, or NULL. The function is inlined.
CREATE OR REPLACE FUNCTION queen._rare_updates_until() RETURNS timestamptz
LANGUAGE sql VOLATILE AS $$
    SELECT to_timestamp(pg_sequence_last_value('queen.rare_updates_until'))
$$;

/*
 * Returns the last_write_at that a push at p_stamp sets ahead, or NULL. A partition is busy if it has had 20 messages
 * since the snapshot began. The others collect few versions, and there may be too many of them for every search to
 * visit. Callers first test that p_until is after p_stamp, which saves them the call.
 *
 * p_until is _rare_updates_until. It lies ahead by a quarter of the snapshot's age, so four times that distance before p_stamp is
 * about when the snapshot began. An age counts up to two hours, which puts p_until at most 1800 seconds ahead.
 *
 * Bounds:    two index lookups.
 */
CREATE OR REPLACE FUNCTION queen._write_ahead(
    p_until timestamptz,
    p_stamp timestamptz,
    r_partition queen.log_partitions
) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_offset bigint := r_partition.last_offset - 19; -- the 20th message from the end
BEGIN
    -- p_until is further ahead only if the clock has stepped back. The segment or its hash row may have been deleted.
    RETURN CASE WHEN p_until <= p_stamp + interval '1801 seconds' AND p_stamp - 4 * (p_until - p_stamp) < coalesce(
        (SELECT s.created_at FROM queen.log_segments s
         WHERE s.partition_id = r_partition.id AND s.base_offset BETWEEN r_partition.log_start AND v_offset
         ORDER BY s.base_offset DESC LIMIT 1),
        (SELECT t.created_at FROM queen.log_txns t
         WHERE t.partition_id = r_partition.id AND t.base_offset BETWEEN r_partition.txns_start AND v_offset
         ORDER BY t.base_offset DESC LIMIT 1)) THEN p_until END;
END $$;

-- Returns the second of a partition's last push, or the one before it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._last_write(p_last_write_at timestamptz, p_head_stamp timestamptz) RETURNS timestamptz
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT least(p_last_write_at, date_trunc('second', p_head_stamp))
$$;

/*
 * Sets _rare_updates_until ahead by a quarter of the age of the oldest snapshot, if that is over 15 seconds. The
 * versions of a row then grow with the logarithm of the age for two hours, and by one every half hour afterwards.
 *
 * Bounds:    one scan of the sessions, and the clock marks since that snapshot, for at most two hours.
 */
CREATE OR REPLACE FUNCTION queen._watch_snapshots(p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- The age of the oldest snapshot, in transactions.
    v_age integer := age(pg_snapshot_xmin(pg_current_snapshot())::xid); -- covers the writers of all databases
    v_from timestamptz := p_now - interval '2 hours';
    v_seconds double precision;
BEGIN
    -- A walsender has no database. usesysid is NULL only for autovacuum, whose snapshots keep nothing.
    SELECT greatest(v_age, max(age(a.backend_xmin))) INTO v_age FROM pg_catalog.pg_stat_activity a
    WHERE (a.datname = current_database() OR a.datid IS NULL) AND a.usesysid IS NOT NULL;
    IF has_table_privilege('pg_catalog.pg_replication_slots', 'SELECT')
       AND has_function_privilege('pg_catalog.pg_get_replication_slots()', 'EXECUTE') THEN
        SELECT greatest(v_age, max(age(s.xmin))) INTO v_age FROM pg_catalog.pg_replication_slots s;
    END IF;
    -- The clock marks, each a time with a transaction id, convert that age to seconds. A mark gets its id when the next one is
    -- recorded, and has the highest xid8 until then. So the snapshot is known to be older only than the second mark after the last
    -- one that it can see.
    SELECT extract(epoch FROM p_now - m.marked_at) INTO v_seconds FROM queen.clock_marks m
    WHERE m.marked_at > coalesce((
        SELECT x.marked_at FROM queen.clock_marks x
        WHERE x.marked_at BETWEEN v_from AND p_now AND x.xid <> '18446744073709551615' AND age(x.xid::xid) > v_age
        ORDER BY x.marked_at DESC LIMIT 1), v_from)
    ORDER BY m.marked_at OFFSET 1 LIMIT 1;
    IF v_seconds > 15 THEN
        PERFORM setval('queen.rare_updates_until', (extract(epoch FROM p_now) + v_seconds / 4)::bigint);
    ELSIF queen._rare_updates_until() > p_now THEN
        PERFORM setval('queen.rare_updates_until', 0);
    END IF;
END $$;
