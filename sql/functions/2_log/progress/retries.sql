-- The rules for a message that an ack has not completed. _acknowledge applies them to a cursor, and _release_messages to
-- open messages. All functions in this file but _failures and _retry_time are inlined.

CREATE OR REPLACE FUNCTION queen._keeps_dead_letters(r_queue queen.queues) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (r_queue.dead_letter_queue OR r_queue.dlq_after_max_retries) IS NOT FALSE
$$;

-- Reports whether a message that has failed p_failures times before may fail once more and be retried.
CREATE OR REPLACE FUNCTION queen._has_retries(r_queue queen.queues, p_failures integer) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT p_failures < coalesce(r_queue.retry_limit, 3)
$$;

-- Returns how often the next message of a cursor, or an open message, has failed. Unlike its deliveries, that leaves out
-- crashes and stops. VOLATILE, so that a pop sees the failure that it has counted for an expired lease.
CREATE OR REPLACE FUNCTION queen._failures(p_partition_id uuid, p_group text, p_offset bigint) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN c.failed_offset <= c.committed THEN 0 ELSE c.batch_retry_count END
        FROM queen.log_consumers x, queen._cursor_at(x, p_offset) c
        WHERE x.partition_id = p_partition_id AND x.consumer_group = p_group);
END $$;

-- Returns the queue's delay before that retry. The jitter of up to 25% keeps messages that failed together from retrying
-- together.
--
-- The delay doubles with each failure, up to retryBackoffMaxMs. If that is 0, the limit is the largest integer.
CREATE OR REPLACE FUNCTION queen._backoff_ms(r_queue queen.queues, p_failures integer) RETURNS integer
LANGUAGE sql VOLATILE AS $$
    SELECT least(greatest(r_queue.retry_backoff_ms, 0) * 2 ^ least(p_failures, 31) * (1 + random() / 4),
        greatest(coalesce(nullif(r_queue.retry_backoff_max_ms, 0), 2147483647), r_queue.retry_backoff_ms))::integer
$$;

-- Returns how long a message waits, or NULL if it does not. The first delay that is given applies: that of the
-- ack in seconds or milliseconds, where -1 means none; the queue's back-off, where 0 does; or the consumer's default.
CREATE OR REPLACE FUNCTION queen._retry_delay(p_retry_after_seconds integer, p_retry_after_ms integer,
    p_backoff_ms integer, p_default_ms integer)
RETURNS interval
LANGUAGE sql IMMUTABLE AS $$
    SELECT interval '1 ms' * nullif(coalesce(1000::bigint * nullif(p_retry_after_seconds, -1), nullif(p_retry_after_ms, -1),
        nullif(p_backoff_ms, 0), greatest(p_default_ms, 0)), 0)
$$;

-- Returns when the message of an item of an ack is due, or NULL if it does not wait.
CREATE OR REPLACE FUNCTION queen._retry_time(r_ack queen._ack_request, p_item integer, p_backoff_ms integer) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN clock_timestamp() + queen._retry_delay(r_ack.retry_after_seconds[p_item], r_ack.retry_after_ms[p_item], p_backoff_ms,
        r_ack.default_retry_after_ms[p_item]);
END $$;

-- Returns the new last error of a message, or NULL if it keeps its own. Every later update copies the row, so it is short.
CREATE OR REPLACE FUNCTION queen._reported_error(p_status text, p_error text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT queen._clip_error(CASE p_status
        WHEN 'failed' THEN coalesce(nullif(p_error, ''), 'the consumer reported a failure without an error text')
        WHEN 'retry' THEN nullif(p_error, '') END, 1000)
$$;

-- Returns how the next delivery is to be handled. A failure shows which message is responsible, and a delay that its
-- handler has returned without a crash.
CREATE OR REPLACE FUNCTION queen._next_handling(p_handling text, p_status text, p_retry_after_ms integer) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_status = 'split' THEN 'singly'
        WHEN p_status IN ('failed', 'dlq') OR (p_retry_after_ms >= 0 AND p_handling = 'alone') THEN NULL ELSE p_handling END
$$;
