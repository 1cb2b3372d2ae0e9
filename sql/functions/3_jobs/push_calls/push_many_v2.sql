-- Works like push_many_v1, with headers.
CREATE OR REPLACE FUNCTION queen.push_many_v2(
    p_queue text,
    p_payloads json[],
    p_partitions text[] DEFAULT NULL,
    p_transaction_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_headers jsonb[] DEFAULT NULL
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN QUERY SELECT * FROM queen._push_many(p_queue, p_payloads, p_partitions, p_transaction_ids, p_keys,
        p_headers);
END $$;
COMMENT ON FUNCTION queen.push_many_v2(text, json[], text[], text[], text[], jsonb[]) IS
'Pushes messages to one queue, which commit or roll back with your transaction. Returns one row per message, in input '
'order. '
'p_headers has an object of strings or NULL for each payload.';
