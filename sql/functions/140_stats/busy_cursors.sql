/*
 * Returns the cursors of all live queues that have a lease at p_now, open messages, or a message that was delivered
 * again. The queues without ranges are joined together, so that the planner can scan the cursors if that is cheaper.
 *
 * Isolation: any; one snapshot.
 * Bounds:    the cursors of the queues without ranges, and _unfinished_cursors of the others.
 */
CREATE OR REPLACE FUNCTION queen._busy_cursors(p_now timestamptz) RETURNS SETOF queen.log_consumers
LANGUAGE plpgsql STABLE ROWS 100
SET enable_nestloop = on
SET enable_seqscan = on
SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    v_whole uuid[];
    v_ranged uuid[];
BEGIN
    SELECT array_agg(q.id) FILTER (WHERE NOT r.has), array_agg(q.id) FILTER (WHERE r.has) INTO v_whole, v_ranged
    FROM queen.queues q CROSS JOIN LATERAL queen._has_ranges(q.id) r (has)
    WHERE q.deleted_at IS NULL;
    RETURN QUERY
    SELECT c.*
    FROM (
        SELECT x.* FROM queen.log_partitions p JOIN queen.log_consumers x ON x.partition_id = p.id
        WHERE p.queue_id = ANY (v_whole)
        UNION ALL
        SELECT x.* FROM unnest(v_ranged) q (id)
        CROSS JOIN LATERAL queen._unfinished_cursors(q.id, NULL) x
        WHERE (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = x.partition_id) = q.id
    ) c
    WHERE c.lease_expires_at > p_now OR c.next_due IS NOT NULL OR c.attempt_count > 1;
END $$;
