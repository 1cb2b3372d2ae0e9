-- Tells why a lease cannot be completed up to p_offset (NULL means to its end), or whether that has already been done.
CREATE OR REPLACE FUNCTION queen._check_completion(
    p_tenant_id uuid,
    p_partition_id uuid,
    p_group text,
    p_lease_id text,
    p_offset bigint,
    OUT error text,
    OUT repeated boolean
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
BEGIN
    SELECT c.* INTO r_cursor
    FROM queen._owner(p_partition_id) o
    JOIN queen.log_consumers c ON c.partition_id = p_partition_id AND c.consumer_group = p_group
    WHERE o.tenant_id = coalesce(p_tenant_id, o.tenant_id);
    IF NOT FOUND AND p_tenant_id IS NOT NULL AND NOT queen._owns_partition(p_tenant_id, p_partition_id) THEN
        error := 'partition not owned by tenant';
    ELSIF r_cursor.completed_lease_id = p_lease_id COLLATE "C" AND (p_offset > r_cursor.committed) IS NOT TRUE THEN
        repeated := true;
    ELSE
        error := coalesce(queen._lease_error(r_cursor, coalesce(nullif(p_lease_id, ''), '-'), p_require_lease => true),
            CASE WHEN r_cursor.batch_end IS NULL THEN 'no leased batch'
                 WHEN p_offset > r_cursor.batch_end THEN 'position beyond leased batch' END);
        repeated := error IS NULL AND p_offset <= r_cursor.committed AND p_offset < r_cursor.batch_end;
    END IF;
END $$;

-- Locks the cursors that hold the given leases, in (partition, group) order, FOR UPDATE.
CREATE OR REPLACE FUNCTION queen._lock_leases(p_partition_ids uuid[], p_groups text[], p_lease_ids text[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- One subquery per element locks in this order under any plan; a join can deadlock.
    PERFORM (
        SELECT true FROM queen.log_consumers c
        WHERE c.partition_id = u.id AND c.consumer_group = u.consumer_group AND c.worker_id = u.lease_id COLLATE "C"
        FOR UPDATE)
    FROM (
        SELECT * FROM unnest(p_partition_ids, p_groups, p_lease_ids) x (id, consumer_group, lease_id)
        ORDER BY x.id, x.consumer_group COLLATE "C"
    ) u;
END $$;

-- Raises QN400 unless the arrays of a completion are lists of equal length, no offset is NULL and the isolation
-- level is READ COMMITTED.
CREATE OR REPLACE FUNCTION queen._check_positions(
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_offsets bigint[]
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._require_read_committed();
    ELSIF array_dims(p_offsets) = ALL (ARRAY[array_dims(p_partition_ids), array_dims(p_groups), array_dims(p_lease_ids)])
        AND queen._is_list(p_offsets) AND array_position(p_offsets, NULL) IS NULL THEN
        RETURN; -- this test costs half as much as those below
    ELSIF NOT (queen._is_list(p_partition_ids) AND queen._is_list(p_groups) AND queen._is_list(p_lease_ids)
        AND queen._is_list(p_offsets)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_offsets');
    ELSIF cardinality(p_groups) IS DISTINCT FROM cardinality(p_partition_ids)
       OR cardinality(p_lease_ids) IS DISTINCT FROM cardinality(p_partition_ids)
       OR cardinality(p_offsets) IS DISTINCT FROM cardinality(p_partition_ids)
       OR array_position(p_offsets, NULL) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'the arrays must be equally long, and no offset null', 'p_offsets');
    END IF;
END $$;

-- Counts the messages between two offsets of a compacted partition.
CREATE OR REPLACE FUNCTION queen._count_messages(p_partition_id uuid, p_from bigint, p_to bigint) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- No segment with messages spans more than 1000 offsets.
    RETURN (
        SELECT coalesce(sum(queen._frames_up_to(s.base_offset, s.offsets, least(p_to, s.end_offset))
            - queen._frames_up_to(s.base_offset, s.offsets, p_from - 1)), 0)
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN p_from - 999 AND p_to
          AND s.end_offset >= p_from AND p_from <= p_to);
END $$;

-- Returns the queue of a partition, and whether it records completions. records is NULL if the queue is deleted or is
-- another tenant's; a NULL p_tenant_id matches any. A caller that already has the answer for one queue can pass it, which
-- saves a lookup. The function is inlined.
CREATE OR REPLACE FUNCTION queen._completing_queue(
    p_tenant_id uuid,
    p_partition_id uuid,
    p_known_queue uuid DEFAULT NULL,
    p_known_records boolean DEFAULT NULL
) RETURNS TABLE (queue_id uuid, records boolean, compacted boolean)
LANGUAGE sql STABLE AS $$
    SELECT p.queue_id, CASE WHEN p.queue_id = p_known_queue THEN p_known_records ELSE (
            SELECT CASE WHEN q.tenant_id = coalesce(p_tenant_id, q.tenant_id) AND q.deleted_at IS NULL THEN q.records_completions END
            FROM queen.queues q WHERE q.id = p.queue_id) END,
        p.removed_frames > 0
    FROM queen.log_partitions p
    WHERE p.id = p_partition_id
    OFFSET 0
$$;
