-- Reports whether a seek or deletion of a group is being carried out in steps; see 2_log/groups/resets.sql.
CREATE OR REPLACE FUNCTION queen._has_reset(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen.group_resets r WHERE r.queue_id = p_queue_id AND r.consumer_group = p_group);
END $$;

-- Reports whether a group is paused, alone, with its queue or by a reset, or has a limit or a recent hold.
CREATE OR REPLACE FUNCTION queen._has_controls(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.queues q
        WHERE q.id = p_queue_id AND q.has_controls AND (q.paused_at IS NOT NULL OR (
            SELECT true FROM queen.group_controls c WHERE c.queue_id = q.id AND c.consumer_group = p_group)
            OR queen._has_reset(q.id, p_group)
            OR (SELECT true FROM queen.held_groups h WHERE h.queue_id = q.id AND h.consumer_group = p_group)));
END $$;
