/*
 * Completes a lease in all its partitions, with one update each.
 *
 * Locks:     cursors in partition order; waits as ack_v1.
 * Isolation: READ COMMITTED only.
 */
CREATE OR REPLACE FUNCTION queen.ack_lease_v1(p_lease_id text, p_group text DEFAULT NULL) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_sort = off
SET jit = off
SET enable_bitmapscan = off
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._current_tenant();
    v_group text := coalesce(p_group, '__QUEUE_MODE__');
    v_item integer := 0;
    v_id uuid;
    v_queue_id uuid;
    v_touched uuid;
    v_conflated bigint;
BEGIN
    PERFORM queen._require_read_committed();
    FOR v_id, v_queue_id IN
        SELECT u.id, o.queue_id FROM unnest(queen._lease_partitions(p_lease_id)) u (id)
        CROSS JOIN LATERAL queen._owner(u.id) o
        WHERE o.tenant_id = v_tenant
    LOOP
        UPDATE queen.log_consumers c
        SET committed = greatest(c.committed, c.batch_end),
            total_consumed = c.total_consumed + greatest(c.batch_end - c.committed, 0),
            completed_lease_id = c.worker_id, batch_end = NULL, worker_id = NULL, lease_expires_at = NULL,
            batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0
        WHERE c.partition_id = v_id AND c.consumer_group = v_group AND c.worker_id = p_lease_id
          AND c.lease_expires_at > clock_timestamp()
        RETURNING CASE WHEN c.lease_conflated THEN c.committed - 1 - (
            -- The subquery sees the row as it was before the update.
            SELECT k.committed FROM queen.log_consumers k WHERE k.partition_id = v_id AND k.consumer_group = v_group
        ) END INTO v_conflated;
        IF FOUND THEN
            RETURN NEXT ROW(v_item, true, NULL, true, false, false, v_conflated)::queen.ack_row;
            IF v_touched IS DISTINCT FROM v_queue_id THEN
                PERFORM queen._touch_group(v_queue_id, v_group);
                v_touched := v_queue_id;
            END IF;
        ELSE
            PERFORM FROM queen.log_consumers c
            WHERE c.partition_id = v_id AND c.consumer_group = v_group AND c.completed_lease_id = p_lease_id;
            RETURN NEXT ROW(v_item, FOUND, CASE WHEN NOT FOUND THEN 'invalid or expired lease' END,
                false, false, FOUND, NULL)::queen.ack_row;
        END IF;
        v_item := v_item + 1;
    END LOOP;
    IF v_item = 0 THEN
        RETURN NEXT ROW(0, false, 'invalid or expired lease', false, false, false, NULL)::queen.ack_row;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.ack_lease_v1(text, text) IS
'Completes all messages of a lease. Returns one row per partition; success is false where the lease has expired or '
'was released. An unknown lease returns one such row. Repeating the call is a no-op until the partition completes '
'another lease.';
REVOKE ALL ON FUNCTION queen.ack_lease_v1(text, text) FROM PUBLIC;
