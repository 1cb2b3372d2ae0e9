/*
 * Records that a server has received no heartbeat of a member for p_silent_ms, so that the session ends one timeout
 * after the last. It changes nothing if the member has moved to another server. Returns false if the member's row is
 * locked; the call must then be repeated.
 *
 * Locks:     the member's row, SKIP LOCKED. Never waits.
 * Isolation: READ COMMITTED only.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_record_silence_v1(
    p_group text,
    p_member_id text,
    p_server_id uuid,
    p_silent_ms bigint,
    p_tenant_id uuid DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups := (
        SELECT g FROM queen.kafka_groups g WHERE g.tenant_id = v_tenant AND g.name = p_group COLLATE "C");
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM FROM queen.kafka_members m
    WHERE m.group_id = r_group.id AND m.member_id = p_member_id AND m.server_id = p_server_id
    FOR NO KEY UPDATE SKIP LOCKED;
    IF NOT FOUND THEN
        RETURN NOT EXISTS (
            SELECT FROM queen.kafka_members m
            WHERE m.group_id = r_group.id AND m.member_id = p_member_id AND m.server_id = p_server_id);
    END IF;
    UPDATE queen.kafka_members m
    SET server_id = NULL, last_seen_at = greatest(m.last_seen_at,
        clock_timestamp() - least(greatest(p_silent_ms, 0), queen._kafka_limit('max_session_ms')) * interval '1 ms')
    WHERE m.group_id = r_group.id AND m.member_id = p_member_id;
    -- The pops that wait for the end of the session must work it out again.
    PERFORM queen._record_queue_changes(r_group.queue_ids);
    RETURN true;
END $$;
COMMENT ON FUNCTION queen.log_kafka_record_silence_v1(text, text, uuid, bigint, uuid) IS
'Records the time of the last heartbeat that a server has received from a member of a Kafka consumer group.';
