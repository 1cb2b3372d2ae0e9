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
            l.task::text AS task, l.enabled, l.period_ms / 1000.0::double precision, l.next_due_at,
            CASE WHEN l.enabled
                AND coalesce(l.lease_until < clock_timestamp(), true) THEN queen._age_seconds(l.next_due_at) ELSE 0 END,
            coalesce(l.lease_until > clock_timestamp(), false), l.holder, l.last_start_at, l.last_end_at,
            l.last_duration_ms, l.runs
        FROM queen.maintenance_leases l
        WHERE l.task NOT LIKE 'sink:%' -- these name queues, and are listed in sink_status
        UNION ALL
        SELECT
            'settle', true, 2, m.at + interval '2 seconds', queen._age_seconds(m.at + interval '2 seconds'), false,
            NULL, NULL, m.at, NULL,
            0
        FROM (SELECT max(c.marked_at) AS at FROM queen.clock_marks c WHERE NOT c.by_search) m
    ) t
    ORDER BY t.task COLLATE "C"
$$;
COMMENT ON FUNCTION queen.list_maintenance_status_v1() IS
'Returns the last run and next due time of each maintenance task, as in maintenance_status.';
