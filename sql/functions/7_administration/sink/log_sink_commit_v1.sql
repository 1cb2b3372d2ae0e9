/*
 * Moves the pointer to the end of window p_k and removes its intent and listed losses. Does nothing if the window is
 * already committed.
 *
 * Locks:     the pointer's row, the task's row and the row of sink_queues; then the intent's row and the losses.
 * Raises:    40001 if window p_k has no intent, or the caller has lost the task or the pointer has changed; QN409 if
 *            the pointer or intent is unreadable; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_sink_commit_v1(
    p_sink text,
    p_queue text,
    p_fence bigint,
    p_version bigint,
    p_k bigint,
    p_records bigint,
    p_bytes bigint
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_window queen.sink_window_row;
    v_intent_key text := queen._sink_key(p_sink, p_queue, 'intent');
BEGIN
    PERFORM queen._require_whole_server();
    r_window := queen._sink_position(p_sink, p_queue);
    IF p_k < r_window.k THEN
        RETURN;
    END IF;
    PERFORM queen._lock_sink(p_sink, p_queue, p_fence, p_version);
    IF r_window.action <> 'resume' OR p_k IS DISTINCT FROM r_window.k THEN
        PERFORM queen._raise('40001', format('window %s has no intent', p_k));
    END IF;
    PERFORM queen._put_sink_value(p_sink, p_queue, 'committed', jsonb_build_object(
        'k', p_k, 'tEnd', queen._utc(r_window.t_end), 'manifest', r_window.manifest, 'records', p_records,
        'bytes', p_bytes, 'committedAtMs', floor(extract(epoch FROM clock_timestamp()) * 1000)));
    DELETE FROM queen.kv k
    WHERE k.tenant_id = queen._sink_tenant() AND k.namespace = 'queen-s3' AND k.key = v_intent_key;
    WITH listed AS (
        DELETE FROM queen.sink_losses l WHERE l.queue = p_queue AND l.sink = p_sink AND l.listed RETURNING l.records
    )
    UPDATE queen.sink_queues a
    SET archived_until = r_window.t_end, windows = p_k, has_intent = false, losses_listed = false,
        records = a.records + p_records, bytes = a.bytes + p_bytes, last_commit_at = clock_timestamp(),
        records_lost = a.records_lost + (SELECT coalesce(sum(l.records), 0) FROM listed l)
    WHERE a.queue = p_queue AND a.sink = p_sink;
END $$;
COMMENT ON FUNCTION queen.log_sink_commit_v1(text, text, bigint, bigint, bigint, bigint, bigint) IS
'Commits a sink''s window after its object and manifest are stored. Repeating the call is harmless.';
