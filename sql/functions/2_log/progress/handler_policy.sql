-- A queue's defaults are those of Queen MQ: three immediate retries, and no limit on crashes. With them, a short outage of a
-- handler's service would let later events overtake earlier ones. A group in which a handler of events runs therefore has the
-- values of _job_defaults for the options that nobody has set. On the queue of a task, the task has set both limits.

/*
 * Records that a handler of events runs in a group. If the row is locked, a later pop does so.
 *
 * Locks:     the group's subscription, FOR NO KEY UPDATE SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._note_handler(p_queue_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_subscription queen.consumer_groups_metadata := queen._stored_subscription(p_queue_id, p_group);
BEGIN
    IF NOT r_subscription.has_handler THEN
        UPDATE queen.consumer_groups_metadata m SET has_handler = true
        WHERE m.id = (SELECT x.id FROM queen.consumer_groups_metadata x WHERE x.id = r_subscription.id FOR NO KEY UPDATE SKIP LOCKED);
    END IF;
END $$;

-- Returns maxDeliveries for a handler. Without dead letters, a limit would delete messages. The function is inlined.
CREATE OR REPLACE FUNCTION queen._handler_deliveries(r_queue queen.queues) RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN r_queue.max_deliveries > 0 OR r_queue.records_completions OR 'maxDeliveries' = ANY (r_queue.set_options)
        OR NOT queen._keeps_dead_letters(r_queue) THEN r_queue.max_deliveries ELSE 3 END
$$;

-- Returns a queue with the retry options that apply to one of its groups. p_has_delay means that an ack has the handler's own
-- back-off, which replaces the default one.
--
-- A handler of events is a consumer in a client library that reads a log instead of running a task. An option counts as set if it is in
-- set_options or differs from the queue's default: 3 retries, and a longest delay of 60,000 ms. For the others, the handler gets 12
-- retries, a back-off from 5 seconds to an hour, and 3 deliveries.
CREATE OR REPLACE FUNCTION queen._group_policy(r_queue queen.queues, p_group text, p_has_delay boolean DEFAULT false)
RETURNS queen.queues
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_has_limit boolean;
BEGIN
    IF r_queue.records_completions AND (p_has_delay OR r_queue.retry_backoff_ms > 0) THEN
        RETURN r_queue;
    ELSIF (queen._stored_subscription(r_queue.id, p_group)).has_handler IS NOT TRUE THEN
        RETURN r_queue;
    END IF;
    -- Release 5 and earlier did not record set_options, so the values count too.
    v_has_limit := (r_queue.records_completions OR r_queue.retry_limit <> 3 OR 'retryLimit' = ANY (r_queue.set_options)) IS TRUE;
    IF r_queue.retry_backoff_ms = 0 AND p_has_delay IS NOT TRUE THEN
        r_queue.retry_backoff_ms := 5000;
        -- A queue's own limit was chosen for its own longest delay.
        IF (v_has_limit OR r_queue.retry_backoff_max_ms <> 60000 OR 'retryBackoffMaxMs' = ANY (r_queue.set_options)) IS NOT TRUE THEN
            r_queue.retry_backoff_max_ms := 3600000;
        ELSIF r_queue.retry_backoff_max_ms BETWEEN 1 AND 5000 THEN
            r_queue.retry_backoff_ms := r_queue.retry_backoff_max_ms;
        END IF;
    END IF;
    r_queue.retry_limit := CASE WHEN v_has_limit THEN r_queue.retry_limit ELSE 12 END;
    r_queue.max_deliveries := queen._handler_deliveries(r_queue);
    RETURN r_queue;
END $$;
