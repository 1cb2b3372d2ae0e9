/*
 * Returns the live queues to which messages were pushed, or from which messages or partitions were deleted, since
 * p_since. With -infinity it returns all.
 *
 * Bounds:    one index lookup per queue, and the deletions since p_since.
 */
CREATE OR REPLACE FUNCTION queen._changed_logs(p_since timestamptz) RETURNS SETOF uuid
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_since = '-infinity' THEN
        RETURN QUERY SELECT q.id FROM queen.queues q WHERE q.deleted_at IS NULL;
        RETURN;
    END IF;
    RETURN QUERY
    SELECT q.id
    FROM queen.queues q
    LEFT JOIN (
        SELECT DISTINCT h.queue_id FROM queen.retention_history h WHERE h.executed_at >= p_since
    ) d ON d.queue_id = q.id
    WHERE q.deleted_at IS NULL
      AND (d.queue_id IS NOT NULL OR (SELECT w.written FROM queen._written_since(q.id, p_since) w));
END $$;

-- Returns the queue of each dead letter since p_since. Without statistics, the planner would read all dead letters.
CREATE OR REPLACE FUNCTION queen._queues_with_new_dead_letters(p_since timestamptz) RETURNS SETOF uuid
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = l.partition_id)
    FROM queen.log_dlq l WHERE l.failed_at >= p_since ORDER BY l.failed_at;
END $$;

/*
 * Returns the queues whose counts may have changed since the previous call. Pushes, pops and acks do no work for this:
 * it reads the times that they record anyway. Pops and acks record only that a group has worked. That counts as a
 * change unless the group has consumed everything: then only a push or a seek can give it something to change.
 * The ranges that may have changed lose the marks that would spare them a count.
 *
 * Locks:     the caller holds the task's advisory lock.
 * Isolation: READ COMMITTED: count the queues in a later statement.
 * Bounds:    one index lookup per queue; the groups and ranges; the deletions, seeks and dead letters since the
 *            previous call, and in queues with ranges the partitions written since then.
 */
CREATE OR REPLACE FUNCTION queen._take_changed_queues() RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_since timestamptz := queen._take_changes_since('stats_refresh');
    v_changed uuid[];
BEGIN
    IF v_since < clock_timestamp() - interval '1 hour' THEN
        v_since := '-infinity'; -- queue_changes does not reach that far back
    END IF;
    WITH noted AS (
        DELETE FROM queen.dead_letter_changes RETURNING queue_id
    ), reopened AS (
        -- In this statement, so that _changed_ranges sees exactly the notes that are deleted.
        UPDATE queen.counted_ranges r SET finished = false, row_versions = NULL
        WHERE (r.finished OR r.row_versions IS NOT NULL) AND (r.queue_id, r.first_id) IN (
            SELECT q.queue_id, unnest(queen._changed_ranges(q.queue_id, v_since))
            FROM (SELECT DISTINCT x.queue_id FROM queen.counted_ranges x) q)
    )
    SELECT array_agg(c.queue_id) INTO v_changed
    FROM (
        -- The branches find, in order: changes of dead letters; pushes and deletions; new dead letters; the changes in
        -- queue_changes, such as seeks; and groups that have worked, unless they had no lag and a cursor in every partition.
        SELECT n.queue_id FROM noted n
        UNION
        SELECT queen._changed_logs(v_since)
        UNION
        SELECT queen._queues_with_new_dead_letters(v_since) WHERE v_since > '-infinity'
        UNION
        SELECT q.id
        FROM queen.queue_changes x
        JOIN queen.queues q ON q.tenant_id = x.tenant_id AND q.name = x.queue
        WHERE x.changed_at >= v_since
        UNION
        SELECT a.queue_id
        FROM queen.group_activity a
        LEFT JOIN queen.group_stats g ON g.queue_id = a.queue_id AND g.consumer_group = a.consumer_group
        LEFT JOIN queen.stats s ON s.queue_id = a.queue_id
        WHERE least(a.last_active_at, a.worked_at) >= v_since AND (g.lag = 0 AND g.partitions = s.child_count) IS NOT TRUE
        UNION
        -- A lease can expire and a rate falls to zero without any write.
        SELECT g.queue_id FROM queen.group_stats g WHERE g.leases > 0 OR g.consumed_per_second > 0
    ) c;
    RETURN v_changed;
END $$;
