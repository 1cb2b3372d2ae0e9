-- Pushes messages to one queue in the caller's transaction. p_partitions has one element per payload, or one for all;
-- NULL means Default. Each partition keeps the input order. Locks, isolation and errors are those of push_v1.
CREATE OR REPLACE FUNCTION queen.push_many_v1(
    p_queue text,
    p_payloads json[],
    p_partitions text[] DEFAULT NULL,
    p_transaction_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN QUERY SELECT * FROM queen._push_many(p_queue, p_payloads, p_partitions, p_transaction_ids, p_keys, p_headers => NULL);
END $$;
COMMENT ON FUNCTION queen.push_many_v1(text, json[], text[], text[], text[]) IS
'Like push_many_v2, without headers.';
