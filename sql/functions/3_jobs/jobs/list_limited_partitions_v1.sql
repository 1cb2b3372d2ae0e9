/*
 * Returns a page of the partitions in which a group's messages wait for partitionConcurrency or partitionRate.
 *
 * A queue with very many partitions has *ranges* of partition ids; see 2_log/counting. partitionRate is a bucket of tokens in each cursor,
 * of which a message needs one.
 *
 * Isolation: any; one statement.
 * Bounds:    the partitions of a queue without ranges, else as _leased_cursors, and the partitions of the cursors
 *            with a lease or without a token; the open messages of those on the page.
 * Raises:    QN400 for an invalid argument; QN404 for an unknown queue; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_limited_partitions_v1(
    p_queue text,
    p_group text DEFAULT NULL,
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_group text := queen._group_or_default(p_group, p_queue, p_tenant_id);
    v_queue_id uuid := queen._jobs_queue(p_queue, v_group, p_tenant_id);
    v_after text := (queen._parse_page('name', '{name}', p_limit, p_after)).name;
    v_now timestamptz := clock_timestamp();
    v_has_ranges boolean := queen._has_ranges(v_queue_id);
    r_controls queen.partition_controls := (
        SELECT l FROM queen.partition_controls l WHERE l.queue_id = v_queue_id AND l.consumer_group = v_group);
BEGIN
    RETURN (
        SELECT queen._page_document('partitions', array_agg(json_build_object(
                'partition', s.name, 'partitionId', s.id,
                'waiting', s.waiting + coalesce((s.open).pending - (s.open).processing, 0),
                'limit', CASE WHEN s.is_full THEN 'partitionConcurrency' ELSE 'partitionRate' END,
                'nextTokenAt', CASE WHEN s.token_at > v_now THEN queen._utc_ms(s.token_at) END) ORDER BY s.name),
            array_agg(queen._page_cursor('name', 0, s.name, '') ORDER BY s.name), p_limit,
            p_is_partial => v_has_ranges AND EXISTS (SELECT FROM queen._too_large_to_scan(v_queue_id)))
        FROM (
            SELECT h.id, h.name, l.is_full, l.token_at, l.waiting, queen._count_open(h.id, v_group, c.next_due, v_now) AS open
            FROM (
                -- The candidates are all partitions of a queue without ranges, and otherwise those with a lease or without a token.
                SELECT x.* FROM queen.partition_head x WHERE x.queue_id = v_queue_id AND NOT v_has_ranges
                UNION ALL
                SELECT x.*
                FROM (
                    SELECT y.partition_id FROM queen._leased_cursors(v_queue_id, v_group, v_now) y
                    UNION
                    SELECT y.partition_id FROM queen._scanned_ranges(v_queue_id, v_group) r
                    CROSS JOIN LATERAL (
                        SELECT z.partition_id FROM queen.log_consumers z
                        WHERE z.partition_id >= r.first_id AND z.partition_id < r.next_id AND z.consumer_group = v_group
                          -- The extra second allows for the rounding in _limited_until, which decides.
                          AND z.rate_tokens < 1 AND queen._partition_tokens(r_controls, z, v_now - interval '1 s') < 1
                        OFFSET 0
                    ) y
                    WHERE r_controls.rate_messages IS NOT NULL
                ) k
                CROSS JOIN LATERAL (SELECT * FROM queen.partition_head y WHERE y.id = k.partition_id OFFSET 0) x
                WHERE v_has_ranges AND x.queue_id = v_queue_id
                ORDER BY name OFFSET 0
            ) h
            CROSS JOIN LATERAL (
                SELECT * FROM queen.log_consumers x WHERE x.partition_id = h.id AND x.consumer_group = v_group OFFSET 0) c
            CROSS JOIN LATERAL (
                -- is_full means that the partition is at partitionConcurrency, and token_at is when partitionRate allows the next message.
                -- waiting counts the messages that have not been handed out; the open ones are added above.
                SELECT queen._limited_until(h.queue_id, h.id, v_group, p_tokens => NULL, p_counted_at => NULL,
                    p_leases => c.counted_leases) > v_now AS is_full,
                       queen._limited_until(h.queue_id, h.id, v_group, c.rate_tokens, c.rate_counted_at, p_leases => NULL) AS token_at,
                       queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames,
                           greatest(c.committed, c.batch_end, h.log_start - 1)) AS waiting
                WHERE c.counted_leases IS NOT NULL OR c.rate_tokens IS NOT NULL
                OFFSET 0
            ) l
            WHERE (h.name > v_after OR v_after IS NULL) AND (l.is_full OR l.token_at > v_now)
              -- A new message waits, or an open one is due.
              AND (l.waiting > 0 OR queen._first_due(h.id, v_group, c.next_due) <= v_now)
            ORDER BY h.name LIMIT p_limit + 1
        ) s);
END $$;
COMMENT ON FUNCTION queen.list_limited_partitions_v1(text, text, integer, text, uuid) IS
'Lists by name the partitions that partitionConcurrency or partitionRate holds back for a consumer group, each with the '
'number of its messages that wait. Pass the result''s next as p_after for the next page. If partial is true, the '
'queue is too large to scan, and further partitions may be at a limit.';
