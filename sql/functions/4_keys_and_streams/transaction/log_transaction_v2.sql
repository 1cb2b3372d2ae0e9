/*
 * Applies key-value operations, timer operations, pushes and acks, in this order and all or nothing. p_kv and
 * p_kv_limits are the arguments of log_kv_apply_v2, and p_timers is that of log_apply_timers_v1.
 *
 * p_queues, p_partitions, p_counts and p_sealed (whether it is encrypted) have an element for each group of pushed messages. The
 * first four p_ack arrays have one for each run of acks. p_payloads, the ids, the statuses and the like have one for each item.
 *
 * Locks:     key-value rows, timer rows, unique keys, missing queues and partitions, partitions in id order, the ids of jobs,
 *            then cursors.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400; 23505 'QDUP: ...' for a duplicate id; QN409 'QTXN: ...' for a rejected ack, and QN409 for an encryption
 *            mismatch; 40001; 55P03; and the errors of the key-value and timer operations.
 */
CREATE OR REPLACE FUNCTION queen.log_transaction_v2(
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_payloads text[],
    p_transaction_ids text[],
    p_ack_partition_ids uuid[],
    p_ack_groups text[],
    p_ack_lease_ids text[],
    p_ack_counts integer[],
    p_ack_transaction_ids text[],
    p_ack_statuses text[],
    p_ack_errors text[] DEFAULT NULL,
    p_required_leases text[] DEFAULT NULL,
    p_require_lease boolean DEFAULT false,
    p_keys text[] DEFAULT NULL,
    p_trace_ids text[] DEFAULT NULL,
    p_nonces bigint[] DEFAULT NULL,
    p_lock_timeout_ms integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_sealed boolean[] DEFAULT NULL,
    p_producer_sub text DEFAULT NULL,
    p_kv jsonb DEFAULT NULL,
    p_kv_limits jsonb DEFAULT NULL,
    p_timers json DEFAULT NULL,
    p_headers text[] DEFAULT NULL
) RETURNS SETOF queen.transaction_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    IF p_kv IS NOT NULL THEN
        PERFORM set_config('lock_timeout', p_lock_timeout_ms::text, true) WHERE p_lock_timeout_ms IS NOT NULL;
        RETURN NEXT ROW('kv', 0, true, -- kind, item, success
            NULL, false, NULL, NULL, false, false, false, NULL, NULL, NULL, -- the columns of pushes, acks and timers
            queen._kv_apply(queen._tenant(p_tenant_id), p_kv, p_kv_limits), -- kv_results
            NULL, NULL)::queen.transaction_result_row; -- referenced_partition, reference
    END IF;
    IF p_timers IS NOT NULL THEN
        RETURN QUERY
        SELECT 'timer' AS kind, t.ordinality::integer - 1 AS item, true AS success, t.message_id, false AS duplicate,
               NULL::uuid AS partition_id, NULL::bigint AS "offset", false AS lease_released, false AS dlq, false AS noop,
               t.status AS timer_status, t.transaction_id, t.deliver_at,
               NULL::jsonb AS kv_results, NULL::text AS referenced_partition, NULL::text AS reference
        FROM queen.log_apply_timers_v1(p_timers, p_producer_sub, p_lock_timeout_ms, p_tenant_id) WITH ORDINALITY t;
    END IF;
    RETURN QUERY
    SELECT t.kind, t.item, t.success, t.message_id, t.duplicate, t.partition_id, t."offset", t.lease_released, t.dlq, t.noop,
           NULL::text AS timer_status, NULL::text AS transaction_id, NULL::timestamptz AS deliver_at, NULL::jsonb AS kv_results,
           t.referenced_partition, t.reference
    FROM queen._push_and_ack(
        queen._new_push_request(queen._tenant(p_tenant_id), p_queues, p_partitions, p_counts, p_nonces, p_sealed),
        p_payloads, p_transaction_ids, p_keys, p_trace_ids, p_producer_sub, p_headers,
        ROW(p_ack_partition_ids, p_ack_groups, p_ack_lease_ids, p_ack_counts, p_ack_transaction_ids, p_ack_statuses, p_ack_errors,
            p_required_leases, p_require_lease)::queen._transaction_ack_request,
        p_lock_timeout_ms) t;
END $$;
COMMENT ON FUNCTION queen.log_transaction_v2(text[], text[], integer[], text[], text[], uuid[], text[], text[],
    integer[], text[], text[], text[], text[], boolean, text[], text[], bigint[], integer, uuid, boolean[], text, jsonb,
    jsonb, json, text[]) IS
'Atomically applies key-value and timer operations, and pushes and acknowledges messages across any queues, partitions and '
'groups. Pushes and acks are grouped as in log_push_v1 and log_ack_v2. If it raises an error, nothing has changed.';
