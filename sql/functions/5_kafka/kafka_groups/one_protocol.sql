-- A group is used by one protocol at a time on a queue. A Kafka group claims the queues to which its members subscribe,
-- unless native consumers are active there. 2_log/limits/kafka_hold.sql has the check that pops make.
--
-- A pop that began before a claim was committed can still take a lease. Its messages are then delivered twice, but none
-- is lost, because a commit does not move a leased cursor.
--
-- Native consumers are those that pop. A claim is stored on both sides: the group's queue_ids has the queue, and the queue's
-- kafka_group_hashes has a hash of the group's name.

-- Returns those of the named queues that are topics. The function is inlined.
CREATE OR REPLACE FUNCTION queen._kafka_named_topics(p_tenant_id uuid, p_topics text[])
RETURNS TABLE (id uuid, name text)
LANGUAGE sql STABLE AS $$
    SELECT q.id, t.name
    FROM (SELECT DISTINCT u.name FROM unnest(p_topics) u (name)) t
    CROSS JOIN LATERAL queen._named_queue(p_tenant_id, t.name) q
    WHERE q.numbered_partitions > 0
$$;

-- Reports whether a group has a live lease or a recent pop on a topic. A server records its waiting pops only once a
-- minute, so a pop is recent for longer than that. A time far in the future is left from before the clock was set back.
CREATE OR REPLACE FUNCTION queen._has_native_consumers(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql VOLATILE COST 1000 AS $$
DECLARE
    c_recent CONSTANT interval := '75 seconds';
    v_now timestamptz := clock_timestamp();
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.group_activity a
        WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group
          AND a.popped_at BETWEEN v_now - c_recent AND v_now + c_recent
    ) OR EXISTS (
        SELECT FROM queen.log_partitions p
        WHERE p.queue_id = p_queue_id AND (
            SELECT c.worker_id IS NOT NULL AND c.lease_expires_at > v_now FROM queen.log_consumers c -- worker_id is the id of a lease
            WHERE c.partition_id = p.id AND c.consumer_group = p_group));
END $$;

-- Returns the refusal for a topic on which the group has native consumers. After the default error, clients try again.
CREATE OR REPLACE FUNCTION queen._kafka_in_native_use(p_topic text, p_error text DEFAULT 'COORDINATOR_LOAD_IN_PROGRESS')
RETURNS queen.kafka_outcome_row
LANGUAGE sql STABLE AS $$
    SELECT queen._kafka_outcome(p_error, format('the group has leases or recent pops on queue %s; stop its workers and '
        'wait 75 seconds, or use another group', to_json(p_topic)))
$$;

-- Locks and returns those of the named topics that a locked group has not claimed, so that it sees their controls.
CREATE OR REPLACE FUNCTION queen._kafka_lock_unclaimed(r_group queen.kafka_groups, p_topics text[]) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN ARRAY(
        SELECT q.id FROM queen.queues q
        WHERE q.id = ANY (ARRAY(SELECT t.id FROM queen._kafka_named_topics(r_group.tenant_id, p_topics) t))
          AND q.id <> ALL (r_group.queue_ids)
        ORDER BY q.id FOR NO KEY UPDATE);
END $$;

/*
 * Subscribes a locked group to the given queues, and makes its pops check for its Kafka members there. The trigger on
 * queues tells the servers.
 *
 * Locks:     the queues that were not claimed yet, FOR NO KEY UPDATE in id order.
 */
CREATE OR REPLACE FUNCTION queen._kafka_claim_queues(r_group queen.kafka_groups, p_queue_ids uuid[])
RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[] := ARRAY(
        SELECT q.id FROM queen.queues q WHERE q.id = ANY (p_queue_ids) AND q.id <> ALL (r_group.queue_ids)
        ORDER BY q.id FOR NO KEY UPDATE);
BEGIN
    IF v_ids <> '{}' THEN
        UPDATE queen.queues q SET kafka_group_hashes = q.kafka_group_hashes || queen._kafka_group_hash(r_group.name)
        WHERE q.id = ANY (v_ids);
        PERFORM queen._kafka_subscribe(r_group.name, v_ids);
        UPDATE queen.kafka_groups g SET queue_ids = g.queue_ids || v_ids WHERE g.id = r_group.id
        RETURNING * INTO r_group;
    END IF;
    RETURN r_group;
