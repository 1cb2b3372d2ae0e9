/*
 * Schedules one message in the caller's transaction. The timer key defaults to a random UUID, and the transaction id to
 * the message id.
 *
 * Locks:     the timer, and on a task first the job's keys (see _store_jobs); waits at most 5 s, or the caller's
 *            lock_timeout if that is shorter.
 * Isolation: any; above READ COMMITTED, a concurrent change of the timer causes 40001.
 * Raises:    QN400; QN409 for an encrypted queue; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.schedule_v2(
    p_queue text,
    p_payload json,
    p_deliver_at timestamptz,
    p_timer_key text DEFAULT NULL,
    p_partition text DEFAULT 'Default',
    p_transaction_id text DEFAULT NULL,
    p_headers jsonb DEFAULT NULL,
    p_message_key text DEFAULT NULL
) RETURNS SETOF queen.timer_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_timer queen.log_timers;
BEGIN
    r_timer.tenant_id := queen._current_tenant();
    IF queen._is_encrypted(r_timer.tenant_id, p_queue) THEN
        PERFORM queen._raise('QN409', 'the queue is encrypted: schedule its messages over HTTP');
    END IF;
    r_timer.queue := p_queue;
    r_timer.timer_key := coalesce(p_timer_key, gen_random_uuid()::text);
    r_timer.partition := p_partition;
    r_timer.transaction_id := p_transaction_id;
    r_timer.payload := p_payload::text;
    r_timer.headers := queen._headers_text(queen._with_message_key(p_headers, p_message_key));
    r_timer.deliver_at := p_deliver_at;
    RETURN NEXT queen._accept_timer(r_timer, nextval('queen.log_timers_id_seq'), p_in_transaction => true, p_sealed => false);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.schedule_v2(text, json, timestamptz, text, text, text, jsonb, text) IS
'Schedules a message to be pushed at p_deliver_at, replacing any timer of the queue with the same key. The timer '
'commits or rolls back with your transaction. Returns the ids that the message will have. '
'p_headers is an object of strings. '
'p_message_key is the key of the message, as p_key is in a push. '
'On a task, the timer is a delayed job with the task''s rules; if it repeats another job, its status is duplicate.';
