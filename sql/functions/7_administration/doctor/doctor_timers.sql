/*
 * Reports the queues of a tenant, or of all tenants for NULL, that have overdue timers.
 *
 * Bounds:    the timers whose next attempt is due within a minute.
 */
CREATE OR REPLACE FUNCTION queen._doctor_timers(p_tenant_id uuid, p_late interval) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'timers', 'warning',
        concat('queue ', t.queue, ' of tenant ' || nullif(t.tenant_id, queen._current_tenant())::text),
        format('%s overdue, the oldest since %s: %s', queen._pluralize(count(*), 'timer'),
            queen._utc(min(t.deliver_at)),
            CASE WHEN NOT queen._timers_fire() THEN 'firing is switched off'
                 ELSE coalesce(max(t.last_error), 'no server is firing timers, or a transaction is blocking them') END),
        -- Maintenance cannot fire a timer whose push is rejected. It becomes a dead letter after its last attempt.
        CASE WHEN NOT queen._timers_fire() THEN 'DELETE FROM queen.system_state WHERE key = ''timers_fire_enabled'';'
             WHEN bool_or(t.last_error IS NULL) THEN 'CALL queen.run_maintenance_v1();' END
    FROM queen.log_timers t
    -- deliver_at is when a timer should fire, and fire_at is its next attempt.
    WHERE t.fire_at < (SELECT clock_timestamp() + interval '1 minute')
      AND greatest(t.deliver_at, t.updated_at) < (SELECT clock_timestamp() - p_late)
      AND t.tenant_id = coalesce(p_tenant_id, t.tenant_id)
    GROUP BY t.tenant_id, t.queue
$$;
