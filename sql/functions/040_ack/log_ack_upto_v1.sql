/*
 * Completes leased messages up to an offset. An offset below the end of the batch keeps the lease for the rest. With
 * p_ok false, releases the lease without moving the cursor.
 *
 * Locks:     cursors in (partition, group) order, FOR UPDATE.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays.
 */
CREATE OR REPLACE FUNCTION queen.log_ack_upto_v1(
    p_partition_ids uuid[],
    p_consumer_groups text[],
    p_lease_ids text[],
    p_offsets bigint[],
    p_ok boolean DEFAULT true
) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
AS $$
DECLARE
    v_order integer[] := ARRAY[1];
    v_i integer;
    v_upto bigint;
    r_cur queen.log_consumers;
    r_out queen.ack_row;
    v_done boolean;
    v_queue_id uuid;
BEGIN
    PERFORM queen._require_read_committed();
    IF NOT (queen._is_list(p_partition_ids) AND queen._is_list(p_consumer_groups) AND queen._is_list(p_lease_ids)
        AND queen._is_list(p_offsets)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_offsets');
    ELSIF cardinality(p_consumer_groups) IS DISTINCT FROM cardinality(p_partition_ids)
        OR cardinality(p_lease_ids) IS DISTINCT FROM cardinality(p_partition_ids)
       OR cardinality(p_offsets) IS DISTINCT FROM cardinality(p_partition_ids)
       OR array_position(p_offsets, NULL) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'the arrays must be equally long, and no offset null', 'p_offsets');
    END IF;
    IF cardinality(p_partition_ids) IS DISTINCT FROM 1 THEN
        v_order := ARRAY(
            SELECT u.ord FROM unnest(p_partition_ids, p_consumer_groups) WITH ORDINALITY u (id, grp, ord)
            ORDER BY u.id, u.grp COLLATE "C", u.ord);
    END IF;
    FOREACH v_i IN ARRAY v_order LOOP
        SELECT * INTO r_cur FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_ids[v_i] AND c.consumer_group = p_consumer_groups[v_i]
        FOR UPDATE;
        SELECT o.queue_id INTO v_queue_id FROM queen._owner(p_partition_ids[v_i]) o WHERE o.tenant_id IS NOT NULL;
        IF NOT FOUND THEN
            r_cur := NULL;
        ELSIF p_consumer_groups[v_i] IS NOT NULL THEN
            PERFORM queen._touch_group(v_queue_id, p_consumer_groups[v_i]);
        END IF;
        v_upto := p_offsets[v_i];
        r_out.item := v_i - 1;
        r_out.error := coalesce(
            queen._lease_error(r_cur, coalesce(nullif(p_lease_ids[v_i], ''), '-'), true),
            CASE WHEN r_cur.batch_end IS NULL THEN 'no leased batch'
                 WHEN v_upto > r_cur.batch_end THEN 'position beyond leased batch' END);
        r_out.success := r_out.error IS NULL;
        v_done := r_out.success AND p_ok AND v_upto >= r_cur.batch_end;
        r_out.lease_released := r_out.success AND (v_done OR NOT p_ok);
        r_out.dlq := false;
        r_out.conflated := CASE WHEN v_done AND r_cur.lease_conflated THEN r_cur.batch_end - r_cur.committed - 1 END;
        r_out.noop := r_out.success AND p_ok AND v_upto <= r_cur.committed;
        IF r_out.lease_released OR (r_out.success AND NOT r_out.noop) THEN
            UPDATE queen.log_consumers c
            SET committed = CASE WHEN p_ok THEN greatest(c.committed, v_upto) ELSE c.committed END,
                total_consumed = c.total_consumed + CASE WHEN p_ok THEN greatest(v_upto - c.committed, 0) ELSE 0 END,
                batch_end = CASE WHEN NOT r_out.lease_released THEN c.batch_end END,
                worker_id = CASE WHEN NOT r_out.lease_released THEN c.worker_id END,
                lease_expires_at = CASE WHEN NOT r_out.lease_released THEN c.lease_expires_at END,
                completed_lease_id = CASE WHEN v_done THEN c.worker_id ELSE c.completed_lease_id END,
                batch_retry_count = CASE WHEN v_done THEN 0 ELSE c.batch_retry_count END,
                attempt_offset = CASE WHEN NOT v_done THEN c.attempt_offset END,
                attempt_count = CASE WHEN v_done THEN 0 ELSE c.attempt_count END
            WHERE c.partition_id = p_partition_ids[v_i] AND c.consumer_group = p_consumer_groups[v_i];
        END IF;
        RETURN NEXT r_out;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_ack_upto_v1(uuid[], text[], text[], bigint[], boolean) IS
'Completes all leased messages up to the given offsets, for consumers that track offsets instead of transaction ids.';
REVOKE ALL ON FUNCTION queen.log_ack_upto_v1(uuid[], text[], text[], bigint[], boolean) FROM PUBLIC;
