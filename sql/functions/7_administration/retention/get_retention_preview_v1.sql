/*
 * Previews retention with the same computation as the retention steps. Lists at most 1000 partitions, those with the
 * oldest messages; the totals cover all that were examined. Compaction and dead letters have members of their own, because
 * the command line and the console ask for a confirmation if the totals grow.
 *
 * Isolation: any.
 * Bounds:    p_max_partitions (1 to 100000) partitions, p_max_rows (1 to 100000) segments in each; as _preview_compaction
 *            and _preview_dead_letters.
 * Raises:    QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen.get_retention_preview_v1(
    p_queue text,
    p_max_partitions integer DEFAULT 10000,
    p_max_rows integer DEFAULT 100000,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_queue queen.queues;
    r_rules queen.retention_cutoff_row;
    v_parts integer := least(greatest(coalesce(p_max_partitions, 10000), 1), 100000);
    v_rows integer := least(greatest(coalesce(p_max_rows, 100000), 1), 100000);
BEGIN
    PERFORM queen._check_name(p_queue, 'queue');
    r_queue := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    SELECT * INTO r_rules FROM queen.log_retention_cutoffs_v1(ARRAY[r_queue.id]);
    RETURN (
        -- The partitions that a rule may affect, oldest first. One more than the limit shows that the preview is incomplete.
        WITH due AS MATERIALIZED (
            SELECT p.id, p.name, p.txns_start, p.oldest_txn_at, p.log_start, p.oldest_live_at
            FROM queen.log_partitions p
            WHERE p.queue_id = r_queue.id
              AND (p.oldest_live_at < greatest(r_rules.age_before, r_rules.completed_before, r_rules.evict_before)
                   OR (p.oldest_live_at IS NOT NULL AND (r_rules.max_bytes > 0 OR r_rules.max_messages > 0))
                   OR p.oldest_txn_at < r_rules.hashes_before)
            ORDER BY least(p.oldest_live_at, p.oldest_txn_at), p.id
            LIMIT v_parts + 1
        ),
        -- Those that may lose messages: by a rule that can pass a lagging group, or because all groups have received the first segment.
        examined AS MATERIALIZED (
            SELECT l.id, l.name, row_number() OVER () AS place FROM (SELECT * FROM due LIMIT v_parts) l
            -- Behind a lagging group, many partitions are due although their first segment cannot be deleted.
            WHERE l.oldest_live_at < greatest(r_rules.age_before, r_rules.evict_before)
               OR r_rules.max_bytes > 0 OR r_rules.max_messages > 0 OR cardinality(r_rules.idle_groups) > 0
               OR (SELECT min(g.committed) FROM queen._read_positions(l.id, r_queue.id) g) >= (
                   SELECT s.end_offset FROM queen.log_segments s
                   WHERE s.partition_id = l.id AND s.base_offset >= l.log_start
                   ORDER BY s.base_offset LIMIT 1)
        ),
        -- Their cuts. _retention_cuts is called once for all partitions, because starting its statement costs several times as much as
        -- a small partition. The union and GROUP BY then join its results to the partitions, including those without a cut.
        cut AS MATERIALIZED (
            SELECT l.id, l.name, c.*
            FROM (
                SELECT x.id, min(x.name) AS name, array_agg(x.cut ORDER BY (x.cut).first_offset) FILTER (WHERE x.kind = 'rules') AS cuts,
                    (array_agg(x.cut) FILTER (WHERE x.kind = 'eviction'))[1] AS evicted
                FROM (
                    SELECT e.id, e.name, e.place, NULL AS kind, NULL::queen.retention_cut_row AS cut FROM examined e
                    UNION ALL
                    SELECT y.partition_id, NULL AS name, NULL AS place, 'rules' AS kind, y.cut
                    FROM queen._retention_cuts(ARRAY(SELECT e.id FROM examined e), r_rules, 'retention', v_rows, p_max_jobs => NULL,
                        p_no_lock => true) y
                    UNION ALL
                    SELECT y.partition_id, NULL AS name, NULL AS place, 'eviction' AS kind, y.cut
                    FROM queen._retention_cuts(ARRAY(SELECT e.id FROM examined e WHERE r_rules.evict_before IS NOT NULL),
                        queen._eviction_rules(r_rules), 'max_wait_time_eviction', v_rows, p_max_jobs => NULL, p_no_lock => true) y
                ) x
                GROUP BY x.id ORDER BY min(x.place)
            ) l
            CROSS JOIN LATERAL queen._preview_cuts(l.id, r_rules, v_rows, l.cuts, l.evicted) c
        ),
        -- The expired rows of the deduplication index.
        hash AS (
            SELECT count(*) FILTER (WHERE h.hash_rows > 0) AS partitions, coalesce(sum(h.hash_rows), 0)::bigint AS rows,
                   coalesce(bool_or(h.hash_rows >= v_rows), false) AS clipped
            FROM (SELECT * FROM due LIMIT v_parts) l
            CROSS JOIN LATERAL queen._expired_hashes(l.id, l.txns_start, r_rules.hashes_before, v_rows, p_max_hashed => NULL) h
            WHERE l.oldest_txn_at < r_rules.hashes_before
        ),
        -- Dead letters and compaction. Compaction gets each partition's highest boundary, because the last duplicate key wins.
        other AS MATERIALIZED (
            SELECT queen._preview_dead_letters(r_queue, r_rules.at, v_rows) AS dead_letters, queen._preview_compaction(r_queue,
                (SELECT jsonb_object_agg(c.id, c.boundary ORDER BY c.boundary) FROM cut c), r_rules.at, v_parts, v_rows) AS compaction
        )
        SELECT json_build_object(
            'queue', r_queue.name,
            'at', queen._utc_ms(r_rules.at),
            'rules', json_build_object(
                'ageBefore', queen._utc_ms(r_rules.age_before),
                'completedBefore', queen._utc_ms(r_rules.completed_before),
                'evictBefore', queen._utc_ms(r_rules.evict_before),
                'hashesBefore', queen._utc_ms(r_rules.hashes_before),
                'maxBytes', r_rules.max_bytes,
                'maxMessages', r_rules.max_messages,
                'holdBefore', queen._utc_ms(r_rules.hold_before),
                'hold', nullif(r_rules.hold, '')),
            'wouldDelete', (
                SELECT coalesce(json_agg(json_build_object('rule', g.rule, 'partitions', g.partitions,
                    'segments', g.segments, 'messages', g.messages, 'unread', g.unread, 'bytes', g.bytes)
                        ORDER BY g.rule), '[]')
                FROM (
                    SELECT c.rule, count(DISTINCT c.id) AS partitions, sum(c.segments) AS segments, sum(c.frames) AS messages,
                        sum(c.unread) AS unread, sum(c.bytes) AS bytes
                    FROM cut c GROUP BY c.rule
                ) g),
            'totals', (
                SELECT json_build_object('partitions', count(DISTINCT c.id), 'segments', coalesce(sum(c.segments), 0),
                    'messages', coalesce(sum(c.frames), 0), 'unread', coalesce(sum(c.unread), 0),
                    'bytes', coalesce(sum(c.bytes), 0))
                FROM cut c),
            'hashes', (SELECT json_build_object('partitions', h.partitions, 'rows', h.rows) FROM hash h),
            'compaction', o.compaction,
            'deadLetters', o.dead_letters,
            'partitions', (
                SELECT coalesce(json_agg(json_build_object('partition', c.name, 'partitionId', c.id, 'rule', c.rule,
                    'firstOffset', c.first_offset, 'lastOffset', c.boundary - 1, 'segments', c.segments,
                    'messages', c.frames, 'unread', c.unread, 'bytes', c.bytes)
                    ORDER BY c.name COLLATE "C", c.first_offset), '[]')
                FROM (SELECT * FROM cut LIMIT 1000) c),
            'complete', (SELECT count(*) FROM due) <= v_parts
                AND NOT (SELECT coalesce(bool_or(c.clipped), false) FROM cut c)
                AND NOT (SELECT h.clipped FROM hash h)
                AND (o.compaction ->> 'complete')::boolean AND (o.dead_letters ->> 'complete')::boolean)
        FROM other o);
END $$;
COMMENT ON FUNCTION queen.get_retention_preview_v1(text, integer, integer, uuid) IS
'Reports what maintenance would now delete from a queue, without deleting anything: messages by their age or size in totals, and in '
'addition compaction and deadLetters. complete is false if p_max_partitions, or p_max_rows segments in one partition, keyed messages or '
'dead letters, was not enough to examine everything.';

/*
 * Returns the member deadLetters of a retention preview.
 *
 * Bounds:    p_max_rows dead letters of the queue.
 */
