/*
 * Atomically pushes and acknowledges messages across any queues, partitions and groups. A repeated call fails as a
 * duplicate if its pushes have transaction ids within the deduplication window; without ids, it fails on an ack whose
 * lease has ended.
 *
 * r_push has an element for each group of messages with one queue and partition, and the arrays p_payloads to p_headers have one for
 * each message. Likewise, r_acks has the runs of acks with one partition, group and lease, and their items. counts gives the sizes.
 *
 * Locks:     unique keys; missing queues in name order; missing partitions; all touched partitions in id order (see
 *            _lock_transaction), but reserved ones last; the ids of jobs; then cursors in (partition, group)
 *            order. p_lock_timeout_ms limits each wait until the surrounding transaction ends.
 * Isolation: READ COMMITTED only.
 * Bounds:    the items of the call.
 * Raises:    QN400 for an invalid push or ack, or at another isolation level; 23505 'QDUP: ...' for a duplicate
 *            transaction id and QN409 'QTXN: ...' for a rejected ack, both with the item as detail; QN409 if a
 *            group's encryption does not match its queue or p_sealed (detail: p_sealed[g]); 40001 if a partition is
 *            deleted concurrently; 55P03 after p_lock_timeout_ms.
 */
CREATE OR REPLACE FUNCTION queen._push_and_ack(
    r_push queen._push_request,
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_sub text,
    p_headers text[],
    r_acks queen._transaction_ack_request,
    p_lock_timeout_ms integer
) RETURNS SETOF queen.transaction_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tenant uuid := r_push.tenant_id;
    v_ruled queen._ruled_group[]; -- NULL unless a message needs the rules of a task
    r_targets queen._spread_groups; -- the partitions that the pushes go to
    v_foreign integer; -- the first run of acks whose partition the tenant does not own
    v_is_missing boolean;
BEGIN
    -- Check the arguments.
    PERFORM queen._require_read_committed();
    IF coalesce(cardinality(r_push.queues), 0) + coalesce(cardinality(p_payloads), 0) + coalesce(cardinality(r_push.counts), 0) > 0 THEN
        PERFORM queen._check_push(r_push, p_payloads, p_ids, p_keys, p_trace_ids, p_headers => p_headers);
        PERFORM queen._check_priorities(v_tenant, r_push.queues, r_push.partitions, r_push.counts, p_headers);
    END IF;
    IF NOT queen._is_list(r_acks.required_leases) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_required_leases');
    END IF;
    PERFORM queen._check_ack(r_acks.partition_ids, r_acks.consumer_groups, r_acks.lease_ids, r_acks.counts, r_acks.transaction_ids,
        r_acks.statuses, r_acks.errors);

    -- Lock the keys and partitions of pushes and acks together, so that they are in order.
    IF p_lock_timeout_ms IS NOT NULL THEN
        PERFORM set_config('lock_timeout', p_lock_timeout_ms::text, true);
    END IF;
    IF cardinality(r_push.queues) > 0 THEN
        v_ruled := queen._ruled_groups(r_push, p_payloads, p_ids, p_keys, p_headers);
    END IF;
    IF v_ruled IS NOT NULL THEN
        PERFORM queen._reserve_ruled_keys(v_tenant, v_ruled);
    END IF;
    r_targets := queen._spread(v_tenant, r_push.queues, r_push.partitions, r_push.counts, p_ids, p_keys, r_push.nonces, p_headers);
    -- If messages were divided among partitions, lock the ordinary ones and their ids before any reserved one, because that may wait.
    IF p_ids IS NOT NULL AND r_targets.items IS NOT NULL THEN
        PERFORM queen._lock_before_reserved(r_targets, p_ids, p_keys, v_tenant);
    END IF;
    PERFORM queen._lock_transaction(r_targets.queues, r_targets.partitions,
        ARRAY(SELECT u FROM unnest(r_acks.partition_ids) u WHERE queen._owns_partition(v_tenant, u)), v_tenant);

    -- Push. With these nonces, the push chooses the partitions that have just been locked.
    IF cardinality(r_push.queues) > 0 THEN
        r_push.nonces := r_targets.call_nonces;
        RETURN QUERY SELECT * FROM queen._transaction_pushes(
            queen._push_by_rules(r_push, v_ruled, p_payloads, p_ids, p_keys, p_trace_ids,
                CASE WHEN p_producer_sub IS NOT NULL THEN array_fill(p_producer_sub, ARRAY[cardinality(p_payloads)]) END, p_headers),
            r_push.counts);
    END IF;

    -- Acknowledge. Ownership is checked after the pushes, so that another tenant's partition and a missing one fail at the same point.
    SELECT u.ord, u.owned IS NULL
    INTO v_foreign, v_is_missing
    FROM (SELECT w.id, w.ord, queen._owns_partition(v_tenant, w.id) AS owned
        FROM unnest(r_acks.partition_ids) WITH ORDINALITY w (id, ord)) u
    WHERE u.owned IS NOT TRUE
    ORDER BY u.ord
    LIMIT 1;
    IF FOUND THEN
        PERFORM queen._raise('QN409', CASE WHEN v_is_missing THEN 'QTXN: consumer not found'
            ELSE 'QTXN: partition not owned by tenant' END,
            -- The position of the run's first item, from 0: the counts {2, 3} give the starts {0, 2, 5}.
            format('p_ack_transaction_ids[%s]', (0 || queen._running_sums(r_acks.counts))[v_foreign]));
    END IF;
    RETURN QUERY SELECT * FROM queen._transaction_acks(r_acks.partition_ids, r_acks.consumer_groups, r_acks.lease_ids, r_acks.counts,
        r_acks.transaction_ids, r_acks.statuses, r_acks.errors, r_acks.required_leases, r_acks.require_lease);
END $$;
