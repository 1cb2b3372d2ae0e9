/*
 * Reports the groups of a topic that have been inactive for a week, after which Kafka would have deleted their offsets.
 * Consumers that invent a group at each start leave one behind each time.
 *
 * Bounds:    the activity rows of the topics. The statement names 100 groups, because each takes a lock.
 */
CREATE OR REPLACE FUNCTION queen._doctor_abandoned_groups(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'abandoned groups', 'note', queen._queue_label(q),
        format('%s %s been inactive for a week, the first since %s. The statement deletes up to 100 with their offsets',
            queen._pluralize(g.groups, 'group'), CASE WHEN g.groups = 1 THEN 'has' ELSE 'have' END,
            queen._utc(g.since)),
        format('SELECT queen.delete_consumer_group_v1(g, %L%s) FROM unnest(%L::text[]) g;', q.name,
            queen._tenant_argument(q), g.names[:100])
    FROM queen.queues q
    CROSS JOIN LATERAL (
        SELECT count(*) AS groups, min(a.at) AS since, array_agg(a.name ORDER BY a.at, a.name) AS names
        FROM (
            SELECT x.consumer_group AS name, max(x.last_active_at) AS at
            FROM queen.group_activity x
            WHERE x.queue_id = q.id AND NOT starts_with(x.consumer_group, queen._feed_group(''))
            GROUP BY x.consumer_group
            HAVING max(x.last_active_at) < clock_timestamp() - interval '7 days'
        ) a
        WHERE NOT queen._has_controls(q.id, a.name) AND NOT queen._is_task_group(q.id, a.name)
    ) g
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id) AND q.numbered_partitions > 0
      AND g.groups > 0
$$;
