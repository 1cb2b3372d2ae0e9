-- Reports whether completedRetentionSeconds is in effect, so that groups decide what a queue keeps.
CREATE OR REPLACE FUNCTION queen._deletes_completed(r_queue queen.queues) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT r_queue.retention_enabled AND r_queue.completed_retention_seconds > 0 AND r_queue.cleanup_policy <> 'compact'
$$;

/*
 * Returns the groups that have pending messages in the given queues, and whether each delays completedRetentionSeconds.
 * As in retention, idle groups delay nothing unless all groups are idle. The counts are current with p_current, and
 * otherwise those of the last statistics refresh.
 *
 * Bounds:    the groups of the queues. With p_current, it counts the queues.
 */
CREATE OR REPLACE FUNCTION queen._group_holds(r_queues queen.queues[], p_current boolean) RETURNS TABLE (
    queue_id uuid,
    consumer_group text,
    partitions bigint,
    messages bigint,
    since timestamptz,
    holds_back boolean
)
LANGUAGE sql STABLE AS $$
    SELECT queue.id, backlog.name, backlog.partitions, backlog.messages, backlog.since,
        queen._deletes_completed(queue) AND (backlog.all_idle OR backlog.name <> ALL (idle.groups))
    FROM unnest(r_queues) queue
    -- One call counts all queues, because each call plans its statements anew. A full join is never a nested loop.
    FULL JOIN (
        SELECT s.queue_id, array_agg(s) AS groups
        FROM queen._current_counts(ARRAY(SELECT x.id FROM unnest(r_queues) x), statement_timestamp()) x
        CROSS JOIN LATERAL unnest(x.groups) s
        WHERE p_current AND cardinality(r_queues) > 0
        GROUP BY s.queue_id
    ) recount ON recount.queue_id = queue.id
    CROSS JOIN LATERAL (
        SELECT CASE WHEN queue.group_idle_seconds > 0 THEN queen._idle_groups(queue.id,
            statement_timestamp() - make_interval(secs => queue.group_idle_seconds), statement_timestamp()) ELSE '{}' END
        OFFSET 0 -- compute it once
    ) idle (groups)
    CROSS JOIN LATERAL (
        SELECT g.*, bool_and(g.name = ANY (idle.groups)) OVER () AS all_idle
        FROM (
            -- Only one branch has rows: the stored counts, or with p_current the recount.
            SELECT s.consumer_group, s.lagging_partitions, s.lag, s.oldest_pending_at
            FROM queen.group_stats s
            WHERE NOT p_current AND s.queue_id = queue.id
              AND (NOT s.registered OR s.consumer_group IN ( -- not deleted since the refresh
                  SELECT m.consumer_group FROM queen.consumer_groups_metadata m WHERE m.queue_id = queue.id))
            UNION ALL
            SELECT s.consumer_group, s.lagging_partitions, s.lag, s.oldest_pending_at FROM unnest(recount.groups) s
        ) g (name, partitions, messages, since)
    ) backlog
    WHERE backlog.messages > 0
$$;

/*
 * Defines which group holds a queue's data: of those that delay completedRetentionSeconds, the one with the oldest
 * pending message. Returns a row for each of the given queues that has such a group.
 *
 * Bounds:    the groups of the queues in which the rule is in effect. With p_current, it counts those queues.
 */
CREATE OR REPLACE FUNCTION queen._held_by(r_queues queen.queues[], p_current boolean)
RETURNS TABLE (queue_id uuid, consumer_group text, messages bigint)
LANGUAGE sql STABLE AS $$
    SELECT DISTINCT ON (g.queue_id) g.queue_id, g.consumer_group, g.messages
    FROM queen._group_holds(ARRAY(SELECT q FROM unnest(r_queues) q WHERE queen._deletes_completed(q)), p_current) g
    WHERE g.holds_back
    ORDER BY g.queue_id, g.since, g.messages DESC, g.consumer_group COLLATE "C"
$$;
