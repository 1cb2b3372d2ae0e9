/*
 * Aggregates the queue rows by tenant and system, and deletes aggregates that no longer have a queue. The
 * last_computed_at of an aggregate is that of its oldest member, and prev_snapshot_at is the time of this refresh.
 * There can be as many namespaces and tasks as queues, so they are aggregated only if a queue was counted (p_counted),
 * deleted or relabeled.
 *
 * Locks:     the caller holds the task's advisory lock.
 * Bounds:    reads one row per queue; writes one per aggregate.
 */
CREATE OR REPLACE FUNCTION queen._roll_up_stats(p_counted boolean, p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- A hash of the namespace and task of every queue. It is stored as the settings of a maintenance position, so the position
    -- reads as -infinity if the hash has changed.
    v_labels text := (
        SELECT coalesce(bit_xor(hashtextextended(q.namespace, uuid_hash_extended(q.id, 1))), 0) || ' '
            || coalesce(bit_xor(hashtextextended(q.task, uuid_hash_extended(q.id, 2))), 0)
        FROM queen.queues q WHERE q.deleted_at IS NULL);
    -- Whether to aggregate namespaces and tasks too.
    v_all boolean := p_counted
        OR (SELECT s.scanned_to = '-infinity' FROM queen._maintenance_position('labels', p_queue_id => NULL, p_settings => v_labels) s);
BEGIN
    IF v_all THEN
        PERFORM queen._store_maintenance_position('labels', p_queue_id => NULL, p_settings => v_labels, p_scanned_to => p_at);
    END IF;
    -- one has the row of each queue, and member repeats it for each aggregate to which it belongs.
    WITH one AS NOT MATERIALIZED (
        SELECT s.*, q.namespace, q.task
        FROM queen.stats s
        JOIN queen.queues q ON q.id = s.queue_id
        WHERE s.stat_type = 'queue' AND q.deleted_at IS NULL
    ),
    member AS (
        SELECT g.kind, g.label, o.tenant_id AS tenant, o.*
        FROM one o
        CROSS JOIN LATERAL (VALUES ('namespace', o.namespace), ('task', o.task)) g (kind, label)
        WHERE v_all AND g.label <> ''
        UNION ALL
        SELECT 'tenant', o.tenant_id::text, o.tenant_id, o.* FROM one o
        UNION ALL
        -- The system row exists even if there are no queues.
        SELECT 'system', 'global', '00000000-0000-0000-0000-000000000000', o.*
        FROM (VALUES (1)) whole (one)
        LEFT JOIN one o ON true
    )
    INSERT INTO queen.stats AS s (stat_type, stat_key, tenant_id, child_count, total_messages, pending_messages,
        processing_messages, completed_messages, dead_letter_messages, retained_bytes, segment_count, oldest_pending_at,
        avg_lag_seconds, max_lag_seconds, median_lag_seconds, avg_offset_lag, max_offset_lag,
        ingested_per_second, processed_per_second, prev_total_messages, prev_completed_messages, prev_snapshot_at,
        last_computed_at, outdated)
    SELECT
        m.kind, m.label COLLATE "C", m.tenant,
        -- child_count is the number of queues of a label, and otherwise that of partitions.
        CASE WHEN m.kind IN ('namespace', 'task') THEN count(m.queue_id) ELSE coalesce(sum(m.child_count), 0) END,
        coalesce(sum(m.total_messages), 0),
        coalesce(sum(m.pending_messages), 0),
        coalesce(sum(m.processing_messages), 0),
        coalesce(sum(m.completed_messages), 0),
        coalesce(sum(m.dead_letter_messages), 0),
        coalesce(sum(m.retained_bytes), 0),
        coalesce(sum(m.segment_count), 0),
        min(m.oldest_pending_at),
        coalesce(round(avg(m.avg_lag_seconds)), 0),
        coalesce(max(m.max_lag_seconds), 0),
        coalesce(round(percentile_cont(0.5) WITHIN GROUP (ORDER BY m.avg_lag_seconds)), 0),
        coalesce(round(avg(m.pending_messages)), 0), -- avg_offset_lag
        coalesce(max(m.pending_messages), 0), -- max_offset_lag
        coalesce(sum(m.ingested_per_second), 0),
        coalesce(sum(m.processed_per_second), 0),
        coalesce(sum(m.total_messages), 0), -- prev_total_messages, from which the next refresh computes a rate
        coalesce(sum(m.completed_messages), 0), -- prev_completed_messages
        p_at, -- prev_snapshot_at
        coalesce(min(m.last_computed_at), p_at),
        bool_or(m.outdated) IS TRUE
    FROM member m
    GROUP BY m.kind, m.label, m.tenant
    ORDER BY m.kind, m.label, m.tenant
    ON CONFLICT ON CONSTRAINT stats_pkey DO UPDATE
    SET child_count = EXCLUDED.child_count,
        total_messages = EXCLUDED.total_messages,
        pending_messages = EXCLUDED.pending_messages,
        processing_messages = EXCLUDED.processing_messages,
        completed_messages = EXCLUDED.completed_messages,
        dead_letter_messages = EXCLUDED.dead_letter_messages,
        retained_bytes = EXCLUDED.retained_bytes,
        segment_count = EXCLUDED.segment_count,
        oldest_pending_at = EXCLUDED.oldest_pending_at,
        avg_lag_seconds = EXCLUDED.avg_lag_seconds,
        max_lag_seconds = EXCLUDED.max_lag_seconds,
        median_lag_seconds = EXCLUDED.median_lag_seconds,
        avg_offset_lag = EXCLUDED.avg_offset_lag,
        max_offset_lag = EXCLUDED.max_offset_lag,
        -- The system row keeps its previous rate after a short interval. Other rows sum the rates of their queues, and
        -- so does the system row if its queues were counted at different times.
        ingested_per_second = CASE
            WHEN s.stat_type <> 'system' OR s.outdated OR EXCLUDED.outdated THEN EXCLUDED.ingested_per_second
            WHEN p_at - s.prev_snapshot_at < interval '3 seconds' THEN s.ingested_per_second
            ELSE queen._rate(EXCLUDED.total_messages, s.prev_total_messages, p_at, s.prev_snapshot_at) END,
        processed_per_second = CASE
            WHEN s.stat_type <> 'system' OR s.outdated OR EXCLUDED.outdated THEN EXCLUDED.processed_per_second
            WHEN p_at - s.prev_snapshot_at < interval '3 seconds' THEN s.processed_per_second
            ELSE queen._rate(EXCLUDED.completed_messages, s.prev_completed_messages, p_at, s.prev_snapshot_at) END,
        prev_total_messages = EXCLUDED.prev_total_messages,
        prev_completed_messages = EXCLUDED.prev_completed_messages,
        prev_snapshot_at = p_at,
        last_computed_at = EXCLUDED.last_computed_at,
        outdated = EXCLUDED.outdated;
    -- An aggregate that the statement above has not written has no queue left.
    DELETE FROM queen.stats s
    WHERE (s.stat_type = 'tenant' OR (v_all AND s.stat_type IN ('namespace', 'task')))
      AND s.prev_snapshot_at IS DISTINCT FROM p_at;
END $$;
