-- Returns whether a cursor's next message has been delivered at least five times, which is one more than the default
-- retryLimit allows for failures. p_done is the last offset that was consumed or deleted.
CREATE OR REPLACE FUNCTION queen._is_stuck(
    p_attempt_count integer,
    p_attempt_offset bigint,
    p_done bigint
) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT p_attempt_count >= 5 AND p_attempt_offset > p_done
$$;
REVOKE ALL ON FUNCTION queen._is_stuck(integer, bigint, bigint) FROM PUBLIC;
