/*
 * Atomically pushes and acknowledges messages across any queues, partitions and groups. A repeated call fails as a
 * duplicate if its pushes have transaction ids within the deduplication window; without ids, it fails on an ack whose
 * lease has ended.
 *
 * Locks:     as _reserve_ruled_keys; missing queues in name order; missing partitions; all touched partitions in id order (see
 *            _lock_transaction), but first as _lock_before_reserved; the ids of jobs; then cursors in (partition, group)
 *            order. p_lock_timeout_ms limits each wait until the surrounding transaction ends.
 * Isolation: READ COMMITTED only.
 * Bounds:    the items of the call.
 * Raises:    QN400 as log_push_v1 and log_ack_v2, or at another isolation level; 23505 'QDUP: ...' for a duplicate
 *            transaction id and QN409 'QTXN: ...' for a rejected ack, both with the item as detail; QN409 if a
 *            group's encryption does not match its queue or p_sealed (detail: p_sealed[g]); 40001 if a partition is
 *            deleted concurrently; 55P03 after p_lock_timeout_ms.
 */
CREATE OR REPLACE FUNCTION queen._push_and_ack(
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
    p_ack_errors text[],
    p_required_leases text[],
    p_require_lease boolean,
    p_keys text[],
    p_trace_ids text[],
    p_nonces bigint[],
    p_lock_timeout_ms integer,
    p_tenant_id uuid,
    p_sealed boolean[],
    p_producer_sub text,
    p_headers text[]
) RETURNS SETOF queen.transaction_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_foreign integer;
    v_hidden boolean;
    r_targets queen._spread_groups;
    v_ruled queen._ruled_group[];
BEGIN
    PERFORM queen._require_read_committed();
    IF coalesce(cardinality(p_queues), 0) + coalesce(cardinality(p_payloads), 0)
        + coalesce(cardinality(p_counts), 0) > 0 THEN
        PERFORM queen._check_push(p_queues, p_partitions, p_counts, p_payloads, p_transaction_ids, p_keys, p_trace_ids,
            p_producer_subs => NULL, p_nonces => p_nonces, p_sealed => p_sealed, p_headers => p_headers);
        PERFORM queen._check_priorities(v_tenant, p_queues, p_partitions, p_counts, p_headers);
    END IF;
    IF NOT queen._is_list(p_required_leases) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_required_leases');
    END IF;
    PERFORM queen._check_ack(p_ack_partition_ids, p_ack_groups, p_ack_lease_ids, p_ack_counts, p_ack_transaction_ids,
        p_ack_statuses, p_ack_errors);
    IF p_lock_timeout_ms IS NOT NULL THEN
        PERFORM set_config('lock_timeout', p_lock_timeout_ms::text, true);
    END IF;
    IF cardinality(p_queues) > 0 THEN
        v_ruled := queen._ruled_groups(v_tenant, p_queues, p_partitions, p_counts, p_payloads, p_transaction_ids, p_keys,
            p_sealed, p_headers);
    END IF;
    IF v_ruled IS NOT NULL THEN
        PERFORM queen._reserve_ruled_keys(v_tenant, v_ruled);
    END IF;
    r_targets := queen._spread(v_tenant, p_queues, p_partitions, p_counts, p_transaction_ids, p_keys, p_nonces,
        p_headers);
    IF p_transaction_ids IS NOT NULL AND r_targets.items IS NOT NULL THEN
        PERFORM queen._lock_before_reserved(r_targets, p_transaction_ids, p_keys, v_tenant);
    END IF;
    PERFORM queen._lock_transaction(r_targets.queues, r_targets.partitions,
        ARRAY(SELECT u FROM unnest(p_ack_partition_ids) u WHERE queen._owns_partition(v_tenant, u)), v_tenant);
    IF cardinality(p_queues) > 0 THEN
        RETURN QUERY SELECT * FROM queen._transaction_pushes(
            queen._push_by_rules(v_ruled, p_queues, p_partitions, p_counts, p_payloads, p_transaction_ids, p_keys, r_targets.call_nonces,
                p_skip_locked => false, p_tenant_id => v_tenant, p_trace_ids => p_trace_ids,
                p_producer_subs => CASE WHEN p_producer_sub IS NOT NULL
                    THEN array_fill(p_producer_sub, ARRAY[cardinality(p_payloads)]) END, p_sealed => p_sealed, p_headers => p_headers),
            p_counts);
    END IF;
    -- Check ownership after the pushes, so that another tenant's partition and a missing one fail at the same point.
    SELECT u.ord, u.owned IS NULL
    INTO v_foreign, v_hidden
    FROM (SELECT w.id, w.ord, queen._owns_partition(v_tenant, w.id) AS owned
        FROM unnest(p_ack_partition_ids) WITH ORDINALITY w (id, ord)) u
    WHERE u.owned IS NOT TRUE
    ORDER BY u.ord
    LIMIT 1;
    IF FOUND THEN
        PERFORM queen._raise('QN409', CASE WHEN v_hidden THEN 'QTXN: consumer not found'
            ELSE 'QTXN: partition not owned by tenant' END,
            format('p_ack_transaction_ids[%s]', (0 || queen._running_sums(p_ack_counts))[v_foreign]));
    END IF;
    RETURN QUERY SELECT * FROM queen._transaction_acks(p_ack_partition_ids, p_ack_groups, p_ack_lease_ids, p_ack_counts,
        p_ack_transaction_ids, p_ack_statuses, p_ack_errors, p_required_leases, p_require_lease);
END $$;
