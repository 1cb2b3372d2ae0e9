/*
 * Returns what decides the state of a partition's messages for p_group, or for the whole queue if it is NULL: the
 * position as _slowest_group defines it, and the offsets under an active lease. Returns one row.
 *
 * Bounds:    as _group_positions.
 */
CREATE OR REPLACE FUNCTION queen._progress(p_partition_id uuid, p_queue_id uuid, p_group text)
RETURNS TABLE (committed bigint, leased int8multirange)
LANGUAGE sql STABLE AS $$
    SELECT
        coalesce((SELECT g.committed FROM queen._slowest_group(p_partition_id, p_queue_id, p_group) g), -1),
        coalesce(range_agg(int8range(c.committed, c.batch_end, '(]')), '{}')
    FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND (p_group IS NULL OR c.consumer_group = p_group COLLATE "C")
      AND c.lease_expires_at > statement_timestamp() AND c.batch_end > c.committed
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
    p_committed bigint,
    p_leased int8multirange
) RETURNS TABLE (state text)
LANGUAGE sql STABLE AS $$
    SELECT CASE
        WHEN p_offset > p_committed THEN CASE WHEN p_offset <@ p_leased THEN 'processing' ELSE 'pending' END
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
    FROM queen._progress(p_partition_id, p_queue_id, p_group) p
    CROSS JOIN LATERAL queen._message_state(p_partition_id, p_offset, p_group, p.committed, p.leased) s
$$;
