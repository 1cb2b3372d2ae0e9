/*
 * Validates the option ordered against the others. When it is turned off, also lets the messages behind a back-off go on.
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
        PERFORM queen._raise('QN400', format('%s cannot be set until group %s has finished the messages that it received '
            'while the queue was unordered', r_needs.option, to_json(min(c.consumer_group))), r_needs.option)
        FROM queen.log_consumers c
        WHERE c.partition_id = ANY ((SELECT queen._searched_partitions(r_queue.id, NULL))::uuid[])
          AND queen._first_due(c.partition_id, c.consumer_group, c.next_due) IS NOT NULL
        HAVING count(*) > 0;
    ELSIF r_before.ordered AND NOT r_queue.ordered THEN
        IF to_regnamespace('queen_streams') IS NOT NULL THEN
            SELECT min(s.name) INTO v_query FROM queen_streams.queries s
            WHERE s.tenant_id = r_queue.tenant_id AND s.source_queue = r_queue.name;
        END IF;
        IF v_query IS NOT NULL THEN
            PERFORM queen._raise('QN400', format('ordered cannot be false, because stream query %s reads this queue and '
                'needs its order', to_json(v_query)), 'ordered');
        END IF;
        -- A lease may be ending in a back-off, in a transaction that has seen the queue as ordered.
        v_ids := queen._searched_partitions(r_queue.id, NULL);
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
CREATE OR REPLACE FUNCTION queen._is_unordered(p_partition_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN NOT q.ordered AND p_group <> queen._feed_group(q.feed_queue) COLLATE "C"
            THEN NOT queen._conflates(q.id, p_group) END
        FROM queen.queues q WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id)
    ) IS TRUE;
END $$;

/*
 * If order has been turned off for a cursor, makes its next message an open one, which keeps its attempts, back-off and
 * last error. The cursor must have no live lease.
 *
 * Locks:     the caller holds the cursor.
 */
CREATE OR REPLACE FUNCTION queen._leave_order(p_partition_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
    v_log_start bigint;
    v_offset bigint;
BEGIN
    IF NOT queen._is_unordered(p_partition_id, p_group) THEN
        RETURN;
    END IF;
    SELECT * INTO r_cursor FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group;
    IF r_cursor.worker_id IS NOT NULL THEN
        r_cursor := queen._expire_lease(r_cursor, (SELECT o.queue_id FROM queen._owner(p_partition_id) o),
            queen._is_single(r_cursor));
    END IF;
    -- If retention has passed the cursor, the next pop reports that. The cursor's counters then belong to a deleted
    -- message, unless its last batch began at a retained one.
    v_log_start := (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = p_partition_id);
    IF r_cursor.attempt_offset >= v_log_start THEN
        r_cursor.skipped := queen._unreported(r_cursor, v_log_start);
        r_cursor.committed := greatest(r_cursor.committed, v_log_start - 1);
    END IF;
    SELECT m.at INTO v_offset
    FROM queen._message_offsets(p_partition_id, p_group, r_cursor.committed + 1, 1) m
    WHERE v_log_start <= r_cursor.committed + 1
      AND (r_cursor.retry_at IS NOT NULL
          OR m.at <= greatest(r_cursor.attempt_offset, r_cursor.attempt_end, r_cursor.last_error_offset));
    IF FOUND THEN
        r_cursor.next_due := least(r_cursor.next_due, queen._store_open_message(r_cursor, v_offset));
        r_cursor.total_consumed := r_cursor.total_consumed + 1;
    END IF;
    r_cursor.attempt_offset := NULL;
    r_cursor.attempt_end := NULL;
    r_cursor.attempt_count := 0;
    r_cursor.isolated_to := NULL;
    r_cursor.handling := NULL;
    PERFORM queen._store_cursor(queen._after_offset(r_cursor, coalesce(v_offset, r_cursor.committed)));
END $$;
