/*
 * Moves the cursors of a feed back before messages that it has popped in this transaction and not copied. They must be
 * the last ones popped from their partitions. With p_error, the first message counts as delivered once more, which
 * makes its partition show as stuck at the fifth attempt, and is tried again after a delay that doubles up to 30 s.
 *
 * A feed copies one queue to another, r_target, and reads the source as a consumer group.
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
    r_popped record;
    r_cursor queen.log_consumers;
BEGIN
    FOR r_popped IN SELECT m.partition_id, min(m.at) AS at, count(*) AS messages FROM unnest(p_messages) m GROUP BY 1 LOOP
        r_cursor := queen._lock_cursor(r_popped.partition_id, queen._feed_group(r_target.name));
        r_cursor.committed := r_popped.at - 1;
        r_cursor.total_consumed := r_cursor.total_consumed - r_popped.messages;
        -- The delay starts at 0.1 s. Nine doublings exceed the 30 s.
        r_cursor.retry_at := clock_timestamp() + CASE WHEN p_error IS NOT NULL AND r_cursor.attempt_offset = r_popped.at
            THEN least(0.1 * 2 ^ least(r_cursor.attempt_count, 9), 30) ELSE 0.1 END * interval '1 second';
        IF p_error IS NOT NULL THEN
            r_cursor.attempt_count := CASE WHEN r_cursor.attempt_offset = r_popped.at THEN r_cursor.attempt_count + 1 ELSE 1 END;
            r_cursor.attempt_offset := r_popped.at;
            r_cursor.attempt_end := r_popped.at;
            r_cursor.last_error := p_error;
            r_cursor.last_error_offset := r_popped.at;
            r_cursor.last_error_at := clock_timestamp();
        END IF;
        PERFORM queen._store_cursor(r_cursor);
    END LOOP;
END $$;
