/*
 * Answers ListGroups. The result includes the groups that only have cursors on topics, as Empty. p_states is a filter
 * that ignores case.
 *
 * Locks:     the groups whose transitions are due, and the queues and subscriptions that they give up. Never waits.
 * Isolation: READ COMMITTED only.
 * Bounds:    the tenant's groups and their members.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_list_groups_v1(
    p_states text[] DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_group_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_lengths('p_states', queen._list_length(p_states));
    -- Apply the due transitions of up to 1,000 groups, so that their states are current.
    PERFORM queen._require_read_committed(), queen._kafka_sweep(v_tenant, 1000);
    RETURN QUERY
    SELECT coalesce(g.name, t.consumer_group) COLLATE "default", coalesce(g.state, 'Empty'),
           coalesce(g.protocol_type, '') COLLATE "default", coalesce(g.type, 'classic')
    -- g has the groups that a member has joined, which have a protocol_type, and t those with a cursor on a topic.
    FROM (SELECT * FROM queen.kafka_groups x WHERE x.tenant_id = v_tenant AND x.protocol_type IS NOT NULL) g
    FULL JOIN (
        SELECT DISTINCT a.consumer_group
        FROM queen.queues q
        JOIN queen.group_activity a ON a.queue_id = q.id
        CROSS JOIN LATERAL queen._kafka_any_cursor(q.id, a.consumer_group) c
        WHERE q.tenant_id = v_tenant AND q.deleted_at IS NULL AND q.numbered_partitions > 0
    ) t ON t.consumer_group = g.name
    WHERE coalesce(cardinality(p_states), 0) = 0
       OR lower(coalesce(g.state, 'Empty') COLLATE "C") IN (SELECT lower(s COLLATE "C") FROM unnest(p_states) s)
    ORDER BY coalesce(g.name, t.consumer_group);
END $$;
COMMENT ON FUNCTION queen.log_kafka_list_groups_v1(text[], uuid) IS
'Returns the consumer groups that Kafka members have joined or that have cursors on topics.';
