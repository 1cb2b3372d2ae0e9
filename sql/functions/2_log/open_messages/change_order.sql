/*
 * Validates the option ordered against the others. When it is turned off, also lets the messages behind a back-off go on.
 * When it is turned on for a task, records the time.
 *
 * r_before is the queue before the change, and r_queue after it. ordered_at is the time at which a task (records_completions) became
 * ordered; while it is set, the task's earlier jobs stay independent.
 *
 * Locks:     the caller holds the queue row. Then the cursors that have a lease or a back-off, FOR UPDATE.
 * Isolation: READ COMMITTED.
 * Bounds:    the cursors in _searched_partitions, if ordered, numberedPartitions or cleanupPolicy changes.
 * Raises:    QN400 with the option name as detail.
 */
CREATE OR REPLACE FUNCTION queen._configure_order(r_before queen.queues, r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_needs record;
    v_ids uuid[];
    v_query text;
BEGIN
    IF r_queue.ordered_at IS NOT NULL AND (r_queue.numbered_partitions > 0 OR r_queue.cleanup_policy <> 'delete') THEN
        UPDATE queen.queues q SET ordered_at = NULL WHERE q.id = r_queue.id; -- these options need order in every partition
    ELSIF r_queue.ordered AND NOT r_before.ordered AND r_queue.records_completions
       AND r_queue.numbered_partitions = 0 AND r_queue.cleanup_policy = 'delete' THEN
        UPDATE queen.queues q SET ordered_at = clock_timestamp() WHERE q.id = r_queue.id;
    END IF;
    -- Find an option that needs order, preferably one that this change sets.
    SELECT n.* INTO r_needs
    FROM (VALUES
        ('numberedPartitions', 'a Kafka group keeps one position for each partition', r_queue.numbered_partitions > 0,
            r_before.numbered_partitions > 0),
        ('cleanupPolicy', 'compaction relies on the last value of a key being applied last',
            r_queue.cleanup_policy <> 'delete', r_before.cleanup_policy <> 'delete')
    ) n (option, reason, is_set, was_set)
    WHERE n.is_set
    ORDER BY n.was_set LIMIT 1;
    IF FOUND AND NOT r_queue.ordered THEN
        PERFORM queen._raise('QN400', format('ordered cannot be false together with this %s, because %s', r_needs.option,
            r_needs.reason), CASE WHEN r_before.ordered THEN 'ordered' ELSE r_needs.option END);
    ELSIF FOUND AND NOT r_needs.was_set THEN
        -- Such an option is new. It is refused if any group still has open messages.
        PERFORM queen._raise('QN400', format('%s cannot be set until group %s has finished the messages that it received '
            'while the queue was unordered', r_needs.option, to_json(min(c.consumer_group))), r_needs.option)
        FROM queen.log_consumers c
        WHERE c.partition_id = ANY ((SELECT queen._searched_partitions(r_queue.id, p_group => NULL))::uuid[])
          AND queen._first_due(c.partition_id, c.consumer_group, c.next_due) IS NOT NULL
        HAVING count(*) > 0;
    ELSIF r_before.ordered AND NOT r_queue.ordered THEN
        -- Order is being turned off.
        IF to_regnamespace('queen_streams') IS NOT NULL THEN
            SELECT min(s.name) INTO v_query FROM queen_streams.queries s
            WHERE s.tenant_id = r_queue.tenant_id AND s.source_queue = r_queue.name;
        END IF;
        IF v_query IS NOT NULL THEN
            PERFORM queen._raise('QN400', format('ordered cannot be false, because stream query %s reads this queue and '
                'needs its order', to_json(v_query)), 'ordered');
        END IF;
        -- A lease may be ending in a back-off, in a transaction that has seen the queue as ordered.
        v_ids := queen._searched_partitions(r_queue.id, p_group => NULL);
        PERFORM FROM queen.log_consumers c
        WHERE c.partition_id = ANY (v_ids) AND (c.retry_at > clock_timestamp() OR c.worker_id IS NOT NULL)
        ORDER BY c.partition_id, c.consumer_group FOR UPDATE;
        PERFORM queen._leave_order(c.partition_id, c.consumer_group)
        FROM unnest(ARRAY(
            SELECT x FROM queen.log_consumers x WHERE x.partition_id = ANY (v_ids) AND x.retry_at > clock_timestamp()
            FOR UPDATE)) c;
    END IF;
END $$;

-- Reports whether a group receives the messages of a partition without order. Conflation and feeds need the order.
-- After order has been added to a task, its earlier jobs stay independent. They are in the spread partitions that the
-- ordered queue does not use.
CREATE OR REPLACE FUNCTION queen._is_unordered(p_partition_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        -- The first case is an unordered queue, and the second a task that has become ordered. Anything else gives NULL.
        SELECT CASE WHEN NOT q.ordered AND p_group <> queen._feed_group(q.feed_queue) COLLATE "C"
            THEN NOT queen._conflates(q.id, p_group)
            WHEN q.ordered_at IS NOT NULL AND p_group = '__QUEUE_MODE__' AND p.name <> 'Default' AND queen._is_default_or_spread(p.name)
            THEN queen._number_of(p.name) >= q.spread_partitions END
        FROM queen.log_partitions p
        CROSS JOIN LATERAL (SELECT * FROM queen.queues x WHERE x.id = p.queue_id OFFSET 0) q
        WHERE p.id = p_partition_id
    ) IS TRUE;
END $$;
