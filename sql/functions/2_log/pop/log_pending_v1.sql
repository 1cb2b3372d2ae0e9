/*
 * Tells waiting pops which (queue, partition or NULL, group) entries may have messages to deliver now. It may report
 * false positives.
 *
 * Bounds:    per entry, the partitions that a round visits, up to the first that is ready.
 * Raises:    QN400 for mismatched arrays.
 */
CREATE OR REPLACE FUNCTION queen.log_pending_v1(
    p_queues text[],
    p_partitions text[],
    p_consumer_groups text[],
    p_tenant_ids uuid[]
) RETURNS SETOF integer
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._check_lengths('p_queues', queen._list_length(p_queues), queen._list_length(p_partitions),
        queen._list_length(p_consumer_groups), queen._list_length(p_tenant_ids));
    RETURN QUERY
    SELECT (w.ord - 1)::integer
    FROM unnest(p_queues, p_partitions, p_consumer_groups, p_tenant_ids)
        WITH ORDINALITY w (queue, partition, consumer_group, tenant, ord)
    CROSS JOIN LATERAL queen._named_queue(queen._tenant(w.tenant), w.queue) q
    LEFT JOIN LATERAL (
        SELECT * FROM queen.consumer_watermarks x WHERE x.queue_id = q.id AND x.consumer_group = w.consumer_group
        OFFSET 0
    ) m ON true
    -- maxConcurrency does not apply to pops with autoAck, so it is not checked here.
    CROSS JOIN LATERAL (
        SELECT CASE WHEN q.has_controls OR queen._may_have_kafka_members(q.kafka_group_hashes, w.consumer_group) THEN
            queen._seconds_until_allowed(q.id, w.consumer_group, p_leases => false, p_lock => false) > 0 END AS refused
        OFFSET 0
    ) c
    -- The three branches are the named partition, those above the watermark, and the pending ones below it.
    WHERE (
        SELECT true FROM (
            (SELECT o.* FROM queen._partition_states(w.consumer_group) o
             WHERE o.queue_id = q.id AND o.name COLLATE "C" BETWEEN w.partition AND w.partition
             ORDER BY o.name COLLATE "C")
            UNION ALL
            (SELECT o.* FROM queen._partition_states(w.consumer_group) o
             WHERE w.partition IS NULL AND c.refused IS NOT TRUE AND o.queue_id = q.id
               AND o.last_write_at >= queen._watermark_bound(m.last_empty_scan_at)
             ORDER BY o.last_write_at DESC)
            UNION ALL
            SELECT o.* FROM unnest(m.held) u (id)
            CROSS JOIN LATERAL (SELECT * FROM queen._partition_states(w.consumer_group) x WHERE x.id = u.id OFFSET 0) o
            WHERE w.partition IS NULL AND c.refused IS NOT TRUE
            OFFSET 0
        ) s
        WHERE CASE WHEN s.next_due <= clock_timestamp() THEN c.refused IS NOT TRUE
                WHEN s.head_offset > coalesce(s.committed, -1) AND s.head_offset >= s.log_start
                    AND coalesce(s.blocked_until <= clock_timestamp(), true)
                    -- Even a paused group pops a named partition once, in order to start there.
                    AND (c.refused IS NOT TRUE OR s.committed IS NULL) THEN
            queen._is_due(q.window_buffer, q.delayed_processing, s.id, s.log_start, s.committed) END
        LIMIT 1)
    ORDER BY w.ord;
END $$;
COMMENT ON FUNCTION queen.log_pending_v1(text[], text[], text[], uuid[]) IS
'Returns the positions of the (queue, partition, group) entries that may have messages to deliver. Takes no lease.';
