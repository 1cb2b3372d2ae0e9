/*
 * Defines what a seek does in each of the given partitions, for both the seek and its preview. target is the cursor's new position. A
 * message that the group would not receive anyway is neither skipped nor repeated. skipped counts the unfinished messages that the
 * seek passes, repeated the finished ones that it delivers again, and leases_ended the active leases.
 *
 * Bounds:    for each partition, as _position_before, _count_open and _undeliverable_offsets.
 */
CREATE OR REPLACE FUNCTION queen._seek_effects(
    p_queue_id uuid,
    p_group text,
    p_ids uuid[],
    p_since timestamptz,
    p_offset bigint
) RETURNS TABLE (id uuid, target bigint, skipped bigint, repeated bigint, leases_ended bigint)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    r_subscription queen.consumer_groups_metadata := queen._stored_subscription(p_queue_id, p_group);
    v_has_cancellations boolean := (SELECT true FROM queen.log_cancellations k WHERE k.queue_id = p_queue_id LIMIT 1);
BEGIN
    RETURN QUERY
    SELECT seek.id, seek.target,
        -- skipped: the messages that the cursor passes, and the open ones up to the target. The operator * intersects sets of
        -- offsets.
        greatest(seek.distance, 0) + open_messages.earlier
            - queen._count_offsets(undeliverable.offsets * queen._offsets(seek.committed + 1, seek.target)),
        -- repeated: a conflating group receives only the newest message, which is a repetition only if it had reached the head.
        CASE WHEN r_subscription.conflation THEN (repeats.messages > 0 AND seek.committed >= seek.head_offset)::integer
            ELSE repeats.messages END,
        (seek.lease_expires_at > v_now IS TRUE)::integer + open_messages.leases -- leases_ended
    FROM (
        -- distance is the number of messages that the cursor passes, and is negative if it moves back.
        -- _owed counts the stored messages after an offset. next_due is NULL if the cursor has no open messages.
        SELECT head.id, head.log_start, head.head_offset, origin.committed, destination.committed AS target, cursors.next_due,
            CASE WHEN cursors.worker_id IS NOT NULL THEN cursors.lease_expires_at END AS lease_expires_at,
            queen._owed(head.id, head.log_start, head.head_offset, head.removed_frames, greatest(origin.committed, head.log_start - 1))
                - queen._owed(head.id, head.log_start, head.head_offset, head.removed_frames, destination.committed) AS distance
        FROM unnest(p_ids) given (id)
        CROSS JOIN LATERAL (SELECT * FROM queen.partition_head h WHERE h.id = given.id OFFSET 0) head
        LEFT JOIN LATERAL (
            SELECT * FROM queen.log_consumers c WHERE c.partition_id = head.id AND c.consumer_group = p_group
            OFFSET 0 -- one key lookup per partition
        ) cursors ON true
        CROSS JOIN LATERAL (
            SELECT coalesce(cursors.committed, queen._unstarted_position(r_subscription, head.id)) AS committed OFFSET 0) origin
        CROSS JOIN LATERAL queen._position_before(head.id, head.log_start, head.head_offset, p_since, p_offset) destination
        OFFSET 0
    ) seek
    -- The affected offsets that the group would not receive. They are looked up only if the seek affects any message, and the queue
    -- has cancellations or the partition has a message for only one group (restricted_to).
    CROSS JOIN LATERAL (
        SELECT CASE WHEN (seek.distance <> 0 OR seek.next_due IS NOT NULL)
            AND (v_has_cancellations OR (SELECT p.restricted_to >= seek.log_start FROM queen.log_partitions p WHERE p.id = seek.id))
        THEN queen._undeliverable_offsets(seek.id, p_group,
            greatest(seek.log_start, least(seek.committed + 1, seek.target + 1, queen._first_open(seek.id, p_group, seek.next_due))),
            greatest(seek.committed, seek.target), v_now)
        ELSE '{}' END
        OFFSET 0
    ) undeliverable (offsets)
    -- The deliverable open messages up to the target (earlier) and beyond it (later).
    CROSS JOIN LATERAL (
        SELECT
            count(*) FILTER (WHERE m."offset" BETWEEN seek.log_start AND seek.target
                AND NOT m."offset" <@ undeliverable.offsets) AS earlier,
            count(*) FILTER (WHERE m."offset" > greatest(seek.target, seek.log_start - 1)
                AND NOT m."offset" <@ undeliverable.offsets) AS later,
            count(DISTINCT m.lease_id) FILTER (WHERE m.due_at > v_now) AS leases
        FROM queen.log_open_messages m WHERE seek.next_due IS NOT NULL AND m.partition_id = seek.id AND m.consumer_group = p_group
    ) open_messages
    -- An open message was pending anyway, so it is not repeated.
    CROSS JOIN LATERAL (
        SELECT greatest(-seek.distance, 0) - open_messages.later
            - queen._count_offsets(undeliverable.offsets * queen._offsets(seek.target + 1, seek.committed))
    ) repeats (messages);
