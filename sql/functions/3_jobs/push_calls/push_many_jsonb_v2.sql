-- Calls push_many_v2 with jsonb payloads.
CREATE OR REPLACE FUNCTION queen.push_many_jsonb_v2(
    p_queue text,
    p_payloads jsonb[],
    p_partitions text[] DEFAULT NULL,
    p_transaction_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_headers jsonb[] DEFAULT NULL
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN QUERY SELECT * FROM queen.push_many_v2(p_queue, queen._print_payloads(p_payloads), p_partitions,
        p_transaction_ids, p_keys, p_headers);
END $$;
COMMENT ON FUNCTION queen.push_many_jsonb_v2(text, jsonb[], text[], text[], text[], jsonb[]) IS
'Like push_many_v2, for jsonb payloads.';
