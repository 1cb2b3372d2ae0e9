-- Reports whether a group receives only the newest message of each partition of a queue.
CREATE OR REPLACE FUNCTION queen._conflates(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT EXISTS (
        SELECT FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.consumer_group = p_group COLLATE "C" AND m.conflation)
$$;
