/*
 * Reports the size of each stream query's state, and suggests an expiry if a key has been idle for 30 days. A NULL
 * p_tenant_id selects all tenants.
 *
 * Bounds:    the rows of stream state; large values are not read.
 */
CREATE OR REPLACE FUNCTION queen._doctor_streams(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF to_regnamespace('queen_streams') IS NULL THEN
        RETURN NEXT ROW('streams', 'error', 'schema queen_streams',
            'the schema is missing; restore it from a backup, or migrate to create it empty',
            'regent migrate up')::queen.doctor_row;
        RETURN;
    END IF;
    RETURN QUERY
    SELECT 'streams', 'note', format('stream query %s', to_json(q.name)),
        format('its state has %s (%s); the oldest was written at %s', queen._pluralize(q.state_keys, 'key'),
            queen._format_bytes(q.state_bytes), queen._utc_ms(q.oldest_state_at)),
        CASE WHEN q.state_idle_seconds = 0 AND q.oldest_state_at < now() - interval '30 days'
            THEN format(E'-- This deletes keys that are idle for 30 days.\n'
                'SELECT queen.set_stream_expiry_v1(%L, 2592000, %L);', q.name, t.tenant_id)
            ELSE '' END
    FROM (
        SELECT DISTINCT x.tenant_id FROM queen_streams.queries x WHERE p_tenant_id IS NULL OR x.tenant_id = p_tenant_id
    ) t
    CROSS JOIN LATERAL queen.list_stream_queries_v1(t.tenant_id) q
    WHERE q.state_keys > 0;
END $$;
