/*
 * Does one of four things for a partition of a compacted queue: indexes new keys, merges empty segments, rewrites
 * segments without their obsolete frames, or prunes keys below the log start.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the partition row; its
 *            row of log_compaction, SKIP LOCKED; to rewrite segments, also the cursors that have not passed them, SKIP
 *            LOCKED. Waits at most 1 s, or 1 ms without p_wait.
 * Isolation: READ COMMITTED only: results are rechecked after locking.
 * Bounds:    p_max_frames frames (three times as many when indexing) or 16 MiB, in whole segments; 5000 keys.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level; 55P03 if a
 *            push holds the partition for longer.
 */
CREATE OR REPLACE FUNCTION queen.log_compact_step_v1(
    p_partition_id uuid,
    p_max_frames integer DEFAULT 20000,
    p_now timestamptz DEFAULT NULL,
    p_wait boolean DEFAULT true
) RETURNS SETOF queen.compact_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_hashjoin = off
SET enable_mergejoin = off
SET enable_material = off
SET work_mem = '32MB'
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait(CASE WHEN p_wait IS FALSE THEN '1ms' ELSE '1s' END);
    r_rule record;
    r_at queen.log_compaction;
    r_out queen.compact_row;
    v_now timestamptz := coalesce(p_now, clock_timestamp());
    v_max integer := least(greatest(p_max_frames, 1), 100000);
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    -- longest_lag and longest_grace include the time for which a Kafka topic spares its recent messages.
    SELECT h.log_start, h.head_offset, q.min_compaction_lag_seconds AS lag,
        q.delete_retention_seconds AS grace, l.lag AS longest_lag, l.grace AS longest_grace INTO r_rule
    FROM queen.partition_head h
    JOIN queen.queues q ON q.id = h.queue_id
    CROSS JOIN LATERAL queen._spared_limits(q) l
    WHERE h.id = p_partition_id AND q.deleted_at IS NULL AND q.cleanup_policy <> 'delete';
    IF FOUND AND pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        SELECT * INTO r_at FROM queen.log_compaction c WHERE c.partition_id = p_partition_id;
        -- Limit consecutive indexing steps, so that constant pushes cannot starve rewrites.
        IF r_rule.head_offset >= coalesce(r_at.keyed_to, 0) AND coalesce(r_at.key_steps, 0) < 32 THEN
            -- Use a larger batch: indexing blocks no push, and a frequent key is written only once per batch.
            r_out := queen._index_keys(p_partition_id, v_max * 3);
        ELSE
            -- Each of these returns NULL if it has done nothing, and the next one is then tried.
            r_out := queen._merge_next_emptied(p_partition_id);
            IF r_out.done IS NULL THEN
                r_out := queen._rewrite_segments(p_partition_id, r_rule.lag, r_rule.grace, v_max, v_now);
            END IF;
            IF r_out.done IS NULL THEN
                r_out := queen._prune_keys(p_partition_id, 5000);
            END IF;
            IF coalesce(r_out.done, true) THEN
                r_out.done := queen._schedule_compaction(p_partition_id, r_rule.longest_lag, r_rule.longest_grace);
            END IF;
        END IF;
    END IF;
    r_out.worked := coalesce(r_out.worked, 0);
    r_out.done := coalesce(r_out.done, true);
    r_out.frames_read := coalesce(r_out.frames_read, 0);
    r_out.frames_kept := coalesce(r_out.frames_kept, 0);
    RETURN NEXT r_out;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_compact_step_v1(uuid, integer, timestamptz, boolean) IS
'Runs one bounded compaction step on a partition. Compaction keeps the newest message of each key, messages without a '
'key and messages younger than minCompactionLagSeconds. It removes a key''s final tombstone after '
'deleteRetentionSeconds. Returns the number of messages examined and kept; repeat until done is true. Without '
'p_wait, it fails at once if it needs a partition that another transaction has locked.';

/*
 * Schedules the next compaction of a partition for the time when its first obsolete frame or tombstone can be
 * removed. Returns true if no other work remains now.
 *
 * Locks:     the partition row FOR KEY SHARE, then its row of log_compaction FOR UPDATE, both SKIP LOCKED. It does
 *            nothing if they are unavailable.
 * Isolation: READ COMMITTED.
 * Bounds:    the dirty segments of the partition, up to the first with an obsolete frame.
 */
CREATE OR REPLACE FUNCTION queen._schedule_compaction(
    p_partition_id uuid,
    p_lag_seconds integer,
    p_grace_seconds integer
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_at record;
    r_due record;
BEGIN
    IF NOT queen._try_lock_compaction(p_partition_id) THEN
        RETURN true;
    END IF;
    SELECT h.head_offset, h.log_start, c.keyed_to, queen._newest_base(h.id, h.log_start) AS newest,
           queen._has_stale_keys(c, h.log_start, h.head_offset) AS stale
    INTO r_at
    FROM queen.partition_head h
    JOIN queen.log_compaction c ON c.partition_id = h.id
    WHERE h.id = p_partition_id;
    -- Find the oldest segment with an obsolete frame, and the oldest with a tombstone. The newest segment is never rewritten.
    SELECT min(d.created_at) FILTER (WHERE d.obsolete) AS obsolete,
        min(d.created_at) FILTER (WHERE d.tombstones) AS tombstones INTO r_due
    FROM queen.log_dirty d
    WHERE d.partition_id = p_partition_id AND d.base_offset >= r_at.log_start AND d.base_offset < least(r_at.newest, (
        -- Later segments are due later, and a topic may have a week of them.
        SELECT x.base_offset + 1 FROM queen.log_dirty x
        WHERE x.partition_id = p_partition_id AND x.base_offset >= r_at.log_start AND x.obsolete
        ORDER BY x.base_offset LIMIT 1));
    UPDATE queen.log_compaction c
    SET lag_seconds = p_lag_seconds, grace_seconds = p_grace_seconds, key_steps = 0,
        due_at = least(r_due.obsolete + make_interval(secs => greatest(p_lag_seconds, 0)),
                       r_due.tombstones + make_interval(secs => greatest(p_lag_seconds, p_grace_seconds, 0)))
    WHERE c.partition_id = p_partition_id;
    RETURN r_at.head_offset < r_at.keyed_to AND NOT r_at.stale;
END $$;
