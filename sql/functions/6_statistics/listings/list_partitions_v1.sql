/*
 * Builds the response of GET /api/v1/resources/queues/{queue}/partitions.
 *
 * A large queue has ranges of partition ids with stored counts, so the finished ones can be skipped; see ../stats/README.md. The
 * parts of the statement are:
 *
 *   named     the partitions that match p_partition and p_prefix
 *   sample    a limited number of partitions, outside the finished ranges if v_skips_finished
 *   matching  the partitions to rank, from the source that v_source names
 *   cursors   each of them with the lowest cursor that counts, and the number of subscribed groups that have one (started)
 *   lagging   those with pending messages; done is the offset before the first
 *   ranked    the rank of each for p_sort, the lowest first: by pending messages, by oldest lease or by oldest message
 *   page      p_limit partitions after the position p_after, and one more that shows whether a page follows
 *
 * Bounds:    one page when sorted by name; otherwise the matching partitions, their cursors and open messages, but no
 *            current ranges unless the group has no subscription. With p_max_partitions, as _sample_partitions. Sorted
 *            by leased, as _leased_cursors.
 * Raises:    QN400 for an invalid argument; QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen.list_partitions_v1(
    p_queue text,
    p_consumer_group text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_prefix text DEFAULT NULL,
    p_sort text DEFAULT 'name',
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_max_partitions integer DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
-- A merge join would read partitions and cursors in the random order of their ids.
SET enable_mergejoin = off
SET work_mem = '64MB' AS $$
DECLARE
    v_queue_id uuid := (queen._find_queue(p_queue, queen._tenant(p_tenant_id))).id;
    r_after record := queen._parse_page(p_sort, '{name,pending,lag,age,leased}', p_limit, p_after);
    v_subscribed text[] := queen._subscribed_groups(v_queue_id, p_consumer_group);
    -- A group without a subscription has messages pending even in finished ranges, but no leases.
    v_skips_finished boolean := p_partition IS NULL AND queen._has_ranges(v_queue_id)
        AND (p_consumer_group IS NULL OR p_sort = 'leased' OR v_subscribed <> '{}');
    -- Ranking so many by their pending messages can exceed the statement timeout.
    v_has_too_many boolean := CASE WHEN p_partition IS NULL AND p_sort NOT IN ('name', 'leased') THEN (
        SELECT CASE WHEN v_skips_finished THEN (SELECT max(g.lagging_partitions) FROM queen.group_stats g WHERE g.queue_id = v_queue_id)
            ELSE s.child_count END > queen._max_listed_partitions()
        FROM queen.stats s WHERE s.queue_id = v_queue_id) END;
    -- Where the partitions to rank come from: named, sample or leased.
    v_source text := CASE WHEN p_partition IS NOT NULL OR p_sort = 'name' THEN 'named'
        WHEN p_sort = 'leased' THEN CASE WHEN v_skips_finished THEN 'leased' ELSE 'named' END
        WHEN v_skips_finished OR p_max_partitions IS NOT NULL OR v_has_too_many THEN 'sample' ELSE 'named' END;
    v_is_partial boolean := v_source = 'leased' AND EXISTS (SELECT FROM queen._too_large_to_scan(v_queue_id));
BEGIN
    IF p_sort = 'leased' AND p_consumer_group IS NULL THEN
        PERFORM queen._raise('QN400', 'sort leased requires a consumerGroup', 'sort');
    END IF;
    IF v_has_too_many THEN
        p_max_partitions := coalesce(p_max_partitions, queen._sample_size());
    END IF;
    -- A search by prefix must find its partitions even if the sample does not have them.
    IF v_source = 'sample' AND p_prefix IS NOT NULL AND p_max_partitions > 0 THEN
        PERFORM FROM queen.log_partitions p WHERE p.queue_id = v_queue_id AND starts_with(p.name, p_prefix)
        ORDER BY p.name OFFSET p_max_partitions LIMIT 1;
        v_source := CASE WHEN FOUND THEN 'sample' ELSE 'named' END;
    END IF;
    RETURN (
        WITH named AS NOT MATERIALIZED (
            SELECT h.* FROM queen.partition_head h
            WHERE h.queue_id = v_queue_id AND (p_partition IS NULL OR h.name = p_partition)
              AND (p_prefix IS NULL OR starts_with(h.name, p_prefix))
        ),
        sample AS MATERIALIZED (
            SELECT * FROM queen._sample_partitions(v_queue_id, p_consumer_group,
                CASE WHEN v_skips_finished THEN queen._current_ranges(v_queue_id) ELSE '{}' END, p_max_partitions)
            WHERE v_source = 'sample'
        ),
        matching AS NOT MATERIALIZED (
            SELECT h.* FROM named h WHERE v_source = 'named'
            UNION ALL
            SELECT h.* FROM sample h WHERE v_source = 'sample' AND (p_prefix IS NULL OR starts_with(h.name, p_prefix))
            UNION ALL
            SELECT h.* FROM queen._leased_cursors(v_queue_id, p_consumer_group, statement_timestamp()) k
            CROSS JOIN LATERAL (SELECT * FROM named x WHERE x.id = k.partition_id OFFSET 0) h
            WHERE v_source = 'leased'
        ),
        cursors AS MATERIALIZED (
            SELECT h.id, h.name, h.log_start, h.head_offset, h.removed_frames, h.oldest_live_at, h.head_stamp,
                count(*) FILTER (WHERE k.consumer_group = ANY (v_subscribed)) AS started, count(k.next_due) > 0 AS has_open,
                -- As a join condition, the group would be underestimated without statistics.
                CASE WHEN p_consumer_group IS NULL
                    THEN coalesce(min(k.committed) FILTER (WHERE k.consumer_group <> '__QUEUE_MODE__'),
                        min(k.committed))
                    ELSE min(k.committed) FILTER (WHERE k.consumer_group = p_consumer_group) END AS committed
            FROM matching h
            LEFT JOIN queen.log_consumers k ON k.partition_id = h.id
            GROUP BY h.id, h.name, h.log_start, h.head_offset, h.removed_frames, h.oldest_live_at, h.head_stamp
        ),
        lagging AS (
            SELECT c.*, u.done, u.pending AS lag
            FROM (
                SELECT x.*,
                    -- If a subscribed group has no cursor here, the position at which it would begin must be looked up.
                    CASE WHEN x.started = cardinality(v_subscribed) THEN x.committed ELSE (
                        SELECT min(g.committed) FROM queen._counted_positions(x.id, v_queue_id, p_consumer_group) g)
                        END AS slowest,
                    CASE WHEN x.has_open THEN queen._count_open_backlog(x.id, p_consumer_group, statement_timestamp())
                        END AS open
                FROM cursors x
                OFFSET 0 -- compute them once
            ) c
            CROSS JOIN LATERAL queen._unread(c.id, c.log_start, c.head_offset, c.removed_frames, c.slowest, c.open) u
            WHERE u.pending > 0
        ),
        ranked AS (
            SELECT l.id, l.name, -l.lag AS rank FROM lagging l WHERE p_sort IN ('pending', 'lag')
            UNION ALL
            SELECT h.id, h.name, queen._time_rank(k.lease_acquired_at)
            FROM matching h
            CROSS JOIN LATERAL (
                -- The lease of the cursor, or else the oldest among its open messages.
                SELECT CASE WHEN x.lease_expires_at > statement_timestamp() THEN x.lease_acquired_at
                    ELSE (queen._open_cursor(h.id, x.consumer_group, x.next_due, (queen._count_open(h.id,
                        x.consumer_group, x.next_due, statement_timestamp())).lease_offset)).lease_acquired_at
                    END AS lease_acquired_at
                FROM queen.log_consumers x
                WHERE x.partition_id = h.id AND x.consumer_group = p_consumer_group
                OFFSET 0 -- one key lookup per partition
            ) k
            WHERE p_sort = 'leased' AND k.lease_acquired_at IS NOT NULL
            UNION ALL
            SELECT l.id, l.name, queen._time_rank(s.at)
            FROM lagging l
            CROSS JOIN LATERAL (SELECT o.at FROM queen._oldest_pending_at(l.id, l.log_start, l.done + 1) o OFFSET 0) s
            -- Skip the segment lookup if a whole page of partitions ends before this one begins.
            WHERE p_sort = 'age' AND (l.oldest_live_at > (
                SELECT x.head_stamp FROM lagging x
                WHERE p_after IS NULL OR queen._time_rank(coalesce(x.oldest_live_at, '-infinity')) > r_after.rank
                ORDER BY x.head_stamp
                OFFSET p_limit LIMIT 1)) IS NOT TRUE
        ),
        page AS (
            (SELECT h.id, h.name, 0 AS rank FROM named h
             WHERE p_sort = 'name' AND (p_after IS NULL OR h.name > r_after.name)
             ORDER BY h.name LIMIT p_limit + 1)
            UNION ALL
            (SELECT l.id, l.name, l.rank FROM ranked l
             WHERE p_after IS NULL OR (l.rank, l.name) > (r_after.rank, r_after.name)
             ORDER BY l.rank, l.name LIMIT p_limit + 1)
        )
        SELECT queen._page_document('partitions',
            array_agg(queen._partition_state(p.id, p_consumer_group) ORDER BY p.rank, p.name),
            array_agg(queen._page_cursor(p_sort, p.rank, p.name, '') ORDER BY p.rank, p.name),
            p_limit, p_is_partial => v_is_partial OR (SELECT count(*) FROM sample) > p_max_partitions)
        FROM page p);
END $$;
COMMENT ON FUNCTION queen.list_partitions_v1(text, text, text, text, text, integer, text, uuid, integer) IS
'Returns a page of a queue''s partitions with the position of one group, by default the slowest. p_sort is name, '
'pending (or lag, which is the same) or age; all but name return only partitions with pending messages. With a '
'group, leased returns the partitions that its consumers hold, oldest lease first. Pass the result''s next as p_after '
'to continue. If pending or age has to examine more than p_max_partitions, it ranks only those and sets partial. '
'Beyond 500,000 such partitions, the default is 10,000. leased sets partial in a queue that is too large to scan.';
