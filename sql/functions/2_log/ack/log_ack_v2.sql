/*
 * Acknowledges messages by transaction id for a server. The items come in groups: group g is p_counts[g] consecutive items for
 * (p_partition_ids[g], p_consumer_groups[g], p_lease_ids[g]). A NULL or empty lease id means none. With p_skip_locked,
 * groups whose cursor is locked return no rows and must be sent again.
 *
 * With p_counts = {2, 1}, for example, items 1 and 2 belong to the first lease and item 3 to the second. The arrays from
 * p_transaction_ids on have an element for each item. With p_require_lease, an ack without a lease id fails while a lease is active.
 * The result has a row for each item, in no particular order, and numbers them from 0.
 *
 * Locks:     cursors in (partition, group) order, FOR UPDATE, each before its open messages. A completion of open messages locks
 *            only those. Never a partition row.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays, an unknown status or an invalid delay.
 */
CREATE OR REPLACE FUNCTION queen.log_ack_v2(
    p_partition_ids uuid[],
    p_consumer_groups text[],
    p_lease_ids text[],
    p_counts integer[],
    p_transaction_ids text[],
    p_statuses text[],
    p_errors text[] DEFAULT NULL,
    p_require_lease boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL,
    p_skip_locked boolean DEFAULT false,
    p_retry_after_ms integer[] DEFAULT NULL,
    p_default_retry_after_ms integer[] DEFAULT NULL,
    p_offsets bigint[] DEFAULT NULL,
    p_stacks text[] DEFAULT NULL,
    p_retry_after_seconds integer[] DEFAULT NULL
) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_group record;
    r_ack queen._ack_request;
    r_completion queen.completion_row;
    v_whole_leases text[]; -- the lease of each group that completes its whole batch, and otherwise NULL
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_items integer := cardinality(p_transaction_ids);
    v_ends integer[]; -- the position of each group's last item
    v_was_skipped boolean := false; -- the cursor of r_ack was locked
    v_touched_ids uuid[] := '{}'::uuid[]; -- the partitions and consumer groups whose activity is recorded at the end
    v_touched_groups text[] := '{}'::text[];
    v_answered_groups integer[] := '{}'::integer[]; -- counted from 1
