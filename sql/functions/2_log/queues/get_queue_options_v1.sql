/*
 * Returns a queue's options without reading its partitions.
 *
 * Bounds:    one row, and as _with_task.
 * Raises:    QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen.get_queue_options_v1(
    p_queue text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    v_values json := queen._options_document(r_queue);
BEGIN
    RETURN (
        SELECT queen._with_task(json_build_object('queue', p_queue, 'kind', r_queue.kind, 'options', json_agg(json_build_object(
            'name', o.key,
            'type', o.json_type,
            'value', coalesce(v_values -> o.key, o.default_value::json),
            'default', o.default_value,
            'accepts', o.demand,
            'enforced', o.key NOT IN ('priority', 'retryDelay', 'maxSize', 'ttl')) ORDER BY o.pos)), r_queue)
        FROM queen._option_catalog() o);
END $$;
COMMENT ON FUNCTION queen.get_queue_options_v1(text, uuid) IS
'Returns every option of a queue with its value, its default and whether it is enforced.';
