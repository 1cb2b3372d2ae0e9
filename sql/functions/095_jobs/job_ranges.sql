/*
 * Returns the stored offsets of a partition by the state that _job_state gives them for a group, without reading the
 * messages. running includes canceling. dead_letter has those with a dead letter, even if they are no longer stored.
 *
 * Bounds:    the group's open messages, cancellations, outcomes and dead letters in the partition.
 */
CREATE OR REPLACE FUNCTION queen._job_ranges(p_partition_id uuid, p_group text, p_now timestamptz)
RETURNS TABLE (state text, offsets int8multirange)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r record;
    c queen.log_consumers;
    v_stored int8multirange;
    v_unread int8multirange;
    v_leased int8multirange := '{}';
    v_running int8multirange := '{}';
    v_retrying int8multirange := '{}';
    v_next int8multirange;
BEGIN
    SELECT p AS part, x AS cursor, h.head_offset, g.committed, n.canceled, o.canceled AS dropped, o.dead, d.letters
    INTO r
    FROM queen.log_partitions p
    JOIN queen.partition_head h ON h.id = p_partition_id
    LEFT JOIN queen.log_consumers x ON x.partition_id = p_partition_id AND x.consumer_group = p_group
    LEFT JOIN LATERAL (
        SELECT y.committed FROM queen._read_positions(p.id, p.queue_id) y WHERE y.consumer_group = p_group AND x.committed IS NULL
    ) g ON true,
    LATERAL (
        SELECT coalesce(range_agg(queen._just(y."offset")), '{}') AS canceled FROM queen.log_cancellations y
        WHERE y.partition_id = p_partition_id AND y.consumer_group IN ('', p_group)) n,
    LATERAL (
        SELECT coalesce(range_agg(queen._just(y."offset")) FILTER (WHERE y.state = 'canceled'), '{}') AS canceled,
               coalesce(range_agg(queen._just(y."offset")) FILTER (WHERE y.state <> 'canceled'), '{}') AS dead
        FROM queen.log_outcomes y
        WHERE y.partition_id = p_partition_id AND y.consumer_group = p_group AND y.finished_at >= x.created_at) o,
    LATERAL (
        SELECT coalesce(range_agg(queen._just(y."offset")), '{}') AS letters FROM queen.log_dlq y
        WHERE y.partition_id = p_partition_id AND y.consumer_group = p_group) d
    WHERE p.id = p_partition_id;
    c := r.cursor;
    v_stored := int8multirange(int8range((r.part).log_start, greatest(r.head_offset + 1, (r.part).log_start)));
    v_unread := int8multirange(int8range(coalesce(c.committed, r.committed, -1), NULL, '()'));
    IF c.next_due IS NOT NULL THEN
        SELECT v_unread + coalesce(range_agg(m.at), '{}'), coalesce(range_agg(m.at) FILTER (WHERE m.leased), '{}'),
               coalesce(range_agg(m.at) FILTER (WHERE m.tried AND NOT m.leased), '{}')
        INTO v_unread, v_leased, v_retrying
        FROM (
            SELECT queen._just(x."offset") AS at, x.lease_id IS NOT NULL AND x.due_at > p_now AS leased,
                   x.attempts > 0 OR x.due_at > p_now OR x.last_error IS NOT NULL AS tried
            FROM queen.log_open_messages x WHERE x.partition_id = p_partition_id AND x.consumer_group = p_group
        ) m;
        v_running := v_leased;
    END IF;
    IF num_nonnulls(c.attempt_offset, c.retry_at, c.last_error) > 0 THEN
        SELECT int8multirange(int8range(m.at, greatest(m.at, CASE WHEN c.lease_conflated THEN c.attempt_end END), '[]'))
        INTO v_next
        FROM queen._message_offsets(p_partition_id, p_group, greatest(c.committed + 1, (r.part).log_start), 1) m;
        IF c.lease_expires_at > p_now THEN
            v_leased := v_leased + int8multirange(int8range(c.committed, greatest(c.batch_end, c.committed), '(]'));
            v_running := v_running + coalesce(v_next, '{}') * v_leased;
        ELSIF (queen._job_state(r.part, lower(v_next), p_group, NULL, p_now)).state = 'retrying' THEN
            v_retrying := v_retrying + v_next;
        END IF;
    END IF;
    v_running := v_running + r.canceled * v_leased;
    r.dropped := r.dropped + coalesce(c.sought_past, '{}') - r.dead - r.letters - v_unread;
    RETURN QUERY VALUES
        ('pending', v_stored * v_unread - v_running - v_retrying - r.canceled),
        ('running', v_stored * v_running),
        ('retrying', v_stored * v_retrying - r.canceled),
        ('dead_letter', r.letters - v_stored * v_unread),
        ('canceled', v_stored * (r.canceled * v_unread - v_leased + r.dropped)),
        ('completed', v_stored - v_unread - r.dropped - r.dead - r.letters
            - int8multirange(int8range(NULL, queen._first_received(r.part, p_group, c))));
END $$;

CREATE OR REPLACE FUNCTION queen._just(p_offset bigint) RETURNS int8range
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT int8range(p_offset, p_offset + 1)
$$;

-- Validates the arguments that the lists of jobs share, and returns the queue's id.
CREATE OR REPLACE FUNCTION queen._jobs_queue(p_queue text, p_group text, p_tenant_id uuid) RETURNS uuid
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._check_name(p_queue, 'queue'), queen._check_name(p_group, 'consumerGroup');
    RETURN (queen._find_queue(p_queue, queen._tenant(p_tenant_id))).id;
END $$;
