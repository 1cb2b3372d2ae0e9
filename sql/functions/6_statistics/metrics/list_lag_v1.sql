/*
 * Returns the queues and consumer groups with the most lag, up to the given number of each. The limit bounds the
 * number of metric series; a limit below 1 returns no rows. The lag of queues is that of the last statistics refresh,
 * and with p_stored so is the lag of groups.
 *
 * The queues come first, with a NULL group. The last column is the number of rows of that kind before the limit. Queues of
 * different tenants with the same name are merged; the default tenant, whose id ends in 1, sees all tenants.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups rows, the open messages and the dead letters, except in ranges that have not changed.
 *            With p_stored, one row per queue and group.
 */
CREATE OR REPLACE FUNCTION queen.list_lag_v1(
    p_max_rows integer DEFAULT 1000,
    p_stored boolean DEFAULT false
) RETURNS SETOF queen.lag_row
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET work_mem = '32MB'
AS $$
    WITH visible AS NOT MATERIALIZED (
        SELECT q.id, q.tenant_id, q.name FROM queen.queues q
        WHERE q.deleted_at IS NULL AND (q.tenant_id = (SELECT queen._current_tenant())
            OR (SELECT queen._sees_all_tenants() OR queen._current_tenant() = '00000000-0000-0000-0000-000000000001'))
    )
    (SELECT q.name, NULL AS consumer_group, sum(s.pending_messages)::bigint, max(s.max_lag_seconds), sum(s.dead_letter_messages)::bigint,
        count(*) OVER ()
     FROM queen.stats s
     JOIN visible q ON q.id = s.queue_id
     WHERE s.stat_type = 'queue' AND (s.pending_messages > 0 OR s.dead_letter_messages > 0)
     GROUP BY q.name
     ORDER BY 4 DESC, 3 DESC, 1
     LIMIT greatest(p_max_rows, 0))
    UNION ALL
    -- As in group_status, lag includes partitions that the group has not read yet and excludes messages removed by
    -- compaction.
    (SELECT g.queue, g.consumer_group, sum(g.lag)::bigint AS pending, 0 AS lag_seconds, 0 AS dead_letters, count(*) OVER () AS series
     FROM (
         SELECT q.name AS queue, s.consumer_group, s.lag
         FROM queen.group_stats s
         JOIN visible q ON q.id = s.queue_id
         WHERE p_stored
         UNION ALL
         SELECT q.name, s.consumer_group, s.lag
         FROM queen._current_counts(ARRAY(SELECT x.id FROM visible x), statement_timestamp()) c
         CROSS JOIN LATERAL unnest(c.groups) s
         JOIN visible q ON q.id = s.queue_id
         WHERE p_stored IS NOT TRUE
     ) g
     GROUP BY g.queue, g.consumer_group
     ORDER BY 3 DESC, 1, 2
     LIMIT greatest(p_max_rows, 0))
$$;
COMMENT ON FUNCTION queen.list_lag_v1(integer, boolean) IS
'Returns the queues and consumer groups with the most lag, up to the given number of each. With p_stored, the lag '
'of groups is that of the last statistics refresh instead of the current one.';