BEGIN
    PERFORM queen._check_ack(p_partition_ids, p_consumer_groups, p_lease_ids, p_counts, p_transaction_ids, p_statuses,
        p_errors);
    IF coalesce(p_retry_after_ms, p_default_retry_after_ms, p_retry_after_seconds) IS NOT NULL THEN
        PERFORM queen._check_delays(p_retry_after_ms, v_items, 'p_retry_after_ms'),
                queen._check_delays(p_default_retry_after_ms, v_items, 'p_default_retry_after_ms'),
                queen._check_delays(p_retry_after_seconds, v_items, 'p_retry_after_seconds');
    END IF;
    IF NOT queen._is_list(p_offsets) THEN
        PERFORM queen._raise('QN400', 'p_offsets must have one dimension and begin at 1', 'p_offsets');
    ELSIF cardinality(p_offsets) > v_items THEN
        PERFORM queen._raise('QN400', 'p_offsets has more elements than there are items', 'p_offsets');
    ELSIF NOT queen._is_list(p_stacks) THEN
        PERFORM queen._raise('QN400', 'p_stacks must have one dimension and begin at 1', 'p_stacks');
    END IF;

    -- 1. The short path for one completed message.
    IF p_counts = '{1}' AND p_statuses[1] = 'completed' AND queen._complete_one(v_tenant, p_partition_ids[1],
        p_consumer_groups[1], p_lease_ids[1], p_offset => NULL, p_transaction_id => p_transaction_ids[1]) IS NOT NULL THEN
        RETURN NEXT queen._ack_result(0, p_lease_released => true);
        RETURN;
    END IF;

    -- 2. Whole batches are completed together. Without p_skip_locked, that could lock cursors out of order. Only the first
    -- group of a partition takes part, so that a later one cannot overtake it.
    v_ends := queen._running_sums(p_counts);
    IF v_items > 0 AND (cardinality(p_partition_ids) = 1 OR p_skip_locked) THEN
        v_whole_leases := queen._whole_batches(p_partition_ids, p_consumer_groups, p_lease_ids, v_ends, p_transaction_ids,
            p_statuses);
        IF cardinality(p_partition_ids) > 1 THEN
            -- The other groups of a partition get a NULL lease, which matches no cursor.
            v_whole_leases := ARRAY(
                SELECT CASE WHEN row_number() OVER (PARTITION BY u.id ORDER BY u.ord) = 1 THEN u.lease END
                FROM unnest(p_partition_ids, v_whole_leases) WITH ORDINALITY u (id, lease, ord)
                ORDER BY u.ord);
        END IF;
        FOREACH r_completion IN ARRAY queen._advance_cursors(v_tenant, p_partition_ids, p_consumer_groups, v_whole_leases,
            p_offsets => NULL, p_from_worker => false)
        LOOP
            v_answered_groups := array_append(v_answered_groups, r_completion.item + 1);
            -- r_completion.item is the group, counted from 0. Answer each of its items.
            FOR i IN v_ends[r_completion.item + 1] - p_counts[r_completion.item + 1]..v_ends[r_completion.item + 1] - 1 LOOP
                RETURN NEXT queen._ack_result(i, p_lease_released => true);
            END LOOP;
        END LOOP;
        IF cardinality(v_answered_groups) = cardinality(p_partition_ids) THEN
            RETURN;
        END IF;
    END IF;

    -- 3. Open leases of one message that was not completed are released together.
    r_ack.require_lease := p_require_lease;
    r_ack.skip_locked := p_skip_locked;
    r_ack.allow_repeat := true;
    IF NOT 'completed' = ALL (p_statuses) AND (SELECT bool_or(queen._is_open_lease(l)) FROM unnest(p_lease_ids) l) THEN
        SELECT p_transaction_ids, p_statuses, p_errors, p_stacks, p_offsets,
            p_retry_after_ms, p_default_retry_after_ms, p_retry_after_seconds
        INTO r_ack.transaction_ids, r_ack.statuses, r_ack.errors, r_ack.stacks, r_ack.offsets,
            r_ack.retry_after_ms, r_ack.default_retry_after_ms, r_ack.retry_after_seconds;
        FOR r_group IN
            SELECT * FROM queen._release_single_leases(v_tenant, p_partition_ids, p_consumer_groups, p_lease_ids, v_ends, r_ack)
        LOOP
            v_answered_groups := array_append(v_answered_groups, r_group.grp);
            RETURN NEXT queen._ack_result(v_ends[r_group.grp] - 1, p_lease_released => true, p_dlq => r_group.dead_lettered);
        END LOOP;
    END IF;

    -- 4. The other groups, one by one in the order of their locks.
    FOR r_group IN
        SELECT u.id, u.consumer_group, u.lease_id, u.last_item - u.items + 1 AS first_item, u.last_item,
               queen._owns_partition(v_tenant, u.id) AS owned
        FROM unnest(p_partition_ids, p_consumer_groups, p_lease_ids, p_counts, v_ends)
            WITH ORDINALITY u (id, consumer_group, lease_id, items, last_item, ord)
        WHERE u.items > 0 AND u.ord NOT IN (SELECT unnest(v_answered_groups))
        ORDER BY u.id, u.consumer_group COLLATE "C", u.ord
    LOOP
        -- Apply all groups of a cursor or none, so that a later one cannot overtake a skipped one.
        CONTINUE WHEN v_was_skipped AND r_group.id = r_ack.partition_id AND NOT queen._is_open_lease(r_group.lease_id)
            AND r_group.consumer_group = r_ack.consumer_group COLLATE "C";
        IF r_group.owned IS NOT TRUE THEN -- only the default tenant gets NULL, for a deleted queue or another tenant's partition
            RETURN QUERY SELECT r.* FROM generate_series(r_group.first_item - 1, r_group.last_item - 1) i,
                queen._ack_result(i,
                    CASE WHEN NOT r_group.owned THEN 'partition not owned by tenant' ELSE 'consumer not found' END) r;
            CONTINUE;
        END IF;
        v_touched_ids := array_append(v_touched_ids, r_group.id);
        v_touched_groups := array_append(v_touched_groups, r_group.consumer_group);
        r_ack.partition_id := r_group.id;
        r_ack.consumer_group := r_group.consumer_group;
        r_ack.lease_id := r_group.lease_id;
        r_ack.transaction_ids := queen._elements(p_transaction_ids, r_group.first_item, r_group.last_item);
        r_ack.statuses := queen._elements(p_statuses, r_group.first_item, r_group.last_item);
        r_ack.errors := queen._elements(p_errors, r_group.first_item, r_group.last_item);
        r_ack.stacks := p_stacks[r_group.first_item : r_group.last_item];
        r_ack.offsets := p_offsets[r_group.first_item : r_group.last_item];
        r_ack.retry_after_ms := p_retry_after_ms[r_group.first_item : r_group.last_item];
        r_ack.default_retry_after_ms := p_default_retry_after_ms[r_group.first_item : r_group.last_item];
        r_ack.retry_after_seconds := p_retry_after_seconds[r_group.first_item : r_group.last_item];
        RETURN QUERY
        SELECT a.item + r_group.first_item - 1, a.success, a.error, a.lease_released, a.dlq, a.noop, a.conflated
        FROM queen._apply_acks(r_ack) a;
        v_was_skipped := NOT FOUND; -- _apply_acks returns no rows for a cursor that it has skipped
    END LOOP;
    PERFORM queen._touch_partition_groups(v_touched_ids, v_touched_groups);
END $$;
COMMENT ON FUNCTION queen.log_ack_v2(uuid[], text[], text[], integer[], text[], text[], text[], boolean, uuid, boolean,
    integer[], integer[], bigint[], text[], integer[]) IS
'Acknowledges delivered messages by transaction id as completed, failed, retry, unstarted, split or dlq. Returns one '
'result per item. p_stacks has the stack traces of failures. '
'p_retry_after_ms gives each item''s delay before redelivery; NULL or -1 uses the queue''s back-off, or '
'p_default_retry_after_ms if that does not apply. For a delay of over 24 days, also give p_retry_after_seconds. '
'An item with a lease and an element of p_offsets other than NULL '
'or -1 is identified by that offset instead of its id.';
