/*
 * A session ends one timeout after the member's last request. Recording every heartbeat would leave a version of the
 * member's row each time, and beside an old snapshot every later request of the group would read them all.
 *
 * So a server that receives regular heartbeats puts its id into the member's row once. From then on they advance only
 * its own row of kafka_servers, which all its members share, and the member counts as seen until the time in that row.
 *
 * - If the heartbeats stop, the server records the time of the last one with log_kafka_record_silence_v1.
 * - If the server stops, so does its row, at most two seconds after the last heartbeat that it has received.
 * - If the member moves, its next heartbeat replaces the id, and what the former server reports no longer applies.
 */

-- Returns how far ahead a server's seen_until is set, so that most heartbeats only read it.
CREATE OR REPLACE FUNCTION queen._kafka_server_lead() RETURNS interval
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT interval '2 seconds'
$$;

-- Returns for how long a server's id in a member's row is valid. That ends the session of a member that its server has
-- lost track of, as when a call commits long after the server has given up on it.
CREATE OR REPLACE FUNCTION queen._kafka_unrecorded_time() RETURNS interval
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT interval '30 minutes'
$$;

-- Returns one row with a server's seen_until, or NULL. The function is inlined.
CREATE OR REPLACE FUNCTION queen._kafka_server(p_server_id uuid) RETURNS TABLE (seen_until timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT (SELECT s.seen_until FROM queen.kafka_servers s WHERE s.id = p_server_id ORDER BY s.seen_until DESC LIMIT 1)
    OFFSET 0
$$;

/*
 * Returns the sessions of a group. No request of a member has arrived after seen_until. The function is inlined.
 *
 * Bounds:    the members, and one index lookup for each of their servers.
 */
CREATE OR REPLACE FUNCTION queen._kafka_sessions(p_group_id uuid)
RETURNS TABLE (member_id text, state text, topics text[], seen_until timestamptz, ends_at timestamptz)
LANGUAGE sql STABLE AS $$
    WITH members AS MATERIALIZED (
        SELECT m.member_id, m.state, m.topics, m.server_id, m.last_seen_at, m.session_timeout, m.revoke_by
        FROM queen.kafka_members m WHERE m.group_id = p_group_id
    ), servers AS MATERIALIZED (
        SELECT d.server_id, s.seen_until
        FROM (SELECT DISTINCT m.server_id FROM members m WHERE m.server_id IS NOT NULL) d
        CROSS JOIN LATERAL queen._kafka_server(d.server_id) s
    )
    SELECT m.member_id, m.state, m.topics, t.seen_until, least(t.seen_until + m.session_timeout, m.revoke_by)
    FROM members m
    LEFT JOIN servers s ON s.server_id = m.server_id
    CROSS JOIN LATERAL (
        SELECT least(greatest(m.last_seen_at, s.seen_until), m.last_seen_at + queen._kafka_unrecorded_time())
    ) t (seen_until)
$$;
