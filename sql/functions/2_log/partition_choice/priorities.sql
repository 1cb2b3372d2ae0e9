-- In an unordered queue, the header regent-priority selects one of three sets of spread partitions: Default-high-N,
-- Default-N or Default-low-N. Inside a push, their numbers are N plus the set's base. 2_log/pop/priorities.sql delivers
-- them in that order.

-- Returns the base of the partition numbers for a message with these headers.
CREATE OR REPLACE FUNCTION queen._priority_base(p_headers text) RETURNS integer
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN CASE CASE WHEN strpos(p_headers, '"regent-priority"') > 0 THEN p_headers::json ->> 'regent-priority' END
        WHEN 'high' THEN 3000 WHEN 'low' THEN 6000 ELSE 0 END;
END $$;

/*
 * Rejects the priorities that would have no effect. The arguments are those of log_push_v1. Only what a client sends is
 * checked: timers that fire, spooled pushes, redrives and feeds store the message without its priority instead.
 *
 * An ordered queue has no priorities, but an ordered task accepts and ignores them in two cases. While a deployment adds or removes
 * the task's order, the version of its code without order still enqueues jobs with priorities, and those calls must not fail.
 *
 * - The applied definition has the member jobs, as those of the client libraries do. The definitions of producers are not recorded, so
 *   nothing tells whether such a version is still running, and every priority is accepted.
 * - task_definitions shows that a worker has had a definition without order.
 *
 * Raises:    QN400 with the detail priority.
 */
CREATE OR REPLACE FUNCTION queen._check_priorities(
    p_tenant_id uuid,
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_headers text[]
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_problem text;
BEGIN
    IF (strpos(array_to_string(p_headers, ''), '"regent-priority"') > 0) IS NOT TRUE THEN
        RETURN;
    END IF;
    SELECT CASE
        WHEN m.priority NOT IN ('high', 'low') THEN 'priority (the header regent-priority) must be high, normal or low'
        WHEN m.partition <> 'Default' THEN 'a priority cannot be combined with a partition'
        -- Is the queue ordered? coalesce takes the answer from the queue if it exists, else from the definition of a deleted task,
        -- and else from the default for a new queue, which is true.
        WHEN coalesce((SELECT q.ordered FROM queen._named_queue(p_tenant_id, m.queue) q), (
            -- expires_at is set once a task's queue has been deleted. The push then creates it again with that definition
            -- (_inherit_definition). The definition decides the order only with created_queue: if the task had the queue to itself.
            SELECT d.definition -> 'ordered' <> 'false' FROM queen.queue_definitions d
            WHERE d.tenant_id = p_tenant_id AND d.queue = m.queue AND d.created_queue AND d.expires_at IS NOT NULL), true)
            -- The two exceptions for an ordered task, which the header explains. d is the applied definition, and t that of a worker.
            AND NOT EXISTS (
                SELECT FROM queen.queue_definitions d
                WHERE d.tenant_id = p_tenant_id AND d.queue = m.queue AND d.definition -> 'ordered' = 'true'
                  AND (d.definition ? 'jobs' OR EXISTS (
                      SELECT FROM queen.task_definitions t
                      WHERE t.tenant_id = d.tenant_id AND t.queue = d.queue AND t.definition -> 'ordered' = 'false' OFFSET 0))
                OFFSET 0)
            THEN format('a priority needs an unordered queue; configure %s with ordered set to false', to_json(m.queue))
        END
    INTO v_problem
    FROM (
        -- The arrays have an element for each group of messages, except that p_headers has one for each message.
        SELECT DISTINCT g.queue, g.partition, h::json ->> 'regent-priority' AS priority
        FROM unnest(p_queues, p_partitions, p_counts, queen._running_sums(p_counts)) g (queue, partition, size, last_item)
        CROSS JOIN LATERAL unnest(p_headers[g.last_item - g.size + 1 : g.last_item]) h
    ) m
    WHERE m.priority <> 'normal'
    ORDER BY 1 LIMIT 1;
    IF v_problem IS NOT NULL THEN
        PERFORM queen._raise('QN400', v_problem, 'priority');
    END IF;
END $$;
