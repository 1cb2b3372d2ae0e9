/*
 * Reports the tasks with one_run_per that are also read in queue mode, which is the group of all other tasks.
 *
 * Bounds:    the definitions, and a lookup for each that has one_run_per.
 */
CREATE OR REPLACE FUNCTION queen._doctor_wrong_groups(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'wrong group', 'warning', queen._queue_label(q),
        'its task has one_run_per, but a consumer has popped without a group. It receives every job, even one that is replaced or '
            'that another worker runs. Let it pop and acknowledge with the consumer group tasks, and then run the statement. If '
            'that group is new, it begins with the stored jobs',
        format('SELECT queen.delete_consumer_group_v1(%L, %L%s);', '__QUEUE_MODE__', q.name, queen._tenant_argument(q))
    FROM queen.queue_definitions d JOIN queen.queues q ON q.id = d.queue_id
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id) AND d.definition -> 'conflation' = 'true'
      AND (queen._stored_subscription(d.queue_id, '__QUEUE_MODE__')).id IS NOT NULL
$$;
