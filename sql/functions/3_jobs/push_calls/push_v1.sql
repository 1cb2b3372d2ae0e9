/*
 * Pushes one message in the caller's transaction.
 *
 * Locks:     a missing queue or partition, the partition's row, then the id of a job; first its unique key if its task has one. Waits
 *            at most 5 s, or the caller's lock_timeout if that is shorter.
 * Isolation: any; above READ COMMITTED, a concurrent push causes 40001.
 * Raises:    QN400; QN409 for an encrypted queue; 40001 and 55P03, after which the transaction can be retried.
 */
CREATE OR REPLACE FUNCTION queen.push_v1(
    p_queue text,
    p_payload json,
    p_partition text DEFAULT 'Default',
    p_transaction_id text DEFAULT NULL,
    p_key text DEFAULT NULL
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN NEXT queen._push_one(p_queue, p_payload, p_partition, p_transaction_id, p_key, p_headers => NULL);
END $$;
COMMENT ON FUNCTION queen.push_v1(text, json, text, text, text) IS
'Like push_v2, without headers.';
