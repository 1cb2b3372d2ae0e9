-- In these functions, p_topic_ids and p_partitions are the partitions that a heartbeat reports as its member's. They
-- are NULL if it has no report.
--
-- A partition's target is the member that should read it, and its owner the one that does. It is revoked once the owner has been told
-- to give it up. A member is notified until it has reported its latest partitions, and then acknowledged; see states.sql.

-- Reports whether a member owns exactly the given partitions.
CREATE OR REPLACE FUNCTION queen._kafka_owns_exactly(
    r_member queen.kafka_members,
    p_topic_ids uuid[],
    p_partitions integer[]
) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(SELECT DISTINCT (u.id, u.number) FROM unnest(p_topic_ids, p_partitions) u (id, number) ORDER BY 1)
        = ARRAY(
            SELECT (a.queue_id, a.partition) FROM queen.kafka_assignments a
            WHERE a.group_id = r_member.group_id AND a.owner = r_member.member_id ORDER BY 1);
END $$;

-- Reports, without a lock, whether a heartbeat would change nothing but the session of its member.
CREATE OR REPLACE FUNCTION queen._kafka_is_regular(
    r_group queen.kafka_groups,
    r_member queen.kafka_members,
    r_sent queen.kafka_members,
    p_topic_ids uuid[],
    p_partitions integer[]
) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (r_member.state IN ('notified', 'acknowledged') AND r_sent.epoch = r_member.epoch
        AND r_member.epoch = r_group.generation -- the member is up to date
        AND r_member.instance_id IS NOT DISTINCT FROM coalesce(r_sent.instance_id, r_member.instance_id)
        AND queen._kafka_as_sent(r_member, r_sent) IS NOT DISTINCT FROM r_member -- its settings are the same
        -- Its report, if any, would leave its state as it is.
        AND (p_topic_ids IS NULL
            OR (r_member.state = 'acknowledged') = queen._kafka_owns_exactly(r_member, p_topic_ids, p_partitions))
        -- No free partition is waiting for it.
        AND (r_group.state = 'Stable' OR NOT EXISTS (
            SELECT FROM queen.kafka_assignments a
            WHERE a.group_id = r_group.id AND a.target = r_member.member_id AND a.owner IS NULL))) IS TRUE;
END $$;

-- Takes the steps toward its targets that a member's heartbeat allows, and returns the member.
CREATE OR REPLACE FUNCTION queen._kafka_reconcile(
    r_group queen.kafka_groups,
    r_sent queen.kafka_members,
    p_topic_ids uuid[],
    p_partitions integer[]
) RETURNS queen.kafka_members
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_member queen.kafka_members := (
        SELECT m FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.member_id = r_sent.member_id);
    v_revoked boolean;
BEGIN
    -- 1. Revoke its partitions that have another target.
    UPDATE queen.kafka_assignments a SET revoked = true
    WHERE a.group_id = r_group.id AND a.owner = r_member.member_id AND a.target IS DISTINCT FROM a.owner
      AND NOT a.revoked;
    v_revoked := FOUND;
    -- 2. Free the revoked ones that it no longer reports.
    UPDATE queen.kafka_assignments a SET owner = NULL, owner_epoch = NULL, revoked = false
    WHERE p_topic_ids IS NOT NULL AND a.group_id = r_group.id AND a.owner = r_member.member_id AND a.revoked
      AND (a.queue_id, a.partition) NOT IN (SELECT * FROM unnest(p_topic_ids, p_partitions));
    IF FOUND THEN
        r_member.revoke_by := NULL; -- the time for any others starts again
    END IF;
    -- 3. While it has revoked partitions, it stays in its epoch. Otherwise it takes the free ones whose target it is.
    IF EXISTS (
        SELECT FROM queen.kafka_assignments a
        WHERE a.group_id = r_group.id AND a.owner = r_member.member_id AND a.revoked
    ) THEN
        r_member.state := 'notified';
        r_member.revoke_by := coalesce(r_member.revoke_by, clock_timestamp() + r_member.rebalance_timeout);
    ELSE
        UPDATE queen.kafka_assignments a SET owner = a.target, owner_epoch = r_group.generation
        WHERE a.group_id = r_group.id AND a.target = r_member.member_id AND a.owner IS NULL;
        -- A member must hear even of the loss of a partition that it has not reported, as it may be about to start.
        -- With its previous epoch, it has missed the answer that said so.
        r_member.state := CASE WHEN FOUND OR v_revoked THEN 'notified'
            WHEN r_member.state = 'notified' AND r_sent.epoch BETWEEN 1 AND r_member.epoch - 1 THEN 'notified'
            WHEN p_topic_ids IS NULL THEN r_member.state
            WHEN queen._kafka_owns_exactly(r_member, p_topic_ids, p_partitions) THEN 'acknowledged'
            ELSE 'notified' END;
        r_member.epoch := r_group.generation;
        r_member.revoke_by := NULL;
    END IF;
    UPDATE queen.kafka_members m
    SET state = r_member.state, epoch = r_member.epoch, previous_epoch = r_sent.epoch, revoke_by = r_member.revoke_by
    WHERE m.group_id = r_group.id AND m.member_id = r_member.member_id
      AND (m.state, m.epoch, m.previous_epoch, m.revoke_by)
          IS DISTINCT FROM (r_member.state, r_member.epoch, r_sent.epoch, r_member.revoke_by);
    RETURN r_member;
END $$;

/*
 * Returns the error for a member's commit, or an empty string. A member learns of a new epoch only from its heartbeat,
 * so an older one is valid for the partitions that it has owned ever since.
 *
 * A fenced member counts as unknown, because after STALE_MEMBER_EPOCH clients repeat a commit with their next epoch.
 */
CREATE OR REPLACE FUNCTION queen._kafka_epoch_error(
    r_group queen.kafka_groups,
    p_member_id text,
    p_epoch integer,
    p_topics text[],
    p_partitions integer[]
) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((
        SELECT CASE WHEN p_epoch = m.epoch OR (p_epoch < m.epoch AND NOT EXISTS (
            SELECT u.topic COLLATE "C", u.number FROM unnest(p_topics, p_partitions) u (topic, number)
            EXCEPT SELECT a.topic, a.partition FROM queen.kafka_assignments a
            WHERE a.group_id = r_group.id AND a.owner = p_member_id AND a.owner_epoch <= p_epoch
        )) THEN '' ELSE 'STALE_MEMBER_EPOCH' END
        FROM queen.kafka_members m
        WHERE m.group_id = r_group.id AND m.member_id = p_member_id AND m.state IN ('notified', 'acknowledged')
    ), 'UNKNOWN_MEMBER_ID');
END $$;

-- Returns the deleted topics of which a member still owns partitions. A commit names its topics, so the member's
-- positions there would otherwise pass for positions in a new topic of the same name.
CREATE OR REPLACE FUNCTION queen._kafka_deleted_topics(r_group queen.kafka_groups, p_member_id text) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT t.topic
        FROM (
            SELECT DISTINCT a.queue_id, a.topic FROM queen.kafka_assignments a
            WHERE r_group.type = 'consumer' AND a.group_id = r_group.id AND a.owner = p_member_id
        ) t
        WHERE t.queue_id IS DISTINCT FROM (SELECT q.id FROM queen._named_queue(r_group.tenant_id, t.topic) q));
END $$;
