/*
 * Pushes the messages of due timers and deletes the timers in the same transaction, unless firing is switched off.
 * Due schedules first become timers. Tenants get equal shares, and so do the queues of each. One session at a time
 * fires for a tenant, which keeps its timers in order.
 *
 * Locks:     tries an advisory lock per tenant, then as _advance_schedules and _fire_timers. Each wait is limited to
 *            50 ms, less than deadlock_timeout, so a transaction that pushes and then changes a timer is not aborted
 *            as a deadlock.
 * Isolation: READ COMMITTED only.
 * Bounds:    about p_max_rows timers of 20 tenants.
 * Raises:    QN400 for an invalid limit; QN403 unless the session may act for the default tenant; as _try_push_timers.
 */
CREATE OR REPLACE FUNCTION queen.log_fire_timers_step_v1(
    p_max_rows integer DEFAULT 1000,
    p_max_attempts integer DEFAULT 5,
    p_backoff_min_ms integer DEFAULT 1000,
    p_backoff_max_ms integer DEFAULT 60000
) RETURNS SETOF queen.timer_fire_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_incremental_sort = off
AS $$
DECLARE
    v_timeout text;
    v_now timestamptz := clock_timestamp();
    v_tenants uuid[] := queen._due_tenants(v_now);
    v_schedule_tenants uuid[] := (SELECT array_agg(DISTINCT d.tenant_id) FROM queen._due_schedule_queues(p_tenant_id => NULL,
        p_now => v_now) d);
    v_tenant uuid;
    v_shares integer;
    v_more_schedules boolean;
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    PERFORM queen._raise('QN400', a.name || ' must be positive', a.name)
    FROM (VALUES ('p_max_rows', p_max_rows), ('p_max_attempts', p_max_attempts), ('p_backoff_min_ms', p_backoff_min_ms),
        ('p_backoff_max_ms', p_backoff_max_ms)) a (name, value)
    WHERE (a.value > 0) IS NOT TRUE;
    IF v_schedule_tenants IS NOT NULL THEN
        v_tenants := ARRAY(SELECT DISTINCT u FROM unnest(v_tenants || v_schedule_tenants) u);
    END IF;
    IF v_tenants IS NULL THEN
        RETURN;
    ELSIF NOT queen._timers_fire() THEN
        RETURN;
    END IF;
    v_timeout := queen._limit_lock_wait('50ms');
    v_shares := least(cardinality(v_tenants), 20);
    FOR v_tenant IN SELECT u FROM unnest(v_tenants) u ORDER BY random() LIMIT v_shares
    LOOP
        CONTINUE WHEN NOT pg_try_advisory_xact_lock(queen._timers_lock(v_tenant));
        v_more_schedules := CASE WHEN v_tenant = ANY (v_schedule_tenants)
            THEN queen._advance_schedules(v_tenant, greatest(p_max_rows / v_shares, 1), v_now) ELSE false END;
        RETURN QUERY
        SELECT f.tenant_id, f.queue, f.partition, f.result, f.timers, f.dead_letters, f.late_seconds, f.error,
               f.more OR v_more_schedules OR v_shares < cardinality(v_tenants)
        FROM queen._fire_timers(v_tenant, greatest(p_max_rows / v_shares, 1), v_now,
            p_max_attempts, p_backoff_min_ms, p_backoff_max_ms) f;
    END LOOP;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_fire_timers_step_v1(integer, integer, integer, integer) IS
'Pushes the messages of due timers and schedules, and deletes the timers. Returns one row per partition. A rejected '
'push is retried with exponential backoff, and its timers become dead letters after p_max_attempts.';
