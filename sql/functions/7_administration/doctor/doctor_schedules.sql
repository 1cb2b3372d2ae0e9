/*
 * Reports the queues of a tenant, or of all tenants for NULL, whose schedules are overdue or cannot be delivered.
 *
 * Bounds:    all schedules, without their payloads.
 */
CREATE OR REPLACE FUNCTION queen._doctor_schedules(p_tenant_id uuid, p_late interval) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    -- The schedules that are not paused. One needs no key if it is encrypted already, or is part of a task's definition, which never is.
    WITH active AS (
        SELECT s.tenant_id, s.queue, s.name, s.next_at, s.last_error, s.encrypted OR s.definition IS NOT NULL AS needs_no_key,
               concat('queue ', s.queue, ' of tenant ' || nullif(s.tenant_id, (SELECT queen._current_tenant()))::text) AS object
        FROM queen.schedules s
        WHERE s.fire_at IS NOT NULL AND s.tenant_id = coalesce(p_tenant_id, s.tenant_id)
    )
    SELECT
        'schedules', 'warning', a.object,
        format('%s overdue, such as %s, the oldest since %s: %s', queen._pluralize(count(*), 'schedule'),
            to_json(min(a.name)), queen._utc(min(a.next_at)),
            CASE WHEN a.last_error IS NOT NULL THEN a.last_error || '; set the schedule again with valid values'
                 WHEN NOT queen._timers_fire() THEN 'firing is switched off'
                 ELSE 'no server is firing timers, or an open transaction is changing the schedule' END),
        CASE WHEN a.last_error IS NOT NULL THEN NULL
             WHEN NOT queen._timers_fire() THEN 'DELETE FROM queen.system_state WHERE key = ''timers_fire_enabled'';'
             ELSE 'CALL queen.run_maintenance_v1();' END
    FROM active a
    WHERE a.last_error IS NOT NULL OR a.next_at < (SELECT clock_timestamp() - p_late)
    GROUP BY a.object, a.last_error
    UNION ALL
    SELECT
        'schedules', 'warning', a.object,
        format('%s set before the queue was encrypted, such as %s: the messages %s until you set each schedule again over HTTP',
            queen._pluralize(a.schedules, 'schedule'), to_json(a.name),
            CASE WHEN queen._records_completions(q.id) THEN 'are stored as plaintext' ELSE 'become dead letters' END),
        NULL
    FROM (SELECT x.object, x.tenant_id, x.queue, count(*) AS schedules, min(x.name) AS name FROM active x WHERE NOT x.needs_no_key GROUP BY 1, 2, 3) a
    CROSS JOIN LATERAL queen._named_queue(a.tenant_id, a.queue) q
    WHERE q.encryption_enabled
$$;
