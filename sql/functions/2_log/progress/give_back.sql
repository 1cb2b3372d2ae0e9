/*
 * Moves the cursors of a feed back before messages that it has popped in this transaction and not copied. They must be
 * the last ones popped from their partitions. With p_error, the first message counts as delivered once more, which
 * makes its partition show as stuck at the fifth attempt, and is tried again after a delay that doubles up to 30 s.
 *
 * Locks:     the caller holds the cursors.
 */
CREATE OR REPLACE FUNCTION queen._give_back(
    r_target queen.queues,
    p_messages queen._feed_message[],
    p_error text DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
    c queen.log_consumers;
BEGIN
    FOR r IN SELECT m.partition_id, min(m.at) AS at, count(*) AS messages FROM unnest(p_messages) m GROUP BY 1 LOOP
        c := queen._lock_cursor(r.partition_id, queen._feed_group(r_target.name));
        c.committed := r.at - 1;
        c.total_consumed := c.total_consumed - r.messages;
        c.retry_at := clock_timestamp() + CASE WHEN p_error IS NOT NULL AND c.attempt_offset = r.at
            THEN least(0.1 * 2 ^ least(c.attempt_count, 9), 30) ELSE 0.1 END * interval '1 second';
        IF p_error IS NOT NULL THEN
            c.attempt_count := CASE WHEN c.attempt_offset = r.at THEN c.attempt_count + 1 ELSE 1 END;
            c.attempt_offset := r.at;
            c.attempt_end := r.at;
            c.last_error := p_error;
            c.last_error_offset := r.at;
            c.last_error_at := clock_timestamp();
        END IF;
        PERFORM queen._store_cursor(c);
    END LOOP;
END $$;
