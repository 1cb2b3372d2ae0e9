/*
 * Aggregates retention_history, which is kept for METRICS_RETENTION_DAYS. Types that start with two underscores
 * record partition and queue deletions and are excluded. A deleted queue is reported under its name until its row is
 * removed, then under the empty name.
 *
 * Isolation: any; one statement.
 * Bounds:    the rows in the range.
 * Raises:    QN400 for an invalid p_group_by.
 */
CREATE OR REPLACE FUNCTION queen.get_retention_series_v1(
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_queue text DEFAULT NULL,
    p_group_by text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_now timestamptz := clock_timestamp();
    v_from timestamptz := queen._series_start(coalesce(p_from, v_now - interval '1 hour'));
    v_to timestamptz := coalesce(p_to, v_now);
    v_minutes integer := queen._series_minutes(v_from, v_to);
BEGIN
    IF p_group_by NOT IN ('namespace', 'task', 'queue') THEN
        PERFORM queen._raise('QN400', 'bad groupBy', 'groupBy');
    END IF;
    RETURN (
        WITH event AS MATERIALIZED (
            SELECT h.retention_type AS rule, h.messages_deleted AS messages, h.unread_deleted AS unread,
                   h.bytes_deleted AS bytes, h.rows_deleted AS rows, h.events,
                   queen._bucket(h.executed_at, v_minutes) AS bucket, h.queue_id,
                   CASE p_group_by WHEN 'namespace' THEN q.namespace WHEN 'task' THEN q.task
                       WHEN 'queue' THEN q.name END AS key
            FROM queen.retention_history h
            LEFT JOIN queen.queues q ON q.id = h.queue_id
            WHERE h.executed_at >= v_from AND h.executed_at <= v_to AND h.tenant_id = v_tenant
              AND h.retention_type NOT LIKE E'\\_\\_%'
              AND (p_queue IS NULL OR q.name = p_queue COLLATE "C")
        )
        SELECT json_build_object(
            'timeRange', json_build_object('from', queen._utc_ms(v_from), 'to', queen._utc_ms(v_to)),
            'bucketMinutes', v_minutes,
            -- Each member first sums by rule, and then gathers the rules in by_rule. n is the number of deletions. series has an element
            -- for each bucket of time.
            'series', (
                SELECT coalesce(json_agg(queen._retention_sums(to_jsonb(g)) ORDER BY g.at), '[]')
                FROM (
                    SELECT r.bucket AS at, to_char(r.bucket AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS bucket,
                        jsonb_object_agg(r.rule, r.sums) AS by_rule, sum(r.n) AS n
                    FROM (
                        SELECT x.bucket, x.rule, sum(x.events) AS n,
                            queen._rule_sums(sum(x.messages), sum(x.unread), sum(x.bytes), sum(x.rows)) AS sums
                        FROM event x GROUP BY x.bucket, x.rule
                    ) r
                    GROUP BY r.bucket
                ) g),
            'totals', (
                SELECT queen._retention_sums(to_jsonb(s))
                FROM (
                    SELECT jsonb_object_agg(r.rule, r.sums) AS by_rule, sum(r.n) AS n
                    FROM (SELECT x.rule, sum(x.events) AS n,
                        queen._rule_sums(sum(x.messages), sum(x.unread), sum(x.bytes), sum(x.rows)) AS sums
                          FROM event x GROUP BY x.rule) r
                ) s),
            -- rows has an element for each value of p_group_by. Without that, the last line removes the member.
            'rows', (
                SELECT coalesce(json_agg(queen._retention_sums(to_jsonb(g)) ORDER BY g.total DESC, g.key COLLATE "C"),
                    '[]')
                FROM (
                    -- ROLLUP adds a row without a rule, which is the total of its key. max picks the values of that row.
                    SELECT r.key, max(r.queues) AS queues, max(r.total) AS total, max(r.n) AS n,
                        jsonb_object_agg(r.rule, r.sums) FILTER (WHERE r.rule IS NOT NULL) AS by_rule
                    FROM (
                        SELECT coalesce(x.key, '') AS key, x.rule, sum(x.events) AS n,
                            count(DISTINCT x.queue_id) AS queues, sum(x.messages) AS total,
                            queen._rule_sums(sum(x.messages), sum(x.unread), sum(x.bytes), sum(x.rows)) AS sums
                        FROM event x
                        WHERE p_group_by IS NOT NULL
                        GROUP BY coalesce(x.key, ''), ROLLUP (x.rule)
                    ) r
                    GROUP BY r.key
                ) g))::jsonb - CASE WHEN p_group_by IS NULL THEN 'rows' ELSE '' END);
END $$;
COMMENT ON FUNCTION queen.get_retention_series_v1(timestamptz, timestamptz, text, text, uuid) IS
'Returns the number of messages deleted by each retention rule over time. It can be limited to one queue, or grouped '
'by namespace, task or queue.';

-- Builds the totals of one rule.
CREATE OR REPLACE FUNCTION queen._rule_sums(
    p_messages numeric,
    p_unread numeric,
    p_bytes numeric,
    p_rows numeric
) RETURNS jsonb
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT jsonb_build_object('messages', p_messages, 'unread', p_unread, 'bytes', p_bytes, 'rows', p_rows)
$$;

/*
 * Builds the five totals of the response and the totals per rule from {by_rule, n}. Copies bucket, key and queues if
 * present.
 *
 * For example, p_sums is {"n": 3, "by_rule": {"retention": {"messages": 10, ...}}}. by_rule and n are JSON null if nothing was
 * deleted.
 */
CREATE OR REPLACE FUNCTION queen._retention_sums(p_sums jsonb) RETURNS jsonb
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT jsonb_strip_nulls(jsonb_build_object('bucket', p_sums -> 'bucket', 'key', p_sums -> 'key',
        'queues', p_sums -> 'queues'))
        || jsonb_build_object(
            'retentionMsgs', coalesce((p_sums #> '{by_rule,retention,messages}')::bigint, 0),
            'completedRetentionMsgs', coalesce((p_sums #> '{by_rule,completed_retention,messages}')::bigint, 0),
            'evictionMsgs', coalesce((p_sums #> '{by_rule,max_wait_time_eviction,messages}')::bigint, 0),
            'totalMsgs', coalesce((SELECT sum((r.value -> 'messages')::bigint)
                FROM jsonb_each(nullif(p_sums -> 'by_rule', 'null')) r), 0),
            'eventCount', coalesce((nullif(p_sums -> 'n', 'null'))::bigint, 0),
            'rules', coalesce(nullif(p_sums -> 'by_rule', 'null'), '{}'))
$$;
