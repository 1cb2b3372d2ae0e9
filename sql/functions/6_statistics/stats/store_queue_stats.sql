/*
 * Counts the due queues and their groups, and stores the counts. The rates of a queue cover the time since its
 * last_computed_at. That time advances without a count as long as the queue is known to be unchanged.
 *
 * With p_all, every queue is due. updated is the number of queues that were counted, and changed the number of those whose counts
 * differ from before. A queue is outdated if it has changed but must wait for a later refresh.
 *
 * Locks:     the caller holds the task's advisory lock; stats rows in queue id order, as in _store_retained_bytes.
 * Isolation: READ COMMITTED.
 * Bounds:    one row per queue, group and range, and the counts of the due queues, which _choose_due_queues limits;
 *            writes one row per queue.
 */
CREATE OR REPLACE FUNCTION queen._store_queue_stats(
    p_all boolean,
    p_at timestamptz,
    OUT updated integer,
    OUT changed integer
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_plan record;
    r_counts queen.queue_count_row[];
    r_groups queen.group_stats[];
    r_former queen.group_stats[];
    v_previous timestamptz := (
        SELECT s.prev_snapshot_at FROM queen.stats s WHERE s.stat_type = 'system' AND s.stat_key = 'global');
    v_deleted uuid[];
BEGIN
    -- 1. Choose the queues, and count them.
    PERFORM queen._choose_ranged_queues();
    r_plan := queen._choose_due_queues(p_all, p_at);
    IF r_plan.due IS NOT NULL THEN
        SELECT c.queues, c.groups INTO r_counts, r_groups FROM queen._count_due_queues(r_plan.due, p_all, p_at) c;
        -- A queue that was created since the previous refresh starts from 0 pushes. For an older one, pushed_total is NULL, so that
        -- its first count is not taken for traffic.
        INSERT INTO queen.stats (stat_type, stat_key, tenant_id, queue_id, pushed_total, last_computed_at)
        SELECT 'queue', q.id::text, q.tenant_id, q.id, CASE WHEN q.created_at > v_previous THEN 0 END, v_previous
        FROM queen.queues q
        WHERE q.id = ANY (r_plan.due) AND NOT EXISTS (SELECT FROM queen.stats s WHERE s.queue_id = q.id)
        ORDER BY q.id
        ON CONFLICT DO NOTHING;
    END IF;
    -- 2. Store what depends on the previous counts, while queen.stats still has them.
    v_deleted := ARRAY(
        SELECT s.queue_id FROM queen.stats s
        WHERE s.stat_type = 'queue'
          AND NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = s.queue_id AND q.deleted_at IS NULL));
    PERFORM queen._add_history_step(p_at, queen._seconds_between(v_previous, p_at));
    IF cardinality(r_plan.due || r_plan.outdated || v_deleted) > 0 THEN
        r_former := ARRAY(SELECT g FROM queen.group_stats g WHERE g.queue_id = ANY (r_plan.due));
        PERFORM queen._store_group_stats(r_plan.due, v_deleted, r_groups, p_at);
        PERFORM queen._store_history(r_counts, r_former, r_plan.outdated, v_deleted, v_previous, p_at);
        PERFORM queen._add_stored_pushes(r_counts);
    END IF;
    -- 3. Update queen.stats. Lock after counting, so that the locks are held briefly.
    PERFORM FROM queen.stats s WHERE s.stat_type = 'queue' ORDER BY s.queue_id FOR UPDATE;
    DELETE FROM queen.stats s WHERE s.queue_id = ANY (v_deleted);
    UPDATE queen.stats s SET outdated = true WHERE s.queue_id = ANY (r_plan.outdated) AND NOT s.outdated;
    -- The unchanged queues only grow older. A queue's row has one age and one backlog, so its average, maximum and median are
    -- equal.
    UPDATE queen.stats s
    SET avg_lag_seconds = queen._lag_seconds(s.oldest_pending_at, p_at),
        max_lag_seconds = queen._lag_seconds(s.oldest_pending_at, p_at),
        median_lag_seconds = queen._lag_seconds(s.oldest_pending_at, p_at),
        prev_snapshot_at = p_at,
        last_computed_at = p_at
    WHERE s.stat_type = 'queue' AND NOT s.outdated AND s.queue_id <> ALL (coalesce(r_plan.due, '{}'));
    -- The counted queues get their new values. child_count is the number of partitions.
    SELECT count(*) INTO changed
    FROM queen.stats s
    JOIN unnest(r_counts) c ON c.queue_id = s.queue_id
    WHERE (s.child_count, s.total_messages, s.pending_messages, s.processing_messages, s.completed_messages,
        s.dead_letter_messages) <> (c.partitions, c.total, c.pending, c.processing, c.completed, c.dead);
    UPDATE queen.stats s
    SET child_count = c.partitions,
        total_messages = c.total,
        size_bytes = c.size_bytes,
        open_messages = c.open_messages,
        pending_messages = c.pending,
        processing_messages = c.processing,
        completed_messages = c.completed,
        dead_letter_messages = c.dead,
        oldest_pending_at = c.oldest_pending_at,
        newest_message_at = NULL,
        avg_lag_seconds = a.seconds,
        max_lag_seconds = a.seconds,
        median_lag_seconds = a.seconds,
        avg_offset_lag = c.pending,
        max_offset_lag = c.pending,
        ingested_per_second = queen._rate(c.total, s.prev_total_messages, p_at, s.prev_snapshot_at),
        processed_per_second = queen._rate(c.completed, s.prev_completed_messages, p_at, s.prev_snapshot_at),
        pushed_per_second = greatest(c.pushed - s.pushed_total, 0) / queen._seconds_between(s.last_computed_at, p_at),
        pushed_total = c.pushed,
        prev_total_messages = c.total,
        prev_completed_messages = c.completed,
        prev_snapshot_at = p_at,
        last_computed_at = p_at,
        counted_at = p_at,
        outdated = false
    FROM unnest(r_counts) c
    CROSS JOIN LATERAL (SELECT queen._lag_seconds(c.oldest_pending_at, p_at) AS seconds) a
    WHERE s.queue_id = c.queue_id;
    GET DIAGNOSTICS updated = ROW_COUNT;
