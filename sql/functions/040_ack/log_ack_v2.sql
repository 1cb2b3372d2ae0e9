/*
 * Acknowledges messages by transaction id for a server. Group g is p_counts[g] consecutive items for
 * (p_partition_ids[g], p_consumer_groups[g], p_lease_ids[g]); a NULL or empty lease id means none. With p_skip_locked,
 * groups whose cursor is locked return no rows and must be sent again.
 *
 * Locks:     cursors in (partition, group) order, FOR UPDATE; never a partition row.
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
    p_offsets bigint[] DEFAULT NULL
) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off
AS $$
DECLARE
    r_grp record;
    r_done queen.completion_row;
    v_leases text[];
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_items integer := cardinality(p_transaction_ids);
    v_ends integer[];
    v_busy_id uuid;
    v_busy_group text;
    v_touched_ids uuid[] := '{}'::uuid[];
    v_touched_groups text[] := '{}'::text[];
    v_done integer[] := '{}'::integer[];
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_ack(p_partition_ids, p_consumer_groups, p_lease_ids, p_counts, p_transaction_ids, p_statuses,
        p_errors);
    IF coalesce(p_retry_after_ms, p_default_retry_after_ms) IS NOT NULL THEN
        PERFORM queen._check_delays(p_retry_after_ms, v_items, 'p_retry_after_ms'),
                queen._check_delays(p_default_retry_after_ms, v_items, 'p_default_retry_after_ms');
    END IF;
    IF NOT queen._is_list(p_offsets) THEN
        PERFORM queen._raise('QN400', 'p_offsets must have one dimension and begin at 1', 'p_offsets');
    ELSIF cardinality(p_offsets) > v_items THEN
        PERFORM queen._raise('QN400', 'p_offsets has more elements than there are items', 'p_offsets');
    END IF;
    v_ends := queen._running_sums(p_counts);
    -- Whole batches are completed together. Without p_skip_locked, that could lock cursors out of order. Only the first
    -- group of a partition takes part, so that a later one cannot overtake it.
    IF v_items > 0 AND (cardinality(p_partition_ids) = 1 OR p_skip_locked) THEN
        v_leases := queen._whole_batches(p_partition_ids, p_consumer_groups, p_lease_ids, v_ends, p_transaction_ids,
            p_statuses);
        IF cardinality(p_partition_ids) > 1 THEN
            v_leases := ARRAY(
                SELECT CASE WHEN row_number() OVER (PARTITION BY u.id ORDER BY u.ord) = 1 THEN u.lease END
                FROM unnest(p_partition_ids, v_leases) WITH ORDINALITY u (id, lease, ord)
                ORDER BY u.ord);
        END IF;
        FOREACH r_done IN ARRAY queen._advance_cursors(v_tenant, p_partition_ids, p_consumer_groups, v_leases, NULL)
        LOOP
            v_done := array_append(v_done, r_done.item + 1);
            FOR i IN v_ends[r_done.item + 1] - p_counts[r_done.item + 1]..v_ends[r_done.item + 1] - 1 LOOP
                RETURN NEXT ROW(i, true, NULL, true, false, false, NULL)::queen.ack_row;
            END LOOP;
        END LOOP;
        IF cardinality(v_done) = cardinality(p_partition_ids) THEN
            RETURN;
        END IF;
    END IF;
    FOR r_grp IN
        SELECT u.id, u.grp, u.lease, u.upto - u.cnt AS start, u.upto, queen._owns_partition(v_tenant, u.id) AS owned
        FROM unnest(p_partition_ids, p_consumer_groups, p_lease_ids, p_counts, v_ends)
            WITH ORDINALITY u (id, grp, lease, cnt, upto, ord)
        WHERE u.ord NOT IN (SELECT unnest(v_done))
        ORDER BY u.id, u.grp COLLATE "C", u.ord
    LOOP
        -- Apply all groups of a cursor or none, so that a later one cannot overtake a skipped one.
        CONTINUE WHEN r_grp.start = r_grp.upto OR (r_grp.id = v_busy_id AND r_grp.grp = v_busy_group COLLATE "C");
        IF NOT r_grp.owned THEN
            RETURN QUERY SELECT g, false, 'partition not owned by tenant', false, false, false, NULL::bigint
            FROM generate_series(r_grp.start, r_grp.upto - 1) g;
            CONTINUE;
        ELSIF r_grp.owned IS NULL THEN
            RETURN QUERY SELECT g, false, queen._lease_error(NULL, r_grp.lease, p_require_lease), false, false, false,
                NULL::bigint
            FROM generate_series(r_grp.start, r_grp.upto - 1) g;
            CONTINUE;
        END IF;
        v_touched_ids := array_append(v_touched_ids, r_grp.id);
        v_touched_groups := array_append(v_touched_groups, r_grp.grp);
        RETURN QUERY
        SELECT a.item + r_grp.start, a.success, a.error, a.lease_released, a.dlq, a.noop, a.conflated
        FROM queen._ack_group(r_grp.id, r_grp.grp, r_grp.lease,
            queen._elements(p_transaction_ids, r_grp.start + 1, r_grp.upto),
            queen._elements(p_statuses, r_grp.start + 1, r_grp.upto),
            queen._elements(p_errors, r_grp.start + 1, r_grp.upto), p_require_lease,
            p_skip_locked, p_retry_after_ms[r_grp.start + 1 : r_grp.upto],
            p_default_retry_after_ms[r_grp.start + 1 : r_grp.upto], true,
            p_offsets[r_grp.start + 1 : r_grp.upto]) a;
        IF NOT FOUND THEN
            v_busy_id := r_grp.id;
            v_busy_group := r_grp.grp;
        END IF;
    END LOOP;
    PERFORM queen._touch_partition_groups(v_touched_ids, v_touched_groups);
END $$;
COMMENT ON FUNCTION queen.log_ack_v2(uuid[], text[], text[], integer[], text[], text[], text[], boolean, uuid, boolean,
    integer[], integer[], bigint[]) IS
'Acknowledges delivered messages by transaction id as completed, failed, retry, unstarted or dlq. Returns one '
'result per item. '
'p_retry_after_ms gives each item''s delay before redelivery; NULL or -1 uses the queue''s back-off, or '
'p_default_retry_after_ms if that does not apply. An item with a lease and an element of p_offsets other than NULL '
'or -1 is identified by that offset instead of its id.';
REVOKE ALL ON FUNCTION queen.log_ack_v2(uuid[], text[], text[], integer[], text[], text[], text[], boolean, uuid,
    boolean, integer[], integer[], bigint[]) FROM PUBLIC;