END $$;

/*
 * Returns the offsets of the stored messages in a range that no pop delivers to a group, because they are canceled, have
 * expired, or were redriven to another group.
 *
 * Bounds:    the cancellations, expiries and redrives in the range.
 */
CREATE OR REPLACE FUNCTION queen._undeliverable_offsets(p_partition_id uuid, p_group text, p_from bigint, p_to bigint, p_now timestamptz)
RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_has_gaps boolean := (SELECT p.removed_frames > 0 FROM queen.log_partitions p WHERE p.id = p_partition_id);
BEGIN
    RETURN (
        SELECT coalesce(range_agg(queen._just(u.at)), '{}')
        FROM (
            SELECT k."offset" FROM queen.log_cancellations k
            WHERE k.partition_id = p_partition_id AND k."offset" BETWEEN p_from AND p_to
              AND (k.consumer_group IN ('', p_group) -- '' stands for all groups
                  OR (k.expires_at <= p_now AND NOT (SELECT queen._ignores_expiry(p_partition_id, p_group))))
            UNION ALL
            SELECT d."offset" FROM queen.log_redrives d
            WHERE d.partition_id = p_partition_id AND d."offset" BETWEEN p_from AND p_to AND d.consumer_group <> p_group
              AND (SELECT s.only_group <> p_group FROM queen._segment_at(p_partition_id, d."offset") s)
        ) u (at)
        -- These rows can outlive a message that compaction has removed.
        WHERE NOT v_has_gaps OR (
            SELECT coalesce(u.at = ANY (s.offsets), u.at <= s.end_offset) FROM queen._segment_at(p_partition_id, u.at) s));
END $$;

-- Moves the cursors that _lock_cursors has locked as _seek_effects says. Locks as _move_cursors.
CREATE OR REPLACE FUNCTION queen._apply_seek(
    p_queue_id uuid,
    p_group text,
    p_ids uuid[],
    p_since timestamptz,
    p_offset bigint,
    OUT cursors integer,
    OUT skipped bigint
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_effects record;
BEGIN
    p_ids := ARRAY(SELECT u.id FROM unnest(p_ids) u (id) ORDER BY u.id); -- the order of the locks
    -- A completion does not lock the cursor, and its message would count as skipped.
    PERFORM FROM unnest(p_ids) u (id) CROSS JOIN LATERAL (
        SELECT FROM queen.log_open_messages m WHERE m.partition_id = u.id AND m.consumer_group = p_group
        ORDER BY m."offset" FOR UPDATE) l;
    SELECT array_agg(e.id) AS ids, array_agg(e.target) AS targets, coalesce(sum(e.skipped), 0) AS skipped
    INTO r_effects FROM queen._seek_effects(p_queue_id, p_group, p_ids, p_since, p_offset) e;
    cursors := queen._move_cursors(p_group, r_effects.ids, r_effects.targets);
    skipped := r_effects.skipped;
END $$;
