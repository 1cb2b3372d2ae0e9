-- A new group starts with a cursor in every partition. In a wide queue, that could be millions of cursors that are never
-- used, and each would postpone the cleanup of its partition. The subscription then stores where the cursors would have
-- been, and each is created when a pop or retention first needs it.
--
-- passed_before is a time before which the group skips all messages, and which precedes every push that the registration
-- could not see. A partition that has not been written since is dormant: the group is at its head. The scan watermark
-- starts no earlier, so pops do not visit such a partition until a push does. A group that starts at the present gets
-- cursors in the other partitions. One that starts earlier need not, and has its exact start in replay_from.

-- Reports whether a partition is dormant for a subscription. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_dormant(p_last_write_at timestamptz, p_passed_before timestamptz) RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    -- last_write_at can be up to a second older than the partition's last push.
    SELECT (p_last_write_at < p_passed_before - interval '1 second') IS TRUE
$$;

-- Returns a group's subscription to a queue, or NULL.
CREATE OR REPLACE FUNCTION queen._stored_subscription(p_queue_id uuid, p_group text) RETURNS queen.consumer_groups_metadata
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT m FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.consumer_group = p_group
          AND m.partition_name = '' AND m.namespace = '' AND m.task = '');
END $$;

-- Returns the passed_before of a group's subscription to a queue, or NULL.
CREATE OR REPLACE FUNCTION queen._passed_before(p_queue_id uuid, p_group text) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT (queen._stored_subscription(p_queue_id, p_group)).passed_before
$$;

-- Returns the position of the cursor that a registration has left out, or NULL if it has not left out this partition. The
-- function is inlined, and reads nothing for a subscription without passed_before.
--
-- Without replay_from, the group starts at passed_before, in the partitions that existed then. With it, the group starts at that time,
-- in those that existed when it subscribed.
CREATE OR REPLACE FUNCTION queen._omitted_position(r_subscription queen.consumer_groups_metadata, p_partition_id uuid) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT queen._passed_position(p_partition_id, r_subscription.passed_before,
        coalesce(r_subscription.replay_from, r_subscription.passed_before),
        CASE WHEN r_subscription.replay_from IS NULL THEN r_subscription.passed_before ELSE r_subscription.created_at END)
$$;

/*
 * Returns the position before the messages from p_start on, if the partition was created before p_older_than, and otherwise NULL.
 *
 * Bounds:    one index lookup, unless the position lies among the stored messages; then as _position_since.
 */
CREATE OR REPLACE FUNCTION queen._passed_position(
    p_partition_id uuid,
    p_passed_before timestamptz,
    p_start timestamptz,
    p_older_than timestamptz
) RETURNS bigint
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN queen._is_dormant(h.last_write_at, p_passed_before) THEN h.head_offset
            -- The partition is empty, or all of its messages are new enough.
            WHEN h.log_start > h.head_offset OR h.oldest_live_at >= p_start THEN h.log_start - 1
            ELSE queen._position_since(h.id, p_start, p_older_than) END
        FROM queen.partition_head h WHERE h.id = p_partition_id AND h.created_at < p_older_than);
END $$;

/*
 * Creates the cursors that registrations have left out, for the groups that are about to lose messages below
 * p_new_start. Afterwards nothing would tell how many. Returns false if a lock is unavailable; the messages must then stay.
 *
 * Locks:     the caller holds the partition row. If a cursor is needed, that row FOR UPDATE, which excludes others that
 *            create one, and the subscriptions FOR SHARE, which excludes their deletion. Never waits.
 * Isolation: READ COMMITTED.
 * Bounds:    the subscriptions of the queue that have passed_before.
 */
CREATE OR REPLACE FUNCTION queen._keep_passed_positions(p_partition_id uuid, p_queue_id uuid, p_new_start bigint)
RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_created_at timestamptz;
    -- The subscriptions that have no cursor here, and whose position lies before messages that are about to be deleted.
    v_ids uuid[] := ARRAY(
        SELECT m.id FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.passed_before IS NOT NULL AND CASE WHEN (
            SELECT true FROM queen.log_consumers c
            WHERE c.partition_id = p_partition_id AND c.consumer_group = m.consumer_group) IS NULL
            THEN queen._omitted_position(m, p_partition_id) < p_new_start - 1 END);
BEGIN
    IF v_ids = '{}' THEN
        RETURN true;
    END IF;
    SELECT p.created_at INTO v_created_at FROM queen.log_partitions p WHERE p.id = p_partition_id FOR UPDATE SKIP LOCKED;
    IF NOT FOUND OR cardinality(v_ids) > cardinality(ARRAY(
        SELECT m.id FROM queen.consumer_groups_metadata m WHERE m.id = ANY (v_ids) FOR SHARE SKIP LOCKED)) THEN
        RETURN false;
    END IF;
    -- With the time of its partition, a cursor does not postpone the cleanup.
    PERFORM queen._create_cursors(m.consumer_group, ARRAY[p_partition_id], ARRAY[queen._unstarted_position(m, p_partition_id)],
        p_created_at => v_created_at)
    FROM queen.consumer_groups_metadata m
    WHERE m.id = ANY (v_ids) AND m.passed_before IS NOT NULL AND (
        SELECT true FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND c.consumer_group = m.consumer_group) IS NULL;
    RETURN true;
END $$;
