-- A queue with a partition per order has mostly finished partitions. The statistics refresh therefore divides a large
-- queue into ranges of one to two thousand partition ids, and stores the counts of each. Ids increase with time, so the
-- work is in few ranges. A range is finished if nothing in it is pending, open or leased. Pops and acks cannot change
-- its counts then, and everything else leaves a trace that _changed_ranges finds. A finished range without such a trace
-- is current, and readers take its stored counts.
--
-- If a few jobs in every range wait for a retry, none is finished. Pops and acks leave no trace there, but they do leave
-- new row versions. An unfinished range without a lease therefore stores a hash of those, which is far cheaper to compute
-- than its counts, and _is_unchanged compares it.
--
-- A finished range misses a pop that finds nothing but creates a cursor. It shows in the group's number of cursors when
-- _refresh_ranges reaches the range in its rotation, which also corrects the counts after a manual edit.
--
-- A row of counted_ranges covers the ids from its first_id up to that of the next row. counts is a JSON object with its totals, such
-- as partitions and dead (dead letters). groups is a JSON array with the counts of each group, in the form of group_stats.
-- subscriptions and row_versions are the results of _hash_subscriptions and _hash_row_versions at its last count.

CREATE OR REPLACE FUNCTION queen._has_ranges(p_queue_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen.counted_ranges r WHERE r.queue_id = p_queue_id);
END $$;

-- Returns a hash of the subscriptions to a queue, which decide what is pending where a group has no cursor.
CREATE OR REPLACE FUNCTION queen._hash_subscriptions(p_queue_id uuid) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT coalesce(bit_xor(hash_record_extended(m, 0)), 0)
    FROM queen.consumer_groups_metadata m WHERE m.queue_id = p_queue_id
$$;

/*
 * Returns the first ids of the ranges whose counts may have changed since p_since, even if they were finished.
 *
 * Bounds:    the queue's ranges and groups; the partitions written, deletions, seeks and dead letters since p_since.
 */
CREATE OR REPLACE FUNCTION queen._changed_ranges(p_queue_id uuid, p_since timestamptz) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_first_ids uuid[] := ARRAY(
        SELECT r.first_id FROM queen.counted_ranges r WHERE r.queue_id = p_queue_id ORDER BY r.first_id);
    v_subscriptions bigint := queen._hash_subscriptions(p_queue_id);
    -- The partitions in which a seek or a similar change has moved cursors. A NULL element stands for all partitions.
    v_sought uuid[] := ARRAY(
        SELECT DISTINCT x.partition_id FROM queen.queues q
        JOIN queen.queue_changes x ON x.tenant_id = q.tenant_id AND x.queue = q.name
        WHERE q.id = p_queue_id AND x.changed_at >= p_since);
    v_lost_dead_letters boolean := EXISTS (SELECT FROM queen.dead_letter_changes c WHERE c.queue_id = p_queue_id);
    -- An active group without a subscription can start to read any partition in which it has no cursor.
    -- A subscription to the whole queue has '' as partition_name, namespace and task.
    v_unsubscribed text[] := ARRAY(
        SELECT a.consumer_group FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.last_active_at >= p_since
        EXCEPT
        SELECT m.consumer_group FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.partition_name = '' AND m.namespace = '' AND m.task = '');
BEGIN
    IF p_since < clock_timestamp() - interval '1 hour' -- queue_changes does not reach that far back
        OR array_position(v_sought, NULL) IS NOT NULL OR queen._has_unrecorded_deletion(p_since) THEN
        RETURN v_first_ids;
    END IF;
    -- First the ranges of the partitions with a push, a deletion, a new dead letter or a seek. width_bucket finds the range of an id
    -- by binary search. The orders make the planner use the indexes of the times.
    RETURN ARRAY(
        SELECT v_first_ids[width_bucket(c.id, v_first_ids)]
        FROM (
            (SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = p_queue_id AND p.last_write_at >= p_since
             ORDER BY p.last_write_at)
            UNION ALL
            (SELECT unnest(coalesce(h.partition_ids, ARRAY[h.partition_id])) FROM queen.retention_history h
             WHERE h.executed_at >= p_since AND h.queue_id = p_queue_id ORDER BY h.executed_at)
            UNION ALL
            (SELECT l.partition_id FROM queen.log_dlq l
             WHERE l.failed_at >= p_since
               AND (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = l.partition_id) = p_queue_id
             ORDER BY l.failed_at)
            UNION ALL
            SELECT unnest(v_sought)
        ) c
        UNION
        -- Then the ranges that a change to the whole queue concerns.
        SELECT r.first_id FROM queen.counted_ranges r
        WHERE r.queue_id = p_queue_id
          AND (r.subscriptions <> v_subscriptions
              OR (v_lost_dead_letters AND r.counts -> 'dead' > '0')
              -- One of those groups did not have a cursor in every partition of the range.
              OR (v_unsubscribed <> '{}' AND NOT r.groups @> (
                  SELECT jsonb_agg(jsonb_build_object('consumer_group', g, 'partitions', r.counts -> 'partitions'))
                  FROM unnest(v_unsubscribed) g))));
END $$;

