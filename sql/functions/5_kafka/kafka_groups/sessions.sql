-- Heartbeats of both protocols renew sessions with these functions. 2_log/limits/kafka_sessions.sql explains how.
-- In short, a server that receives a member's heartbeats puts its id into the member's row once. Later heartbeats are unrecorded: they
-- advance only the server's own seen_until. If they stop for p_report_ms, the server reports that.

-- Reports whether a server that reports silence within p_report_ms already stands for a member's heartbeats.
CREATE OR REPLACE FUNCTION queen._kafka_is_unrecorded(
    r_member queen.kafka_members,
    p_server_id uuid,
    p_report_ms integer
) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT (r_member.server_id = p_server_id AND p_report_ms * interval '1 ms' < r_member.session_timeout
        AND clock_timestamp() - r_member.last_seen_at < queen._kafka_unrecorded_time()) IS TRUE
$$;

/*
 * Renews a session if that needs neither the group's lock nor a change of its rows, and reports whether it has.
 *
 * Locks:     the server's advisory lock, if its seen_until must advance. The caller must not wait for another lock
 *            afterwards.
 */
CREATE OR REPLACE FUNCTION queen._kafka_renew_unlocked(
    r_group queen.kafka_groups,
    p_member_id text,
    p_server_id uuid,
    p_report_ms integer
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF EXISTS (
        SELECT FROM queen.kafka_members m
        WHERE m.group_id = r_group.id AND m.member_id = p_member_id
          AND queen._kafka_is_unrecorded(m, p_server_id, p_report_ms)
    ) AND queen._kafka_is_settled(r_group) AND NOT EXISTS (SELECT FROM queen._kafka_untouched_queues(r_group)) THEN
        PERFORM queen._kafka_advance_server(p_server_id);
        RETURN true;
    END IF;
    RETURN false;
END $$;

/*
 * Renews the session of a member of a locked group.
 *
 * Locks:     one of the group's activity rows; then the server's advisory lock, if its seen_until must advance. The
 *            caller must not wait for another lock afterwards.
 */
CREATE OR REPLACE FUNCTION queen._kafka_renew_session(
    r_group queen.kafka_groups,
    p_member_id text,
    p_server_id uuid,
    p_report_ms integer
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- A member without new messages may not commit. Like a waiting pop, it must not count as idle for groupIdleSeconds.
    PERFORM queen._touch_group(q.id, r_group.name, p_waits => true) FROM queen._kafka_untouched_queues(r_group) q;
    UPDATE queen.kafka_members m
    SET last_seen_at = clock_timestamp(),
        server_id = CASE WHEN p_report_ms * interval '1 ms' < m.session_timeout THEN p_server_id END
    WHERE m.group_id = r_group.id AND m.member_id = p_member_id
      AND NOT queen._kafka_is_unrecorded(m, p_server_id, p_report_ms);
    PERFORM queen._kafka_advance_server(m.server_id) FROM queen.kafka_members m
    WHERE m.group_id = r_group.id AND m.member_id = p_member_id AND m.server_id IS NOT NULL;
END $$;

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
