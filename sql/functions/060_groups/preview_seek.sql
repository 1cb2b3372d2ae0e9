-- Counts the effects of a seek without taking locks. Returns NULL if no partition matches.
CREATE OR REPLACE FUNCTION queen._preview_seek(
    p_queue_id uuid,
    p_group text,
    p_since timestamptz,
    p_partition text,
    p_offset bigint
) RETURNS json
LANGUAGE plpgsql STABLE
SET plan_cache_mode = force_custom_plan AS $$
BEGIN
    RETURN (
        SELECT json_build_object(
            'partitions', count(*) FILTER (WHERE n.skipped > 0 OR n.repeated > 0),
            'skipped', sum(n.skipped),
            'repeated', sum(n.repeated),
            'leasesEnded', count(*) FILTER (WHERE x.leased) + coalesce(sum((x.open).leases), 0))
        FROM (
            SELECT
                queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, greatest(c.committed, h.log_start - 1))
                    - queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, t.committed) AS distance,
                c.worker_id IS NOT NULL AND c.lease_expires_at > statement_timestamp() AS leased,
                queen._count_open(h.id, p_group, c.next_due, statement_timestamp()) AS open,
                CASE WHEN c.next_due IS NULL THEN 0 ELSE (
                    SELECT coalesce(sum(upper(r) - lower(r)), 0)
                    FROM unnest(queen._open_offsets(h.id, p_group, c.next_due, h.log_start, t.committed, false)) r)
                    END AS open_skipped
            FROM queen.partition_head h
            LEFT JOIN LATERAL (
                SELECT k.committed, k.worker_id, k.lease_expires_at, k.next_due FROM queen._read_positions(h.id, p_queue_id) k
                WHERE k.consumer_group = p_group
                OFFSET 0 -- one key lookup per partition
            ) c ON true
            CROSS JOIN LATERAL queen._position_before(h.id, h.log_start, h.head_offset, p_since, p_offset) t
            WHERE h.queue_id = p_queue_id AND (p_partition IS NULL OR h.name = p_partition)
            OFFSET 0
        ) x
        -- An open message after the target was pending anyway, so it is not repeated.
        CROSS JOIN LATERAL (
            SELECT greatest(x.distance, 0) + x.open_skipped AS skipped,
                greatest(-x.distance, 0) - (coalesce((x.open).pending, 0) - x.open_skipped) AS repeated
        ) n
        HAVING count(*) > 0);
END $$;
