/*
 * Answers Heartbeat. A caller that passes p_server_id promises to call log_kafka_record_silence_v1 if no further
 * heartbeat arrives within p_report_ms. If that is sooner than the session timeout, the heartbeats of a stable group
 * neither lock it nor write its rows; see kafka_sessions.sql.
 *
 * Locks:     as _kafka_lock_group and _touch_group if there is something to write, then as _kafka_advance_server.
 * Isolation: READ COMMITTED only.
 * Bounds:    the members of the group.
 * Raises:    55P03 if a lock is unavailable for 5 s; QN403 as _tenant.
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
SET search_path = queen, pg_catalog, pg_temp
SET jit = off AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups := (
        SELECT g FROM queen.kafka_groups g WHERE g.tenant_id = v_tenant AND g.name = p_group COLLATE "C");
    v_server_id uuid;
    v_unrecorded boolean;
    v_error text;
BEGIN
    PERFORM queen._require_read_committed();
    SELECT p_server_id,
           m.server_id = p_server_id AND clock_timestamp() - m.last_seen_at < queen._kafka_unrecorded_time()
    INTO v_server_id, v_unrecorded
    FROM queen.kafka_members m
    WHERE m.group_id = r_group.id AND m.member_id = p_member_id AND p_report_ms * interval '1 ms' < m.session_timeout;
    IF v_unrecorded AND queen._kafka_generation_error(r_group, p_member_id, p_instance_id, p_generation) = ''
        AND queen._kafka_is_settled(r_group) AND NOT EXISTS (SELECT FROM queen._kafka_untouched_queues(r_group)) THEN
        v_error := '';
    ELSE
        r_group := queen._kafka_lock_group(v_tenant, p_group);
        v_error := queen._kafka_generation_error(r_group, p_member_id, p_instance_id, p_generation);
        -- A member without new messages may not commit. Like a waiting pop, it must not count as idle for
        -- groupIdleSeconds.
        PERFORM queen._touch_group(q.id, p_group) FROM queen._kafka_untouched_queues(r_group) q WHERE v_error = '';
        UPDATE queen.kafka_members m SET last_seen_at = clock_timestamp(), server_id = v_server_id
        WHERE v_error = '' AND m.group_id = r_group.id AND m.member_id = p_member_id
          AND (v_unrecorded AND m.server_id = v_server_id) IS NOT TRUE;
    END IF;
    IF v_error = '' AND v_server_id IS NOT NULL THEN
        PERFORM queen._kafka_advance_server(v_server_id);
    END IF;
    RETURN NEXT coalesce(queen._kafka_check_name(p_group), queen._kafka_outcome(
        CASE WHEN v_error = '' AND r_group.state = 'PreparingRebalance' THEN 'REBALANCE_IN_PROGRESS' ELSE v_error END));
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_heartbeat_v1(text, text, text, integer, uuid, uuid, integer) IS
'Renews the session of a member of a Kafka consumer group, and tells it whether it must join again.';

-- Returns the topics of a group on which no activity has been recorded for a minute. The function is inlined.
CREATE OR REPLACE FUNCTION queen._kafka_untouched_queues(r_group queen.kafka_groups) RETURNS TABLE (id uuid)
LANGUAGE sql STABLE AS $$
    SELECT q.id FROM unnest(r_group.queue_ids) q (id)
    WHERE statement_timestamp() - interval '1 minute' > (
        SELECT max(a.last_active_at) FROM queen.group_activity a
        WHERE a.queue_id = q.id AND a.consumer_group = r_group.name)
$$;

/*
 * Makes sure that a server's seen_until is not before this call.
 *
 * Locks:     if it must be set, the server's advisory lock. The caller must not wait for another lock afterwards.
 */
CREATE OR REPLACE FUNCTION queen._kafka_advance_server(p_server_id uuid) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_ahead CONSTANT interval := queen._kafka_server_lead();
    v_now timestamptz := clock_timestamp();
    v_until timestamptz := (SELECT s.seen_until FROM queen._kafka_server(p_server_id) s);
BEGIN
    -- It is further ahead only if the clock has been set back.
    IF v_until BETWEEN v_now AND clock_timestamp() + c_ahead THEN
        RETURN;
    END IF;
    PERFORM pg_advisory_xact_lock(queen._kafka_server_lock(p_server_id));
    v_until := (SELECT s.seen_until FROM queen._kafka_server(p_server_id) s);
    IF (v_until BETWEEN v_now AND clock_timestamp() + c_ahead) IS NOT TRUE THEN
        DELETE FROM queen.kafka_servers s WHERE s.id = p_server_id AND s.seen_until = v_until;
        INSERT INTO queen.kafka_servers (id, seen_until) VALUES (p_server_id, clock_timestamp() + c_ahead);
    END IF;
END $$;
