/*
 * Answers Heartbeat. A caller that passes p_server_id promises to call log_kafka_record_silence_v1 if no further
 * heartbeat arrives within p_report_ms. If that is sooner than the session timeout, the heartbeats of a stable group
 * neither lock it nor write its rows; see kafka_sessions.sql.
 *
 * Locks:     the group's row and one of its activity rows, if there is something to write; last, the server's advisory
 *            lock.
 * Isolation: READ COMMITTED only.
 * Bounds:    the members of the group.
 * Raises:    55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_heartbeat_v1(
    p_group text,
    p_member_id text,
    p_instance_id text,
    p_generation integer,
    p_tenant_id uuid DEFAULT NULL,
    p_server_id uuid DEFAULT NULL,
    p_report_ms integer DEFAULT NULL
) RETURNS SETOF queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups := (
        SELECT g FROM queen.kafka_groups g WHERE g.tenant_id = v_tenant AND g.name = p_group COLLATE "C");
    v_error text := queen._kafka_generation_error(r_group, p_member_id, p_instance_id, p_generation);
BEGIN
    PERFORM queen._require_read_committed();
    IF v_error <> '' OR NOT queen._kafka_renew_unlocked(r_group, p_member_id, p_server_id, p_report_ms) THEN
        r_group := queen._kafka_lock_group(v_tenant, p_group);
        v_error := queen._kafka_generation_error(r_group, p_member_id, p_instance_id, p_generation);
        PERFORM queen._kafka_renew_session(r_group, p_member_id, p_server_id, p_report_ms) WHERE v_error = '';
    END IF;
    RETURN NEXT coalesce(queen._kafka_check_name(p_group), queen._kafka_outcome(
        CASE WHEN v_error = '' AND r_group.state = 'PreparingRebalance' THEN 'REBALANCE_IN_PROGRESS' ELSE v_error END));
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_heartbeat_v1(text, text, text, integer, uuid, uuid, integer) IS
'Renews the session of a member of a Kafka consumer group, and tells it whether it must join again.';
