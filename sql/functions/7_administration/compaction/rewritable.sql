/*
 * Returns the compacted segments that can be written now. A cursor locked by another session counts as a lease on
 * everything after it.
 *
 * Locks:     the caller holds the partition row; cursors that have not passed the segments, FOR SHARE SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    the partition's cursors and one index lookup per segment.
 */
CREATE OR REPLACE FUNCTION queen._rewritable(
    p_partition_id uuid,
    p_segments queen.compacted_segment[]
) RETURNS queen.compacted_segment[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_held text[]; -- the groups whose cursors this call has locked
    v_last bigint := (SELECT max(u.end_offset) FROM unnest(p_segments) u);
    v_first_kept bigint; -- the first segment that cannot be written
    v_free bigint[]; -- the bases of those that can
BEGIN
    v_held := ARRAY(
        SELECT c.consumer_group FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND c.committed < v_last
        ORDER BY c.consumer_group
        FOR SHARE SKIP LOCKED);
    v_free := ARRAY(
        SELECT u.base_offset
        FROM queen.log_partitions p
        CROSS JOIN unnest(p_segments) u
        JOIN queen.log_segments s ON s.partition_id = p.id AND s.base_offset = u.base_offset
        WHERE p.id = p_partition_id AND s.base_offset >= p.log_start
          AND s.base_offset < queen._newest_base(p.id, p.log_start)
          AND s.frames = u.old_frames AND s.bytes = u.old_bytes -- unchanged since it was read
          -- No cursor that has yet to pass the segment is locked by another session, or has a lease (worker_id) that reaches it.
          AND NOT EXISTS (
              SELECT FROM queen.log_consumers c
              WHERE c.partition_id = p.id AND c.committed < u.end_offset
                AND (c.consumer_group <> ALL (v_held)
                     OR (c.worker_id IS NOT NULL AND c.lease_expires_at > clock_timestamp()
                         AND c.batch_end >= u.base_offset))));
    v_first_kept := (SELECT min(u.base_offset) FROM unnest(p_segments) u WHERE u.base_offset <> ALL (v_free));
    -- After a segment that stays, none may lose a tombstone, because the earlier one may hold a value that the tombstone deletes.
    RETURN ARRAY(
        SELECT u FROM unnest(p_segments) u
        WHERE u.base_offset = ANY (v_free)
          AND (v_first_kept IS NULL OR u.base_offset < v_first_kept OR u.buried IS NULL)
        ORDER BY u.base_offset);
END $$;
