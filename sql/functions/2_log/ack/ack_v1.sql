/*
 * Acknowledges messages of one partition in the caller's transaction.
 *
 * Locks:     the cursor, FOR UPDATE; waits at most 5 s, or the caller's lock_timeout if that is shorter.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for an unknown status or another isolation level.
 */
CREATE OR REPLACE FUNCTION queen.ack_v1(
    p_partition_id uuid,
    p_transaction_ids text[],
    p_lease_id text DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_status text DEFAULT 'completed',
    p_error text DEFAULT NULL
) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_count integer := coalesce(cardinality(p_transaction_ids), 0);
    v_group text := coalesce(p_group, '__QUEUE_MODE__');
BEGIN
    -- The usual ack completes a whole batch, and then needs none of the checks of log_ack_v2. The CASE tries that, and is true
    -- if it has succeeded. _whole_batches passes the lease on only if the ids are exactly those of its batch.
    IF (p_status = 'completed') IS TRUE AND v_count > 0 AND queen._is_list(p_transaction_ids)
       AND current_setting('transaction_isolation') = 'read committed'
       AND (CASE WHEN v_count = 1 AND p_transaction_ids[1] IS NOT NULL
           THEN queen._complete_one(queen._current_tenant(), p_partition_id, v_group, p_lease_id, p_offset => NULL,
               p_transaction_id => p_transaction_ids[1]) IS NOT NULL
           ELSE queen._advance_cursors(queen._current_tenant(), ARRAY[p_partition_id], ARRAY[v_group],
               queen._whole_batches(ARRAY[p_partition_id], ARRAY[v_group], ARRAY[p_lease_id], ARRAY[v_count],
                   p_transaction_ids, '{completed}'), p_offsets => NULL, p_from_worker => false) <> '{}' END) THEN
        FOR i IN 0..v_count - 1 LOOP
            RETURN NEXT queen._ack_result(i, p_lease_released => true);
        END LOOP;
    ELSE
        IF v_count = 1 AND lower(p_status COLLATE "C") = 'completed' AND p_transaction_ids[1] IS NOT NULL THEN
            -- A worker may still send the outputs of the jobs that this ack completes. In an ordered lease these end at the
            -- offset of the id, and -1 means that it is not in the batch.
            PERFORM queen._await_outputs(queen._current_tenant(), p_partition_id, v_group, p_lease_id,
                p_last => CASE WHEN c.worker_id = p_lease_id COLLATE "C" THEN coalesce((queen._resolve_ids(p_partition_id,
                    CASE WHEN c.lease_conflated THEN c.batch_end - 1 ELSE c.committed END, c.batch_end, p_transaction_ids)).at[1], -1) END)
            FROM queen.log_consumers c
            WHERE c.partition_id = p_partition_id AND c.consumer_group = v_group
              AND (queen._is_open_lease(p_lease_id) OR queen._may_be_worker(c.worker_name));
        END IF;
        RETURN QUERY
        -- One group with all items. The status is cut to 16 characters, which is more than any valid one has.
        SELECT result.*
        FROM queen.log_ack_v2(ARRAY[p_partition_id], ARRAY[v_group], ARRAY[p_lease_id], ARRAY[v_count], p_transaction_ids,
            array_fill(left(p_status, 16), ARRAY[v_count]),
            queen._shared_error(queen._storable_error(p_partition_id, p_error), v_count)) acked
        CROSS JOIN LATERAL queen._refuse_repeat(acked, p_lease_id) result;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.ack_v1(uuid, text[], text, text, text, text) IS
'Acknowledges delivered messages of one partition by transaction id: completed, failed (counts against retryLimit), '
'retry (does not count), unstarted (does not count as a delivery either, and returns the tokens of a rate limit) or '
'dlq. Returns one result per id.';
