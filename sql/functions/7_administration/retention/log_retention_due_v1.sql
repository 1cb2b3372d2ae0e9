/*
 * Lists due partitions by phase, oldest first. Phase 1: the oldest segment is past an age cutoff, or the partition
 * exceeds a size limit. Phase 2: the oldest hash row has expired. Phase 3: the oldest segment is past
 * maxWaitTimeSeconds. Phases 1 and 2 also include partitions with hidden rows still to delete.
 *
 * With p_resume, a call continues the search of the previous one, so that it does not reread partitions that have not
 * changed: see _scan_consumed and _scan_sizes. It also examines only 1,000 queues, in turns, unless the previous call
 * reached p_max_rows.
 *
 * Otherwise, size limits are checked only for partitions written since p_written_since (NULL: all), and p_skip lists
 * phase 1 partitions where the caller recently found nothing to delete. It applies only to completedRetentionSeconds,
 * which depends on consumers. Partitions that are due for another reason are never skipped and count first toward the
 * limit.
 *
 * In the query, phase 1 has five sources: age, size without p_resume, the two scans with p_resume, and hidden rows. These get the
 * time epoch, so that they come first. Each row of the result has only the rules of its own phase.
 *
 * While an old snapshot is open, pushes avoid updating the partition row until _rare_updates_until, which is at most half an hour
 * ahead. v_hash_delay postpones phase 2 for as long.
 *
 * Locks:     with p_resume, the stored positions.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max_rows (1 to 100000) per phase; one index range scan per queue and phase; the partitions checked for
 *            consumption or size.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 if p_skip is not a one-dimensional array
 *            starting at 1.
 */
CREATE OR REPLACE FUNCTION queen.log_retention_due_v1(
    p_max_rows integer DEFAULT 5000,
    p_skip uuid[] DEFAULT NULL,
    p_written_since timestamptz DEFAULT NULL,
    p_now timestamptz DEFAULT NULL,
    p_resume boolean DEFAULT false
) RETURNS SETOF queen.retention_due_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_max integer := least(greatest(coalesce(p_max_rows, 5000), 1), 100000);
    -- Skipped partitions are usually the oldest, so read that many more.
    v_scan_rows integer := v_max + least(coalesce(cardinality(p_skip), 0), 100000);
    v_resume boolean := p_resume IS TRUE;
    v_horizon timestamptz;
    v_hash_delay interval := '0';
    v_queue_ids uuid[];
    r_rules queen.retention_cutoff_row[];
    v_listed integer;
