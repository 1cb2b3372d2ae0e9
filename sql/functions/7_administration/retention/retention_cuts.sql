/*
 * Computes the ranges of whole segments that retention may delete from the start of partitions of one queue, for both
 * the steps and the preview. The age rules yield a partition's first row, named completed_retention if that rule reaches
 * further. A size limit yields a row of further segments, never including the newest or one that the archive still needs.
 *
 * A task's jobs each have an outcome, which must be read while pushes wait. Its completed_retention therefore stops
 * after p_max_jobs offsets, or after the first segment if that has more. NULL is no limit.
 *
 * p_age_rule is the name for a cut by r_rules.age_before: retention or max_wait_time_eviction.
 *
 * Locks:     the cursors and activity rows of idle groups, SKIP LOCKED; none with p_no_lock. A step must have locked
 *            the partition rows in an earlier statement.
 * Isolation: any for a preview; READ COMMITTED for a step.
 * Bounds:    for each partition, a few index scans of p_max_rows + 1 rows.
 */
CREATE OR REPLACE FUNCTION queen._retention_cuts(
    p_partition_ids uuid[],
    r_rules queen.retention_cutoff_row,
    p_age_rule text,
    p_max_rows integer,
    p_max_jobs integer,
    p_no_lock boolean
) RETURNS TABLE (partition_id uuid, cut queen.retention_cut_row)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_of_task boolean := queen._records_completions(r_rules.queue_id);
    v_limited boolean := r_rules.max_bytes > 0 OR r_rules.max_messages > 0;
    v_consumed bigint[]; -- for each partition, the offset up to which its groups have finished everything
BEGIN
    -- The outcomes are read in a later statement, which sees that of every job that counts as consumed here.
    IF r_rules.completed_before IS NOT NULL THEN
        v_consumed := ARRAY(
            SELECT (SELECT c.upto FROM queen._consumed_to(u.id, r_rules.queue_id, r_rules.idle_groups, r_rules.idle_before, p_no_lock) c)
            FROM unnest(p_partition_ids) u (id));
    END IF;
    RETURN QUERY
    SELECT head.id, ROW(counted.rule, counted.first_offset, counted.boundary, counted.segments, counted.frames,
        counted.bytes, counted.unread,
        -- clipped: there may be more to delete if p_max_jobs has ended the cut, or if this cut and the one before it have
        -- reached p_max_rows together.
        cuts.is_clipped OR (counted.boundary <= head.head_offset AND p_max_rows <= counted.segments + CASE
            WHEN counted.first_offset > head.log_start THEN (
                SELECT count(*) FROM queen.log_segments s
                WHERE s.partition_id = head.id AND s.base_offset >= head.log_start AND s.base_offset < counted.first_offset)
            ELSE 0 END))::queen.retention_cut_row
    FROM unnest(p_partition_ids, v_consumed) part (id, consumed)
    CROSS JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = part.id OFFSET 0) head
    CROSS JOIN LATERAL (
        SELECT s.created_at, s.end_offset,
            CASE WHEN v_of_task AND p_max_jobs > 0 THEN greatest(head.log_start + p_max_jobs, s.end_offset + 1) END AS job_limit
        FROM queen.log_segments s WHERE s.partition_id = head.id AND s.base_offset >= head.log_start
        ORDER BY s.base_offset LIMIT 1
    ) first_segment
    -- 1. completedRetentionSeconds stops at the first message that is unfinished, past job_limit or too young. Unless the first
    -- segment is fully consumed, it deletes nothing, and the boundary is NULL.
    CROSS JOIN LATERAL (
        SELECT CASE WHEN first_segment.created_at < r_rules.completed_before AND part.consumed >= first_segment.end_offset
            THEN least(part.consumed + 1, first_segment.job_limit, (
                SELECT a.boundary
                FROM queen._boundary_by_age(head.id, head.log_start, head.head_offset, r_rules.completed_before, p_max_rows) a))
            END
        OFFSET 0
    ) old (boundary)
    -- 2. It also stops at a task's job that has ended recently, because its period begins when it ends, and not when it was stored.
    CROSS JOIN LATERAL (
        SELECT least(old.boundary, CASE WHEN v_of_task AND old.boundary IS NOT NULL THEN (
            SELECT e.at FROM queen._first_recently_ended(head.id, head.log_start, old.boundary - 1,
                r_rules.completed_before) e) END)
        OFFSET 0
    ) ended (boundary)
    -- 3. How far each age rule reaches. by_completion is that boundary, rounded down to the start of its segment.
    CROSS JOIN LATERAL (
        SELECT CASE WHEN first_segment.created_at < r_rules.age_before
                THEN (SELECT a.boundary
                    FROM queen._boundary_by_age(head.id, head.log_start, head.head_offset, r_rules.age_before, p_max_rows) a)
                ELSE head.log_start END AS by_age,
            CASE WHEN ended.boundary <= head.head_offset
                THEN (SELECT a.boundary FROM queen._boundary_at(head.id, head.log_start, ended.boundary) a)
                ELSE ended.boundary END AS by_completion
        OFFSET 0
    ) reach
    -- 4. How far the size limits reach, without passing what the archive still needs.
    LEFT JOIN LATERAL (
        SELECT z.rule, least(z.boundary, CASE WHEN r_rules.archive_before IS NOT NULL THEN (
            SELECT a.boundary FROM queen._boundary_by_age(head.id, head.log_start, head.head_offset, r_rules.archive_before,
                p_max_rows) a) END) AS boundary
        FROM queen._size_boundary(head.id, head.log_start, head.head_offset - head.log_start + 1 - head.removed_frames,
            head.head_cum - head.removed_bytes, r_rules.max_bytes, r_rules.max_messages, p_max_rows) z
        WHERE v_limited
        OFFSET 0
    ) by_size ON true
    -- 5. The two possible cuts: by age from the log start, and by size from there on. WHERE drops an empty one.
    CROSS JOIN LATERAL (VALUES
        (CASE WHEN reach.by_completion > reach.by_age THEN 'completed_retention' ELSE p_age_rule END, head.log_start,
            greatest(reach.by_age, reach.by_completion),
            (ended.boundary = first_segment.job_limit
                AND first_segment.job_limit <= least(part.consumed, head.head_offset)) IS TRUE),
        (by_size.rule, greatest(reach.by_age, reach.by_completion), by_size.boundary, false)
    ) cuts (rule, first_offset, boundary, is_clipped)
    CROSS JOIN LATERAL queen._count_cut(head.id, r_rules.queue_id, cuts.rule, cuts.first_offset, cuts.boundary) counted
    WHERE cuts.boundary > cuts.first_offset;
