/*
 * Returns the losses for the manifest of the open window. Call it after the object is stored, so that the list covers
 * every message that the object lacks. Later calls for the window return the same list.
 *
 * Locks:     the pointer's row, the task's row and the row of sink_queues; then the losses.
 * Bounds:    one row per partition.
 * Raises:    QN503 while a deleted queue's messages are not yet recorded as lost; 40001 if the caller has lost the task
 *            or the pointer has changed; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_sink_losses_v1(
    p_sink text,
    p_queue text,
    p_fence bigint,
    p_version bigint
) RETURNS SETOF queen.sink_loss_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_sink queen.sink_queues := queen._lock_sink(p_sink, p_queue, p_fence, p_version);
BEGIN
    IF NOT r_sink.losses_listed THEN
        IF queen._sink_awaits_reclaim(p_queue, r_sink.archived_until) THEN
            PERFORM queen._raise('QN503', 'the queue was deleted; waiting for its messages to be reclaimed');
        END IF;
        UPDATE queen.sink_losses l SET listed = true WHERE l.queue = p_queue AND l.sink = p_sink;
        UPDATE queen.sink_queues a SET losses_listed = true WHERE a.queue = p_queue AND a.sink = p_sink;
    END IF;
    RETURN QUERY
    SELECT l.partition::text, l.first_offset, l.last_offset, l.first_at, l.last_at
    FROM queen.sink_losses l
    WHERE l.queue = p_queue AND l.sink = p_sink AND l.listed
    ORDER BY l.partition, l.first_at;
END $$;
COMMENT ON FUNCTION queen.log_sink_losses_v1(text, text, bigint, bigint) IS
'Returns the lost offset ranges that the manifest of a sink''s open window must list.';
