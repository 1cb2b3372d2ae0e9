/*
 * Validates a change of the option numberedPartitions, and creates the partitions that it adds.
 *
 * Locks:     the caller holds the queue row. Then as _adopt_partitions, if the queue did not have the option.
 * Isolation: READ COMMITTED.
 * Bounds:    1,024 partitions.
 * Raises:    QN400 with the option name as detail.
 */
CREATE OR REPLACE FUNCTION queen._number_partitions(r_before queen.queues, r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_queue.numbered_partitions < r_before.numbered_partitions THEN
        PERFORM queen._raise('QN400', format('numberedPartitions can only grow: it is %s and would become %s',
            r_before.numbered_partitions, r_queue.numbered_partitions), 'numberedPartitions');
    ELSIF r_queue.numbered_partitions > 0 AND r_queue.spread_partitions > 0 THEN
        PERFORM queen._raise('QN400', 'numberedPartitions and spreadPartitions exclude each other; set '
            'spreadPartitions to 0', CASE WHEN r_before.numbered_partitions > 0 THEN 'spreadPartitions'
                ELSE 'numberedPartitions' END);
    ELSIF r_queue.numbered_partitions = r_before.numbered_partitions THEN
        RETURN;
    ELSIF r_before.numbered_partitions = 0 THEN
        PERFORM queen._adopt_partitions(r_queue);
    END IF;
    INSERT INTO queen.log_partitions (queue_id, name)
    SELECT r_queue.id, queen._spread_name(n)
    FROM generate_series(r_before.numbered_partitions, r_queue.numbered_partitions - 1) n
    ON CONFLICT (queue_id, name) DO NOTHING;
END $$;

/*
 * Makes the existing partitions of a queue its numbered ones. If Default is the only one, it becomes Default-0.
 *
 * Locks:     _new_partition_lock and the queue row FOR UPDATE, which wait for the transactions that are creating a
 *            partition and stop new ones. Then the partitions FOR KEY SHARE, so that none is cleaned up before the
 *            option is committed.
 * Isolation: READ COMMITTED.
 * Bounds:    1,025 partitions.
 * Raises:    QN400 if the queue has any other partition.
 */
CREATE OR REPLACE FUNCTION queen._adopt_partitions(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_names text[];
    v_other text;
BEGIN
    PERFORM pg_advisory_xact_lock(queen._new_partition_lock(r_queue.id));
    PERFORM FROM queen.queues q WHERE q.id = r_queue.id FOR UPDATE;
    -- A snapshot from before this update cannot lock the row, so a push above READ COMMITTED fails with 40001 instead
    -- of creating a partition.
    UPDATE queen.queues q SET ever_spread = true WHERE q.id = r_queue.id;
    v_names := ARRAY(
        SELECT p.name FROM queen.log_partitions p WHERE p.queue_id = r_queue.id
        ORDER BY p.name LIMIT r_queue.numbered_partitions + 1 FOR KEY SHARE);
    IF v_names = '{Default}' THEN
        UPDATE queen.log_partitions p SET name = queen._spread_name(0)
        WHERE p.queue_id = r_queue.id AND p.name = 'Default';
        RETURN;
    END IF;
    -- Find a partition that is not among the numbered ones. The error names Default only if there is no other.
    SELECT n INTO v_other FROM unnest(v_names) n
    WHERE (queen._partition_number(n) < r_queue.numbered_partitions) IS NOT TRUE
    ORDER BY n = 'Default', n COLLATE "C"
    LIMIT 1;
    IF FOUND THEN
        PERFORM queen._raise('QN400', format('numberedPartitions cannot be set to %s: queue %s has the partition %s, '
            'but may have only Default, or only partitions from %s to %s', r_queue.numbered_partitions,
            to_json(r_queue.name), to_json(v_other), queen._spread_name(0),
            queen._spread_name(r_queue.numbered_partitions - 1)), 'numberedPartitions');
    END IF;
END $$;
