-- Works like ack_v1 for the statuses failed and retry, with a delay before redelivery.
CREATE OR REPLACE FUNCTION queen.nack_v1(
    p_partition_id uuid,
    p_transaction_ids text[],
    p_lease_id text DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_status text DEFAULT 'failed',
    p_error text DEFAULT NULL,
    p_retry_after_ms integer DEFAULT NULL
) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_counts integer[] := ARRAY[coalesce(cardinality(p_transaction_ids), 0)];
BEGIN
    IF (lower(p_status COLLATE "C") IN ('failed', 'retry')) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_status must be failed or retry', 'p_status');
    ELSIF p_retry_after_ms < 0 THEN
        PERFORM queen._raise('QN400', 'p_retry_after_ms must not be negative', 'p_retry_after_ms');
    END IF;
    RETURN QUERY SELECT * FROM queen.log_ack_v2(ARRAY[p_partition_id], ARRAY[coalesce(p_group, '__QUEUE_MODE__')],
        ARRAY[p_lease_id], v_counts, p_transaction_ids, array_fill(p_status, v_counts),
        queen._shared_error(p_error, v_counts[1]), p_retry_after_ms => array_fill(p_retry_after_ms, v_counts));
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.nack_v1(uuid, text[], text, text, text, text, integer) IS
'Returns delivered messages for another attempt, as failed (counts against retryLimit) or retry (does not count). The '
'group receives nothing from the partition for p_retry_after_ms, which overrides the queue''s retryBackoffMs.';
REVOKE ALL ON FUNCTION queen.nack_v1(uuid, text[], text, text, text, text, integer) FROM PUBLIC;
