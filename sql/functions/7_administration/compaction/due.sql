-- Returns the compacted queues. A partition last written before scanned_to can become due only through its due_at. The
-- function is inlined.
CREATE OR REPLACE FUNCTION queen._compacted_queues()
RETURNS TABLE (id uuid, tenant_id uuid, lag integer, grace integer, settings text, scanned_to timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT queue.id, queue.tenant_id, limits.lag, limits.grace, options.settings, scan.scanned_to
    FROM queen.queues queue
    CROSS JOIN LATERAL queen._spared_limits(queue) limits
    CROSS JOIN LATERAL (SELECT concat_ws(' ', queue.cleanup_policy, limits.lag, limits.grace) AS settings) options
    CROSS JOIN LATERAL (SELECT * FROM queen._maintenance_position('compaction', queue.id, options.settings) OFFSET 0) scan
    WHERE queue.cleanup_policy <> 'delete' AND queue.deleted_at IS NULL
$$;

/*
 * Reports whether a partition has unindexed frames, obsolete frames or tombstones that are old enough to remove at
 * p_now (also after an option change), or keys below the log start. The function is inlined.
 *
 * Bounds:    two index lookups; three if the partition is unsettled.
 */
CREATE OR REPLACE FUNCTION queen._compaction_due(
    p_partition_id uuid,
    p_lag_seconds integer,
    p_grace_seconds integer,
    p_now timestamptz
) RETURNS TABLE (due boolean)
LANGUAGE sql STABLE AS $$
    SELECT h.head_offset >= coalesce(c.keyed_to, 0)
        OR c.due_at <= p_now
        OR (c.due_at IS NOT NULL AND (c.lag_seconds, c.grace_seconds) IS DISTINCT FROM (p_lag_seconds, p_grace_seconds))
        OR queen._has_stale_keys(c, h.log_start, h.head_offset)
    FROM queen.partition_head h
    LEFT JOIN queen.log_compaction c ON c.partition_id = p_partition_id
    WHERE h.id = p_partition_id
$$;

/*
 * Makes a partition due for compaction if retention has left enough of its keys below the log start. Such keys are
 * harmless, so a partition that is being compacted is left for its next deletion or push.
 *
 * Locks:     the log_compaction row, SKIP LOCKED, because its holder may be waiting for the partition.
 * Bounds:    one index lookup for a partition that was never compacted.
 */
CREATE OR REPLACE FUNCTION queen._schedule_pruning(p_partition_id uuid) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.log_compaction c
    WHERE c.partition_id = p_partition_id AND (
        SELECT queen._has_stale_keys(c, h.log_start, h.head_offset)
        FROM queen.partition_head h
        JOIN queen.queues q ON q.id = h.queue_id AND q.cleanup_policy <> 'delete'
        WHERE h.id = p_partition_id)
    FOR UPDATE SKIP LOCKED;
    IF FOUND THEN
        UPDATE queen.log_compaction c SET due_at = least(c.due_at, now()) WHERE c.partition_id = p_partition_id;
    END IF;
END $$;
