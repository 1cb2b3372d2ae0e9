-- Returns the stored counts of a tenant's queues, and the number of their groups. The function is inlined.
CREATE OR REPLACE FUNCTION queen._workload_queues(p_tenant_id uuid)
RETURNS TABLE (id uuid, name text, namespace text, task text, pending bigint, processing bigint, dead bigint, bytes bigint,
    partitions bigint, groups bigint)
LANGUAGE sql STABLE AS $$
    SELECT queue.id, queue.name, coalesce(queue.namespace, ''), coalesce(queue.task, ''),
        coalesce(stats.pending_messages, 0), coalesce(stats.processing_messages, 0), coalesce(stats.dead_letter_messages, 0),
        coalesce(stats.retained_bytes, 0), coalesce(stats.child_count, 0), coalesce(readers.groups, 0)
    FROM queen.queues queue
    LEFT JOIN (
        -- The groups that are subscribed to the whole queue, and those that only have cursors.
        SELECT u.queue_id, count(*) AS groups
        FROM (
            SELECT x.queue_id, x.consumer_group FROM queen.consumer_groups_metadata x
            WHERE x.partition_name = '' AND x.namespace = '' AND x.task = ''
            UNION
            SELECT k.queue_id, k.consumer_group FROM queen.group_stats k WHERE NOT k.registered
        ) u
        GROUP BY u.queue_id
    ) readers ON readers.queue_id = queue.id
    LEFT JOIN queen.stats ON stats.stat_type = 'queue' AND stats.stat_key = queue.id::text
    WHERE queue.tenant_id = p_tenant_id AND queue.deleted_at IS NULL
$$;

-- Builds one row of the workload. Only that of a single queue has a namespace and a task.
CREATE OR REPLACE FUNCTION queen._workload_row(
    p_group_by text,
    p_key text,
    p_queues bigint,
    p_namespace text,
    p_task text,
    p_window json,
    p_series json,
    p_backlog json
) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_group_by = 'queue'
        THEN json_build_object('key', p_key, 'queues', p_queues, 'namespace', p_namespace, 'task', p_task,
            'window', p_window, 'series', p_series, 'now', p_backlog)
        ELSE json_build_object('key', p_key, 'queues', p_queues, 'window', p_window, 'series', p_series, 'now', p_backlog) END
$$;

