-- A large queue is counted in ranges of 1,000 to 2,000 partition ids, whose counts are stored in counted_ranges. A range begins at
-- its first_id and ends before that of the next. The first begins at the zero id. Its size is the number of rows that a count
-- reads. It is finished if nothing in it is pending, open or leased, and current if it is finished and nothing has changed since.

/*
 * Gives a first range to the queues that have become large, and removes the ranges of those that have shrunk to half of
 * that or were deleted. A range is read by partition id, together with the partitions of other queues, so a queue must
 * also have a fair share of all partitions. One without a recent count, as after an import, may have any size.
 *
 * Locks:     the caller holds the task's advisory lock.
 * Bounds:    one row per queue and range; 100,000 partitions of each queue without a recent count.
 */
CREATE OR REPLACE FUNCTION queen._choose_ranged_queues() RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- A queue is large if it has more than 2,000 partitions (child_count), and more than a 32nd of all.
    v_large bigint := greatest(2000, (
        SELECT s.child_count / 32 FROM queen.stats s WHERE s.stat_type = 'system' AND s.stat_key = 'global'));
    v_recent timestamptz := clock_timestamp() - interval '10 minutes';
BEGIN
    WITH candidate AS MATERIALIZED (
        SELECT q.id AS queue_id, c.child_count
        FROM queen.queues q
        LEFT JOIN queen.stats s ON s.queue_id = q.id
        CROSS JOIN LATERAL (
            -- A billion stands for an unknown, large number. The first count of the range replaces it.
            SELECT CASE WHEN s.last_computed_at > v_recent THEN s.child_count
                WHEN queen._is_wide(q.id, 100000) THEN 1000000000 ELSE s.child_count END AS child_count
            OFFSET 0
        ) c
        WHERE q.deleted_at IS NULL AND c.child_count > v_large / 2
    ), removed AS (
        DELETE FROM queen.counted_ranges r WHERE r.queue_id NOT IN (SELECT c.queue_id FROM candidate c)
    )
    INSERT INTO queen.counted_ranges (queue_id, first_id, size)
    SELECT c.queue_id, '00000000-0000-0000-0000-000000000000', c.child_count FROM candidate c
    WHERE c.child_count > v_large AND NOT queen._has_ranges(c.queue_id);
END $$;

/*
 * Counts and stores the ranges of a queue that have changed, or with p_all all of them, and the one that has not been
 * counted for the longest time.
 *
 * Locks:     the caller holds the task's advisory lock; the ranges.
 * Isolation: READ COMMITTED.
 * Bounds:    the queue's ranges. In each that it counts, the partitions of all queues, with their cursors, open
 *            messages and dead letters.
 */
