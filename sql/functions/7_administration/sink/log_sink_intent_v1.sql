/*
 * Records the window that log_sink_plan_v1 last proposed as the queue's intent. From then on its bounds, encoding and
 * keys are fixed, whichever server finishes it.
 *
 * Locks:     the pointer's row, the task's row and the row of sink_queues; then the intent's row.
 * Raises:    40001 if no window is proposed, or the caller has lost the task or the pointer has changed; QN400 for a
 *            null argument; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_sink_intent_v1(
    p_sink text,
    p_queue text,
    p_fence bigint,
    p_version bigint,
    p_format text,
    p_compression text,
    p_key text,
    p_manifest text
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_sink queen.sink_queues := queen._lock_sink(p_sink, p_queue, p_fence, p_version);
BEGIN
    IF num_nulls(p_format, p_compression, p_key, p_manifest) > 0 THEN
        PERFORM queen._raise('QN400', 'p_format, p_compression, p_key and p_manifest must not be null');
    ELSIF r_sink.planned_end IS NULL THEN
        PERFORM queen._raise('40001', 'no window is proposed; call log_sink_plan_v1');
    END IF;
    PERFORM queen._put_sink_value(p_sink, p_queue, 'intent', jsonb_build_object(
        'k', r_sink.windows + 1, 'tStart', queen._utc(r_sink.archived_until), 'tEnd', queen._utc(r_sink.planned_end),
        'format', p_format, 'compression', p_compression, 'key', p_key, 'manifest', p_manifest));
    UPDATE queen.sink_queues a SET planned_end = NULL, has_intent = true WHERE a.queue = p_queue AND a.sink = p_sink;
END $$;
COMMENT ON FUNCTION queen.log_sink_intent_v1(text, text, bigint, bigint, text, text, text, text) IS
'Records the proposed window as a sink''s intent, with the keys of its object and manifest.';
