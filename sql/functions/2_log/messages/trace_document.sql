-- Builds the JSON object for a trace, with the fields of p_more added.
CREATE OR REPLACE FUNCTION queen._trace_document(
    r_trace queen.message_traces,
    p_more jsonb
) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT queen._with_data(p_more || jsonb_build_object(
        'id', r_trace.id,
        'event_type', r_trace.event_type,
        'consumer_group', r_trace.consumer_group,
        'worker_id', r_trace.worker_id,
        'created_at', queen._utc_ms(r_trace.created_at),
        'trace_names', coalesce((SELECT jsonb_agg(n.trace_name ORDER BY n.trace_name) FROM queen.message_trace_names n
            WHERE n.trace_id = r_trace.id), '[]')),
        r_trace.data)
$$;

-- Adds a trace's data to its JSON object verbatim, without conversion to jsonb.
CREATE OR REPLACE FUNCTION queen._with_data(
    p_document jsonb,
    p_data text
) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT (left(p_document::text, -1) || ', "data": ' || queen._as_json(p_data)::text || '}')::json
$$;
