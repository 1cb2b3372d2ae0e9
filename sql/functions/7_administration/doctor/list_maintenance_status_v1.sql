/*
 * Returns the last run and next due time of each maintenance task, as in maintenance_status. The settler runs on
 * every instance and has no task lease, so its row is derived from the newest clock mark.
 *
 * Isolation: any; one statement.
 * Bounds:    the tasks.
 */
CREATE OR REPLACE FUNCTION queen.list_maintenance_status_v1() RETURNS SETOF queen.maintenance_status_row
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT t.*
    FROM (
        SELECT
            l.task::text AS task, l.enabled, l.period_ms / 1000.0::double precision AS period_seconds, l.next_due_at,
            CASE WHEN l.enabled
                AND coalesce(l.lease_until < clock_timestamp(), true) THEN queen._age_seconds(l.next_due_at) ELSE 0 END AS overdue_seconds,
            coalesce(l.lease_until > clock_timestamp(), false) AS running, l.holder, l.last_start_at, l.last_end_at,
            l.last_duration_ms, l.runs
        FROM queen.maintenance_leases l
        WHERE l.task NOT LIKE 'sink:%' -- these name queues, and are listed in sink_status
        UNION ALL
        SELECT
            'settle' AS task, true AS enabled, 2 AS period_seconds, m.at + interval '2 seconds' AS next_due_at,
            queen._age_seconds(m.at + interval '2 seconds') AS overdue_seconds, false AS running,
            NULL AS holder, NULL AS last_start_at, m.at AS last_end_at, NULL AS last_duration_ms, 0 AS runs
        FROM (SELECT max(c.marked_at) AS at FROM queen.clock_marks c WHERE NOT c.by_search) m
    ) t
    ORDER BY t.task COLLATE "C"
$$;
COMMENT ON FUNCTION queen.list_maintenance_status_v1() IS
'Returns the last run and next due time of each maintenance task, as in maintenance_status.';
