/*
 * Returns partitions in which completedRetentionSeconds has something to delete, and continues where the previous call
 * stopped.
 *
 * Each queue is scanned in rounds, oldest message first, up to its cutoff. An ack does not record which partition it
 * made deletable, so after any activity of a group the next round starts from the beginning. Without activity it starts
 * at the first partition that the last round found, whose step may have failed, or else at the last cutoff. An unread
 * backlog is therefore read only once.
 *
 * The queues share a budget of partitions that may be passed over, and those whose round began first come first. When
 * it is spent, an unfinished round waits. Each partition that is found allows another to be passed over, so that the
 * kept ones among them do not limit the rate of deletion.
 *
 * The stored position of a queue has:
 *   scanned_to  the oldest_live_at from which the scan continues
 *   started_at  the value of p_horizon when the round began
 *   return_to   NULL between rounds. In an unfinished round, where the next one must start, or infinity if nothing was found yet.
 *
 * Locks:     the positions of the scanned queues.
 * Isolation: READ COMMITTED.
 * Bounds:    twice p_max_rows partitions returned, and as many others read; about 1,000 more in all, and one per queue.
 */
CREATE OR REPLACE FUNCTION queen._scan_consumed(
    r_rules queen.retention_cutoff_row[],
    p_max_rows integer,
    p_horizon timestamptz
) RETURNS TABLE (queue_id uuid, id uuid, oldest_live_at timestamptz)
LANGUAGE plpgsql VOLATILE
SET enable_hashjoin = off
SET enable_mergejoin = off AS $$
DECLARE
    r_queue record;
    r_part record;
    v_wanted integer := p_max_rows; -- partitions still to find, in all queues
    v_budget integer := 1000; -- partitions that may still be passed over, in all queues
    v_queue_wanted integer; -- the current queue's shares of those two
    v_queue_budget integer;
    v_consumed boolean; -- whether the partition has something to delete; NULL if not before a group moves on
    v_last timestamptz; -- oldest_live_at of the previous partition
    v_stopped_at timestamptz; -- NULL if the round has reached its end
    v_return_to timestamptz;
BEGIN
    FOR r_queue IN
        SELECT s.*, count(*) OVER () AS queues, q.records_completions AS of_task,
            q.records_completions AND (NOT q.ordered OR q.ordered_at IS NOT NULL) AS may_have_gaps
        FROM queen._consumed_scans(r_rules, p_horizon) s
        CROSS JOIN LATERAL (SELECT * FROM queen.queues x WHERE x.id = s.queue_id OFFSET 0) q
        ORDER BY s.last_started_at NULLS FIRST, s.return_to IS NULL
    LOOP
        CONTINUE WHEN v_budget <= 0 AND r_queue.return_to IS NOT NULL;
        -- A queue may find all that is still wanted, or at least an equal share. It may pass over an equal share, but at least 100, while
        -- the budget lasts.
        v_queue_wanted := greatest(v_wanted, p_max_rows / r_queue.queues, 1);
        v_queue_budget := least(greatest(1000 / r_queue.queues, 100), v_budget);
        v_last := NULL;
        v_stopped_at := NULL;
        v_return_to := coalesce(r_queue.return_to, 'infinity');
        -- A loop, so that the scan can stop at either of two limits.
        FOR r_part IN
            -- is_consumed: all groups have finished the first segment. may_have_more: it may not be the only one. is_recent: one of its
            -- jobs has ended after the cutoff.
            SELECT part.id, part.oldest_live_at, consumption.is_consumed,
                first_segment.end_offset < part.last_offset OR NOT part.settled AS may_have_more,
                CASE WHEN consumption.is_consumed AND r_queue.of_task THEN (
                    SELECT e.at IS NOT NULL
                    FROM queen._first_recently_ended(part.id, part.log_start, first_segment.end_offset,
                        r_queue.scan_before) e) END AS is_recent
            FROM queen.log_partitions part
            LEFT JOIN LATERAL (
                SELECT s.end_offset FROM queen.log_segments s WHERE s.partition_id = part.id AND s.base_offset >= part.log_start
                ORDER BY s.base_offset LIMIT 1
            ) first_segment ON true
            CROSS JOIN LATERAL (
                -- One cursor that is behind saves the lookups of _consumed_to for every group.
                SELECT CASE WHEN (
                    SELECT true FROM queen.log_consumers k
                    WHERE k.partition_id = part.id AND k.committed < first_segment.end_offset
                      AND k.consumer_group <> ALL (coalesce(r_queue.idle_groups, '{}'))
                    LIMIT 1) THEN false
                    ELSE (SELECT first_segment.end_offset <= u.upto
                          FROM queen._consumed_to(part.id, r_queue.queue_id, r_queue.idle_groups, r_queue.idle_before,
                              p_no_lock => true) u) END
                OFFSET 0
            ) consumption (is_consumed)
            WHERE part.queue_id = r_queue.queue_id AND part.oldest_live_at >= r_queue.scan_from
              AND part.oldest_live_at < r_queue.scan_before
            ORDER BY part.oldest_live_at
        LOOP
            v_consumed := r_part.is_consumed AND r_part.is_recent IS NOT TRUE;
            -- A job that has ended recently becomes deletable without any activity, so the next round must come back to it.
            v_return_to := least(v_return_to, CASE WHEN r_part.is_recent THEN r_part.oldest_live_at END);
            -- Likewise for the segments behind a first one that must stay.
            IF v_consumed IS FALSE AND r_queue.may_have_gaps AND r_part.may_have_more IS TRUE THEN
                v_consumed := queen._has_segments_to_empty(r_part.id, r_queue.scan_before);
                v_return_to := least(v_return_to, CASE WHEN v_consumed IS NOT NULL THEN r_part.oldest_live_at END);
            END IF;
            -- Stop at either limit. The position is a time, so it cannot lie between partitions that share one.
            IF r_part.oldest_live_at IS DISTINCT FROM v_last
                AND (v_queue_wanted <= 0 OR (v_queue_budget <= 0 AND v_consumed IS NOT TRUE)) THEN
                v_stopped_at := r_part.oldest_live_at;
                EXIT;
            END IF;
            v_last := r_part.oldest_live_at;
            v_queue_budget := v_queue_budget + CASE WHEN v_consumed THEN 1 ELSE -1 END;
            v_budget := v_budget + CASE WHEN v_consumed THEN 1 ELSE -1 END;
            IF v_consumed THEN
                v_queue_wanted := v_queue_wanted - 1;
                v_wanted := v_wanted - 1;
                v_return_to := least(v_return_to, r_part.oldest_live_at);
                queue_id := r_queue.queue_id;
                id := r_part.id;
                oldest_live_at := r_part.oldest_live_at;
                RETURN NEXT;
            END IF;
        END LOOP;
        PERFORM queen._store_maintenance_position('retention_completed', r_queue.queue_id, r_queue.settings,
            coalesce(v_stopped_at, least(v_return_to, r_queue.scan_before)), p_started_at => r_queue.started_at,
            p_return_to => CASE WHEN v_stopped_at IS NOT NULL THEN v_return_to END);
    END LOOP;
