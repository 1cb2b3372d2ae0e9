-- Works like ack_v1 for messages that were not completed, with the details that ack_v1 does not take.
CREATE OR REPLACE FUNCTION queen.nack_v1(
    p_partition_id uuid,
    p_transaction_ids text[],
    p_lease_id text DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_status text DEFAULT 'failed',
    p_error text DEFAULT NULL,
    p_retry_after_ms integer DEFAULT NULL,
    p_stack text DEFAULT NULL,
    p_unstarted_ids text[] DEFAULT NULL
) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_count integer := coalesce(cardinality(p_transaction_ids), 0);
    v_unstarted integer := coalesce(cardinality(p_unstarted_ids), 0);
BEGIN
    IF (lower(p_status COLLATE "C") IN ('failed', 'retry', 'dlq')) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_status must be failed, retry or dlq', 'p_status');
    ELSIF NOT (queen._is_list(p_transaction_ids) AND queen._is_list(p_unstarted_ids)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_transaction_ids');
    ELSIF p_retry_after_ms < 0 THEN
        PERFORM queen._raise('QN400', 'p_retry_after_ms must not be negative', 'p_retry_after_ms');
    END IF;
    -- One group, with the failed items followed by the unstarted ones, whose delay of -1 means none.
    RETURN QUERY SELECT * FROM queen.log_ack_v2(ARRAY[p_partition_id], ARRAY[coalesce(p_group, '__QUEUE_MODE__')],
        ARRAY[p_lease_id], ARRAY[v_count + v_unstarted], p_transaction_ids || p_unstarted_ids,
        array_fill(p_status, ARRAY[v_count]) || array_fill('unstarted'::text, ARRAY[v_unstarted]),
        queen._shared_error(queen._storable_error(p_partition_id, p_error), v_count + v_unstarted),
        p_retry_after_ms => array_fill(p_retry_after_ms, ARRAY[v_count]) || array_fill(-1, ARRAY[v_unstarted]),
        p_stacks => queen._shared_error(queen._storable_error(p_partition_id, p_stack), v_count));
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.nack_v1(uuid, text[], text, text, text, text, integer, text, text[]) IS
'Reports delivered messages as failed (counts against retryLimit), retry (does not count) or dlq. They, and in an '
'ordered queue their partition, wait for p_retry_after_ms, which overrides the queue''s retryBackoffMs. A dead letter '
'keeps p_stack. p_unstarted_ids are later messages of the batch, which return their tokens to a rate limit.';
