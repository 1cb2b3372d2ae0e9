/*
 * Returns one row for each requested topic, in order, or all topics if p_topics is NULL. A NULL name stands for the id
 * at its position.
 *
 * Locks:     with p_create, the advisory lock and the queue row of each topic that it creates.
 * Isolation: READ COMMITTED only, if a topic is created.
 * Bounds:    the requested topics, or the queues of the tenant. At most 100 topics are created; clients ask again for
 *            the others.
 */
CREATE OR REPLACE FUNCTION queen.log_list_topics_v1(
    p_topics text[],
    p_topic_ids uuid[],
    p_create boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.topic_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_created integer := 0;
    r_out queen.topic_row;
BEGIN
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics)),
        queen._check_lengths('p_topic_ids', queen._list_length(p_topic_ids));
    IF p_topics IS NULL THEN
        RETURN QUERY
        SELECT q.name, q.id, q.numbered_partitions, NULL::json AS settings, NULL::text AS error, NULL::text AS message
        FROM queen.queues q
        WHERE q.tenant_id = v_tenant AND q.numbered_partitions > 0 AND q.deleted_at IS NULL
        ORDER BY q.name;
    END IF;
    FOR i IN 1..coalesce(cardinality(p_topics), 0) LOOP
        SELECT * INTO r_out FROM queen._topic_row(v_tenant, coalesce(p_topics[i], (
            SELECT q.name FROM queen.queues q
            WHERE q.id = p_topic_ids[i] AND q.tenant_id = v_tenant AND q.deleted_at IS NULL)));
        IF r_out.error IS NOT NULL AND p_topics[i] IS NULL THEN
            r_out.error := 'UNKNOWN_TOPIC_ID';
        ELSIF r_out.error = 'UNKNOWN_TOPIC_OR_PARTITION' AND (p_create OR NOT queen._is_topic_name(p_topics[i])) THEN
            -- An invalid name also comes here, so that log_configure_topic_v1 reports its error.
            v_created := v_created + 1;
            IF v_created > 100 THEN
                r_out.error := 'LEADER_NOT_AVAILABLE';
            ELSE
                SELECT * INTO r_out
                FROM queen.log_configure_topic_v1(p_topics[i], p_create => true, p_tenant_id => v_tenant);
            END IF;
            IF r_out.error = 'TOPIC_ALREADY_EXISTS' THEN -- another session was first
                SELECT * INTO r_out FROM queen._topic_row(v_tenant, p_topics[i]);
            END IF;
        END IF;
        RETURN NEXT r_out;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_list_topics_v1(text[], uuid[], boolean, uuid) IS
'Returns the given Kafka topics, or all of them. With p_create, a missing one is created with four partitions.';