CREATE OR REPLACE FUNCTION queen._refresh_ranges(p_queue_id uuid, p_all boolean, p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._refresh_range(x.stored, x.next_id, p_at, p_max_partitions => NULL)
    FROM (
        SELECT y.*, row_number() OVER (PARTITION BY y.is_unchanged ORDER BY (y.stored).counted_at, y.next_id) AS turn
        FROM (
            SELECT r.stored, r.next_id, NOT p_all AND queen._is_unchanged(r.stored, r.next_id, r.is_current) AS is_unchanged
            FROM queen._ranges(p_queue_id) r OFFSET 0
        ) y
    ) x
    WHERE NOT x.is_unchanged OR x.turn = 1; -- turn 1 is the unchanged range with the oldest count
END $$;

/*
 * A seek or a new group puts all finished ranges of a queue in doubt. If they have more than 200,000 rows, this counts
 * about that many of them, and returns the queue, whose own count must wait. Each is counted once between two counts of
 * the queue, so that repeated changes cannot keep it waiting.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh; the ranges.
 * Isolation: READ COMMITTED.
 * Bounds:    one row per range, and 200,000 rows for each of at most 64 queues that have ranges.
 */
CREATE OR REPLACE FUNCTION queen._count_ranges_ahead(p_at timestamptz) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_range record;
    v_waiting uuid[];
BEGIN
    -- A loop, because it also collects the queues.
    FOR r_range IN
        SELECT doubtful.stored, doubtful.next_id
        FROM (
            -- total is the size of the queue's ranges that are in doubt, and preceding that of those before this one.
            SELECT ranges.*, sum((ranges.stored).size) OVER whole AS total,
                sum((ranges.stored).size) OVER (whole ORDER BY ranges.next_id) - (ranges.stored).size AS preceding
            FROM (SELECT DISTINCT c.queue_id FROM queen.counted_ranges c WHERE NOT c.finished) queue
            LEFT JOIN queen.stats USING (queue_id)
            CROSS JOIN LATERAL queen._ranges(queue.queue_id) ranges
            WHERE NOT ranges.is_current
              -- Only a range that was finished at its last count has received_by.
              AND ((ranges.stored).counted_at IS NULL
                  OR ((ranges.stored).received_by IS NOT NULL AND (ranges.stored).counted_at <= stats.counted_at))
            WINDOW whole AS (PARTITION BY queue.queue_id)
        ) doubtful
        WHERE doubtful.total > 200000 AND doubtful.preceding < 200000
    LOOP
        PERFORM queen._refresh_range(r_range.stored, r_range.next_id, p_at, p_max_partitions => 100000);
        v_waiting := v_waiting || (r_range.stored).queue_id;
    END LOOP;
    RETURN v_waiting;
END $$;

/*
 * Counts and stores one range, and divides it if it has reached 2,000 partitions. The partitions beyond p_max_partitions,
 * a multiple of 1,000, become a range without a count. An empty range is deleted, which adds its ids to the previous one.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh; the ranges.
 * Isolation: READ COMMITTED.
 * Bounds:    the partitions of all queues in the range, with their cursors, open messages and dead letters.
 */
CREATE OR REPLACE FUNCTION queen._refresh_range(
    r_range queen.counted_ranges,
    p_next_id uuid,
    p_at timestamptz,
    p_max_partitions integer
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- The first ids of the new ranges: that of the old one, and every 1,000th id that has at least 1,000 partitions from it on. A
    -- range of 3,500 partitions thus becomes three, with 1,000, 1,000 and 1,500.
    v_bounds uuid[] := r_range.first_id || ARRAY(
        SELECT p.id
        FROM (
            SELECT x.id, row_number() OVER (ORDER BY x.id) - 1 AS preceding, count(*) OVER () AS total
            FROM (
                SELECT y.id FROM queen.log_partitions y
                WHERE y.id >= r_range.first_id AND y.id < p_next_id
                  AND (y.queue_id = r_range.queue_id) IS TRUE -- not the queue's index
                ORDER BY y.id LIMIT p_max_partitions + 1000
            ) x
        ) p
        WHERE p.preceding % 1000 = 0 AND p.preceding BETWEEN 1000 AND p.total - 1000
        ORDER BY p.id);
BEGIN
    DELETE FROM queen.counted_ranges c WHERE c.queue_id = r_range.queue_id AND c.first_id = r_range.first_id;
    -- Both branches leave the end of the last range to count as the last bound. A NULL p_max_partitions means no limit.
    IF cardinality(v_bounds) > p_max_partitions / 1000 THEN
        INSERT INTO queen.counted_ranges (queue_id, first_id, size)
        VALUES (r_range.queue_id, v_bounds[cardinality(v_bounds)], greatest(r_range.size - p_max_partitions, 1000));
    ELSE
        v_bounds := v_bounds || p_next_id;
    END IF;
    INSERT INTO queen.counted_ranges
    SELECT c.*
    FROM generate_series(2, cardinality(v_bounds)) i
    CROSS JOIN LATERAL queen._count_range(r_range.queue_id, v_bounds[i - 1], v_bounds[i], p_at) c
    WHERE c.size > 0 OR c.first_id = '00000000-0000-0000-0000-000000000000'; -- the first range always stays
END $$;
