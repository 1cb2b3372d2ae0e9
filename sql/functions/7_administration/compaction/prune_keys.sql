/*
 * Deletes index entries for keys whose newest frame is below the log start. They are harmless, so a pass over the
 * keys starts only when _has_stale_keys says so, and may take several calls. Returns NULL if there is nothing to do
 * or the compaction lock is unavailable.
 *
 * Locks:     the partition row FOR KEY SHARE, then its row of log_compaction FOR UPDATE, both SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max_rows keys and as many dirty segments.
 */
CREATE OR REPLACE FUNCTION queen._prune_keys(
    p_partition_id uuid,
    p_max_rows integer
) RETURNS queen.compact_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_at queen.log_compaction;
    r_head queen.partition_head;
    r_seen record;
    r_out queen.compact_row;
BEGIN
    SELECT * INTO r_head FROM queen.partition_head h WHERE h.id = p_partition_id;
    SELECT * INTO r_at FROM queen.log_compaction c WHERE c.partition_id = p_partition_id;
    IF r_at.partition_id IS NULL OR NOT queen._has_stale_keys(r_at, r_head.log_start, r_head.head_offset)
       OR NOT queen._try_lock_compaction(p_partition_id) THEN
        RETURN NULL;
    END IF;
    SELECT * INTO r_at FROM queen.log_compaction c WHERE c.partition_id = p_partition_id;
    SELECT array_agg(x.key) FILTER (WHERE x."offset" < r_head.log_start) AS stale, max(x.key) AS last,
        count(*)::integer AS seen INTO r_seen
    FROM (
        SELECT k.key, k."offset" FROM queen.log_keys k
        WHERE k.partition_id = p_partition_id AND k.key >= coalesce(r_at.prune_after, '')
        ORDER BY k.key
        LIMIT p_max_rows
    ) x;
    DELETE FROM queen.log_keys k
    USING unnest(r_seen.stale) u (key)
    WHERE k.partition_id = p_partition_id AND k.key = u.key AND k."offset" < r_head.log_start;
    DELETE FROM queen.log_dirty d
    WHERE d.partition_id = p_partition_id AND d.base_offset < r_head.log_start AND d.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_dirty x WHERE x.partition_id = p_partition_id AND x.base_offset < r_head.log_start
        ORDER BY x.base_offset LIMIT p_max_rows));
    -- A pass is complete only up to the log start at which it began. A full batch means that it continues, and a
    -- NULL in r_at.prune_after that it began with this call.
    UPDATE queen.log_compaction c
    SET prune_after = CASE WHEN r_seen.seen = p_max_rows THEN r_seen.last END,
        prune_start = CASE WHEN r_at.prune_after IS NULL THEN r_head.log_start ELSE c.prune_start END,
        pruned_to = CASE WHEN r_seen.seen = p_max_rows THEN c.pruned_to
                         WHEN r_at.prune_after IS NULL THEN r_head.log_start ELSE c.prune_start END
    WHERE c.partition_id = p_partition_id;
    r_out.worked := r_seen.seen;
    r_out.done := r_seen.seen < p_max_rows;
    r_out.frames_read := 0;
    r_out.frames_kept := 0;
    RETURN r_out;
END $$;

-- Reports whether keys should be pruned: a pass is in progress, or the log start has advanced by half the log's
-- current length since the last pass.
CREATE OR REPLACE FUNCTION queen._has_stale_keys(
    r_at queen.log_compaction,
    p_log_start bigint,
    p_head bigint
) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT r_at.prune_after IS NOT NULL
        OR (p_log_start > r_at.pruned_to AND (p_log_start - r_at.pruned_to) * 2 >= p_head + 1 - p_log_start)
$$;