/*
 * Builds the response of GET /api/v1/analytics/workload. Filters do not apply to the tenant total. buckets lists the
 * times with activity on any of the tenant's queues; a row has null for a bucket in which it had none.
 *
 * A row of the response is identified by (is_total, key). The parts of the statement are:
 *
 *   measured  the counters of each queue and minute, with their bucket
 *   used      whether a queue had pushed or popped messages (active), or any request (touched)
 *   member    the queues of each possible row
 *   pushed    the keys with the most pushed messages
 *   shown     the queues of those rows and of the total
 *   backlog   the present counts of each row
 *   cell      the counters of each row and bucket; parked is the average number of waiting pops
 *   series    the cells of each row, as arrays
 *   totals    the sums of each row over the whole range
 *
 * Isolation: any; one statement.
 * Bounds:    reads one row per queue and minute of the range, and one per group; returns at most p_max_rows (1
 *            to 1000) rows x buckets.
 * Raises:    QN400 for an invalid p_group_by; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_workload_v1(
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_group_by text DEFAULT 'namespace',
    p_namespace text DEFAULT NULL,
    p_task text DEFAULT NULL,
    p_queue text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_max_rows integer DEFAULT 1000
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group_by text := coalesce(p_group_by, 'namespace');
    v_to timestamptz := coalesce(p_to, statement_timestamp());
    v_from timestamptz := queen._series_start(coalesce(p_from, least(statement_timestamp(), v_to) - interval '1 hour'));
    v_minutes integer := queen._series_minutes(v_from, v_to);
    v_length double precision := greatest(extract(epoch FROM v_to - v_from) / 60, 1); -- the whole range in minutes; v_minutes is one bucket
BEGIN
    IF v_group_by NOT IN ('namespace', 'task', 'queue') THEN
        PERFORM queen._raise('QN400', 'bad groupBy', 'groupBy');
    END IF;
    RETURN (
        WITH tenant_queue AS MATERIALIZED (
            SELECT id, name COLLATE "C", namespace COLLATE "C", task COLLATE "C", pending, processing, dead, bytes, partitions, groups
            FROM queen._workload_queues(v_tenant)
        ), measured AS MATERIALIZED (
            SELECT m.*, queen._bucket(m.bucket_time, v_minutes) AS at
            FROM queen._queue_minutes(queen._bucket(v_from, 1), v_to) m
            JOIN tenant_queue q ON q.id = m.queue_id
        ), used AS (
            SELECT m.queue_id, sum(m.push_message_count + m.pop_count) > 0 AS active,
                sum(m.push_request_count + m.pop_count + m.pop_empty_count + m.ack_request_count + m.transaction_count) > 0 AS touched
            FROM measured m
            GROUP BY 1
        ), axis AS (
            SELECT DISTINCT m.at FROM measured m -- the buckets of every series
        ), member AS MATERIALIZED (
            -- Each queue appears under its grouping key and again in the tenant total.
            SELECT false AS is_total,
                CASE v_group_by WHEN 'namespace' THEN q.namespace WHEN 'task' THEN q.task ELSE q.name END AS key, q.*
            FROM tenant_queue q
            WHERE (p_namespace IS NULL OR q.namespace = p_namespace) AND (p_task IS NULL OR q.task = p_task)
              AND (p_queue IS NULL OR q.name = p_queue)
            UNION ALL
            SELECT true AS is_total, '' AS key, q.* FROM tenant_queue q
        ), pushed AS (
            SELECT member.key, coalesce(sum(m.push_message_count), 0) AS messages
            FROM member
            LEFT JOIN measured m ON m.queue_id = member.id
            WHERE NOT member.is_total
            GROUP BY 1
            ORDER BY 2 DESC, member.key COLLATE "C"
            LIMIT least(greatest(p_max_rows, 1), 1000)
        ), shown AS MATERIALIZED (
            SELECT member.* FROM member WHERE member.is_total OR member.key IN (SELECT p.key FROM pushed p)
        ), backlog AS (
            -- The tenant total exists even if there are no queues.
            SELECT all_rows.is_total, all_rows.key, count(shown.id) AS queues, min(shown.namespace) AS namespace,
                min(shown.task) AS task,
                json_build_object(
                'pending', coalesce(sum(shown.pending), 0),
                'processing', coalesce(sum(shown.processing), 0),
                'deadLetter', coalesce(sum(shown.dead), 0),
                'retainedBytes', coalesce(sum(shown.bytes), 0),
                'partitions', coalesce(sum(shown.partitions), 0),
                'groups', coalesce(sum(shown.groups), 0),
                'queuesWithoutGroup', count(*) FILTER (WHERE shown.groups = 0),
                'pendingWithoutGroup', coalesce(sum(shown.pending) FILTER (WHERE shown.groups = 0), 0),
                'queuesTouched', count(*) FILTER (WHERE used.touched),
                'queuesActive', count(*) FILTER (WHERE used.active)) AS now
            FROM (SELECT shown.is_total, shown.key FROM shown UNION SELECT true, '') all_rows
            LEFT JOIN shown USING (is_total, key)
            LEFT JOIN used ON used.queue_id = shown.id
            GROUP BY 1, 2
        ), cell AS (
            SELECT shown.is_total, shown.key, m.at, sum(m.push_message_count) AS pushed, sum(m.pop_count) AS popped,
                sum(m.pop_empty_count) AS empty, sum(m.ack_failed_count) AS failed,
                sum(m.parked_count) / v_minutes AS parked, sum(m.avg_lag_ms * m.lag_count) / nullif(sum(m.lag_count), 0) AS avg_lag,
                max(m.max_lag_ms) FILTER (WHERE m.lag_count > 0) AS max_lag
            FROM shown
            JOIN measured m ON m.queue_id = shown.id
            GROUP BY 1, 2, 3
        ), series AS (
            SELECT backlog.is_total, backlog.key, json_build_object(
                -- If there are no buckets, the outer join leaves one row without a time, which the filters remove.
                'push', coalesce(json_agg(cell.pushed ORDER BY a.at) FILTER (WHERE a.at IS NOT NULL), '[]'),
                'pop', coalesce(json_agg(cell.popped ORDER BY a.at) FILTER (WHERE a.at IS NOT NULL), '[]'),
                'popEmpty', coalesce(json_agg(cell.empty ORDER BY a.at) FILTER (WHERE a.at IS NOT NULL), '[]'),
                'ackFailed', coalesce(json_agg(cell.failed ORDER BY a.at) FILTER (WHERE a.at IS NOT NULL), '[]'),
                'parked', coalesce(json_agg(cell.parked ORDER BY a.at) FILTER (WHERE a.at IS NOT NULL), '[]'),
                'avgLagMs', coalesce(json_agg(cell.avg_lag ORDER BY a.at) FILTER (WHERE a.at IS NOT NULL), '[]'),
                'maxLagMs', coalesce(json_agg(cell.max_lag ORDER BY a.at) FILTER (WHERE a.at IS NOT NULL), '[]')) AS series
            FROM backlog
            LEFT JOIN axis a ON true
            LEFT JOIN cell ON cell.is_total = backlog.is_total AND cell.key = backlog.key AND cell.at = a.at
            GROUP BY 1, 2
        ), totals AS (
            SELECT backlog.is_total, backlog.key, coalesce(sum(m.push_message_count), 0) AS pushed, json_build_object(
                'pushMessages', coalesce(sum(m.push_message_count), 0),
                'pushRequests', coalesce(sum(m.push_request_count), 0),
                'popMessages', coalesce(sum(m.pop_count), 0),
                'popEmpty', coalesce(sum(m.pop_empty_count), 0),
                'ackRequests', coalesce(sum(m.ack_request_count), 0),
                'ackSuccess', coalesce(sum(m.ack_success_count), 0),
                'ackFailed', coalesce(sum(m.ack_failed_count), 0),
                'transactions', coalesce(sum(m.transaction_count), 0),
                'conflated', coalesce(sum(m.conflated_count), 0),
                'partitionsCreated', coalesce(sum(m.partitions_created), 0),
                'partitionsDeleted', coalesce(sum(m.partitions_deleted), 0),
                'parkedAvg', coalesce(sum(m.parked_count), 0) / v_length,
                'avgLagMs', sum(m.avg_lag_ms * m.lag_count) / nullif(sum(m.lag_count), 0),
                'maxLagMs', max(m.max_lag_ms) FILTER (WHERE m.lag_count > 0)) AS "window"
            FROM backlog
            LEFT JOIN shown USING (is_total, key)
            LEFT JOIN measured m ON m.queue_id = shown.id
            GROUP BY 1, 2
        )
        SELECT json_build_object(
            'timeRange', json_build_object('from', queen._utc_ms(v_from), 'to', queen._utc_ms(v_to)),
            'bucketMinutes', v_minutes,
            'groupBy', v_group_by,
            'buckets', coalesce((SELECT json_agg(queen._utc_ms(a.at) ORDER BY a.at) FROM axis a), '[]'),
            'rows', coalesce(json_agg(queen._workload_row(v_group_by, backlog.key, backlog.queues, backlog.namespace,
                    backlog.task, totals."window", series.series, backlog.now)
                ORDER BY totals.pushed DESC, backlog.key COLLATE "C") FILTER (WHERE NOT backlog.is_total), '[]'),
            'tenant', (json_agg(json_build_object('queues', backlog.queues, 'window', totals."window", 'series', series.series,
                'now', backlog.now)) FILTER (WHERE backlog.is_total)) -> 0)
        FROM backlog
        JOIN series USING (is_total, key)
        JOIN totals USING (is_total, key));
END $$;
COMMENT ON FUNCTION queen.get_workload_v1(timestamptz, timestamptz, text, text, text, text, uuid, integer) IS
'Returns activity over a time range and the current backlog, by namespace, task or queue and for the whole tenant. '
'The default range is the last hour. Returns the p_max_rows rows with the most pushed messages.';
