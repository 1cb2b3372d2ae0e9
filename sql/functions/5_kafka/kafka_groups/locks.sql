/*
 * Locks a group's row and applies the transitions that are due. Returns NULL fields if there is no row, unless
 * p_create is true.
 *
 * Locks:     the group's row, which comes before advisory locks and queues; then without waiting the queues and
 *            subscriptions that it gives up.
 * Raises:    QN400 at an isolation level other than READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._kafka_lock_group(p_tenant_id uuid, p_group text, p_create boolean DEFAULT false)
RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen.kafka_groups;
BEGIN
    PERFORM queen._require_read_committed();
    LOOP
        SELECT * INTO r_group FROM queen.kafka_groups g
        WHERE g.tenant_id = p_tenant_id AND g.name = p_group COLLATE "C" FOR UPDATE;
        IF FOUND THEN
            RETURN queen._kafka_advance(r_group);
        ELSIF NOT p_create THEN
            RETURN NULL;
        END IF;
        INSERT INTO queen.kafka_groups (tenant_id, name) VALUES (p_tenant_id, p_group) ON CONFLICT DO NOTHING;
    END LOOP;
END $$;

-- Reports whether a topic of a group has been deleted, or the group is paused on it. Members would keep their positions
-- in a deleted topic, and skip the first records of its successor. The deletion cannot remove them itself, because
-- groups are locked before queues. A paused group has members only if the pause is from an earlier release, or the
-- queue has become a topic after they had joined.
CREATE OR REPLACE FUNCTION queen._kafka_lost_topic(r_group queen.kafka_groups) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- queue_ids are the topics that the group has claimed. Count those that are still usable.
    RETURN cardinality(r_group.queue_ids) > (
        SELECT count(*) FROM queen.queues q
        WHERE q.id = ANY (r_group.queue_ids) AND q.deleted_at IS NULL AND NOT (q.has_controls AND EXISTS (
            SELECT FROM queen.group_controls c
            WHERE c.queue_id = q.id AND c.consumer_group = r_group.name AND c.paused_at IS NOT NULL)));
END $$;

-- Applies the transitions that are due in a locked group: first the removal of members, then the completion of a join.
CREATE OR REPLACE FUNCTION queen._kafka_advance(r_group queen.kafka_groups) RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_timeline bigint := queen.get_timeline_v1();
    v_database_id text := queen._kafka_database_id();
    -- After a failover or a restore, members may be ahead of the log. They must join again and read the cursors. The
    -- timeline 0 is unknown.
    v_failed_over boolean := (v_timeline <> r_group.timeline AND 0 NOT IN (v_timeline, r_group.timeline))
        OR v_database_id <> r_group.database_id;
    v_remove_all boolean := r_group.type = 'classic' AND (v_failed_over OR queen._kafka_lost_topic(r_group));
    v_removed text[];
    v_ahead text[]; -- the members that were last seen in the future
BEGIN
    IF v_timeline NOT IN (0, r_group.timeline) OR v_database_id IS DISTINCT FROM r_group.database_id THEN
        UPDATE queen.kafka_groups g
        SET timeline = coalesce(nullif(v_timeline, 0), g.timeline), database_id = v_database_id
        WHERE g.id = r_group.id RETURNING * INTO r_group;
    END IF;
    IF v_failed_over AND r_group.type = 'consumer' THEN
        r_group := queen._kafka_fence(r_group);
    END IF;
    -- A member is removed if its session has ended, or if it has joined and has not synced by the group's deadline.
    SELECT array_agg(s.member_id) FILTER (WHERE v_remove_all OR s.ends_at <= v_now
               OR (s.state = 'joined' AND r_group.state <> 'PreparingRebalance' AND r_group.deadline <= v_now)),
           array_agg(s.member_id) FILTER (WHERE s.seen_until > clock_timestamp() + queen._kafka_server_lead())
    INTO v_removed, v_ahead
    FROM queen._kafka_sessions(r_group.id) s;
    -- If the clock has been set back, a dead member must still expire after one session timeout.
    IF v_ahead IS NOT NULL THEN
        UPDATE queen.kafka_members m SET last_seen_at = v_now, server_id = NULL
        WHERE m.group_id = r_group.id AND m.member_id = ANY (v_ahead);
    END IF;
    RETURN queen._kafka_remove(r_group, coalesce(v_removed, '{}'));
END $$;

-- Reports, without a lock, whether a group's generation has its assignments and _kafka_advance has nothing to do.
CREATE OR REPLACE FUNCTION queen._kafka_is_settled(r_group queen.kafka_groups) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (r_group.state IN ('Stable', 'Reconciling')
        AND queen.get_timeline_v1() IN (0, r_group.timeline) -- no failover
        AND queen._kafka_database_id() = r_group.database_id -- no restore
        AND NOT queen._kafka_lost_topic(r_group)
        -- No member has yet to sync, has expired, or was last seen in the future.
        AND NOT EXISTS (
            SELECT FROM queen._kafka_sessions(r_group.id) s
            WHERE s.state = 'joined' OR s.ends_at <= clock_timestamp()
               OR s.seen_until > clock_timestamp() + queen._kafka_server_lead())) IS TRUE;
END $$;

-- Returns the error for a request from someone who is no member of a classic group, and otherwise an empty string.
CREATE OR REPLACE FUNCTION queen._kafka_member_error(p_group_id uuid, p_member_id text, p_instance_id text)
RETURNS text
LANGUAGE sql STABLE AS $$
    -- A static member is found by its instance id. Only the members of a classic group have a NULL epoch.
    SELECT coalesce(CASE WHEN p_instance_id IS NOT NULL THEN (
        SELECT CASE WHEN m.member_id = p_member_id THEN '' ELSE 'FENCED_INSTANCE_ID' END
        FROM queen.kafka_members m WHERE m.group_id = p_group_id AND m.instance_id = p_instance_id AND m.epoch IS NULL
    ) ELSE (
        SELECT ''::text FROM queen.kafka_members m
        WHERE m.group_id = p_group_id AND m.member_id = p_member_id AND m.state <> 'pending' AND m.epoch IS NULL
    ) END, 'UNKNOWN_MEMBER_ID')
$$;

-- Is _kafka_member_error, and also refuses a request from another generation.
CREATE OR REPLACE FUNCTION queen._kafka_generation_error(
    r_group queen.kafka_groups,
    p_member_id text,
    p_instance_id text,
    p_generation integer
) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT coalesce(nullif(queen._kafka_member_error(r_group.id, p_member_id, p_instance_id), ''),
        CASE WHEN p_generation IS DISTINCT FROM r_group.generation THEN 'ILLEGAL_GENERATION' ELSE '' END)
$$;

-- Reports whether unrecorded heartbeats are keeping a member alive, so that its commits need not. Such heartbeats advance only
-- the seen_until of their server, which is set up to _kafka_server_lead ahead of the clock.
CREATE OR REPLACE FUNCTION queen._kafka_sends_heartbeats(p_group_id uuid, p_member_id text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.kafka_members m CROSS JOIN LATERAL queen._kafka_server(m.server_id) s
        WHERE m.group_id = p_group_id AND m.member_id = p_member_id
          AND s.seen_until > clock_timestamp() - queen._kafka_server_lead());
END $$;

-- Checks that a request comes from a member of the current generation, and if so renews its session. Returns the error.
CREATE OR REPLACE FUNCTION queen._kafka_admit(
    r_group queen.kafka_groups,
    p_member_id text,
    p_instance_id text,
    p_generation integer
) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_error text := queen._kafka_generation_error(r_group, p_member_id, p_instance_id, p_generation);
BEGIN
    IF v_error = '' THEN
        UPDATE queen.kafka_members m SET last_seen_at = clock_timestamp()
        WHERE m.group_id = r_group.id AND m.member_id = p_member_id;
    END IF;
    RETURN v_error;
END $$;

-- Reports, without a lock, whether a waiting member has nothing to do. Each member thus locks the group and writes only
-- once a second, however often it asks.
CREATE OR REPLACE FUNCTION queen._kafka_still_waits(
    p_tenant_id uuid,
    p_group text,
    p_member_id text,
    p_group_state text,
    p_member_state text
) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT EXISTS (
        SELECT FROM queen.kafka_groups g
        JOIN queen.kafka_members m ON m.group_id = g.id AND m.member_id = p_member_id
        WHERE g.tenant_id = p_tenant_id AND g.name = p_group AND g.state = p_group_state AND m.state = p_member_state
          AND clock_timestamp() - m.last_seen_at BETWEEN '0' AND '1 second')
$$;
