/*
 * Counts queues without using ranges. It reads the tables in sequence if the queues are large and hold over a quarter of
 * all rows. A queue that has never been counted may be large.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups rows, the open messages and the dead letters; unless the queues are small, also one
 *            row per queue and group.
 */
CREATE OR REPLACE FUNCTION queen._count_whole_queues(p_queue_ids uuid[], p_at timestamptz)
RETURNS TABLE (queues queen.queue_count_row[], groups queen.group_stats[])
LANGUAGE plpgsql STABLE ROWS 1
-- With many partitions the planner prefers a merge join, which reads a page for each of those with random ids.
SET enable_mergejoin = off
SET enable_seqscan = off
SET plan_cache_mode = force_generic_plan
SET work_mem = '64MB' AS $$
DECLARE
    v_rows numeric;
    v_scan boolean;
BEGIN
    IF cardinality(p_queue_ids) = 0 THEN
        RETURN;
    ELSIF cardinality(p_queue_ids) > 100 THEN
        PERFORM set_config('plan_cache_mode', 'force_custom_plan', true);
    END IF;
    -- Estimate the partitions and cursors to read. A queue without a row in queen.stats counts as 1,000.
    SELECT coalesce(sum(s.child_count), 0) + 1000 * (cardinality(p_queue_ids) - count(*))
        + (SELECT coalesce(sum(g.partitions), 0) FROM queen.group_stats g WHERE g.queue_id = ANY (p_queue_ids))
    INTO v_rows
    FROM queen.stats s WHERE s.queue_id = ANY (p_queue_ids);
    IF v_rows < 1000 THEN -- so few lookups cost less than planning
        RETURN QUERY SELECT c.queues, c.groups FROM queen._count_queues(p_queue_ids, p_scan => false, p_at => p_at) c;
        RETURN;
    END IF;
    PERFORM set_config('plan_cache_mode', 'force_custom_plan', true), set_config('enable_seqscan', 'on', true);
    v_scan := 4 * v_rows > (SELECT coalesce(sum(g.partitions), 0) FROM queen.group_stats g) + coalesce((
        SELECT s.child_count FROM queen.stats s WHERE s.stat_type = 'system' AND s.stat_key = 'global'), 0);
    -- The planner's statistics cannot tell a small queue from a large one beside it.
    PERFORM set_config('enable_seqscan', v_scan::text, true);
    RETURN QUERY SELECT c.queues, c.groups FROM queen._count_queues(p_queue_ids, v_scan, p_at) c;
END $$;

/*
 * Returns the exact counts of queues and their groups: a row for each queue with ranges, and one for all others. The
 * rates are 0.
 *
 * Isolation: any; one snapshot.
 * Bounds:    partitions x groups rows, the open messages and the dead letters. Of a queue with ranges, only those in
 *            the ranges that have changed.
 */
CREATE OR REPLACE FUNCTION queen._current_counts(p_queue_ids uuid[], p_at timestamptz)
RETURNS TABLE (queues queen.queue_count_row[], groups queen.group_stats[])
LANGUAGE plpgsql STABLE ROWS 2 AS $$
DECLARE
    v_ranged uuid[] := ARRAY(SELECT q.id FROM unnest(p_queue_ids) q (id) WHERE queen._has_ranges(q.id));
    v_queue_id uuid;
    r_ranges queen.counted_ranges[];
BEGIN
    RETURN QUERY SELECT * FROM queen._count_whole_queues(ARRAY(SELECT unnest(p_queue_ids) EXCEPT SELECT unnest(v_ranged)), p_at);
    FOREACH v_queue_id IN ARRAY v_ranged LOOP
        r_ranges := ARRAY(
            SELECT CASE WHEN queen._is_unchanged(r.stored, r.next_id, r.is_current) THEN r.stored
                ELSE queen._count_range(v_queue_id, (r.stored).first_id, r.next_id, p_at) END
            FROM queen._ranges(v_queue_id) r);
        RETURN QUERY SELECT * FROM queen._sum_ranges(v_queue_id, r_ranges);
    END LOOP;
END $$;
