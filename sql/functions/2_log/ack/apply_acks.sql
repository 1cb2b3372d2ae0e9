/*
 * Applies any acks of one (partition, group, lease) and returns one result per item. With skip_locked, it returns none if
 * the cursor is locked.
 *
 * Locks:     the cursor, FOR UPDATE. For an open lease, the cursor only if an item is not completed, and then the messages.
 * Isolation: READ COMMITTED.
 * Bounds:    the leased batch, or without a lease 1000 sidecar rows above the cursor; if an id is missing, 1000 more below it.
 */
CREATE OR REPLACE FUNCTION queen._apply_acks(r_ack queen._ack_request) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
    r_resolved record;
    r_decision queen._ack_decision;
    v_transaction_ids text[] := r_ack.transaction_ids;
    v_statuses text[] := queen._lower_all(r_ack.statuses);
    v_error text;
    r_after queen.log_consumers;
BEGIN
    IF queen._is_open_lease(r_ack.lease_id) THEN
        RETURN QUERY SELECT * FROM queen._ack_open_messages(r_ack);
        RETURN;
    -- 1. Lock the cursor.
    ELSIF r_ack.skip_locked THEN
        SELECT * INTO r_cursor FROM queen.log_consumers c
        WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group
        FOR UPDATE SKIP LOCKED;
        -- A cursor that exists is locked. A missing one is reported in step 2.
        IF NOT FOUND THEN
            PERFORM FROM queen.log_consumers c
            WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group;
            IF FOUND THEN
                RETURN;
            END IF;
        END IF;
    ELSE
        SELECT * INTO r_cursor FROM queen.log_consumers c
        WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group
        FOR UPDATE;
    END IF;
    IF 0 <= ANY (r_ack.offsets) AND 'completed' = ANY (v_statuses) THEN -- a worker lists its completions by offset
        PERFORM queen._end_awaiting(p_tenant_id => NULL, p_partition_id => r_ack.partition_id, p_lease_id => r_ack.lease_id,
            p_last => max(u.at))
        FROM unnest(r_ack.offsets, v_statuses) u (at, status) WHERE u.status = 'completed';
    END IF;

    -- 2. Answer an ack that repeats the last completion, or that does not have the lease.
    -- A repetition names the lease that was completed last, and only completes messages that the cursor has passed.
    IF (r_ack.allow_repeat AND r_cursor.completed_lease_id = r_ack.lease_id COLLATE "C") IS TRUE
       AND 'completed' = ALL (v_statuses)
       AND true = ALL ((queen._resolve_ids(r_ack.partition_id, r_cursor.committed, r_cursor.committed, v_transaction_ids)).below)
    THEN
        RETURN QUERY
        SELECT r.* FROM generate_series(0, cardinality(v_transaction_ids) - 1) i, queen._ack_result(i, p_noop => true) r;
        RETURN;
    END IF;
    v_error := queen._lease_error(r_cursor, r_ack.lease_id, r_ack.require_lease);
    IF v_error IS NOT NULL THEN
        -- An expired lease can still give back a job that never started, but only its first message: an ack for a later one would
        -- complete those before it.
        IF r_cursor.worker_id = r_ack.lease_id COLLATE "C" AND cardinality(v_transaction_ids) = 1
           AND (r_cursor.lease_conflated OR r_cursor.attempt_offset IN (r_cursor.batch_end, r_ack.offsets[1]))
           AND queen._takes_back_start(r_ack.partition_id, r_cursor.committed + 1, r_cursor.batch_end, v_statuses[1],
               r_ack.retry_after_ms[1])
        THEN
            v_error := NULL;
        END IF;
    END IF;
    IF v_error IS NOT NULL THEN
        RETURN QUERY SELECT r.* FROM generate_series(0, cardinality(v_transaction_ids) - 1) i, queen._ack_result(i, v_error) r;
        RETURN;
    END IF;

    -- 3. Find the offset of each item.
    IF r_cursor.lease_conflated AND r_cursor.batch_end IS NOT NULL THEN
        r_resolved := queen._resolve_latest(r_ack.partition_id, r_cursor.committed, r_cursor.batch_end, v_transaction_ids);
    ELSE
        r_resolved := queen._resolve_ids(r_ack.partition_id, r_cursor.committed, r_cursor.batch_end, v_transaction_ids);
    END IF;
    IF r_ack.lease_id <> '' AND 0 <= ANY (r_ack.offsets) THEN
        r_resolved := queen._resolve_offsets(r_cursor, r_ack.offsets, r_resolved.at, r_resolved.below);
    END IF;

    -- 4. Decide what the items do to the cursor, and store that.
    r_decision := queen._decide_acks(r_cursor, r_resolved.at, v_statuses, r_ack);
    IF r_decision.committed > r_cursor.committed OR r_decision.released THEN
        -- A single item also completes the jobs before it, whose outputs their worker may still send.
        IF cardinality(v_transaction_ids) = 1 AND r_resolved.at[1] > r_cursor.committed + 1
            AND queen._may_be_worker(r_cursor.worker_name) THEN
            PERFORM queen._await_outputs(p_tenant_id => NULL, p_partition_id => r_ack.partition_id, p_group => r_ack.consumer_group,
                p_lease_id => r_cursor.worker_id, p_last => least(r_decision.committed, r_resolved.at[1] - 1));
        END IF;
        r_after := queen._acknowledge(r_cursor, r_ack, r_decision, r_resolved.at, v_statuses);
        IF r_after.retry_at IS NOT NULL THEN
            -- If the queue has become unordered, the later messages need not wait for this back-off.
            PERFORM queen._leave_order(r_ack.partition_id, r_ack.consumer_group);
        END IF;
        IF r_cursor.retry_at > clock_timestamp() THEN
            -- This ack has ended a back-off, and servers would otherwise not look at the partition before that time.
            PERFORM queen._record_queue_changes(ARRAY[p.queue_id])
            FROM queen.log_partitions p WHERE p.id = r_ack.partition_id;
        ELSIF r_decision.released AND queen._is_long_lease(r_cursor.lease_acquired_at, clock_timestamp()) THEN
            PERFORM queen._record_lease_changes(ARRAY[r_ack.partition_id], ARRAY[r_ack.consumer_group]);
        END IF;
    END IF;

    -- 5. Answer each item. at is NULL for one that is not in the batch, and below then tells whether the cursor has passed it.
    RETURN QUERY
    SELECT (acked.ord - 1)::integer AS item, verdict.error IS NULL AS success, verdict.error, r_decision.released,
           coalesce(r_decision.dead_lettered AND acked.at = r_decision.stop_offset, false) AS dlq,
           acked.at IS NULL AND acked.below AND acked.status = 'completed' AS noop,
           CASE WHEN r_cursor.lease_conflated AND r_decision.finished AND r_decision.stop_offset IS NULL
                AND acked.at = r_cursor.batch_end THEN r_cursor.batch_end - r_cursor.committed - 1 END AS conflated
    FROM unnest(r_resolved.at, r_resolved.below, v_statuses) WITH ORDINALITY acked (at, below, status, ord)
    CROSS JOIN LATERAL (SELECT CASE
        WHEN acked.at IS NULL AND NOT acked.below
            THEN 'unresolvable: no delivered message has this transactionId; if it is leased it comes again'
        WHEN acked.at IS NULL AND acked.status <> 'completed' THEN 'already committed: the cursor has passed this message'
        WHEN acked.status <> 'completed' AND r_cursor.batch_end IS NULL THEN 'no leased batch'
    END AS error) verdict
    ORDER BY acked.ord;
END $$;