END $$;

/*
 * Builds the rules that _retention_cuts applies, from only those that are given.
 *
 * p_age_before applies to all messages. p_completed_before applies to those that every group has consumed, ignoring the
 * groups in p_idle_groups that have been inactive since p_idle_before. p_max_bytes and p_max_messages delete segments
 * until the rest fits, but never the newest.
 */
CREATE OR REPLACE FUNCTION queen._retention_rules(
    p_age_before timestamptz DEFAULT NULL,
    p_completed_before timestamptz DEFAULT NULL,
    p_max_bytes bigint DEFAULT NULL,
    p_max_messages bigint DEFAULT NULL,
    p_idle_groups text[] DEFAULT NULL,
    p_idle_before timestamptz DEFAULT NULL,
    p_queue_id uuid DEFAULT NULL
) RETURNS queen.retention_cutoff_row
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_rules queen.retention_cutoff_row;
BEGIN
    r_rules.queue_id := p_queue_id;
    r_rules.age_before := p_age_before;
    r_rules.completed_before := p_completed_before;
    r_rules.max_bytes := p_max_bytes;
    r_rules.max_messages := p_max_messages;
    r_rules.idle_groups := p_idle_groups;
    r_rules.idle_before := p_idle_before;
    RETURN r_rules;
END $$;

-- Returns the rules under which _retention_cuts enforces maxWaitTimeSeconds, and nothing else.
CREATE OR REPLACE FUNCTION queen._eviction_rules(r_rules queen.retention_cutoff_row) RETURNS queen.retention_cutoff_row
LANGUAGE sql IMMUTABLE AS $$
    SELECT queen._retention_rules(p_age_before => r_rules.evict_before, p_queue_id => r_rules.queue_id)
$$;
