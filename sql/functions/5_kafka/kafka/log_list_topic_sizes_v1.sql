-- Bounds: a few index lookups for each partition of the given topics, or of all if p_topics is NULL.
CREATE OR REPLACE FUNCTION queen.log_list_topic_sizes_v1(p_topics text[], p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.topic_size_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics));
    RETURN QUERY
    SELECT q.name, ARRAY(
        SELECT s.bytes
        FROM queen._spread_partitions(q.id) p
        JOIN queen.partition_head h ON h.id = p.id
        CROSS JOIN LATERAL queen._partition_size(h.id, h.log_start, h.head_cum, h.removed_bytes) s
        ORDER BY p.number)
    FROM queen.queues q
    WHERE q.tenant_id = v_tenant AND q.numbered_partitions > 0 AND q.deleted_at IS NULL
      AND (p_topics IS NULL OR q.name = ANY (p_topics))
    ORDER BY q.name;
END $$;
COMMENT ON FUNCTION queen.log_list_topic_sizes_v1(text[], uuid) IS
'Returns the size of the messages in each partition of Kafka topics.';
