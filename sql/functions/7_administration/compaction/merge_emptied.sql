-- Segments cover every offset, so one that compaction has emptied keeps its row. Consecutive empty segments are merged
-- into the first, once their hash rows have expired. It keeps its timestamp, and is the only kind of segment that can
-- span more than 1000 offsets. log_compaction.merged_to tells how far that has been done.

/*
 * Merges the empty segments among the next 1000 from merged_to. Returns NULL if there is nothing to do, or the
 * compaction lock is unavailable.
 *
 * Locks:     the partition row, then its row of log_compaction, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Raises:    55P03 after the caller's lock_timeout.
 */
CREATE OR REPLACE FUNCTION queen._merge_next_emptied(p_partition_id uuid) RETURNS queen.compact_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_out queen.compact_row;
    v_from bigint;
    v_before bigint;
    v_next bigint;
BEGIN
    PERFORM FROM queen._unmerged_offsets(p_partition_id) u WHERE u.first_offset < u.before;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    PERFORM FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE;
    IF NOT queen._try_lock_compaction(p_partition_id) THEN
        RETURN NULL;
    END IF;
    SELECT u.first_offset, u.before INTO v_from, v_before FROM queen._unmerged_offsets(p_partition_id) u;
    v_next := queen._merge_emptied(p_partition_id, v_from, v_before, 1000);
    UPDATE queen.log_compaction c SET merged_to = v_next WHERE c.partition_id = p_partition_id;
    r_out.worked := 1;
    r_out.done := false;
    RETURN r_out;
END $$;

-- Returns the offsets that can be merged next. The function is inlined.
CREATE OR REPLACE FUNCTION queen._unmerged_offsets(p_partition_id uuid)
RETURNS TABLE (first_offset bigint, before bigint)
LANGUAGE sql STABLE AS $$
    SELECT greatest(c.merged_to, p.log_start), least(c.compacted_to, p.txns_start)
    FROM queen.log_partitions p JOIN queen.log_compaction c ON c.partition_id = p_partition_id
    WHERE p.id = p_partition_id AND p.removed_frames > 0
$$;

/*
 * Merges the consecutive empty segments among p_max_rows from the one before p_from, which must begin below p_before.
 * Returns the offset from which to continue.
 *
 * Locks:     the caller holds the partition row, and in a compacted queue the compaction lock.
 */
CREATE OR REPLACE FUNCTION queen._merge_emptied(p_partition_id uuid, p_from bigint, p_before bigint, p_max_rows integer)
RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_start bigint := (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = p_partition_id);
    r_run record;
    v_rows integer := 0;
    v_next bigint;
BEGIN
    -- A run is either one segment with messages, or all the empty ones after it. frames_so_far stays the same across
    -- those, which groups them. The length of a run must fit an integer, so it also ends at each multiple of a billion.
    FOR r_run IN
        SELECT count(*) AS segments, min(x.base_offset) AS first, max(x.end_offset) AS last,
               sum(x.orig_bytes) AS orig_bytes, max(x.cum_bytes) AS cum_bytes
        FROM (
            SELECT s.base_offset, s.end_offset, s.frames, s.orig_bytes, s.cum_bytes,
                   sum(s.frames) OVER (ORDER BY s.base_offset ROWS UNBOUNDED PRECEDING) AS frames_so_far
            FROM queen.log_segments s
            -- Begin with the segment before p_from, which may be empty too.
            WHERE s.partition_id = p_partition_id AND s.base_offset < p_before AND s.base_offset >= coalesce((
                SELECT b.base_offset FROM queen.log_segments b
                WHERE b.partition_id = p_partition_id AND b.base_offset >= v_start AND b.base_offset < p_from
                ORDER BY b.base_offset DESC LIMIT 1), v_start)
            ORDER BY s.base_offset LIMIT p_max_rows
        ) x
        GROUP BY x.frames_so_far, x.frames = 0, x.base_offset / 1000000000
    LOOP
        v_rows := v_rows + r_run.segments;
        v_next := greatest(v_next, r_run.last + 1);
        CONTINUE WHEN r_run.segments = 1;
        -- The first segment of the run takes over the offsets and byte counts of the others.
        DELETE FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset > r_run.first AND s.base_offset <= r_run.last;
        UPDATE queen.log_segments s
        SET end_offset = r_run.last, orig_bytes = r_run.orig_bytes, cum_bytes = r_run.cum_bytes,
            message_ids = NULL, only_group = NULL
        WHERE s.partition_id = p_partition_id AND s.base_offset = r_run.first;
        DELETE FROM queen.log_dirty d
        WHERE d.partition_id = p_partition_id AND d.base_offset BETWEEN r_run.first AND r_run.last;
        -- _prune_times misses the rows that were added when their segments were already empty. The last row stays,
        -- because it tells how far the partition has been indexed.
        DELETE FROM queen.log_times t
        WHERE t.partition_id = p_partition_id AND t.next_offset > r_run.first AND t.next_offset <= r_run.last + 1
          AND t.first_offset >= r_run.first
          AND t.next_offset < (SELECT max(x.next_offset) FROM queen.log_times x WHERE x.partition_id = p_partition_id);
    END LOOP;
    RETURN CASE WHEN v_rows = p_max_rows THEN v_next ELSE p_before END;
END $$;
