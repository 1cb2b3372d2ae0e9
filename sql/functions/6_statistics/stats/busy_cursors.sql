-- A large queue "has ranges": its partitions are divided by id, and the counts of each range are stored, so that a search can skip
-- the finished ones. A cursor may have open messages if its next_due is set.

/*
 * Returns the cursors of all live queues that hold a lease at p_now, and may return others that have open messages. The
 * queues without ranges are joined together, so that the planner can scan the cursors if that is cheaper.
 *
 * Isolation: any; one snapshot.
 * Bounds:    the cursors of the queues without ranges; of the others, the cursors and open messages in _scanned_ranges.
 */
CREATE OR REPLACE FUNCTION queen._busy_cursors(p_now timestamptz) RETURNS SETOF queen.log_consumers
LANGUAGE plpgsql STABLE ROWS 100
SET enable_nestloop = on
SET enable_seqscan = on AS $$
DECLARE
    r_queues record := queen._live_queues_by_ranges();
BEGIN
    RETURN QUERY
    SELECT x.* FROM queen.log_partitions p JOIN queen.log_consumers x ON x.partition_id = p.id
    WHERE p.queue_id = ANY (r_queues.whole) AND (x.lease_expires_at > p_now OR x.next_due IS NOT NULL)
    UNION ALL
    SELECT x.* FROM unnest(r_queues.ranged) q (id)
    CROSS JOIN LATERAL queen._leased_cursors(q.id, p_group => NULL, p_now => p_now) x
    WHERE (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = x.partition_id) = q.id; -- a range also spans other queues' partitions
END $$;

-- Reports whether a message that has been delivered so often is stuck, whatever its lease. The function is inlined.
CREATE OR REPLACE FUNCTION queen._are_many_deliveries(p_deliveries integer) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT queen._why_stuck(p_deliveries => p_deliveries,
        p_lease_expires_at => NULL, p_timed_out => NULL, p_stalled_since => NULL, p_at => NULL) IS NOT NULL
$$;

/*
 * Returns the cursors of all live queues whose next message has had enough deliveries to be stuck. Of a queue with
 * ranges, it returns only the 100 with the most deliveries whose group is not paused.
 *
 * Isolation: any; one snapshot.
 * Bounds:    the cursors of the queues without ranges, and those in _scanned_ranges of the others.
 */
CREATE OR REPLACE FUNCTION queen._failing_cursors() RETURNS SETOF queen.log_consumers
LANGUAGE plpgsql STABLE ROWS 100
SET enable_nestloop = on
SET enable_seqscan = on
SET work_mem = '64MB' AS $$
DECLARE
    r_queues record := queen._live_queues_by_ranges();
BEGIN
    RETURN QUERY
    SELECT x.* FROM queen.log_partitions p JOIN queen.log_consumers x ON x.partition_id = p.id
    WHERE p.queue_id = ANY (r_queues.whole) AND queen._are_many_deliveries(x.attempt_count);
    PERFORM set_config('enable_seqscan', 'off', true);
    RETURN QUERY
    SELECT cursors.*
    FROM queen.queues queue
    CROSS JOIN LATERAL (
        SELECT ARRAY(SELECT g.consumer_group FROM queen.group_controls g WHERE g.queue_id = queue.id AND g.paused_at IS NOT NULL)
        OFFSET 0
    ) paused (groups)
    CROSS JOIN LATERAL (
        -- Sort first, so that only the partitions of the first cursors are looked up.
        SELECT ranked.partition_id, ranked.consumer_group
        FROM (
            SELECT failing.* FROM queen._scanned_ranges(queue.id, p_group => NULL) scanned
            CROSS JOIN LATERAL (
                SELECT x.partition_id, x.consumer_group, x.attempt_offset, x.attempt_count FROM queen.log_consumers x
                WHERE x.partition_id >= scanned.first_id AND x.partition_id < scanned.next_id AND x.attempt_offset > x.committed
                  AND queen._are_many_deliveries(x.attempt_count)
                  AND x.consumer_group <> ALL (paused.groups)
                OFFSET 0
            ) failing
            ORDER BY failing.attempt_count DESC, failing.partition_id, failing.consumer_group
            OFFSET 0
        ) ranked
        WHERE (SELECT p.queue_id = queue.id AND ranked.attempt_offset >= p.log_start FROM queen.log_partitions p
            WHERE p.id = ranked.partition_id)
        LIMIT 100
    ) worst
    CROSS JOIN LATERAL (
        SELECT * FROM queen.log_consumers x WHERE x.partition_id = worst.partition_id AND x.consumer_group = worst.consumer_group
        OFFSET 0
    ) cursors
    WHERE queue.id = ANY (r_queues.ranged) AND queue.paused_at IS NULL;
END $$;

-- Returns the live queues without ranges, and those with ranges.
CREATE OR REPLACE FUNCTION queen._live_queues_by_ranges(OUT whole uuid[], OUT ranged uuid[])
LANGUAGE sql STABLE AS $$
    SELECT array_agg(q.id) FILTER (WHERE NOT r.has), array_agg(q.id) FILTER (WHERE r.has)
    FROM queen.queues q CROSS JOIN LATERAL queen._has_ranges(q.id) r (has)
    WHERE q.deleted_at IS NULL
$$;
