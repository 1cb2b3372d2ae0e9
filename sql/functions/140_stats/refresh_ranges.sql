/*
 * Gives a first range to the queues that have become large, and removes the ranges of those that have shrunk to half of
 * that or were deleted. A range is read by partition id, together with the partitions of other queues, so a queue must
 * also have a fair share of all partitions.
 *
 * Locks:     the caller holds the task's advisory lock.
 * Bounds:    one row per queue and range.
 */
CREATE OR REPLACE FUNCTION queen._choose_ranged_queues() RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_large bigint := greatest(2000, (
        SELECT s.child_count / 32 FROM queen.stats s WHERE s.stat_type = 'system' AND s.stat_key = 'global'));
BEGIN
    WITH candidate AS MATERIALIZED (
        SELECT s.queue_id, s.child_count FROM queen.stats s
        WHERE s.stat_type = 'queue' AND s.child_count > v_large / 2
          AND (SELECT q.deleted_at IS NULL FROM queen.queues q WHERE q.id = s.queue_id)
    ), removed AS (
        DELETE FROM queen.counted_ranges r WHERE r.queue_id NOT IN (SELECT c.queue_id FROM candidate c)
    )
    INSERT INTO queen.counted_ranges (queue_id, first_id, size)
    SELECT c.queue_id, '00000000-0000-0000-0000-000000000000', c.child_count FROM candidate c
    WHERE c.child_count > v_large AND NOT queen._has_ranges(c.queue_id);
END $$;

/*
 * Counts and stores the ranges of a queue that are not current, or with p_all all of them, and the one that has not been
 * counted for the longest time. Divides those that have reached 2,000 partitions. An empty range is deleted, which
 * adds its ids to the previous one.
 *
 * Locks:     the caller holds the task's advisory lock; the ranges.
 * Isolation: READ COMMITTED.
 * Bounds:    as _ranges, and as _count_range for each range that it counts.
 */
CREATE OR REPLACE FUNCTION queen._refresh_ranges(p_queue_id uuid, p_all boolean, p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off AS $$
DECLARE
    r record;
    v_bounds uuid[];
BEGIN
    -- A loop, so that each count reads one range of each index.
    FOR r IN
        SELECT x.first_id, x.next_id
        FROM (
            SELECT (y.stored).first_id, y.next_id, y.is_current,
                row_number() OVER (PARTITION BY y.is_current ORDER BY (y.stored).counted_at, y.next_id) AS turn
            FROM queen._ranges(p_queue_id) y
        ) x
        WHERE p_all OR NOT x.is_current OR x.turn = 1
    LOOP
        v_bounds := r.first_id || ARRAY(
            SELECT p.id
            FROM (
                SELECT x.id, row_number() OVER (ORDER BY x.id) - 1 AS preceding, count(*) OVER () AS total
                FROM (
                    SELECT y.id, y.queue_id FROM queen.log_partitions y WHERE y.id >= r.first_id AND y.id < r.next_id
                    ORDER BY y.id OFFSET 0
                ) x
                WHERE x.queue_id = p_queue_id
            ) p
            WHERE p.preceding % 1000 = 0 AND p.preceding BETWEEN 1000 AND p.total - 1000
            ORDER BY p.id) || r.next_id;
        DELETE FROM queen.counted_ranges c WHERE c.queue_id = p_queue_id AND c.first_id = r.first_id;
        INSERT INTO queen.counted_ranges
        SELECT c.*
        FROM generate_series(2, cardinality(v_bounds)) i
        CROSS JOIN LATERAL queen._count_range(p_queue_id, v_bounds[i - 1], v_bounds[i], p_at) c
        WHERE c.size > 0 OR c.first_id = '00000000-0000-0000-0000-000000000000';
    END LOOP;
END $$;