END $$;

/*
 * Returns the queues in which _scan_consumed has partitions to read, each with its range of oldest_live_at. A deleted
 * group or one that has become idle can release messages without any activity, so the groups are the scan's settings.
 *
 * Bounds:    a few index lookups per queue with the rule.
 */
CREATE OR REPLACE FUNCTION queen._consumed_scans(
    r_rules queen.retention_cutoff_row[],
    p_horizon timestamptz
) RETURNS TABLE (
    queue_id uuid,
    idle_groups text[],
    idle_before timestamptz,
    settings text,
    scan_from timestamptz,
    scan_before timestamptz,
    started_at timestamptz,
    last_started_at timestamptz,
    return_to timestamptz
)
LANGUAGE sql STABLE AS $$
    SELECT rules.queue_id, rules.idle_groups, rules.idle_before, activity.settings, resume.scan_from,
        rules.completed_before AS scan_before, CASE WHEN this_round.restart THEN p_horizon ELSE scan.started_at END AS started_at,
        scan.started_at AS last_started_at, scan.return_to
    FROM unnest(r_rules) rules
    CROSS JOIN LATERAL (
        -- active_at is when a group last did more than wait. settings is a hash of the groups' names, followed by the idle ones.
        SELECT max(least(a.last_active_at, a.worked_at)) AS active_at,
            concat(bit_xor(DISTINCT hashtextextended(a.consumer_group, 0)), rules.idle_groups) AS settings
        FROM queen.group_activity a
        WHERE a.queue_id = rules.queue_id
    ) activity
    CROSS JOIN LATERAL (
        SELECT * FROM queen._maintenance_position('retention_completed', rules.queue_id, activity.settings) OFFSET 0
    ) scan
    CROSS JOIN LATERAL (
        -- Start from the beginning if there has been no round, or if the last is finished and a group has been active since it began.
        -- Do so too if that round is from the future, which means that the clock has stepped back.
        SELECT scan.started_at IS NULL
            OR (scan.return_to IS NULL AND (activity.active_at >= scan.started_at OR scan.started_at > p_horizon)) AS restart
    ) this_round
    CROSS JOIN LATERAL (SELECT CASE WHEN this_round.restart THEN '-infinity' ELSE scan.scanned_to END AS scan_from) resume
    -- The queue has the rule, and either an unfinished round or a partition in the range.
    WHERE rules.completed_before IS NOT NULL AND (scan.return_to IS NOT NULL OR (
        SELECT true FROM queen.log_partitions p
        WHERE p.queue_id = rules.queue_id AND p.oldest_live_at >= resume.scan_from AND p.oldest_live_at < rules.completed_before
        ORDER BY p.oldest_live_at
        LIMIT 1))
$$;
