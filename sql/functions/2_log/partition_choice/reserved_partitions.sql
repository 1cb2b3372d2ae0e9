/*
 * A job that has no id still needs one over HTTP and as a timer, so that a repeated request stores it once. That id must
 * always select the same partition, but not one that an application's transaction holds.
 * An unordered queue therefore reserves Default-1996 to Default-1999 for generated ids.
 *
 * Such an id is recognized by its text, so it takes the same way through the servers and spools of every release. It is a
 * UUID of version 8 that begins with the time, as one of version 7 does. Its variant digit, 8 to b, selects the partition.
 * It ends in the first three hexadecimal digits of the SHA-256 of its queue's name, so it is an ordinary id if a handler
 * gives it to a job of another task. Stored data and the client libraries depend on this form.
 */

CREATE OR REPLACE FUNCTION queen._queue_digits(p_queue text) RETURNS text
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT left(encode(sha256(convert_to(p_queue, 'UTF8')), 'hex'), 3)
$$;

-- Reports whether an id has the form of a generated one, for whichever queue. The function is inlined.
CREATE OR REPLACE FUNCTION queen._looks_generated(p_id text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_id COLLATE "C" LIKE '0_______-____-8___-____-____________'
$$;

-- Returns a generated id for a job of a queue.
CREATE OR REPLACE FUNCTION queen._new_job_id(p_queue text) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- With volatile arguments, the functions would not be inlined, but planned in every transaction.
    v_now timestamptz := clock_timestamp();
    v_sequence bigint := nextval('queen.log_timers_id_seq');
BEGIN
    -- Take a UUIDv7 without its last three digits, and replace its version, the 15th character, by 8.
    RETURN overlay(left(queen._id_base(v_now, v_sequence)::text, 33) PLACING '8' FROM 15) || queen._queue_digits(p_queue);
END $$;

-- Returns the number of the reserved partition that an id selects in an unordered queue, or NULL if it was not generated for it.
CREATE OR REPLACE FUNCTION queen._reserved_number(p_queue text, p_id text) RETURNS integer
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    -- An id whose time is before reserved_ids_from may belong to a request from before the upgrade that added these partitions. It
    -- must reach the partition of its first attempt, so it does not count.
    -- The 20th character is the variant: 8 gives 1996, and b gives 1999.
    RETURN CASE WHEN p_id COLLATE "C" LIKE '0_______-____-8___-____-_________' || queen._queue_digits(p_queue)
        AND (replace(p_id COLLATE "C", '-', '') < lpad(to_hex(pg_sequence_last_value('queen.reserved_ids_from')), 12, '0')) IS NOT TRUE
        THEN queen._first_reserved() - 1 + nullif(strpos('89ab', substr(p_id COLLATE "C", 20, 1)), 0) END;
END $$;
