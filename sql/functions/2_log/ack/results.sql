-- These functions build result rows from named arguments. They are inlined, so they cost no more than ROW.
CREATE OR REPLACE FUNCTION queen._ack_result(
    p_item integer,
    p_error text DEFAULT NULL,
    p_lease_released boolean DEFAULT false,
    p_noop boolean DEFAULT false,
    p_conflated bigint DEFAULT NULL,
    p_dlq boolean DEFAULT false
) RETURNS queen.ack_row
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT ROW(p_item, p_error IS NULL, p_error, p_lease_released, p_dlq, p_noop, p_conflated)::queen.ack_row
$$;

-- p_completed is the number of completed messages, and p_conflated that of the messages which they have replaced.
CREATE OR REPLACE FUNCTION queen._completion_result(
    p_item integer,
    p_error text DEFAULT NULL,
    p_lease_released boolean DEFAULT false,
    p_noop boolean DEFAULT false,
    p_completed bigint DEFAULT 0,
    p_conflated bigint DEFAULT NULL
) RETURNS queen.completion_row
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT ROW(p_item, p_error, p_lease_released, p_noop, p_completed, p_conflated)::queen.completion_row
$$;

-- Returns the result of an ack in SQL. Without its row, an open message may have been completed by another consumer, so
-- the ack must fail, or a caller that has lost its lease would commit its work a second time.
CREATE OR REPLACE FUNCTION queen._refuse_repeat(r_result queen.ack_row, p_lease_id text) RETURNS queen.ack_row
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN r_result.noop AND queen._is_open_lease(p_lease_id)
        THEN queen._ack_result(r_result.item, 'invalid or expired lease') ELSE r_result END
$$;
