/*
 * Creates the queues and partitions that a transaction pushes to, then locks all partitions that it touches. An ack
 * alone needs no partition lock, but queue deletion locks a partition before its cursors and could deadlock with a
 * transaction that holds one partition and waits for a cursor of another. FOR KEY SHARE prevents this without
 * blocking pushes.
 *
 * Locks:     missing queues and partitions in name order; then partitions in id order, FOR NO KEY UPDATE for pushes and FOR KEY SHARE
 *            for acks only.
 * Isolation: READ COMMITTED.
 * Bounds:    the partitions of the call.
 * Raises:    QN400 for an invalid name; 40001 if a target queue or partition is deleted concurrently.
 */
CREATE OR REPLACE FUNCTION queen._lock_transaction(
    p_queues text[],
    p_partitions text[],
    p_ack_partition_ids uuid[],
    p_tenant_id uuid
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_partition record;
    v_ids uuid[];
BEGIN
    IF cardinality(p_queues) > 0 THEN
        v_ids := queen._partition_ids(p_queues, p_partitions, p_tenant_id);
        IF array_position(v_ids, NULL) IS NOT NULL THEN
            PERFORM queen._provision(p_queues, p_partitions, p_tenant_id);
            v_ids := queen._partition_ids(p_queues, p_partitions, p_tenant_id);
        END IF;
        IF array_position(v_ids, NULL) IS NOT NULL THEN
            PERFORM queen._raise('40001', 'a queue was deleted meanwhile; retry the call');
        END IF;
    END IF;
    -- A loop guarantees id order under any plan; a set-based statement can deadlock.
    FOR r_partition IN
        SELECT u.id, bool_or(u.pushed) AS pushed
        FROM (SELECT i AS id, true AS pushed FROM unnest(v_ids) i UNION ALL SELECT i, false
            FROM unnest(p_ack_partition_ids) i) u
        GROUP BY u.id
        ORDER BY u.id
    LOOP
        IF r_partition.pushed THEN
            PERFORM FROM queen.log_partitions p WHERE p.id = r_partition.id FOR NO KEY UPDATE;
            IF NOT FOUND THEN
                PERFORM queen._raise('40001', 'the partition was removed meanwhile; retry the call');
            END IF;
        ELSE
            PERFORM FROM queen.log_partitions p WHERE p.id = r_partition.id FOR KEY SHARE;
        END IF;
    END LOOP;
END $$;
