/*
 * Returns the backlog of a queue, in total and per partition.
 *
 * pending counts the unfinished messages. It includes those under a lease (processing) and those that wait for another attempt
 * (retrying), of which backing_off are not due yet. ready is pending without processing and backing_off.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    partitions x groups rows and one segment lookup per unsettled partition; reads no payload.
 *            Beyond p_max_partitions, only the unfinished ranges. A queue that is too large to count has its stored
 *            counts and a sample of its partitions.
 * Raises:    QN404 if there is no such queue.
 */
CREATE OR REPLACE FUNCTION queen.log_queue_depth_v1(
    p_queue text,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_max_partitions integer DEFAULT NULL,
    p_list_partitions boolean DEFAULT true
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_group text := nullif(p_group, '');
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    v_conflation boolean := queen._conflates(r_queue.id, v_group);
    v_pending_only boolean := NOT p_list_partitions OR queen._is_wide(r_queue.id, p_max_partitions); -- list no finished partitions
    -- A group without a subscription has messages pending even in finished partitions.
    v_is_subscribed boolean := v_group IS NULL OR queen._subscribed_groups(r_queue.id, v_group) <> '{}';
    v_approximate boolean := EXISTS (SELECT FROM queen._too_large_to_count(ARRAY[r_queue.id]))
        OR (NOT v_is_subscribed AND EXISTS (
            SELECT FROM queen.stats s WHERE s.queue_id = r_queue.id AND s.child_count > queen._max_counted_partitions()));
    r_depth record;
    r_stored record;
    r_estimate record;
    v_sampled_ready bigint;
BEGIN
    -- 1. Count the partitions, or with v_approximate a sample of at most 1,000.
    SELECT
        coalesce(sum(part.pending), 0) AS pending,
        coalesce(sum(part.processing), 0) AS processing,
        coalesce(sum(part.retrying), 0) AS retrying,
        coalesce(sum(part.backing_off), 0) AS backing_off,
        count(*) FILTER (WHERE part.pending > 0) AS partitions_pending,
        count(*) FILTER (WHERE part.pending > part.processing + part.backing_off) AS partitions_ready,
        coalesce(json_agg(json_build_object(
            'partition', part.name,
            'pending', part.pending,
            'processing', part.processing,
            'ready', part.pending - part.processing - part.backing_off,
            'retrying', part.retrying) ORDER BY part.name COLLATE "C") FILTER (WHERE p_list_partitions), '[]') AS partitions
    INTO r_depth
    FROM (
        SELECT backlog.*, least(coalesce(retries.retrying, 0), backlog.pending - backlog.processing) AS retrying,
            least(coalesce(retries.backing_off, 0), backlog.pending - backlog.processing) AS backing_off
        FROM queen._backlog(r_queue.id, v_group, v_pending_only AND v_is_subscribed,
            CASE WHEN v_approximate THEN greatest(least(p_max_partitions, 1000, queen._sample_size()), 1) END) backlog
        LEFT JOIN LATERAL (
            SELECT * FROM queen._count_retrying(backlog.partition_id, backlog.queue_id, v_group, backlog.next_offset,
                backlog.head_offset)
            -- Most partitions have no retries. Count them only if a cursor may have open messages, is in a back-off, or has tried a
            -- message that it has not finished.
            WHERE backlog.pending > backlog.processing AND EXISTS (
                SELECT FROM queen.log_consumers k
                WHERE k.partition_id = backlog.partition_id AND (k.next_due IS NOT NULL OR k.retry_at > statement_timestamp()
                    OR greatest(k.attempt_offset, k.attempt_end, k.last_error_offset) > k.committed)
                OFFSET 0)
            OFFSET 0
        ) retries ON true
        WHERE backlog.pending > 0 OR NOT (v_pending_only OR v_approximate)
    ) part;
    -- 2. Raise the sample's totals to the stored ones. Retries are not stored, so they are estimated from some ranges of
    -- partitions, or else scaled up from the sample.
    IF v_approximate THEN
        r_stored := queen._stored_depth(r_queue.id, v_group);
        IF queen._has_ranges(r_queue.id) THEN
            r_estimate := queen._estimate_retrying(r_queue.id, r_stored.consumer_group);
        ELSE
            SELECT round(r_depth.retrying * r_stored.pending / greatest(r_depth.pending, 1))::bigint AS retrying,
                round(r_depth.backing_off * r_stored.pending / greatest(r_depth.pending, 1))::bigint AS backing_off
            INTO r_estimate;
        END IF;
        -- The sample is current, so no total is lower than its own.
        v_sampled_ready := r_depth.pending - r_depth.processing - r_depth.backing_off;
        r_depth.processing := greatest(r_depth.processing, r_stored.processing);
        r_depth.pending := greatest(r_depth.pending, r_stored.pending, r_depth.processing + r_depth.retrying,
            r_depth.processing + r_depth.backing_off + v_sampled_ready);
        r_depth.retrying := greatest(r_depth.retrying, least(r_estimate.retrying, r_depth.pending - r_depth.processing));
        r_depth.backing_off := greatest(r_depth.backing_off,
            least(r_estimate.backing_off, r_depth.pending - r_depth.processing - v_sampled_ready));
        r_depth.partitions_pending := greatest(r_depth.partitions_pending, r_stored.partitions_pending);
        r_depth.partitions_ready := least(r_depth.partitions_pending, r_depth.pending - r_depth.processing - r_depth.backing_off);
    END IF;
    -- 3. Add the arrivals, which are in no partition yet.
    r_depth.pending := r_depth.pending + (SELECT a.messages FROM queen._count_arrivals(r_queue.id) a);
    RETURN json_build_object(
        'queue', r_queue.name,
        'group', v_group,
        'pending', r_depth.pending,
        'processing', r_depth.processing,
        'ready', r_depth.pending - r_depth.processing - r_depth.backing_off,
        'partitionsPending', r_depth.partitions_pending,
        'partitionsReady', r_depth.partitions_ready,
        'conflation', v_conflation,
        -- A conflating group receives only the last message of each partition.
        'effectivePending', CASE WHEN v_conflation THEN r_depth.partitions_pending ELSE r_depth.pending END,
        'effectiveReady', CASE WHEN v_conflation THEN r_depth.partitions_ready
            ELSE r_depth.pending - r_depth.processing - r_depth.backing_off END,
        'partitions', r_depth.partitions,
        'retrying', r_depth.retrying,
        'approximate', v_approximate);
END $$;
COMMENT ON FUNCTION queen.log_queue_depth_v1(text, text, uuid, integer, boolean) IS
'Returns the backlog of a queue, in total and per partition. pending counts unconsumed messages, processing those '
'under an active lease, and ready the others that are not in a back-off. retrying counts those that have this state as '
'a job, during their back-off and after it. The counts are for p_group, or by default for the slowest group. In a queue with more than p_max_partitions, it lists only the '
'partitions with pending messages, and without p_list_partitions none. If approximate is true, the totals are stored or estimated, and the partitions a sample.';
