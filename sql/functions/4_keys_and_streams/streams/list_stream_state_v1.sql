/*
 * Builds the response of GET /streams/v1/queries/{name}/partitions/{partitionId}/state. A page is named by its first
 * key, because the empty key is valid and so "after the empty key" could not be told from "at the beginning".
 *
 * Bounds:    p_limit keys; stops after 4 MiB of values.
 * Raises:    QN400 for an invalid limit; QN404 unless the tenant has the query and the partition.
 */
CREATE OR REPLACE FUNCTION queen.list_stream_state_v1(
    p_name text,
    p_partition_id uuid,
    p_start text DEFAULT NULL,
    p_limit integer DEFAULT 100,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET TimeZone = 'UTC' AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_query uuid := (SELECT q.id FROM queen_streams.queries q WHERE q.tenant_id = v_tenant AND q.name = p_name);
    v_queue text;
    v_rows json[] := '{}';
    v_bytes bigint := 0;
    v_next text;
    r_entry record;
BEGIN
    IF (p_limit BETWEEN 1 AND 1000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'limit must be from 1 to 1000', 'limit');
    ELSIF v_query IS NULL THEN
        PERFORM queen._raise('QN404', 'query not found');
    END IF;
    v_queue := queen._stream_source(v_tenant, p_partition_id);
    -- A loop, so that values beyond the size limit are not read.
    FOR r_entry IN
        SELECT s.key, s.value, s.updated_at FROM queen_streams.state s
        WHERE s.partition_id = p_partition_id AND s.query_id = v_query AND s.key >= coalesce(p_start, '')
        ORDER BY s.key
    LOOP
        IF cardinality(v_rows) = p_limit OR v_bytes > 4194304 THEN
            v_next := r_entry.key;
            EXIT;
        END IF;
        v_rows := v_rows || json_build_object('key', r_entry.key, 'value', r_entry.value, 'updated_at', r_entry.updated_at);
        v_bytes := v_bytes + octet_length(r_entry.value::text);
    END LOOP;
    RETURN json_build_object(
        'queue', v_queue,
        'partition', (SELECT p.name FROM queen.log_partitions p WHERE p.id = p_partition_id),
        'rows', v_rows,
        'nextStart', v_next);
END $$;
COMMENT ON FUNCTION queen.list_stream_state_v1(text, uuid, text, integer, uuid) IS
'Returns a page of a stream query''s state in one partition, in byte order of the keys from p_start on. Pass the '
'result''s nextStart as p_start to continue.';
