-- Returns a cursor without its lease.
CREATE OR REPLACE FUNCTION queen._without_lease(r_cursor queen.log_consumers) RETURNS queen.log_consumers
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r_cursor.batch_end := NULL;
    r_cursor.worker_id := NULL;
    r_cursor.lease_expires_at := NULL;
    r_cursor.stalled_since := NULL;
    RETURN r_cursor;
END $$;

-- Returns a cursor that has passed an offset, without the lease, back-off and failures of the messages up to it. In a
-- conflating group they can belong to a later message, which keeps them.
CREATE OR REPLACE FUNCTION queen._after_offset(r_cursor queen.log_consumers, p_offset bigint) RETURNS queen.log_consumers
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r_cursor.committed := p_offset;
    IF r_cursor.lease_conflated AND r_cursor.attempt_offset IS NOT NULL
       AND p_offset < greatest(r_cursor.attempt_end, CASE WHEN r_cursor.last_error IS NOT NULL THEN r_cursor.last_error_offset END) THEN
        r_cursor.attempt_offset := p_offset + 1;
        RETURN queen._without_lease(r_cursor);
    ELSIF r_cursor.worker_id IS NULL THEN
        -- The batch has ended at a failure, so its later messages were not started. After an expiry they may have been.
        r_cursor.attempt_offset := NULL;
        r_cursor.attempt_count := 0;
    END IF;
    r_cursor.retry_at := NULL;
    r_cursor.batch_retry_count := 0;
    r_cursor.last_error := NULL;
    r_cursor.last_stack := NULL;
    RETURN queen._without_lease(r_cursor);
END $$;

-- Ends the lease of a locked cursor without moving it.
CREATE OR REPLACE FUNCTION queen._release_cursor(r_cursor queen.log_consumers) RETURNS void
LANGUAGE sql VOLATILE AS $$
    SELECT queen._store_cursor(queen._without_lease(r_cursor))
$$;
