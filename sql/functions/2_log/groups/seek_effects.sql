/*
 * Defines what a seek does in each of the given partitions, for both the seek and its preview. target is the cursor's new
 * position.
 *
 * Bounds:    for each partition, as _position_before and _count_open.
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
BEGIN
    RETURN QUERY
    SELECT x.id, x.target, greatest(x.distance, 0) + o.earlier,
        greatest(-x.distance, 0) - o.later, -- an open message was pending anyway, so it is not repeated
        (x.lease_expires_at > v_now IS TRUE)::integer + o.leases
    FROM (
        SELECT h.id, h.log_start, t.committed AS target, c.next_due,
            CASE WHEN c.worker_id IS NOT NULL THEN c.lease_expires_at END AS lease_expires_at,
            queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, greatest(f.committed, h.log_start - 1))
                - queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, t.committed) AS distance
        FROM unnest(p_ids) u (id)
        CROSS JOIN LATERAL (SELECT * FROM queen.partition_head y WHERE y.id = u.id OFFSET 0) h
        LEFT JOIN LATERAL (
            SELECT * FROM queen.log_consumers y WHERE y.partition_id = h.id AND y.consumer_group = p_group
            OFFSET 0 -- one key lookup per partition
        ) c ON true
        CROSS JOIN LATERAL (SELECT coalesce(c.committed, queen._unstarted_position(r_subscription, h.id)) AS committed OFFSET 0) f
        CROSS JOIN LATERAL queen._position_before(h.id, h.log_start, h.head_offset, p_since, p_offset) t
        OFFSET 0
    ) x
    CROSS JOIN LATERAL (
        SELECT count(*) FILTER (WHERE m."offset" BETWEEN x.log_start AND x.target) AS earlier,
            count(*) FILTER (WHERE m."offset" > greatest(x.target, x.log_start - 1)) AS later,
            count(DISTINCT m.lease_id) FILTER (WHERE m.due_at > v_now) AS leases
        FROM queen.log_open_messages m WHERE x.next_due IS NOT NULL AND m.partition_id = x.id AND m.consumer_group = p_group
    ) o;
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
    r record;
BEGIN
    p_ids := ARRAY(SELECT u.id FROM unnest(p_ids) u (id) ORDER BY u.id); -- the order of the locks
    -- A completion does not lock the cursor, and its message would count as skipped.
    PERFORM FROM unnest(p_ids) u (id) CROSS JOIN LATERAL (
        SELECT FROM queen.log_open_messages m WHERE m.partition_id = u.id AND m.consumer_group = p_group
        ORDER BY m."offset" FOR UPDATE) l;
    SELECT array_agg(e.id) AS ids, array_agg(e.target) AS targets, coalesce(sum(e.skipped), 0) AS skipped
    INTO r FROM queen._seek_effects(p_queue_id, p_group, p_ids, p_since, p_offset) e;
    cursors := queen._move_cursors(p_group, r.ids, r.targets);
    skipped := r.skipped;
END $$;
