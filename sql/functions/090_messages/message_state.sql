/*
 * Returns what decides the state of a partition's messages for p_group, or for the whole queue if it is NULL: the
 * offsets that are pending as _counted_positions defines it, and those under an active lease. The result is complete
 * only from p_from to p_to. Returns one row.
 *
 * Bounds:    as _read_positions, and the open messages in the range.
 */
CREATE OR REPLACE FUNCTION queen._progress(p_partition_id uuid, p_queue_id uuid, p_group text, p_from bigint, p_to bigint)
RETURNS TABLE (pending int8multirange, leased int8multirange)
LANGUAGE sql STABLE AS $$
    SELECT
        coalesce((
            SELECT range_agg(int8multirange(int8range(g.committed, NULL, '()')) + coalesce(queen._open_offsets(
                p_partition_id, g.consumer_group, g.next_due, p_from, p_to, p_leased => false), '{}'))
            FROM queen._counted_positions(p_partition_id, p_queue_id, p_group) g), '{[0,)}'),
        coalesce(range_agg(int8range(c.committed, c.batch_end, '(]'))
                FILTER (WHERE c.lease_expires_at > statement_timestamp() AND c.batch_end > c.committed), '{}')
            + coalesce(range_agg(queen._open_offsets(
                p_partition_id, c.consumer_group, c.next_due, p_from, p_to, p_leased => true)), '{}')
    FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND (p_group IS NULL OR c.consumer_group = p_group COLLATE "C")
$$;

-- Returns the offsets from p_from to p_to that a cursor has open, or with p_leased only those under an active lease. The
-- result is NULL if there are none.
CREATE OR REPLACE FUNCTION queen._open_offsets(
    p_partition_id uuid,
    p_group text,
    p_next_due timestamptz,
    p_from bigint,
    p_to bigint,
    p_leased boolean
) RETURNS int8multirange
LANGUAGE plpgsql STABLE STRICT
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off AS $$
BEGIN
    RETURN (
        SELECT range_agg(int8range(m."offset", m."offset" + 1)) FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" BETWEEN p_from AND p_to
          AND (NOT p_leased OR m.lease_id IS NOT NULL AND m.due_at > statement_timestamp()));
END $$;

-- Returns the offsets that can have a state, from the result of _progress. Only a lookup tells a dead letter from a
-- completed message. The function is inlined.
CREATE OR REPLACE FUNCTION queen._offsets_in_state(p_state text, p_pending int8multirange, p_leased int8multirange)
RETURNS int8multirange
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE p_state WHEN 'pending' THEN p_pending - p_leased WHEN 'processing' THEN p_pending * p_leased
        ELSE '{[0,)}' - p_pending END
$$;

/*
 * Defines the state of a message for p_group, or for the whole queue if it is NULL, from the result of _progress. The
 * messages that are pending or processing here are those that the pending counts include. Returns one row.
 *
 * Bounds:    one index lookup for a message that is not pending.
 */
CREATE OR REPLACE FUNCTION queen._message_state(
    p_partition_id uuid,
    p_offset bigint,
    p_group text,
    p_pending int8multirange,
    p_leased int8multirange
) RETURNS TABLE (state text)
LANGUAGE sql STABLE AS $$
    SELECT CASE
        WHEN p_offset <@ p_pending THEN CASE WHEN p_offset <@ p_leased THEN 'processing' ELSE 'pending' END
        -- A scalar subquery, because EXISTS might be planned as a scan of all dead letters.
        WHEN (SELECT true FROM queen.log_dlq d
              WHERE d.partition_id = p_partition_id AND d."offset" = p_offset
                AND (p_group IS NULL OR d.consumer_group = p_group COLLATE "C")
              LIMIT 1) THEN 'dead_letter'
        ELSE 'completed' END
$$;

-- Returns the state of one message. The function is inlined.
CREATE OR REPLACE FUNCTION queen._state_at(p_partition_id uuid, p_queue_id uuid, p_offset bigint, p_group text)
RETURNS TABLE (state text)
LANGUAGE sql STABLE AS $$
    SELECT s.state
    FROM queen._progress(p_partition_id, p_queue_id, p_group, p_offset, p_offset) p
    CROSS JOIN LATERAL queen._message_state(p_partition_id, p_offset, p_group, p.pending, p.leased) s
$$;

-- Returns what has the lease, attempts and last error of a message: its open row if there is one, or else the cursor.
CREATE OR REPLACE FUNCTION queen._cursor_at(r_cursor queen.log_consumers, p_offset bigint) RETURNS queen.log_consumers
LANGUAGE sql STABLE AS $$
    SELECT coalesce(queen._open_cursor(r_cursor.partition_id, r_cursor.consumer_group, r_cursor.next_due, p_offset),
        r_cursor)
$$;
