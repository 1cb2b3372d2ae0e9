/*
 * Reports inactive groups that prevent the deletion of consumed messages. _doctor_task_health reports those of tasks.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups of the queues with completedRetentionSeconds; segment lookups for inactive groups. Of a
 *            queue that is too large to count, the stored counts.
 */
CREATE OR REPLACE FUNCTION queen._doctor_groups(
    p_tenant_id uuid,
    p_stuck interval
) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE
SET enable_mergejoin = off
SET work_mem = '32MB' AS $$
    WITH large AS MATERIALIZED (
        SELECT t.id FROM queen._too_large_to_count(ARRAY(
            SELECT q.id FROM queen.queues q
            WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id) AND queen._deletes_completed(q))) t (id)
    )
    SELECT
        'stuck group', 'warning', format('group %s on %s', inactive.consumer_group, queen._queue_label(inactive.queue)),
        format('inactive since %s; it keeps %s of %s from being deleted as consumed. Restart or delete the group',
            queen._utc(inactive.active_at), inactive.about || queen._pluralize(inactive.behind, 'message'),
            queen._pluralize(inactive.partitions, 'partition')),
        format('SELECT queen.delete_consumer_group_v1(%L, %L%s);', inactive.consumer_group, (inactive.queue).name,
            queen._tenant_argument(inactive.queue))
    FROM (
        -- The groups whose oldest pending message in a partition is past the retention period.
        SELECT
            live.id, live AS queue, positions.consumer_group, live.group_idle_seconds,
            count(*) AS partitions,
            sum(unread.pending) AS behind,
            coalesce(min(activity.last_active_at), max(greatest(cursors.created_at, cursors.lease_acquired_at))) AS active_at,
            greatest(max(cursors.lease_expires_at), min(activity.leased_until)) AS leased_until,
            '' AS about -- the word before the number of messages
        FROM queen.queues live
        JOIN queen.partition_head head ON head.queue_id = live.id
        CROSS JOIN LATERAL queen._read_positions(head.id, live.id) positions
        CROSS JOIN LATERAL queen._unread(head.id, head.log_start, head.head_offset, head.removed_frames,
            positions.committed, positions.open) unread
        LEFT JOIN queen.log_consumers cursors
            ON cursors.partition_id = head.id AND cursors.consumer_group = positions.consumer_group
        LEFT JOIN (
            SELECT x.queue_id, x.consumer_group, max(x.last_active_at) AS last_active_at,
                max(x.leased_until) AS leased_until
            FROM queen.group_activity x
            GROUP BY x.queue_id, x.consumer_group
        ) activity ON activity.queue_id = live.id AND activity.consumer_group = positions.consumer_group
        WHERE live.deleted_at IS NULL AND (p_tenant_id IS NULL OR live.tenant_id = p_tenant_id)
          AND queen._deletes_completed(live) AND live.id NOT IN (SELECT l.id FROM large l)
          AND head.oldest_live_at < clock_timestamp() - live.completed_retention_seconds * interval '1 s'
          AND unread.pending > 0
          -- CASE spares an active group the lookup of its oldest message.
          AND CASE WHEN activity.last_active_at >= clock_timestamp() - p_stuck THEN false ELSE
              (SELECT o.at FROM queen._oldest_pending_at(head.id, head.log_start, unread.done + 1) o)
              < clock_timestamp() - live.completed_retention_seconds * interval '1 s' END
        GROUP BY live.id, live.name, positions.consumer_group
        UNION ALL
        -- The same for the large queues, from the last statistics refresh.
        SELECT live.id, live, stats.consumer_group, live.group_idle_seconds, stats.lagging_partitions AS partitions,
            stats.lag AS behind, activity.last_active_at AS active_at, activity.leased_until, 'about ' AS about
        FROM large
        JOIN queen.queues live ON live.id = large.id
        CROSS JOIN LATERAL queen._stored_groups(large.id) stats
        CROSS JOIN LATERAL (
            SELECT max(x.last_active_at) AS last_active_at, max(x.leased_until) AS leased_until
            FROM queen.group_activity x WHERE x.queue_id = large.id AND x.consumer_group = stats.consumer_group
        ) activity
        WHERE stats.oldest_pending_at < clock_timestamp() - live.completed_retention_seconds * interval '1 s'
    ) inactive
    WHERE inactive.active_at < clock_timestamp() - p_stuck AND coalesce(inactive.leased_until < clock_timestamp(), true)
      AND queen._restriction(inactive.id, inactive.consumer_group) IS NULL -- neither paused nor at a limit
      AND NOT queen._is_task_group(inactive.id, inactive.consumer_group)
      -- A group that has been idle for longer than groupIdleSeconds no longer delays retention.
      AND NOT (inactive.group_idle_seconds > 0
          AND queen._is_idle(inactive.id, inactive.consumer_group,
              clock_timestamp() - inactive.group_idle_seconds * interval '1 s', p_no_lock => true))
$$;

-- Reports retention that is configured but disabled, overdue, or blocked by a timestamp in the future. It reads only the
-- partitions that it reports. The clock is in subqueries because a volatile function cannot limit an index scan.
CREATE OR REPLACE FUNCTION queen._doctor_retention(
    p_tenant_id uuid,
    p_late interval
) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'retention', 'note', queen._queue_label(q),
        'a retention rule is set, but retentionEnabled is false. The statement starts deleting messages',
        queen._configure_statement(q, '{"retentionEnabled": true}')
    FROM queen.queues q
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id) AND NOT q.retention_enabled
      AND q.cleanup_policy <> 'compact'
      AND (q.retention_seconds > 0 OR q.completed_retention_seconds > 0 OR q.retention_bytes > 0
          OR q.retention_messages > 0)
    UNION ALL
    SELECT
        'retention', 'warning', queen._queue_label(q),
        format('expired messages remain in %s, the oldest from %s', queen._pluralize(count(*), 'partition'),
            queen._utc(min(p.oldest_live_at))),
        'CALL queen.run_maintenance_v1();'
    FROM queen.queues q
    JOIN queen.log_partitions p ON p.queue_id = q.id
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
      -- A sink hold delays deletion intentionally.
      AND q.retention_enabled AND q.retention_seconds > 0 AND q.cleanup_policy <> 'compact'
      AND (SELECT true FROM queen._sink_hold(q, statement_timestamp())) IS NULL
      AND p.oldest_live_at < (SELECT clock_timestamp()) - q.retention_seconds * interval '1 s' - p_late
    GROUP BY q.id, q.name
    UNION ALL
    -- Age rules delete only from the start of the log, so a future timestamp blocks all later messages.
    SELECT
        'retention', 'warning', queen._queue_label(q),
        format('the first message of %s is from the future (latest: %s), which blocks deletion by age until then. '
            'If the clock is right, the statement moves it to the present', queen._pluralize(count(*), 'partition'),
            queen._utc(max(p.oldest_live_at))),
        'SELECT queen.repair_clock_v1();'
    FROM queen.queues q
    JOIN queen.log_partitions p ON p.queue_id = q.id
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
      AND (q.max_wait_time_seconds > 0
           OR (q.retention_enabled AND q.cleanup_policy <> 'compact'
               AND (q.retention_seconds > 0 OR q.completed_retention_seconds > 0)))
      AND p.oldest_live_at > (SELECT clock_timestamp()) + p_late
    GROUP BY q.id, q.name
$$;
