/*
 * Reports a stopped settler, unsettled partitions, overdue or paused tasks and unreclaimed deleted queues.
 *
 * Bounds:    the tasks; partitions whose head is not settled.
 */
CREATE OR REPLACE FUNCTION queen._doctor_maintenance(p_late interval) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    WITH mark AS (
        SELECT max(c.marked_at) AS at FROM queen.clock_marks c WHERE NOT c.by_search
    )
    SELECT
        'settler', 'error', 'log_settle_heads_step_v1',
        CASE WHEN m.at IS NULL THEN 'it has never run' ELSE format('it last ran at %s', queen._utc(m.at)) END
            || ': start a server, or call the procedure every few seconds',
        'CALL queen.run_maintenance_v1();'
    FROM mark m
    WHERE coalesce(m.at < clock_timestamp() - p_late, true)
    UNION ALL
    SELECT
        'settler', 'warning', queen._pluralize(count(*), 'partition'),
        format('not settled, though the oldest of them was last written at %s', queen._utc(min(p.last_write_at))),
        'CALL queen.run_maintenance_v1();'
    FROM queen.log_partitions p
    WHERE NOT p.settled AND p.last_write_at < clock_timestamp() - p_late
    HAVING count(*) > 0
    UNION ALL
    SELECT
        'maintenance', 'warning', format('task %s', l.task), 'it is paused on all servers',
        format('UPDATE queen.maintenance_leases SET enabled = true WHERE task = %L;', l.task)
    FROM queen.maintenance_leases l
    WHERE NOT l.enabled AND l.task NOT LIKE 'sink:%' -- see _doctor_sinks
    UNION ALL
    -- An expired claim has no holder. An active claim is a long run and is not reported.
    SELECT
        CASE l.task WHEN 'stats_refresh' THEN 'reconciler' ELSE 'maintenance' END, 'warning', format('task %s', l.task),
        format('due since %s, last ended %s%s: no server runs it. The statements run it once',
            queen._utc(l.next_due_at), coalesce('at ' || queen._utc(l.last_end_at), 'never'),
            ', last holder ' || l.holder),
        format(E'CALL queen.run_maintenance_v1();\nUPDATE queen.maintenance_leases SET next_due_at '
            '= clock_timestamp() WHERE task = %L;', l.task)
    FROM queen.maintenance_leases l
    WHERE l.enabled AND l.task NOT LIKE 'sink:%' AND coalesce(l.lease_until <= clock_timestamp(), true)
      -- It is overdue by p_late and by two periods. A period counts as at most a year.
      AND l.next_due_at < clock_timestamp() - greatest(p_late, least(l.period_ms, 31536000000) * interval '2 ms')
    UNION ALL
    SELECT
        'maintenance', 'warning', 'deleted queues',
        format('the rows of %s are not reclaimed yet; the oldest was deleted at %s',
            queen._pluralize(count(*), 'deleted queue'), queen._utc(min(q.deleted_at))),
        'CALL queen.run_maintenance_v1();'
    FROM queen.queues q
    WHERE q.deleted_at < clock_timestamp() - 60 * p_late
    HAVING count(*) > 0
$$;
