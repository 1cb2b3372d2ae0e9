-- A message that a server has leased and cannot decrypt is withheld: it is given back before any worker sees it, and waits for a
-- server with the key. That counts no attempt, and has no limit in time.

-- Returns the last error of a withheld job.
CREATE OR REPLACE FUNCTION queen._withheld_error() RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 'the payload cannot be decrypted, because a worker''s server lacks its encryption key'
$$;

-- Returns the milliseconds for which a job waits that has been withheld since p_since, or for the first time if that is NULL.
-- They start low, because another server may have the key, and grow so that a backlog of such jobs does not keep the database busy.
CREATE OR REPLACE FUNCTION queen._withheld_delay_ms(p_since timestamptz) RETURNS integer
LANGUAGE sql VOLATILE AS $$
    -- A quarter of the time so far, between 0.5 and 60 seconds, less a jitter of up to 25%.
    SELECT ceil(1000 * least(greatest(date_part('epoch', clock_timestamp() - p_since) / 4, 0.5), 60) * (1 - random() / 4))::integer
$$;

/*
 * Records why a leased message is about to be given back, and returns its delay in milliseconds.
 *
 * Locks:     the caller holds the cursor. Then the open message.
 */
CREATE OR REPLACE FUNCTION queen._note_withheld(p_partition_id uuid, p_group text, p_offset bigint, p_lease_id text) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_error text := queen._withheld_error();
    v_since timestamptz;
BEGIN
    IF queen._is_open_lease(p_lease_id) THEN
        UPDATE queen.log_open_messages m
        SET last_error = v_error, last_error_at = CASE WHEN m.last_error = v_error THEN m.last_error_at ELSE clock_timestamp() END
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = p_offset
          AND m.lease_id = p_lease_id COLLATE "C"
        RETURNING m.last_error_at INTO v_since;
    ELSE
        UPDATE queen.log_consumers c
        SET last_error = v_error, last_error_offset = p_offset,
            last_error_at = CASE WHEN c.last_error = v_error AND c.last_error_offset = p_offset THEN c.last_error_at
                ELSE clock_timestamp() END
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.worker_id = p_lease_id COLLATE "C"
        RETURNING c.last_error_at INTO v_since;
    END IF;
    RETURN queen._withheld_delay_ms(v_since);
END $$;

/*
 * Makes an ordered lease end at p_last_offset, and returns the tokens of the messages after it.
 *
 * Locks:     the caller holds the cursor.
 */
CREATE OR REPLACE FUNCTION queen._shorten_lease(r_cursor queen.log_consumers, p_queue_id uuid, p_lease_id text, p_last_offset bigint)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF (r_cursor.worker_id = p_lease_id COLLATE "C" AND p_last_offset > r_cursor.committed
        AND p_last_offset < r_cursor.batch_end) IS NOT TRUE THEN
        RETURN;
    ELSIF r_cursor.token_position IS NOT NULL THEN
        PERFORM queen._refund_waiting(r_cursor, p_queue_id, count(*)::integer)
        FROM queen._message_offsets(r_cursor.partition_id, r_cursor.consumer_group, p_last_offset + 1, r_cursor.batch_end - p_last_offset) m
        WHERE m.at <= r_cursor.batch_end;
    END IF;
    UPDATE queen.log_consumers x SET batch_end = p_last_offset, attempt_end = p_last_offset
    WHERE x.partition_id = r_cursor.partition_id AND x.consumer_group = r_cursor.consumer_group;
END $$;
