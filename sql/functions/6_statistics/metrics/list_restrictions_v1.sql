/*
 * Returns a row for each queue that is paused or has a paused group, and for each paused or limited group.
 * Like list_lag_v1, it merges the queues of different tenants that have the same name, and puts the highest lag first.
 *
 * Isolation: any; one statement.
 * Bounds:    one row per queue; for those with controls also their groups, and the slots of groups with a limit.
 */
CREATE OR REPLACE FUNCTION queen.list_restrictions_v1(p_max_rows integer DEFAULT 1000)
RETURNS SETOF queen.restriction_row
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
    WITH visible AS MATERIALIZED (
        SELECT q.id, q.name, q.paused_at, bool_or(q.has_controls) OVER (PARTITION BY q.name) AS has_controls
        FROM queen.queues q
        WHERE q.deleted_at IS NULL AND (q.tenant_id = (SELECT queen._current_tenant())
            OR (SELECT queen._sees_all_tenants() OR queen._current_tenant() = '00000000-0000-0000-0000-000000000001'))
    ),
    -- A queue that has no group yields one row, in which consumer_group is null.
    states AS MATERIALIZED (
        SELECT q.name, q.paused_at, s.consumer_group, s.lag, t.state,
            queen._lag_seconds(s.oldest_pending_at, statement_timestamp()) AS lag_seconds
        FROM visible q
        LEFT JOIN queen.group_stats s ON s.queue_id = q.id
        LEFT JOIN LATERAL queen._group_state(s, statement_timestamp()) t ON s.queue_id IS NOT NULL
        WHERE q.has_controls
    )
    (SELECT s.name, NULL AS consumer_group, bool_and(s.paused_at IS NOT NULL) AS paused, false AS limited,
        coalesce(max(s.lag_seconds) FILTER (WHERE s.state <> 'paused'), 0)::bigint AS unpaused_lag_seconds,
        count(*) OVER () AS series -- the rows of this kind before the limit
     FROM states s
     GROUP BY s.name
     HAVING bool_or(s.paused_at IS NOT NULL OR s.state = 'paused')
     ORDER BY max(s.lag_seconds) DESC NULLS LAST, 1
     LIMIT greatest(p_max_rows, 0))
    UNION ALL
    (SELECT s.name, s.consumer_group, bool_and(s.state = 'paused') AS paused, bool_or(s.state = 'limited') AS limited,
        0 AS unpaused_lag_seconds, count(*) OVER () AS series
     FROM states s
     GROUP BY s.name, s.consumer_group
     HAVING bool_and(s.state = 'paused') OR bool_or(s.state = 'limited')
     ORDER BY sum(s.lag) DESC, 1, 2
     LIMIT greatest(p_max_rows, 0))
$$;
COMMENT ON FUNCTION queen.list_restrictions_v1(integer) IS
'Returns the queues that are paused or have a paused group, and the groups that are paused or limited, up to the given '
'number of each.';