CREATE OR REPLACE FUNCTION queen._preview_dead_letters(r_queue queen.queues, p_now timestamptz, p_max_rows integer) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_before timestamptz := p_now - make_interval(secs => r_queue.dead_letter_retention_seconds);
BEGIN
    RETURN (
        SELECT json_build_object('messages', count(*), 'bytes', coalesce(sum(d.bytes), 0), 'complete', count(*) <= p_max_rows)
        FROM (
            SELECT octet_length(l.payload) FROM queen.log_dlq l
            WHERE l.queue_id BETWEEN r_queue.id AND r_queue.id AND l.failed_at < v_before
            ORDER BY l.queue_id, l.failed_at LIMIT p_max_rows + 1
        ) d (bytes)
        WHERE r_queue.dead_letter_retention_seconds > 0);
END $$;

/*
 * Returns the ranges that retention would delete from one partition: first by the retention rules, then by
 * maxWaitTimeSeconds from where those stop, and then the finished segments behind a job that stays. p_cuts and r_evicted
 * are the results of _retention_cuts for the first two.
 *
 * Bounds:    p_max_rows segments.
 */
CREATE OR REPLACE FUNCTION queen._preview_cuts(
    p_partition_id uuid,
    r_rules queen.retention_cutoff_row,
    p_max_rows integer,
    p_cuts queen.retention_cut_row[],
    r_evicted queen.retention_cut_row
) RETURNS SETOF queen.retention_cut_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cut queen.retention_cut_row;
    v_from bigint; -- where the cuts so far end, or NULL if there are none
    v_clipped boolean;
    r_part queen.log_partitions;
    v_upto bigint;
