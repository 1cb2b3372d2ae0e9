-- Counts the messages available to a pop, in one pass over the queue's partitions. Returns zeros for an unknown queue
-- or one without minPopWaitTime. Of the open messages that are due, it counts at most 10,000 in a partition.
CREATE OR REPLACE FUNCTION queen.log_pop_fill_v1(
    p_queue text,
    p_partition text DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_max_partitions integer DEFAULT 1,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.pop_fill_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_queue queen.queues;
    r_subscription queen.consumer_groups_metadata;
BEGIN
    SELECT * INTO r_queue FROM queen.queues q
    WHERE q.tenant_id = queen._tenant(p_tenant_id) AND q.name = p_queue AND q.deleted_at IS NULL;
    IF coalesce(r_queue.min_pop_wait_time, 0) <= 0 THEN
        RETURN QUERY SELECT 0, 0::bigint; -- the wait time and the messages
        RETURN;
    END IF;
    r_subscription := queen._stored_subscription(r_queue.id, p_consumer_group);
    RETURN QUERY
    SELECT r_queue.min_pop_wait_time, coalesce(sum(available.pending), 0)::bigint
    FROM (
        -- For each free partition, add the messages above the cursor (_owed) and the open ones that are due. Once the order applies
        -- again, new messages wait for the open ones.
        SELECT CASE WHEN c.next_due IS NULL OR queen._is_unordered(h.id, c.consumer_group)
                OR queen._first_due(h.id, c.consumer_group, c.next_due) IS NULL
            THEN queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames,
                greatest(coalesce(c.committed, queen._omitted_position(r_subscription, h.id), -1), h.log_start - 1))
            ELSE 0 END
            + CASE WHEN c.next_due <= clock_timestamp() THEN (
                SELECT count(*) FILTER (WHERE due."offset" >= h.log_start)
                FROM (
                    SELECT m."offset" FROM queen.log_open_messages m
                    WHERE m.partition_id = h.id AND m.consumer_group = c.consumer_group AND m.attempts >= 0 -- selects the index on due_at
                      AND m.due_at BETWEEN c.next_due AND (SELECT clock_timestamp())
                    ORDER BY m.due_at LIMIT 10000
                ) due) ELSE 0 END AS pending
        FROM queen.partition_head h
        LEFT JOIN queen.log_consumers c
               ON c.partition_id = h.id AND c.consumer_group = coalesce(p_consumer_group, '__QUEUE_MODE__')
        WHERE h.queue_id = r_queue.id AND (p_partition IS NULL OR h.name = p_partition)
          -- A partition without a cursor has nothing for the group if it was last written before the group's start.
          AND (c.committed IS NOT NULL OR NOT queen._is_dormant(h.last_write_at, r_subscription.passed_before))
          AND queen._is_free(c.worker_id, c.lease_expires_at, c.retry_at, clock_timestamp())
        ORDER BY 1 DESC
        LIMIT CASE WHEN p_partition IS NULL AND p_max_partitions > 0 THEN p_max_partitions END
    ) available
    WHERE available.pending > 0;
END $$;
COMMENT ON FUNCTION queen.log_pop_fill_v1(text, text, text, integer, uuid) IS
'Returns the number of messages that a pop could lease now, and the queue''s minPopWaitTime in milliseconds.';
