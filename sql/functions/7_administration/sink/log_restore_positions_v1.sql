/*
 * Returns how many rows of each source a restore has processed for a queue of the session's tenant.
 *
 * Bounds:    one index lookup per source, and the queue's partitions up to the first with messages.
 * Raises:    QN409 if the restore has not begun and the queue has messages, unless p_append; QN400 for a bad name.
 */
CREATE OR REPLACE FUNCTION queen.log_restore_positions_v1(
    p_queue text,
    p_sources text[],
    p_append boolean DEFAULT false
) RETURNS bigint[]
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_queue_id uuid := (SELECT q.id FROM queen._named_queue(queen._current_tenant(), p_queue) q);
    v_positions bigint[];
BEGIN
    PERFORM queen._check_name(p_queue, 'queue');
    IF NOT queen._is_list(p_sources) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_sources');
    END IF;
    v_positions := ARRAY(
        SELECT coalesce((
            SELECT r.position FROM queen.sink_restores r WHERE r.queue_id = v_queue_id AND r.source = u.source), 0)
        FROM unnest(p_sources) WITH ORDINALITY u (source, n)
        ORDER BY u.n);
    IF p_append IS NOT TRUE AND 0 = ALL (v_positions) AND EXISTS (
        SELECT FROM queen.partition_head h WHERE h.queue_id = v_queue_id AND h.head_offset >= h.log_start
    ) THEN
        PERFORM queen._raise('QN409', format('queue "%s" is not empty', p_queue), 'p_append');
    END IF;
    RETURN v_positions;
END $$;
COMMENT ON FUNCTION queen.log_restore_positions_v1(text, text[], boolean) IS
'Returns the position of a restore in each of its sources. Rejects a new restore into a queue with messages, unless '
'p_append is true.';
