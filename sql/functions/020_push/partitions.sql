/*
 * Creates the missing queues and partitions of a push.
 *
 * Locks:     new queues in name order, then new partitions in (queue, name) order; waits for concurrent inserts.
 * Raises:    QN400 for an invalid name; 40001 if a queue is deleted concurrently.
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
    INSERT INTO queen.log_partitions (queue_id, name)
    SELECT DISTINCT q.id, g.part COLLATE "C"
    FROM unnest(p_queues, p_partitions) g (queue, part)
    CROSS JOIN LATERAL queen._named_queue(p_tenant_id, g.queue) q
    ORDER BY 1, 2
    ON CONFLICT (queue_id, name) DO NOTHING;
EXCEPTION WHEN foreign_key_violation THEN
    PERFORM queen._raise('40001', 'a queue was deleted meanwhile; retry the call');
END $$;
REVOKE ALL ON FUNCTION queen._provision(text[], text[], uuid) FROM PUBLIC;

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
    PERFORM set_config('lock_timeout', '50ms', true);
    PERFORM queen._provision(p_queues, p_partitions, p_tenant_id);
    PERFORM set_config('lock_timeout', v_before, true);
EXCEPTION WHEN lock_not_available THEN
    RETURN; -- the rollback also restores lock_timeout
END $$;
REVOKE ALL ON FUNCTION queen._provision_unless_busy(text[], text[], uuid) FROM PUBLIC;

-- Returns the partition id, deduplication window and encryption flag of each (queue, partition) pair, or NULL where it
-- is missing. VOLATILE, so that a second call sees what was just created.
CREATE OR REPLACE FUNCTION queen._resolve_partitions(
    p_queues text[],
    p_partitions text[],
    p_tenant_id uuid,
    OUT ids uuid[],
    OUT windows integer[],
    OUT encrypted boolean[]
)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- Sort once for all three aggregates.
    SELECT array_agg(r.id), array_agg(r.dedup_window_seconds), array_agg(r.encryption_enabled)
    INTO ids, windows, encrypted
    FROM (
        SELECT q.dedup_window_seconds, q.encryption_enabled, (
                   -- An ordered range forces the name index; another index would scan the whole queue.
                   SELECT p.id FROM queen.log_partitions p
                   WHERE p.queue_id = q.id AND p.name BETWEEN g.part AND g.part
                   ORDER BY p.name
                   LIMIT 1) AS id
        FROM unnest(p_queues, p_partitions) WITH ORDINALITY g (queue, part, ord)
        LEFT JOIN LATERAL queen._named_queue(p_tenant_id, g.queue) q ON true
        ORDER BY g.ord
    ) r;
END $$;
REVOKE ALL ON FUNCTION queen._resolve_partitions(text[], text[], uuid) FROM PUBLIC;

/*
 * Locks the partitions of p_groups, which must be in partition id order, and returns the groups whose partition it
 * locked.
 *
 * Locks:     partition rows in id order, FOR NO KEY UPDATE; with p_skip_locked, SKIP LOCKED.
 * Raises:    40001 if a partition has been deleted, unless p_skip_locked is set.
 */
CREATE OR REPLACE FUNCTION queen._lock_partitions(p_partition_ids uuid[], p_groups integer[],
    p_skip_locked boolean) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[];
BEGIN
    IF p_skip_locked THEN
        -- Try each partition only once. Otherwise a later group could get the lock and overtake an earlier one.
        v_ids := ARRAY(SELECT id FROM queen.log_partitions
            WHERE id = ANY (ARRAY(SELECT p_partition_ids[g.i] FROM unnest(p_groups) g (i)))
                       ORDER BY id FOR NO KEY UPDATE SKIP LOCKED);
        IF cardinality(v_ids) < cardinality(p_groups) THEN
            RETURN ARRAY(SELECT g.i FROM unnest(p_groups) WITH ORDINALITY g (i, ord)
                WHERE p_partition_ids[g.i] = ANY (v_ids) ORDER BY g.ord);
        END IF;
    -- One subquery per element locks in id order under any plan; a join can deadlock.
    ELSIF EXISTS (
        SELECT FROM unnest(p_groups) g (i)
        WHERE (SELECT true FROM queen.log_partitions p WHERE p.id = p_partition_ids[g.i] FOR NO KEY UPDATE) IS NULL
    ) THEN
        PERFORM queen._raise('40001', 'the partition was removed meanwhile; retry the call');
    END IF;
    RETURN p_groups;
END $$;
REVOKE ALL ON FUNCTION queen._lock_partitions(uuid[], integer[], boolean) FROM PUBLIC;
