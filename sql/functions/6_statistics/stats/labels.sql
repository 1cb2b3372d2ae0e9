/*
 * Aggregates a tenant's queues by 'namespace' or 'task', omitting queues without that label.
 *
 * Isolation: any; one statement.
 * Bounds:    the queues of the tenant, and the unfinished partitions of those with the label.
 */
CREATE OR REPLACE FUNCTION queen._labels(
    p_kind text,
    p_tenant_id uuid
) RETURNS TABLE (
    label text,
    queues bigint,
    partitions bigint,
    total bigint,
    pending bigint
)
LANGUAGE sql STABLE AS $$
    SELECT l.label, count(*), sum((queen._queue_totals(l.id)).partitions)::bigint,
        coalesce(sum(s.total_messages), 0)::bigint, coalesce(sum(s.pending_messages), 0)::bigint
    FROM (
        SELECT q.id, CASE p_kind WHEN 'namespace' THEN q.namespace WHEN 'task' THEN q.task END AS label
        FROM queen.queues q
        WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL
    ) l
    LEFT JOIN queen.stats s ON s.stat_type = 'queue' AND s.queue_id = l.id
    WHERE l.label <> ''
    GROUP BY l.label
$$;