END $$;

/*
 * Gives up the claims of a locked group on the queues to which no member subscribes any more, and wakes the pops that
 * wait there. The hash stays in a queue row that is locked. That only makes the group's pops check in vain. A classic
 * group keeps its claim on a deleted queue until _kafka_advance has noticed it and removed the subscribers.
 *
 * Locks:     those queues, FOR NO KEY UPDATE SKIP LOCKED; then without waiting the subscriptions that it ends.
 */
CREATE OR REPLACE FUNCTION queen._kafka_release_queues(r_group queen.kafka_groups) RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_kept uuid[] := ARRAY(
        SELECT q.id FROM queen.queues q
        WHERE q.id = ANY (r_group.queue_ids) AND (q.deleted_at IS NULL OR r_group.type = 'classic')
          AND q.name COLLATE "C" IN (SELECT unnest(m.topics) FROM queen.kafka_members m WHERE m.group_id = r_group.id));
    v_released uuid[] := ARRAY(SELECT unnest(r_group.queue_ids) EXCEPT SELECT unnest(v_kept));
BEGIN
    IF v_released <> '{}' THEN
        UPDATE queen.queues q
        SET kafka_group_hashes = nullif(array_remove(q.kafka_group_hashes, queen._kafka_group_hash(r_group.name)), '{}')
        WHERE q.id = ANY (ARRAY(
            SELECT x.id FROM queen.queues x WHERE x.id = ANY (v_released) FOR NO KEY UPDATE SKIP LOCKED));
        PERFORM queen._kafka_unsubscribe(r_group.tenant_id, r_group.name, v_released);
        PERFORM queen._record_queue_changes(v_released);
        UPDATE queen.kafka_groups g SET queue_ids = v_kept WHERE g.id = r_group.id RETURNING * INTO r_group;
    END IF;
    RETURN r_group;
END $$;

/*
 * Prepares a seek or a deletion of a group on a queue, or on all queues if p_queue is NULL. Kafka members keep their
 * positions in memory and would overwrite the change, so they are removed or fenced. They then join again and read the
 * cursors. The offsets of an open transaction would overwrite it too, so that can no longer commit.
 *
 * Locks:     the group's row, if a topic is affected. A missing row is created, so that the group's first join also
 *            waits for the change.
 */
CREATE OR REPLACE FUNCTION queen._kafka_evict(p_tenant_id uuid, p_group text, p_queue text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen.kafka_groups := queen._kafka_lock_group(p_tenant_id, p_group, /* p_create */ CASE WHEN p_queue IS NOT NULL
        THEN EXISTS (SELECT FROM queen._kafka_named_topics(p_tenant_id, ARRAY[p_queue]))
        ELSE EXISTS (SELECT FROM queen.queues q WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL
            AND q.numbered_partitions > 0) END);
BEGIN
    UPDATE queen.kafka_staged_offsets o SET overridden = true
    WHERE o.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.kafka_staged_offsets x
        JOIN queen.log_partitions p ON p.id = x.partition_id
        JOIN queen.queues q ON q.id = p.queue_id AND q.tenant_id = p_tenant_id AND q.name = coalesce(p_queue, q.name)
        WHERE x.consumer_group = r_group.name
        FOR UPDATE OF x SKIP LOCKED));
    -- Nothing more is needed if the group has no row, or if no member subscribes to this queue or has partitions of it.
    IF r_group.id IS NULL OR (p_queue IS NOT NULL AND NOT EXISTS (
        SELECT FROM queen.kafka_members m WHERE m.group_id = r_group.id AND p_queue = ANY (m.topics)
        UNION ALL SELECT FROM queen.kafka_assignments a WHERE a.group_id = r_group.id AND a.topic = p_queue)) THEN
        RETURN;
    ELSIF r_group.type = 'consumer' AND r_group.state <> 'Empty' THEN
        PERFORM queen._kafka_fence(r_group);
    ELSE
        PERFORM queen._kafka_remove(r_group,
            ARRAY(SELECT m.member_id FROM queen.kafka_members m WHERE m.group_id = r_group.id));
        -- A NULL protocol_type means that no member has joined, so the row alone no longer makes the group exist.
        UPDATE queen.kafka_groups g SET protocol_type = NULL WHERE g.id = r_group.id AND p_queue IS NULL;
    END IF;
END $$;
