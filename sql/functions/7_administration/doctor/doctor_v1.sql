/*
 * Runs all doctor checks. queen_server and the schema owner see the queues of all tenants; other roles see their own.
 *
 * The arguments are the thresholds of the checks:
 *   p_size_bytes, p_growth_days  a queue without a limit will reach this size (100 GiB) within so many days
 *   p_old_seconds                the age of an open transaction
 *   p_late_seconds               the delay of maintenance, timers and standbys
 *   p_stuck_seconds              how long a group that keeps messages has been inactive
 *   p_dead_rows, p_bloat_bytes   the dead rows of a table, and the size (64 MiB) from which unused space is reported
 *   p_wal_bytes                  the WAL that an inactive replication slot retains (1 GiB)
 *   p_emptied_rows               the empty segments of a compacted queue
 *
 * Isolation: any; each check is one statement.
 * Bounds:    the system catalog, the sessions, the cursors in _scanned_ranges, the open messages, the keys and the timers.
 * Raises:    QN400 for a negative limit.
 */
CREATE OR REPLACE FUNCTION queen.doctor_v1(
    p_size_bytes bigint DEFAULT 107374182400,
    p_growth_days integer DEFAULT 30,
    p_old_seconds integer DEFAULT 300,
    p_late_seconds integer DEFAULT 60,
    p_stuck_seconds integer DEFAULT 3600,
    p_dead_rows bigint DEFAULT 10000,
    p_bloat_bytes bigint DEFAULT 67108864,
    p_wal_bytes bigint DEFAULT 1073741824,
    p_emptied_rows bigint DEFAULT 1000
) RETURNS SETOF queen.doctor_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
-- queen is left out of the path, so that names in findings and statements are schema-qualified.
SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := CASE WHEN NOT queen._sees_all_tenants() THEN queen._current_tenant() END; -- NULL for all tenants
    v_late interval := p_late_seconds * interval '1 s';
BEGIN
    IF least(p_size_bytes, p_growth_days, p_old_seconds, p_late_seconds, p_stuck_seconds, p_dead_rows, p_bloat_bytes,
        p_wal_bytes, p_emptied_rows) < 0 THEN
        PERFORM queen._raise('QN400', 'a limit must not be negative', 'p_size_bytes');
    END IF;
    RETURN QUERY
    SELECT d.*
    FROM (
        SELECT * FROM queen._doctor_grants()
        UNION ALL SELECT * FROM queen._doctor_schema()
        UNION ALL SELECT * FROM queen._doctor_citus()
        UNION ALL SELECT * FROM queen._doctor_tenants() WHERE v_tenant IS NULL
        UNION ALL SELECT * FROM queen._doctor_streams(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_disk()
        UNION ALL SELECT * FROM queen._doctor_autovacuum()
        UNION ALL SELECT * FROM queen._doctor_bloat(p_dead_rows, p_bloat_bytes)
        UNION ALL SELECT * FROM queen._doctor_invalid_indexes()
        UNION ALL SELECT * FROM queen._doctor_index_bloat(p_bloat_bytes)
        UNION ALL SELECT * FROM queen._doctor_sessions(p_old_seconds * interval '1 s')
        UNION ALL SELECT * FROM queen._doctor_other_holders(p_old_seconds * interval '1 s')
        UNION ALL SELECT * FROM queen._doctor_slots(p_wal_bytes)
        UNION ALL SELECT * FROM queen._doctor_replication(v_late)
        UNION ALL SELECT * FROM queen._doctor_standby_wait()
        UNION ALL SELECT * FROM queen._doctor_maintenance(v_late)
        UNION ALL SELECT * FROM queen._doctor_clock()
        UNION ALL SELECT * FROM queen._doctor_sequences()
        UNION ALL SELECT * FROM queen._doctor_groups(v_tenant, p_stuck_seconds * interval '1 s')
        UNION ALL SELECT * FROM queen._doctor_deliveries(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_leases(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_unscanned(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_open_deliveries(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_open_leases(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_group_states(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_controls(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_hung_jobs(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_interrupted_jobs(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_task_health(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_spread(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_abandoned_groups(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_kinds(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_encryption(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_topic_keys(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_change_capture(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_arrivals(v_tenant, v_late)
        UNION ALL SELECT * FROM queen._doctor_timers(v_tenant, v_late)
        UNION ALL SELECT * FROM queen._doctor_schedules(v_tenant, v_late)
        UNION ALL SELECT * FROM queen._doctor_workers(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_dead_letters(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_retention(v_tenant, v_late)
        UNION ALL SELECT * FROM queen._doctor_old_jobs(v_tenant)
        UNION ALL SELECT * FROM queen._doctor_sinks()
        UNION ALL SELECT * FROM queen._doctor_growth(v_tenant, p_size_bytes, p_growth_days)
        UNION ALL SELECT * FROM queen._doctor_emptied(v_tenant, p_emptied_rows)
    ) d
    ORDER BY array_position('{error,warning,note}', d.severity), d.check_name COLLATE "C", d.object COLLATE "C",
        d.finding COLLATE "C";
END $$;
COMMENT ON FUNCTION queen.doctor_v1(bigint, integer, integer, integer, integer, bigint, bigint, bigint, bigint) IS
'Checks the installation and returns one row per finding, most severe first, with statements that fix it. Changes '
'nothing. Warns about queues projected to reach p_size_bytes within p_growth_days; the other arguments are thresholds '
'in seconds, rows or bytes.';
