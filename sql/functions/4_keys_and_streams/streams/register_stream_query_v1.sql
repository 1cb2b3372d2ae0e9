/*
 * Registers a stream query, or updates the one with that name. A reset keeps the query's id and all cursors.
 *
 * Locks:     for a new name, the tenant's quota row; the query row, FOR UPDATE during a reset, which waits for cycles.
 * Isolation: READ COMMITTED only.
 * Bounds:    a reset deletes all state of the query.
 * Raises:    QN400 for an invalid argument; QN403 if the tenant has no enabled quota or too many queries; QN409 for
 *            another hash without p_reset, with the query's id as detail; 40001 if the query is deleted concurrently.
 */
CREATE OR REPLACE FUNCTION queen.register_stream_query_v1(
    p_name text,
    p_source_queue text,
    p_config_hash text,
    p_sink_queue text DEFAULT NULL,
    p_reset boolean DEFAULT false,
    p_state_idle_seconds integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.stream_registration_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_out queen.stream_registration_row;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(a.value, a.field),
        CASE WHEN a.value = '' THEN queen._raise('QN400', a.field || ' must not be empty', a.field) END
    FROM (VALUES (p_name, 'name'), (p_source_queue, 'source_queue'), (p_config_hash, 'config_hash')) a (value, field);
    PERFORM queen._check_name(coalesce(p_sink_queue, ''), 'sink_queue');
    IF (SELECT NOT q.ordered FROM queen.queues q
        WHERE q.tenant_id = v_tenant AND q.name = p_source_queue COLLATE "C" AND q.deleted_at IS NULL) THEN
        PERFORM queen._raise('QN400', 'source_queue is unordered, and a stream query needs the order', 'source_queue');
    END IF;

    INSERT INTO queen_streams.queries (tenant_id, name, source_queue, config_hash)
    VALUES (v_tenant, p_name, p_source_queue, p_config_hash)
    ON CONFLICT (tenant_id, name) DO NOTHING;
    r_out.fresh := FOUND;
    IF r_out.fresh THEN
        PERFORM queen._check_stream_quota(v_tenant);
    END IF;

    SELECT q.id, q.config_hash <> p_config_hash INTO r_out.query_id, r_out.reset
    FROM queen_streams.queries q
    WHERE q.tenant_id = v_tenant AND q.name = p_name
    FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        PERFORM queen._raise('40001', 'the query was deleted concurrently; retry the call');
    ELSIF r_out.reset AND p_reset IS NOT TRUE THEN
        PERFORM queen._raise('QN409', 'config_hash mismatch: register with reset to delete the state of the query, '
            'or use another name', r_out.query_id::text);
    ELSIF r_out.reset THEN
        PERFORM FROM queen_streams.queries q WHERE q.id = r_out.query_id FOR UPDATE;
        -- The condition on indexed_at is always true, and selects the index by query.
        DELETE FROM queen_streams.state s WHERE s.query_id = r_out.query_id AND s.indexed_at > '-infinity';
    END IF;
    UPDATE queen_streams.queries q
    SET source_queue = p_source_queue, sink_queue = nullif(p_sink_queue, ''), config_hash = p_config_hash,
        updated_at = clock_timestamp()
    WHERE q.id = r_out.query_id;
    IF p_state_idle_seconds IS NOT NULL THEN
        PERFORM queen.set_stream_expiry_v1(p_name, p_state_idle_seconds, v_tenant);
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.register_stream_query_v1(text, text, text, text, boolean, integer, uuid) IS
'Registers a stream query and returns its id. If the name has another p_config_hash, the call fails unless p_reset is '
'true, which deletes the query''s state. A NULL p_state_idle_seconds keeps the current setting.';

/*
 * Checks the quota after a query was inserted. The default tenant has no limit.
 *
 * Locks:     the quota row, so that concurrent registrations count each other.
 * Raises:    QN403 if the tenant has no enabled quota row or too many queries.
 */
CREATE OR REPLACE FUNCTION queen._check_stream_quota(p_tenant_id uuid) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_max integer;
BEGIN
    IF p_tenant_id = '00000000-0000-0000-0000-000000000001' THEN
        RETURN;
    END IF;
    SELECT t.max_queries INTO v_max FROM queen_streams.quota t WHERE t.tenant_id = p_tenant_id AND t.enabled FOR UPDATE;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN403', 'streams are not enabled for this tenant in queen_streams.quota');
    ELSIF (SELECT count(*) FROM queen_streams.queries q WHERE q.tenant_id = p_tenant_id) > v_max THEN
        PERFORM queen._raise('QN403', format('the tenant has reached its limit of %s stream queries', v_max));
    END IF;
END $$;