BEGIN
    -- 1. The cuts of the retention rules.
    FOREACH r_cut IN ARRAY coalesce(p_cuts, '{}') LOOP
        RETURN NEXT r_cut;
        v_from := r_cut.boundary;
    END LOOP;
    -- 2. Eviction. Its cut was computed from the log start, so only the part after the earlier cuts is counted.
    IF r_rules.evict_before IS NOT NULL THEN
        r_cut := r_evicted;
        IF r_cut.boundary > coalesce(v_from, -1) THEN
            v_clipped := r_cut.clipped;
            SELECT * INTO r_cut
            FROM queen._count_cut(p_partition_id, r_rules.queue_id, r_cut.rule, coalesce(v_from, r_cut.first_offset), r_cut.boundary);
            r_cut.clipped := v_clipped;
            RETURN NEXT r_cut;
            v_from := r_cut.boundary;
        END IF;
    END IF;
    -- 3. The finished segments of a task, in a copy of the partition row as it would be after those cuts.
    IF r_rules.completed_before IS NULL OR r_cut.clipped OR NOT queen._records_completions(r_rules.queue_id) THEN
        RETURN;
    END IF;
    SELECT * INTO r_part FROM queen.log_partitions p WHERE p.id = p_partition_id;
    r_part.log_start := coalesce(v_from, r_part.log_start);
    r_part.oldest_live_at := (SELECT s.created_at FROM queen._segment_at(p_partition_id, r_part.log_start) s);
    v_upto := queen._may_empty_to(r_part, r_rules.completed_before);
    IF v_upto IS NULL THEN
        RETURN;
    END IF;
    RETURN QUERY
    SELECT 'completed_retention' AS rule, min(s.base_offset) AS first_offset, max(s.end_offset) + 1 AS boundary,
        count(*)::integer AS segments, sum(s.frames) AS frames, sum(s.bytes)::bigint AS bytes,
        0::bigint AS unread, max(s.examined) >= p_max_rows AS clipped
    FROM (SELECT *, count(*) OVER () AS examined FROM queen._examine_segments(r_part, v_upto, r_rules.completed_before, p_max_rows)) s
    WHERE s.needed_at IS NULL HAVING count(*) > 0;
END $$;
