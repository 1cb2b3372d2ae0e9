/*
 * Builds compacted segments, then locks, rechecks and writes them. Returns NULL if there is nothing to do. Offsets,
 * ids, timestamps, cumulative byte counts and hash rows never change.
 *
 * A segment is skipped until the next step if it has changed, is below the log start, is the newest, or is covered by
 * an active lease or a locked cursor. No tombstone after the first skipped segment is removed, because that segment
 * may hold a value that the tombstone deletes.
 *
 * Locks:     the partition row FOR NO KEY UPDATE, then FOR UPDATE SKIP LOCKED to exclude cursor creation; the
 *            log_compaction row FOR UPDATE SKIP LOCKED; cursors that have not passed the segments FOR SHARE SKIP
 *            LOCKED, so that no pop leases a frame being removed.
 * Isolation: READ COMMITTED: all conditions are rechecked after locking.
 * Bounds:    p_max_frames frames or 16 MiB, in whole segments.
 * Raises:    55P03 after the caller's lock_timeout.
 */
CREATE OR REPLACE FUNCTION queen._rewrite_segments(
    p_partition_id uuid,
    p_lag_seconds integer,
    p_grace_seconds integer,
    p_max_frames integer,
    p_now timestamptz
) RETURNS queen.compact_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_at queen.log_compaction;
    r_new record;
    r_limits record;
    r_out queen.compact_row;
    v_done queen.compacted_segment[]; -- those of the new segments that pass the recheck, and are written
BEGIN
    -- 1. Build the new segments without locks. r_new.segments is NULL if none of those examined needs a rewrite.
    SELECT * INTO r_at FROM queen.log_compaction c WHERE c.partition_id = p_partition_id;
    r_limits := queen._compaction_limits(p_partition_id, p_lag_seconds, p_grace_seconds, p_now);
    r_new := queen._compacted(r_at, r_limits.log_start, r_limits.upto, r_limits.compact_until, r_limits.expire_before,
        greatest(p_max_frames, 1));
    IF r_new.examined = 0 THEN
        RETURN NULL;
    END IF;

    -- 2. Take the locks.
    IF r_new.segments IS NOT NULL THEN
        PERFORM FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE;
        -- A session that is creating a cursor holds FOR KEY SHARE. Waiting for it would block pushes.
        PERFORM FROM queen.log_partitions p WHERE p.id = p_partition_id FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN
            RETURN NULL;
        END IF;
    END IF;
    IF NOT queen._try_lock_compaction(p_partition_id) THEN
        RETURN NULL;
    END IF;
    -- 3. Write the segments, and delete what referred to the removed frames.
    IF r_new.segments IS NOT NULL THEN
        v_done := queen._rewritable(p_partition_id, r_new.segments);
        UPDATE queen.log_segments s
        SET payloads = d.payloads, transaction_ids = d.transaction_ids, keys = d.keys, trace_ids = d.trace_ids,
            producer_subs = d.producer_subs, headers = d.headers, offsets = d.offsets, frames = d.frames,
            bytes = d.bytes
        FROM unnest(v_done) d
        WHERE s.partition_id = p_partition_id AND s.base_offset = d.base_offset AND d.frames < d.old_frames;
        PERFORM queen._account_removed(p_partition_id, v_done), queen._prune_times(p_partition_id, v_done),
            queen._forget_compacted(p_partition_id, (
                SELECT range_agg(queen._missing_offsets(d.base_offset, d.end_offset, d.offsets)) FROM unnest(v_done) d
                WHERE d.frames < d.old_frames));
        -- A key leaves the index with its final tombstone, unless it has a newer frame by now.
        DELETE FROM queen.log_keys k
        USING (SELECT u.key, u.at FROM unnest(v_done) d CROSS JOIN LATERAL unnest(d.buried, d.buried_at) u (key, at)) g
        WHERE k.partition_id = p_partition_id AND k.key = g.key AND k."offset" = g.at;
        -- A segment stays dirty if another step has marked more frames obsolete since it was built, which changes gone.
        -- Otherwise its row remains only for the final tombstones that it still has.
        UPDATE queen.log_dirty x SET obsolete = false, tombstones = true
        FROM unnest(v_done) d
        WHERE x.partition_id = p_partition_id AND x.base_offset = d.base_offset AND d.tombstones
          AND x.gone IS NOT DISTINCT FROM d.gone;
        DELETE FROM queen.log_dirty x
        USING unnest(v_done) d
        WHERE x.partition_id = p_partition_id AND x.base_offset = d.base_offset AND NOT d.tombstones
          AND x.gone IS NOT DISTINCT FROM d.gone;
        -- _merge_next_emptied does not return to the segments that it has passed, so merge each with its two neighbors (3 rows).
        PERFORM queen._merge_emptied(p_partition_id, d.base_offset, c.merged_to, 3)
        FROM queen.log_compaction c, unnest(v_done) d
        WHERE c.partition_id = p_partition_id AND d.frames = 0 AND d.base_offset < c.merged_to;
    END IF;
    -- 4. Record the progress. worked counts the examined segments, without the skipped ones.
    UPDATE queen.log_compaction c SET compacted_to = greatest(c.compacted_to, r_new.examined_to), key_steps = 0
    WHERE c.partition_id = p_partition_id;
    SELECT r_new.untouched + coalesce(sum(d.old_frames), 0), r_new.untouched + coalesce(sum(d.frames), 0)
    INTO r_out.frames_read, r_out.frames_kept
    FROM unnest(v_done) d;
    r_out.worked := r_new.examined - coalesce(cardinality(r_new.segments), 0) + coalesce(cardinality(v_done), 0);
    -- Skipped segments wait for the next run, so work remains only if a limit was reached.
    r_out.done := NOT r_new.more;
    RETURN r_out;
END $$;

/*
 * Returns the base offset of the newest segment, or NULL if there is none. An SQL function would be planned again by
 * every statement that calls it.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    one index lookup.
 */
CREATE OR REPLACE FUNCTION queen._newest_base(
    p_partition_id uuid,
    p_log_start bigint
) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT s.base_offset FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= p_log_start
        ORDER BY s.base_offset DESC
        LIMIT 1);
END $$;

/*
 * Adds the removed frames and bytes to the partition's counters and to retention_history. Call it once per rewrite.
 *
 * Locks:     the caller holds the partition row.
 * Isolation: READ COMMITTED.
 * Bounds:    one update and one insert.
 */
CREATE OR REPLACE FUNCTION queen._account_removed(
    p_partition_id uuid,
    p_segments queen.compacted_segment[]
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_sum record;
BEGIN
    SELECT sum(u.old_frames - u.frames) AS frames, sum(u.old_bytes - u.bytes) AS bytes, min(u.base_offset) AS first,
        max(u.end_offset) AS last
    INTO r_sum
    FROM unnest(p_segments) u
    WHERE u.frames < u.old_frames;
    IF r_sum.frames IS NULL THEN
        RETURN;
    END IF;
    UPDATE queen.log_partitions p
    SET removed_frames = p.removed_frames + r_sum.frames, removed_bytes = p.removed_bytes + r_sum.bytes, last_gap = NULL
    WHERE p.id = p_partition_id;
    INSERT INTO queen.retention_history (tenant_id, queue_id, partition_id, retention_type, messages_deleted,
        bytes_deleted, first_offset, last_offset)
    SELECT q.tenant_id, q.id, p.id, 'compaction', r_sum.frames, r_sum.bytes, r_sum.first, r_sum.last
    FROM queen.log_partitions p
    JOIN queen.queues q ON q.id = p.queue_id
    WHERE p.id = p_partition_id;
END $$;
