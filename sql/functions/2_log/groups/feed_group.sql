-- Returns the name of the group in which a feed reads its source.
CREATE OR REPLACE FUNCTION queen._feed_group(p_target text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 'feed:' || p_target
$$;

-- Returns _feed_group for the queue of a partition.
CREATE OR REPLACE FUNCTION queen._feed_group_of(p_partition_id uuid) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT queen._feed_group(q.feed_queue) FROM queen.queues q
        WHERE q.id = (SELECT o.queue_id FROM queen._owner(p_partition_id) o));
END $$;
