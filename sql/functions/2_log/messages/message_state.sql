/*
 * Returns the offsets from p_from to p_to by their state as messages, for p_group or for the whole queue if it is NULL.
 * For the queue, a message is pending or canceled if it is so for a group of _counted_positions, and processing or a
 * dead letter if it is so for any.
 *
 * Bounds:    for each group, the open messages, cancellations, dead letters, redrives and outcomes other than completed in the
 *            range.
 */
CREATE OR REPLACE FUNCTION queen._message_states(p_partition_id uuid, p_queue_id uuid, p_group text, p_from bigint, p_to bigint)
RETURNS TABLE (state text, offsets int8multirange)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_sets record;
    v_counted text[]; -- the groups that decide for the queue: the named ones that read the partition, or else queue mode
BEGIN
    IF p_group IS NULL THEN
        v_counted := (SELECT array_agg(g.consumer_group) FROM queen._counted_positions(p_partition_id, p_queue_id, p_group => NULL) g);
    END IF;
    IF v_counted IS NULL THEN -- one group was given, or none reads the partition
        RETURN QUERY SELECT queen._message_word(s.state), s.offsets
        FROM queen._states(p_partition_id, p_group, p_from, p_to, statement_timestamp()) s;
        RETURN;
    END IF;
    SELECT coalesce(range_agg(s.offsets) FILTER (WHERE s.counts AND s.word IN ('pending', 'processing')), '{}') AS unfinished,
        coalesce(range_agg(s.offsets) FILTER (WHERE s.word = 'processing'), '{}') AS leased,
        coalesce(range_agg(s.offsets) FILTER (WHERE s.word = 'dead_letter'), '{}') AS failed,
        coalesce(range_agg(s.offsets) FILTER (WHERE s.counts AND s.word = 'canceled'), '{}') AS canceled
    INTO r_sets
    FROM (
        SELECT queen._message_word(x.state) AS word, x.offsets, g.consumer_group = ANY (v_counted) AS counts
        FROM queen._read_positions(p_partition_id, p_queue_id) g
        CROSS JOIN LATERAL queen._states(p_partition_id, g.consumer_group, p_from, p_to, statement_timestamp()) x
    ) s;
    -- For sets of offsets, * is the intersection and - the difference. Unfinished takes precedence over failed, and that over
    -- canceled.
    RETURN QUERY
    SELECT * FROM (VALUES
        ('processing', r_sets.unfinished * r_sets.leased),
        ('pending', r_sets.unfinished - r_sets.leased),
        ('dead_letter', r_sets.failed - r_sets.unfinished),
        ('canceled', r_sets.canceled - r_sets.failed - r_sets.unfinished),
        ('completed', queen._offsets(p_from, p_to) - r_sets.canceled - r_sets.failed - r_sets.unfinished)) v (word, found)
    WHERE NOT isempty(v.found);
END $$;

-- Returns the state of one message. The function is inlined.
CREATE OR REPLACE FUNCTION queen._state_at(p_partition_id uuid, p_queue_id uuid, p_offset bigint, p_group text)
RETURNS TABLE (state text)
LANGUAGE sql STABLE AS $$
    SELECT s.state FROM queen._message_states(p_partition_id, p_queue_id, p_group, p_offset, p_offset) s
$$;

-- Returns a message's state in the words of the Queen MQ API, for which any finished message is completed.
CREATE OR REPLACE FUNCTION queen._queue_status(p_state text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_state IN ('pending', 'processing') THEN p_state ELSE 'completed' END
$$;
