/*
 * Returns the backlog of a queue, in total and per partition.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    partitions x groups rows and one segment lookup per unsettled partition; reads no payload.
 *            Beyond p_max_partitions, as _unfinished_partitions.
 * Raises:    QN404 if there is no such queue.
 */
CREATE OR REPLACE FUNCTION queen.log_queue_depth_v1(
    p_queue text,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_max_partitions integer DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET jit = off AS $$
DECLARE
    v_group text := nullif(p_group, '');
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    v_conflation boolean := queen._conflates(r_queue.id, v_group);
    v_pending_only boolean := queen._is_wide(r_queue.id, p_max_partitions);
    v_skips_finished boolean := v_pending_only AND (v_group IS NULL OR queen._subscribed_groups(r_queue.id, v_group) <> '{}');
BEGIN
    RETURN (
        WITH whole AS (
            SELECT
                coalesce(sum(b.pending), 0) AS pending,
                coalesce(sum(b.processing), 0) AS processing,
                coalesce(sum(b.pending - b.processing), 0) AS ready,
                count(*) FILTER (WHERE b.pending > 0) AS partitions_pending,
                count(*) FILTER (WHERE b.pending > b.processing) AS partitions_ready,
                coalesce(json_agg(json_build_object(
                    'partition', b.name,
                    'pending', b.pending,
                    'processing', b.processing,
                    'ready', b.pending - b.processing) ORDER BY b.name COLLATE "C"), '[]') AS partitions
            FROM queen._backlog(r_queue.id, v_group, v_skips_finished) b
            WHERE b.pending > 0 OR NOT v_pending_only
        )
        SELECT json_build_object(
            'queue', r_queue.name,
            'group', v_group,
            'pending', w.pending,
            'processing', w.processing,
            'ready', w.ready,
            'partitionsPending', w.partitions_pending,
            'partitionsReady', w.partitions_ready,
            'conflation', v_conflation,
            'effectivePending', CASE WHEN v_conflation THEN w.partitions_pending ELSE w.pending END,
            'effectiveReady', CASE WHEN v_conflation THEN w.partitions_ready ELSE w.ready END,
            'partitions', w.partitions)
        FROM whole w);
END $$;
COMMENT ON FUNCTION queen.log_queue_depth_v1(text, text, uuid, integer) IS
'Returns the backlog of a queue, in total and per partition. pending counts unconsumed messages, processing those '
'under an active lease, and ready the difference. The counts are for p_group, or by default for the slowest group. '
'In a queue with more than p_max_partitions, it lists only the partitions with pending messages.';
