-- Reports whether a group is paused, alone or with its queue, or has a limit.
CREATE OR REPLACE FUNCTION queen._has_controls(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.queues q
        WHERE q.id = p_queue_id AND q.has_controls AND (q.paused_at IS NOT NULL OR (
            SELECT true FROM queen.group_controls c WHERE c.queue_id = q.id AND c.consumer_group = p_group)));
END $$;
