/*
 * Marks a queue as deleted and frees its name. Its messages are no longer listed, delivered, acknowledged or counted;
 * log_reclaim_step_v1 removes the rows later. A push that has already resolved the queue may still write to it and
 * counts as preceding the delete.
 *
 * Locks:     the queue row FOR NO KEY UPDATE; waits for a configuration change, but not for a push, pop or ack.
 *            Then as _end_feed.
 * Isolation: READ COMMITTED only.
 * Bounds:    one row of queues, and the queue's groups.
 * Raises:    QN409 if the queue is the target of a feed; 55P03 if the row stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.delete_queue_v1(
    p_queue text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_queue queen.queues;
BEGIN
    PERFORM queen._require_read_committed();
    UPDATE queen.queues q SET deleted_at = clock_timestamp()
    WHERE q.tenant_id = v_tenant AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
    RETURNING * INTO r_queue;
    PERFORM queen._end_feed(r_queue), queen._remember_subscriptions(r_queue), queen._expire_definition(r_queue);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    IF r_queue.id IS NULL THEN
        RETURN json_build_object(
            'deleted', false,
            'queue', p_queue,
            'existed', false,
            'message', 'Queue not found, nothing was deleted');
    END IF;
    RETURN json_build_object('deleted', true, 'queue', p_queue, 'existed', true);
END $$;
COMMENT ON FUNCTION queen.delete_queue_v1(text, uuid) IS
'Deletes a queue with its messages, cursors and dead letters. The name can be reused immediately; maintenance '
'reclaims the space later. If the queue does not exist, the result has deleted set to false.';
