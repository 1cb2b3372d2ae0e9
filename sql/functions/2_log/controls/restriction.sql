/*
 * Returns paused or limited if the controls of a group are what holds it back, and otherwise NULL. A limit counts only
 * while it is reached, and for a minute after, so a limited group whose consumers have stopped still shows as lagging.
 * Pops take the lowest free slot, and therefore use the highest one only when all others are taken. Limits in each
 * partition count unless another partition has been waiting for that minute; a sample of the pending ones decides. A hold
 * counts as a limit.
 *
 * Bounds:    with limits in each partition, the partitions above the group's watermark and the pending ones below it.
 */
CREATE OR REPLACE FUNCTION queen._restriction(p_queue_id uuid, p_group text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_controls queen.group_controls := (SELECT c FROM queen._controls(p_queue_id, p_group) c);
    v_since timestamptz := statement_timestamp() - interval '1 minute';
    r_watermark queen.consumer_watermarks;
BEGIN
    IF r_controls.paused_at IS NOT NULL THEN
        RETURN 'paused';
    -- Within the last minute, the group was held, its token bucket was empty, its highest slot was taken, or all slots had leases.
    ELSIF queen._group_held_until(p_queue_id, p_group) > v_since OR EXISTS (
        SELECT FROM queen.group_buckets b
        WHERE b.queue_id = p_queue_id AND b.consumer_group = p_group AND queen._tokens_at(r_controls, b, v_since) < 1
    ) OR EXISTS (
        SELECT FROM queen.group_slots s
        WHERE s.queue_id = p_queue_id AND s.consumer_group = p_group AND s.slot = r_controls.max_concurrency
          AND s.leased_at > v_since
    ) OR r_controls.max_concurrency <= (
        SELECT count(*) FROM queen._slot_holders(p_queue_id, p_group) l WHERE l.expires_at > v_since
    ) THEN
        RETURN 'limited';
    -- The group has limits or holds in single partitions. It is limited if some pending partition is, and all others are being
    -- served.
    ELSIF EXISTS (SELECT FROM queen.partition_controls l WHERE l.queue_id = p_queue_id AND l.consumer_group = p_group)
        OR queen._count_held_partitions(p_queue_id, p_group, v_since) > 0 THEN
        SELECT * INTO r_watermark FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
        RETURN (
            SELECT CASE WHEN bool_or(s.limited) AND bool_and(s.limited OR s.served) THEN 'limited' END
            FROM (
                SELECT (queen._limited_until(p_queue_id, o.id, p_group, c.rate_tokens, c.rate_counted_at,
                           c.counted_leases, c.may_be_held) > v_since) IS TRUE AS limited,
                       -- Within the minute, it had a back-off, a lease (worker_id is its id) or a delivery. If it has never had a
                       -- delivery, its last push counts instead.
                       greatest(CASE WHEN c.worker_id IS NULL THEN c.retry_at ELSE c.lease_expires_at END,
                           coalesce(o.claimed_at, o.last_stamp)) > v_since AS served
                FROM (
                    -- The partitions that a pop would search: those above the watermark, and those that it lists as pending.
                    SELECT p.id FROM queen.log_partitions p
                    WHERE p.queue_id = p_queue_id AND p.last_write_at >= queen._watermark_bound(r_watermark.last_empty_scan_at)
                    UNION ALL
                    SELECT unnest(r_watermark.held)
                ) u
                CROSS JOIN LATERAL (SELECT * FROM queen._partition_states(p_group) x WHERE x.id = u.id OFFSET 0) o
                LEFT JOIN LATERAL (
                    SELECT * FROM queen.log_consumers x WHERE x.partition_id = o.id AND x.consumer_group = p_group OFFSET 0) c ON true
                -- Only pending partitions count. In a dormant one, a group without a cursor is at the head; see
                -- ../pop/dormant_partitions.sql.
                WHERE o.head_offset > coalesce(o.committed, o.log_start - 1)
                  AND (o.committed IS NOT NULL
                      OR NOT queen._is_dormant(o.last_write_at, (SELECT queen._passed_before(p_queue_id, p_group))))
                LIMIT queen._sample_size()
            ) s);
    END IF;
    RETURN NULL;
END $$;