END $$;

/*
 * Counts the given queues and their groups, and stores the counts of their ranges.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh; the ranges.
 * Isolation: READ COMMITTED.
 * Bounds:    partitions x groups rows, the open messages and the dead letters. Of a queue with ranges, only those in
 *            the ranges that it counts.
 */
CREATE OR REPLACE FUNCTION queen._count_due_queues(
    p_queue_ids uuid[],
    p_all boolean,
    p_at timestamptz,
    OUT queues queen.queue_count_row[],
    OUT groups queen.group_stats[]
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ranged uuid[] := ARRAY(SELECT DISTINCT r.queue_id FROM queen.counted_ranges r WHERE r.queue_id = ANY (p_queue_ids));
    v_queue_id uuid;
    r_ranges queen.counted_ranges[];
    r_sum record;
BEGIN
    SELECT c.queues, c.groups INTO queues, groups
    FROM queen._count_whole_queues(ARRAY(SELECT unnest(p_queue_ids) EXCEPT SELECT unnest(v_ranged)), p_at) c;
    FOREACH v_queue_id IN ARRAY v_ranged LOOP
        PERFORM queen._refresh_ranges(v_queue_id, p_all, p_at);
        r_ranges := ARRAY(SELECT r FROM queen.counted_ranges r WHERE r.queue_id = v_queue_id);
        SELECT * INTO r_sum FROM queen._sum_ranges(v_queue_id, r_ranges);
        queues := queues || r_sum.queues;
        groups := groups || r_sum.groups;
    END LOOP;
END $$;
