/*
 * Writes column values to a queue row.
 *
 * Locks:     the caller holds the queue row.
 * Isolation: READ COMMITTED: p_queue must have been read under the lock.
 * Bounds:    one row.
 */
CREATE OR REPLACE FUNCTION queen._store_options(
    p_queue queen.queues,
    p_columns jsonb
) RETURNS queen.queues
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_names text := (SELECT string_agg(format('%I', o.column_name), ', ') FROM queen._option_catalog() o);
    r_queue queen.queues := jsonb_populate_record(p_queue, p_columns); -- the row with the new values
BEGIN
    r_queue.namespace := coalesce(r_queue.namespace, '');
    r_queue.task := coalesce(r_queue.task, '');
    -- Dynamic SQL, so that the catalog is the only list of the option columns.
    EXECUTE format('UPDATE queen.queues q SET (%1$s) = (SELECT %1$s FROM (SELECT ($1).*) n) WHERE q.id = $2 '
        'RETURNING q.*', v_names)
    INTO r_queue
    USING r_queue, p_queue.id;
    RETURN r_queue;
END $$;

-- Returns the options of a queue as JSON, in catalog order.
CREATE OR REPLACE FUNCTION queen._options_document(p_queue queen.queues) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT json_object_agg(o.key, v.value ORDER BY o.pos)
        FROM queen._option_catalog() o
        CROSS JOIN (SELECT to_jsonb(p_queue) AS columns) r
        CROSS JOIN LATERAL (SELECT coalesce(nullif(r.columns -> o.column_name, 'null'), o.default_value) AS value) v
        WHERE NOT o.quiet OR v.value <> o.default_value);
END $$;
