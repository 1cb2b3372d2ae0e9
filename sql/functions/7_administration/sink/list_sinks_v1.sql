-- Returns list_sink_status_v1 as the document of GET /api/v1/sinks.
CREATE OR REPLACE FUNCTION queen.list_sinks_v1(p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
    SELECT json_build_object('sinks', coalesce(json_agg(json_build_object(
        'sink', s.sink, 'queue', s.queue, 'state', s.state, 'destination', s.destination, 'owner', s.owner,
        'archivedUntil', queen._utc(s.archived_until), 'lagSeconds', s.lag_seconds, 'windows', s.windows,
        'records', s.records, 'bytes', s.bytes, 'recordsLost', s.records_lost, 'hold', s.hold,
        'lastCommitAt', queen._utc(s.last_commit_at), 'lastError', s.last_error,
        'lastErrorAt', queen._utc(s.last_error_at), 'safeTimeHeldBy', s.safe_time_held_by)), '[]'))
    FROM queen.list_sink_status_v1(p_tenant_id) s
$$;
COMMENT ON FUNCTION queen.list_sinks_v1(uuid) IS 'Returns the rows of sink_status as one JSON document.';