BEGIN
    PERFORM queen._require_whole_server();
    IF NOT queen._is_list(p_skip) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_skip');
    END IF;
    IF v_resume THEN
        PERFORM queen._require_read_committed();
        v_horizon := queen._change_horizon();
        v_queue_ids := queen._take_retention_queues();
        -- Beside an old snapshot a purge frees nothing, and adds versions of the partition row.
        IF queen._rare_updates_until() - clock_timestamp() BETWEEN '0' AND '1801 seconds' THEN
            v_hash_delay := queen._rare_updates_until() - clock_timestamp();
        END IF;
    END IF;
    r_rules := ARRAY(SELECT r FROM queen.log_retention_cutoffs_v1(v_queue_ids, p_now) r);
    RETURN QUERY
    WITH rules AS MATERIALIZED (
        SELECT * FROM unnest(r_rules)
    ),
    hidden AS MATERIALIZED (
        SELECT l.id, l.queue_id, l.reclaimed_to < l.log_start AS segments, l.txns_reclaimed_to < l.txns_start AS hashes
        FROM queen.log_partitions l
        WHERE (l.reclaimed_to < l.log_start OR l.txns_reclaimed_to < l.txns_start)
          AND (l.queue_id IN (SELECT rules.queue_id FROM rules)) IS TRUE -- a join would read all their partitions
    ),
    due AS (
        -- Phase 1: messages. A candidate is certain unless it is due only if its groups have consumed it.
        (SELECT 1 AS phase, candidate.queue_id, candidate.id, min(candidate.oldest) AS oldest
         FROM (
            SELECT rules.queue_id, part.id, part.oldest_live_at AS oldest,
                (part.oldest_live_at < rules.age_before) IS TRUE AS certain
            FROM rules
            CROSS JOIN LATERAL (
                SELECT l.id, l.oldest_live_at FROM queen.log_partitions l
                WHERE l.queue_id = rules.queue_id
                  AND l.oldest_live_at < greatest(rules.age_before, CASE WHEN NOT v_resume THEN rules.completed_before END)
                ORDER BY l.oldest_live_at
                LIMIT v_scan_rows
            ) part
            WHERE rules.age_before IS NOT NULL OR (rules.completed_before IS NOT NULL AND NOT v_resume)
            UNION ALL
            SELECT rules.queue_id, over_size.id, over_size.oldest_live_at, true AS certain
            FROM rules
            -- last_write_at is truncated to seconds and can lag by another second.
            CROSS JOIN LATERAL queen._over_size(rules.queue_id, rules.max_bytes, rules.max_messages,
                coalesce(p_written_since - interval '3 seconds', '-infinity'), 'infinity') over_size
            WHERE NOT v_resume AND (rules.max_bytes > 0 OR rules.max_messages > 0)
              AND (over_size.oldest_live_at >= rules.archive_before) IS NOT TRUE -- the archive does not need the first segment
            UNION ALL
            SELECT c.*, false AS certain FROM queen._scan_consumed(r_rules, v_max, v_horizon) c WHERE v_resume
            UNION ALL
            SELECT s.*, true AS certain FROM queen._scan_sizes(r_rules, v_horizon) s WHERE v_resume
            UNION ALL
            SELECT h.queue_id, h.id, 'epoch' AS oldest, true AS certain FROM hidden h WHERE h.segments
         ) candidate
         WHERE NOT EXISTS (SELECT FROM unnest(p_skip) k (id) WHERE k.id = candidate.id AND NOT candidate.certain)
         GROUP BY candidate.queue_id, candidate.id
         ORDER BY bool_or(candidate.certain) DESC, min(candidate.oldest)
         LIMIT v_max)
        UNION ALL
        -- Phase 2: hash rows.
        (SELECT 2 AS phase, candidate.queue_id, candidate.id, min(candidate.oldest)
         FROM (
            SELECT rules.queue_id, part.id, part.oldest_txn_at AS oldest
            FROM rules
            CROSS JOIN LATERAL (
                SELECT l.id, l.oldest_txn_at FROM queen.log_partitions l
                WHERE l.queue_id = rules.queue_id AND l.oldest_txn_at < rules.hashes_before - v_hash_delay
                ORDER BY l.oldest_txn_at
                LIMIT v_max
            ) part
            UNION ALL
            SELECT h.queue_id, h.id, 'epoch' AS oldest FROM hidden h WHERE h.hashes
         ) candidate
         GROUP BY candidate.queue_id, candidate.id
         ORDER BY min(candidate.oldest)
         LIMIT v_max)
        UNION ALL
        -- Phase 3: eviction.
        (SELECT 3 AS phase, rules.queue_id, part.id, part.oldest_live_at
         FROM rules
         CROSS JOIN LATERAL (
            SELECT l.id, l.oldest_live_at FROM queen.log_partitions l
            WHERE l.queue_id = rules.queue_id AND l.oldest_live_at < rules.evict_before
            ORDER BY l.oldest_live_at
            LIMIT v_max
         ) part
         WHERE rules.evict_before IS NOT NULL
         ORDER BY part.oldest_live_at
         LIMIT v_max)
    )
    SELECT due.phase, rules.queue_id, rules.queue, due.id,
           CASE WHEN due.phase = 1 THEN rules.age_before END, CASE WHEN due.phase = 1 THEN rules.completed_before END,
           CASE WHEN due.phase = 1 THEN rules.max_bytes END, CASE WHEN due.phase = 1 THEN rules.max_messages END,
           CASE WHEN due.phase = 1 THEN rules.idle_groups END, CASE WHEN due.phase = 1 THEN rules.idle_before END,
           CASE due.phase WHEN 2 THEN rules.hashes_before WHEN 3 THEN rules.evict_before END AS before,
           rules.at
    FROM due
    JOIN rules ON rules.queue_id = due.queue_id
    ORDER BY due.phase, due.oldest;
    GET DIAGNOSTICS v_listed = ROW_COUNT;
    IF v_resume AND v_listed >= v_max THEN -- this position makes _take_retention_queues return all queues to the next call
        PERFORM queen._store_maintenance_position('retention', p_queue_id => NULL, p_settings => '', p_scanned_to => '-infinity');
    END IF;
EXCEPTION WHEN disk_full THEN
    IF NOT v_resume THEN
        RAISE;
    END IF;
    -- Without room for the positions, the search starts from the beginning. Rows that were already returned do no harm.
    RETURN QUERY SELECT * FROM queen.log_retention_due_v1(p_max_rows, p_now => p_now);
END $$;
COMMENT ON FUNCTION queen.log_retention_due_v1(integer, uuid[], timestamptz, timestamptz, boolean) IS
'Returns the partitions that are due for retention, oldest first, with the rules of their queues. With p_resume, it '
'continues the search of the previous such call and skips what has not changed, so one call may not find them all.';