/*
 * Returns the ranges of a queue, each with the id before which it ends. The refresh has already applied the changes
 * before its position to the columns finished and row_versions, and the result has row_versions only if
 * there has been none since.
 *
 * Isolation: any; read the partitions in the same snapshot.
 * Bounds:    the queue's ranges and groups, and its changes since the last refresh of the statistics.
 */
CREATE OR REPLACE FUNCTION queen._ranges(p_queue_id uuid)
RETURNS TABLE (stored queen.counted_ranges, next_id uuid, is_current boolean)
LANGUAGE plpgsql STABLE ROWS 10 AS $$
DECLARE
    -- The changes since the last refresh. All ranges count as changed if there has been none, or if the clock has stepped back.
    v_changed uuid[] := queen._changed_ranges(p_queue_id, (
        SELECT CASE WHEN p.started_at <= clock_timestamp() THEN p.scanned_to ELSE '-infinity' END
        FROM queen._maintenance_position('stats_refresh', p_queue_id => NULL) p));
BEGIN
    RETURN QUERY
    SELECT CASE WHEN r.row_versions IS NOT NULL AND r.first_id IN (SELECT unnest(v_changed))
            THEN jsonb_populate_record(r, '{"row_versions": null}') ELSE r END, -- stored, without the hash if the range has changed
        lead(r.first_id, 1, 'ffffffff-ffff-ffff-ffff-ffffffffffff') OVER (ORDER BY r.first_id), -- next_id
        r.finished AND r.first_id NOT IN (SELECT unnest(v_changed)) -- is_current
    FROM queen.counted_ranges r WHERE r.queue_id = p_queue_id;
END $$;

/*
 * Returns a hash that changes when a cursor or an open message in a range is inserted, updated or deleted.
 *
 * Bounds:    those rows, of all queues.
 */
CREATE OR REPLACE FUNCTION queen._hash_row_versions(p_first_id uuid, p_next_id uuid) RETURNS bigint
LANGUAGE plpgsql STABLE
-- A bitmap scan reads each page once.
SET enable_indexscan = off
SET enable_bitmapscan = on AS $$
BEGIN
    RETURN (
        SELECT coalesce(sum(hashtext(v.xmin::text) # hashtid(v.ctid)), 0)
        FROM (
            SELECT c.xmin, c.ctid FROM queen.log_consumers c WHERE c.partition_id >= p_first_id AND c.partition_id < p_next_id
            UNION ALL
            SELECT m.xmin, m.ctid FROM queen.log_open_messages m WHERE m.partition_id >= p_first_id AND m.partition_id < p_next_id
        ) v);
END $$;

-- Reports whether the stored counts of a row of _ranges still hold. Call it in the same snapshot.
CREATE OR REPLACE FUNCTION queen._is_unchanged(r_stored queen.counted_ranges, p_next_id uuid, p_is_current boolean) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_is_current THEN true WHEN r_stored.row_versions IS NULL THEN false
        ELSE r_stored.row_versions = queen._hash_row_versions(r_stored.first_id, p_next_id) END
$$;

-- Returns a queue's partitions in a range. The function is inlined. OFFSET 0 keeps the planner from the queue's index.
CREATE OR REPLACE FUNCTION queen._range_partitions(p_queue_id uuid, p_first_id uuid, p_next_id uuid)
RETURNS SETOF queen.partition_head
LANGUAGE sql STABLE AS $$
    SELECT h.* FROM (SELECT x.* FROM queen.partition_head x WHERE x.id >= p_first_id AND x.id < p_next_id OFFSET 0) h
    WHERE h.queue_id = p_queue_id
$$;

/*
 * Returns a queue's partitions except those of current ranges, in which no group has anything pending or leased. With
 * p_group it also returns those that this group reads.
 *
 * Bounds:    the queue's ranges, groups and changes since the last refresh of the statistics; the partitions of all queues in the
 *            ranges that it returns.
 */
CREATE OR REPLACE FUNCTION queen._unfinished_partitions(p_queue_id uuid, p_group text DEFAULT NULL)
RETURNS SETOF queen.partition_head
LANGUAGE plpgsql STABLE ROWS 100 AS $$
BEGIN
    -- A subscribed group reads every partition, even those in which it has no cursor.
    IF NOT queen._has_ranges(p_queue_id)
        OR (CASE WHEN p_group IS NOT NULL THEN queen._subscribed_groups(p_queue_id, p_group) <> '{}' END) THEN
        RETURN QUERY SELECT h.* FROM queen.partition_head h WHERE h.queue_id = p_queue_id;
    ELSE
        RETURN QUERY
        SELECT h.* FROM queen._ranges(p_queue_id) r
        CROSS JOIN LATERAL queen._range_partitions(p_queue_id, (r.stored).first_id, r.next_id) h
        WHERE NOT r.is_current OR (r.stored).groups @> jsonb_build_array(jsonb_build_object('consumer_group', p_group));
    END IF;
END $$;

-- Returns the first ids of a queue's current ranges.
CREATE OR REPLACE FUNCTION queen._current_ranges(p_queue_id uuid) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(SELECT (r.stored).first_id FROM queen._ranges(p_queue_id) r WHERE r.is_current);
END $$;
