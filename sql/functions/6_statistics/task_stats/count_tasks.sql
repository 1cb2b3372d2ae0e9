-- These functions fill task_counts. README.md defines its columns, and the terms unfinished, uncompleted and unpassed.

/*
 * Stores the counts of the tasks among the queues that a refresh has counted, and of those that have none yet.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh.
 * Bounds:    one row for each task; for each counted one, the partitions that have no valid count of its jobs.
 */
CREATE OR REPLACE FUNCTION queen._store_task_counts(p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.task_counts c
    WHERE NOT EXISTS (SELECT FROM queen._tasks() d WHERE d.queue_id = c.queue_id);
    INSERT INTO queen.task_counts
    SELECT (t.counts).*
    FROM (
        SELECT queen._count_task(d.queue_id, d.consumer_group, queen._max_counted_partitions(), p_at) AS counts, c AS stored
        FROM queen._tasks() d
        JOIN queen.stats s ON s.queue_id = d.queue_id
        LEFT JOIN queen.task_counts c ON c.queue_id = d.queue_id
        -- The queue was counted in this refresh, or the task has no counts for its present group.
        WHERE s.counted_at = p_at OR c.consumer_group IS DISTINCT FROM d.consumer_group
        OFFSET 0
    ) t
    WHERE t.counts IS DISTINCT FROM t.stored
    ON CONFLICT ON CONSTRAINT task_counts_pkey DO UPDATE
    SET pending = excluded.pending, running = excluded.running, retrying = excluded.retrying, postponed = excluded.postponed,
        canceled = excluded.canceled, completed = excluded.completed, failing = excluded.failing, failures = excluded.failures,
        stuck = excluded.stuck, due = excluded.due, due_at = excluded.due_at, approximate = excluded.approximate,
        consumer_group = excluded.consumer_group, functions = excluded.functions, unpassed_canceled = excluded.unpassed_canceled,
        unpassed_expired = excluded.unpassed_expired, changes_at = excluded.changes_at;
END $$;

/*
 * Counts the jobs of a task whose queue has just been counted. Beyond p_max_partitions, it extrapolates to the stored total.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh; the ranges.
 * Bounds:    a few lookups, the open messages and up to 10,000 cancellations for each partition that has no valid
 *            count; a sample of 2,000 jobs for the functions.
 */
CREATE OR REPLACE FUNCTION queen._count_task(p_queue_id uuid, p_group text, p_max_partitions bigint, p_at timestamptz)
RETURNS queen.task_counts
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_total bigint := (SELECT s.total_messages FROM queen.stats s WHERE s.queue_id = p_queue_id);
    -- The messages that the group has not passed. Without stored counts of the group, that is all of them.
    v_lag bigint := coalesce((SELECT g.lag FROM queen.group_stats g WHERE g.queue_id = p_queue_id AND g.consumer_group = p_group), v_total);
    r_heads queen.partition_head[];
    r_parts queen._job_counts[]; -- the counts of each range, or one element for the whole queue
    r_sum queen._job_counts;
    r_task queen.task_counts;
    v_factor numeric;
BEGIN
    -- 1. Count. A large queue is divided into ranges of partition ids, which keep their counts until they change.
    IF queen._has_ranges(p_queue_id) THEN
        r_parts := ARRAY(SELECT c FROM queen._count_jobs_by_range(p_queue_id, p_group, p_max_partitions, p_at) c);
    ELSE
        -- The sample has one partition more than the limit if it is incomplete. Without a lag, nothing is unfinished.
        r_heads := ARRAY(SELECT h FROM queen._sample_partitions(p_queue_id, p_group, '{}', p_max_partitions) h WHERE v_lag > 0);
        r_sum := queen._count_unfinished_in(p_queue_id, p_group, r_heads[:p_max_partitions], p_at);
        r_sum.has_more_unfinished := cardinality(r_heads) > p_max_partitions;
        r_parts := ARRAY[queen._add_uncompleted(r_sum,
            ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = p_queue_id AND v_total > v_lag), p_max_partitions)];
    END IF;
    -- 2. Add the parts up. Each aggregate goes to the field of the same name.
    SELECT p_group AS consumer_group,
        sum(c.pending), sum(c.running), sum(c.retrying), sum(c.postponed), sum(c.canceled),
        sum(c.failing), sum(c.failures), sum(c.stuck), sum(c.hung), sum(c.due), min(c.due_at),
        sum(c.unpassed_canceled), sum(c.unpassed_expired), min(c.changes_at),
        sum(c.uncompleted), sum(c.uncompleted_canceled),
        bool_or(c.has_more_unfinished), bool_or(c.has_more_uncompleted)
    INTO r_sum FROM unnest(r_parts) c;
    r_task := jsonb_populate_record(r_task, to_jsonb(r_sum)); -- copies the fields that both types have
    -- Hung jobs that take all slots of the task hold up every job that is due.
    IF r_sum.hung > 0 AND r_task.due > 0
       AND r_sum.hung >= (SELECT c.max_concurrency FROM queen._controls(p_queue_id, p_group) c) THEN
        r_task.stuck := greatest(r_task.stuck, r_sum.hung + r_task.due);
    END IF;
    -- 3. If the count covers only a sample, extrapolate. v_factor is the whole lag divided by the jobs in the sample. The other
    -- counts stay as they were found and are lower bounds, except pending, which takes the rest of the lag.
    IF r_sum.has_more_unfinished THEN
        v_factor := greatest(
            v_lag::numeric / nullif(r_task.pending + r_task.running + r_task.retrying + r_task.postponed + r_task.canceled, 0), 1);
        r_task.retrying := r_task.retrying * v_factor;
        r_task.postponed := r_task.postponed * v_factor;
        r_task.failing := r_task.failing * v_factor;
        r_task.due := r_task.due * v_factor;
        r_task.pending := greatest(v_lag - r_task.running - r_task.retrying - r_task.postponed - r_task.canceled, 0);
    END IF;
    -- 4. Add the jobs that the group has passed. Those of them that are not uncompleted have completed.
    r_task.queue_id := p_queue_id;
    r_task.canceled := r_task.canceled + r_sum.uncompleted_canceled;
    r_task.completed := greatest(v_total - v_lag - r_sum.uncompleted, 0);
    r_task.approximate := r_sum.has_more_unfinished OR r_sum.has_more_uncompleted;
    IF v_lag > 0 AND queen._has_functions(p_queue_id) THEN
        r_task.functions := queen._count_functions(p_queue_id, p_group, p_at);
    END IF;
    RETURN r_task;
END $$;

-- Returns the number of a task's unfinished jobs, or NULL if it has no row.
CREATE OR REPLACE FUNCTION queen._sum_unfinished(c queen.task_counts) RETURNS bigint
LANGUAGE sql IMMUTABLE AS $$
    SELECT c.pending + c.running + c.retrying + c.postponed
$$;

/*
 * Returns how many of each task's pending messages in queen.stats are canceled or expired jobs that no pop has passed. If another
 * group is behind too, they may be pending for that one, so the task has no row.
 */
CREATE OR REPLACE FUNCTION queen._unpassed_jobs() RETURNS TABLE (queue_id uuid, tenant_id uuid, jobs bigint)
LANGUAGE sql STABLE AS $$
    SELECT s.queue_id, s.tenant_id, s.pending_messages - queen._sum_unfinished(c)
    FROM queen.task_counts c JOIN queen.stats s ON s.queue_id = c.queue_id
    WHERE c.canceled > 0 AND s.pending_messages > queen._sum_unfinished(c) AND NOT EXISTS (
        SELECT FROM queen.group_stats g WHERE g.queue_id = c.queue_id AND g.consumer_group <> c.consumer_group AND g.lag > 0)
$$;
