-- Returns a cursor without its lease.
CREATE OR REPLACE FUNCTION queen._without_lease(r queen.log_consumers) RETURNS queen.log_consumers
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r.batch_end := NULL;
    r.worker_id := NULL;
    r.lease_expires_at := NULL;
    r.stalled_since := NULL;
    RETURN r;
END $$;

-- Returns a cursor that has passed an offset, without the lease, back-off and failures of the messages up to it. In a
-- conflating group they can belong to a later message, which keeps them.
CREATE OR REPLACE FUNCTION queen._after_offset(r queen.log_consumers, p_offset bigint) RETURNS queen.log_consumers
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r.committed := p_offset;
    IF r.lease_conflated AND r.attempt_offset IS NOT NULL
       AND p_offset < greatest(r.attempt_end, CASE WHEN r.last_error IS NOT NULL THEN r.last_error_offset END) THEN
        r.attempt_offset := p_offset + 1;
        RETURN queen._without_lease(r);
    ELSIF r.worker_id IS NULL THEN
        -- The batch has ended at a failure, so its later messages were not started. After an expiry they may have been.
        r.attempt_offset := NULL;
        r.attempt_count := 0;
    END IF;
    r.retry_at := NULL;
    r.batch_retry_count := 0;
    r.last_error := NULL;
    r.last_stack := NULL;
    RETURN queen._without_lease(r);
END $$;

-- Ends the lease of a locked cursor without moving it.
CREATE OR REPLACE FUNCTION queen._release_cursor(r queen.log_consumers) RETURNS void
LANGUAGE sql VOLATILE AS $$
    SELECT queen._store_cursor(queen._without_lease(r))
$$;
