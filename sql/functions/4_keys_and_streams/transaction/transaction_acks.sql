/*
 * Applies the acks of a transaction and returns one row per item. A rejected ack aborts the call, unless the cursor
 * has already passed the message: then completed is a no-op and any other status returns success false. If the call
 * names any lease, a group without a lease id uses the cursor's current lease, or failing that the only required
 * lease. An open message that is already finished aborts the call too.
 *
 * Locks:     the cursors in (partition, group) order, each followed by its open messages.
 * Isolation: READ COMMITTED.
 * Bounds:    the items of the call; see _resolve_ids.
 * Raises:    QN409 'QTXN: ...' with detail p_ack_transaction_ids[k], k counted from 0.
 */
CREATE OR REPLACE FUNCTION queen._transaction_acks(
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_counts integer[],
    p_ids text[],
    p_statuses text[],
    p_errors text[],
    p_required_leases text[],
    p_require_lease boolean
) RETURNS SETOF queen.transaction_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_run record;
    r_request queen._ack_request;
    r_ack queen.ack_row;
    r_result queen.transaction_row;
    v_required text[] := ARRAY(SELECT DISTINCT l COLLATE "C" FROM unnest(p_required_leases) l WHERE l <> '');
    v_names_lease boolean := cardinality(v_required) > 0 OR EXISTS (SELECT FROM unnest(p_lease_ids) l WHERE l <> '');
BEGIN
    r_result.kind := 'ack';
    r_result.duplicate := false;
    r_request.require_lease := p_require_lease;
    -- A run of consecutive acks has one partition, group and lease. A loop guarantees the lock order.
    FOR r_run IN
        SELECT u.*, u.last_item - u.size AS start -- the number of items before the run
        FROM (
            SELECT w.*, (sum(w.size) OVER (ORDER BY w.ord))::integer AS last_item
            FROM unnest(p_partition_ids, p_groups, p_lease_ids, p_counts) WITH ORDINALITY w (id, grp, lease, size, ord)
        ) u
        WHERE u.size > 0
        ORDER BY u.id, u.grp COLLATE "C", u.ord
    LOOP
        -- Choose the lease. One on open messages is not recorded in the cursor, so it can only be the required one.
        r_request.lease_id := nullif(r_run.lease, '');
        IF r_request.lease_id IS NULL AND cardinality(v_required) = 1 AND queen._is_open_lease(v_required[1]) THEN
            r_request.lease_id := v_required[1];
        ELSIF r_request.lease_id IS NULL AND v_names_lease THEN
            -- Lock the cursor before reading its lease, whose id is in worker_id.
            PERFORM FROM queen.log_consumers c
            WHERE c.partition_id = r_run.id AND c.consumer_group = r_run.grp FOR UPDATE;
            r_request.lease_id := coalesce(
                (SELECT c.worker_id FROM queen.log_consumers c
                    WHERE c.partition_id = r_run.id AND c.consumer_group = r_run.grp),
                CASE WHEN cardinality(v_required) = 1 THEN v_required[1] END);
        END IF;
        r_request.partition_id := r_run.id;
        r_request.consumer_group := r_run.grp;
        r_request.transaction_ids := queen._elements(p_ids, r_run.start + 1, r_run.last_item);
        r_request.statuses := queen._elements(p_statuses, r_run.start + 1, r_run.last_item);
        r_request.errors := queen._elements(p_errors, r_run.start + 1, r_run.last_item);
        FOREACH r_ack IN ARRAY ARRAY(SELECT a FROM queen._apply_acks(r_request) a ORDER BY a.item) LOOP
            r_result.item := r_run.start + r_ack.item;
            IF NOT r_ack.success AND r_ack.error NOT LIKE 'already committed:%' THEN
                PERFORM queen._raise('QN409', 'QTXN: ' || r_ack.error, format('p_ack_transaction_ids[%s]', r_result.item));
            END IF;
            r_result.success := r_ack.success;
            r_result.partition_id := r_run.id;
            r_result.lease_released := r_ack.lease_released;
            r_result.dlq := r_ack.dlq;
            r_result.noop := r_ack.noop;
            RETURN NEXT r_result;
        END LOOP;
    END LOOP;
    PERFORM queen._touch_partition_groups(p_partition_ids, p_groups);
END $$;
