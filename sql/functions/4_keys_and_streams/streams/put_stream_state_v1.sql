-- Writes one key in the caller's transaction. Locks, isolation and errors are those of _lock_stream_state,
-- _check_stream_state and _write_stream_state.
CREATE OR REPLACE FUNCTION queen.put_stream_state_v1(
    p_query_id uuid,
    p_partition_id uuid,
    p_key text,
    p_value json,
    p_if_updated_at timestamptz DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    PERFORM queen._lock_stream_state(queen._current_tenant(), p_query_id, p_partition_id);
    PERFORM queen._check_stream_state(p_query_id, p_partition_id, ARRAY[p_key], ARRAY[p_if_updated_at]);
    PERFORM queen._write_stream_state(p_query_id, p_partition_id, ARRAY[p_key], ARRAY[p_value], p_windows => NULL,
        p_now => clock_timestamp());
    PERFORM set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.put_stream_state_v1(uuid, uuid, text, json, timestamptz) IS
'Stores one key of a stream query''s state, or deletes it if p_value is NULL. The change commits with the pops, pushes '
'and acks of your transaction. With p_if_updated_at, it raises QN409 unless the key still has that updated_at; '
'-infinity requires the key to be absent. If the query reads an encrypted queue, only a server can store a value.';
