/*
 * Answers Heartbeat.
 *
 * Locks:     as _kafka_lock_group and _touch_group.
 * Isolation: READ COMMITTED only.
 * Raises:    55P03 if a lock is unavailable for 5 s; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_heartbeat_v1(
    p_group text,
    p_member_id text,
    p_instance_id text,
    p_generation integer,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET jit = off AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups := queen._kafka_lock_group(v_tenant, p_group);
    v_error text := queen._kafka_admit(r_group, p_member_id, p_instance_id, p_generation);
BEGIN
    -- A member without new messages may not commit. Like a waiting pop, it must not count as idle for groupIdleSeconds.
    PERFORM queen._touch_group(a.queue_id, p_group)
    FROM queen.group_activity a
    WHERE v_error = '' AND a.queue_id = ANY (r_group.queue_ids) AND a.consumer_group = p_group
    GROUP BY a.queue_id
    HAVING max(a.last_active_at) < clock_timestamp() - interval '1 minute';
    RETURN NEXT coalesce(queen._kafka_check_name(p_group), queen._kafka_outcome(
        CASE WHEN v_error = '' AND r_group.state = 'PreparingRebalance' THEN 'REBALANCE_IN_PROGRESS' ELSE v_error END));
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_heartbeat_v1(text, text, text, integer, uuid) IS
'Renews the session of a member of a Kafka consumer group, and tells it whether it must join again.';
