/*
 * Returns the lag of a tenant's groups, with one row for each of _read_positions in _unfinished_partitions. These
 * include the finished ones of p_group, except with p_pending_only. A queue for which _lag_limit is set has at most
 * that many rows, all with pending messages, from its ranges in the order of _ranked_ranges.
 *
 * done is the offset before the group's first unfinished message, and oldest_at the time of that message. open counts its open
 * messages. A limited list is called abridged.
 *
 * Isolation: any; one statement.
 * Bounds:    those partitions x groups; one segment lookup per unsettled partition and two per lagging
 *            cursor; the open messages.
 */
CREATE OR REPLACE FUNCTION queen._partition_lags(
    p_tenant_id uuid,
    p_group text,
    p_max_partitions integer DEFAULT NULL,
    p_pending_only boolean DEFAULT false
) RETURNS TABLE (
    queue_id uuid,
    queue text,
    consumer_group text,
    partition_id uuid,
    partition text,
    has_cursor boolean,
    worker_id text,
    total_consumed bigint,
    lag bigint,
    oldest_at timestamptz,
    done bigint,
    open queen._open_counts
)
LANGUAGE sql STABLE AS $$
    SELECT q.id, q.name, l.*
    FROM queen.queues q
    CROSS JOIN LATERAL (
        SELECT m.max_rows, m.max_rows IS NOT NULL AS is_abridged, m.max_rows IS NOT NULL AND queen._has_ranges(q.id) AS by_range
        FROM queen._lag_limit(q.id, p_group, p_max_partitions, p_pending_only) m (max_rows)
        OFFSET 0
    ) w
    CROSS JOIN LATERAL (
        -- These are the columns of the result from consumer_group on.
        SELECT g.consumer_group, h.id, h.name, g.has_cursor,
            coalesce(g.worker_id, (queen._open_cursor(h.id, g.consumer_group, g.next_due, (g.open).lease_offset)).worker_id), -- a lease id
            g.total_consumed - coalesce((g.open).unfinished, 0) AS total_consumed, d.pending AS lag,
            CASE WHEN h.head_offset > d.done
                THEN (SELECT o.at FROM queen._oldest_pending_at(h.id, h.log_start, d.done + 1) o) END AS oldest_at,
            d.done, g.open
        FROM (
            SELECT * FROM queen._unfinished_partitions(q.id, CASE WHEN NOT (p_pending_only OR w.is_abridged) THEN p_group END)
            WHERE NOT w.by_range
            UNION ALL
            -- One range at a time, so that the limit on the rows ends the scan.
            (SELECT x.*
             FROM (
                 SELECT * FROM queen._ranked_ranges(q.id, p_group, queen._current_ranges(q.id)) r
                 WHERE w.by_range ORDER BY r.pending > 0 DESC, r.place OFFSET 0
             ) o
             CROSS JOIN LATERAL queen._range_partitions(q.id, o.first_id, o.next_id) x
             LIMIT queen._max_scanned_partitions())
        ) h
        CROSS JOIN LATERAL queen._read_positions(h.id, q.id) g
        CROSS JOIN LATERAL queen._unread(h.id, h.log_start, h.head_offset, h.removed_frames, g.committed, g.open) d
        WHERE queen._matches_group(g.consumer_group, p_group) AND (NOT (p_pending_only OR w.is_abridged) OR d.pending > 0)
        LIMIT w.max_rows
        OFFSET 0 -- look up oldest_at once, however often the caller uses it
    ) l
    WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL
      -- Whatever creates a cursor also records activity, so a group can pass over the large queues of others.
      AND (p_group IS NULL OR NOT queen._has_ranges(q.id) OR queen._subscribed_groups(q.id, p_group) <> '{}'
          OR (SELECT true FROM queen.group_activity a WHERE a.queue_id = q.id AND a.consumer_group = p_group LIMIT 1))
$$;

/*
 * Returns how many rows _partition_lags has at most for a queue, or NULL if it has all. The limit is p_max_partitions in
 * a queue with more partitions, and at most _sample_size if the stored counts have too many rows to list.
 *
 * Bounds:    the groups of the queue, and about p_max_partitions index entries.
 */
CREATE OR REPLACE FUNCTION queen._lag_limit(p_queue_id uuid, p_group text, p_max_partitions integer, p_pending_only boolean)
RETURNS integer
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._max_listed_partitions() < (
        SELECT sum(greatest(g.lagging_partitions, CASE WHEN NOT p_pending_only THEN g.partitions END)) FROM queen.group_stats g
        WHERE g.queue_id = p_queue_id AND (p_group IS NULL OR g.consumer_group = p_group)) THEN
        RETURN greatest(least(p_max_partitions, queen._sample_size()), 0);
    ELSIF p_max_partitions IS NOT NULL AND queen._is_wide(p_queue_id, p_max_partitions) THEN
        RETURN greatest(p_max_partitions, 0);
    END IF;
    RETURN NULL;
END $$;

-- Returns the whole seconds since p_at, or 0 if it is NULL or in the future.
CREATE OR REPLACE FUNCTION queen._age_seconds(p_at timestamptz) RETURNS bigint
LANGUAGE sql VOLATILE AS $$
    SELECT coalesce(floor(greatest(extract(epoch FROM clock_timestamp() - queen._clamp_time(p_at)), 0)), 0)::bigint
$$;
