/*
 * Creates the missing queues and partitions of a push.
 *
 * Locks:     new queues in name order, then new partitions in (queue, name) order; waits for concurrent inserts.
 * Raises:    QN400 for an invalid name; 40001 if a queue is deleted or becomes numbered meanwhile.
 */
CREATE OR REPLACE FUNCTION queen._provision(
    p_queues text[],
    p_partitions text[],
    p_tenant_id uuid
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue text;
BEGIN
    -- Names are checked only here: those that exist were checked when they were created.
    PERFORM queen._check_name(n, 'queue') FROM unnest(p_queues) n WHERE queen._is_bad_name(n);
    PERFORM queen._check_name(n, 'partition') FROM unnest(p_partitions) n WHERE queen._is_bad_name(n);
    FOR v_queue IN SELECT DISTINCT u.name COLLATE "C" FROM unnest(p_queues) u (name) ORDER BY 1
    LOOP
        PERFORM queen._ensure_queue(v_queue, p_tenant_id);
    END LOOP;
    PERFORM queen._create_partitions(array_agg(q.id), array_agg(g.part))
    FROM unnest(p_queues, p_partitions) g (queue, part) CROSS JOIN LATERAL queen._named_queue(p_tenant_id, g.queue) q;
END $$;

/*
 * Creates the missing ones among pairs of a queue and a valid name.
 *
 * Locks:     the new partitions in (queue, name) order; waits for concurrent inserts. Then _new_partition_lock in shared mode.
 * Raises:    QN400 for a name that the queue cannot have; 40001 if the queue is gone, or has become numbered meanwhile.
 */
CREATE OR REPLACE FUNCTION queen._create_partitions(p_queue_ids uuid[], p_names text[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_new record;
BEGIN
    -- One name is enough for each queue, because no new partition is valid in a numbered one.
    FOR r_new IN
        WITH inserted AS (
            INSERT INTO queen.log_partitions (queue_id, name)
            SELECT DISTINCT g.queue_id, g.name COLLATE "C" FROM unnest(p_queue_ids, p_names) g (queue_id, name)
            ORDER BY 1, 2
            ON CONFLICT (queue_id, name) DO NOTHING
            RETURNING id, queue_id, name
        )
        SELECT i.queue_id, max(i.name) AS name, array_agg(i.id) AS ids FROM inserted i GROUP BY 1
    LOOP
        PERFORM queen._check_new_partition(r_new.queue_id, r_new.name), queen._skip_used_offsets(r_new.queue_id, r_new.ids);
    END LOOP;
END $$;

-- Lets partitions that this transaction has created begin after the highest offset of any that cleanup has deleted, which
-- used_offsets records for a task. A new job then cannot get the reference of an old one. The insert of the partitions may have
-- waited for the deletion of one with the same name, so it cannot read that offset itself.
CREATE OR REPLACE FUNCTION queen._skip_used_offsets(p_queue_id uuid, p_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_next bigint := (SELECT u.next_offset FROM queen.used_offsets u WHERE u.queue_id = p_queue_id);
BEGIN
    IF v_next > 0 THEN
        UPDATE queen.log_partitions p
        SET first_offset = v_next, last_offset = v_next - 1, log_start = v_next, reclaimed_to = v_next, txns_start = v_next,
            txns_reclaimed_to = v_next
        WHERE p.id = ANY (p_ids);
    END IF;
END $$;

-- Calls _provision, but creates nothing if a lock is unavailable for 50 ms. An open transaction that created or deleted
-- one queue must not delay the other groups of a batch.
CREATE OR REPLACE FUNCTION queen._provision_unless_busy(
    p_queues text[],
    p_partitions text[],
    p_tenant_id uuid
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_before text := current_setting('lock_timeout');
BEGIN
    PERFORM queen._limit_lock_wait('50ms');
    PERFORM queen._provision(p_queues, p_partitions, p_tenant_id);
    PERFORM set_config('lock_timeout', v_before, true);
EXCEPTION WHEN lock_not_available THEN
    RETURN; -- the rollback also restores lock_timeout
END $$;

-- Returns the groups of a push in partition id order. Those whose partition is missing come last. VOLATILE, so that a
-- second call sees what was just created. A group's task_id is the id of its queue if that is a task, and otherwise NULL. With
-- p_with_undecided, a queue that is neither a task nor a log yet counts as a task.
CREATE OR REPLACE FUNCTION queen._resolve_groups(
    p_queues text[],
    p_partitions text[],
    p_tenant_id uuid,
    p_counts integer[] DEFAULT NULL,
    p_nonces bigint[] DEFAULT NULL,
    p_with_undecided boolean DEFAULT false
) RETURNS queen._push_group[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ends integer[] := queen._running_sums(p_counts);
BEGIN
    RETURN ARRAY(
        SELECT ROW(g.i - 1, p.id, -- grp, partition_id
            v_ends[g.i] - p_counts[g.i] + 1, v_ends[g.i], -- first_item, last_item; NULL without p_counts
            q.dedup_window_seconds, q.encryption_enabled, p_nonces[g.i], q.task_id)::queen._push_group
        FROM (SELECT generate_series(1, cardinality(p_queues)) AS i) g
        LEFT JOIN LATERAL (
            SELECT x.id, x.dedup_window_seconds, x.encryption_enabled,
                CASE WHEN x.kind <> 'log' THEN CASE WHEN p_with_undecided OR x.kind = 'task' THEN x.id END END AS task_id
            FROM queen.queues x WHERE x.tenant_id = p_tenant_id AND x.name = p_queues[g.i] AND x.deleted_at IS NULL
            OFFSET 0) q ON true
        LEFT JOIN LATERAL queen._named_partition(q.id, p_partitions[g.i]) p ON true
        ORDER BY p.id, g.i);
END $$;

-- Returns the id of each (queue, partition) pair, or NULL where it is missing.
CREATE OR REPLACE FUNCTION queen._partition_ids(p_queues text[], p_partitions text[], p_tenant_id uuid) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN ARRAY(
        SELECT g.partition_id FROM unnest(queen._resolve_groups(p_queues, p_partitions, p_tenant_id)) g ORDER BY g.grp);
END $$;

/*
 * Locks the partitions of groups that are in partition id order, and returns the location of each row. With
 * p_skip_locked, it is NULL for a partition that is locked or missing.
 *
 * Locks:     partition rows in id order, FOR NO KEY UPDATE.
 * Raises:    40001 if a partition has been deleted, unless p_skip_locked is set.
 */
CREATE OR REPLACE FUNCTION queen._lock_partitions(p_groups queen._push_group[], p_skip_locked boolean) RETURNS tid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tids tid[];
BEGIN
    -- One subquery per element locks in id order under any plan; a join can deadlock. The ordered range makes the scan
    -- run backward, as in _named_partition.
    IF p_skip_locked THEN
        RETURN ARRAY(
            SELECT (SELECT p.ctid FROM queen.log_partitions p WHERE p.id BETWEEN g.partition_id AND g.partition_id
                ORDER BY p.id DESC LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED)
            FROM unnest(p_groups) g);
    END IF;
    v_tids := ARRAY(
        SELECT (SELECT p.ctid FROM queen.log_partitions p WHERE p.id BETWEEN g.partition_id AND g.partition_id
            ORDER BY p.id DESC LIMIT 1 FOR NO KEY UPDATE)
        FROM unnest(p_groups) g);
    IF array_position(v_tids, NULL) IS NOT NULL THEN
        PERFORM queen._raise('40001', 'the partition was removed meanwhile; retry the call');
    END IF;
    RETURN v_tids;
END $$;

-- Returns the name of a partition, for a push whose messages may have been spread.
CREATE OR REPLACE FUNCTION queen._partition_name(p_partition_id uuid) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT p.name FROM queen.log_partitions p WHERE p.id = p_partition_id);
END $$;
