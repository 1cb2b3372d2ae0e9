/*
 * Counts the jobs of a queue by their state in a group.
 *
 * The statistics divide a queue with very many partitions into *ranges* of partition ids, and store the total of each. A range is *done* if
 * that total is current and the group has received all of its messages. Its total then counts as completed, and only its exceptions are
 * read. The partitions of all other ranges, or of a queue without ranges, are read one by one.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    the queue's timers and arrivals, and as _states for each partition, except those in current ranges in
 *            which the group has completed everything. Pending and completed messages are not read. With
 *            p_max_partitions, as _sample_partitions, and as many partitions with dead letters or outcomes.
 * Raises:    QN400 for an invalid argument; QN404 for an unknown queue; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.count_jobs_v1(
    p_queue text,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_max_partitions integer DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_group text := queen._group_or_default(p_group, p_queue, p_tenant_id);
    v_queue_id uuid := queen._jobs_queue(p_queue, v_group, p_tenant_id);
    v_now timestamptz := clock_timestamp();
BEGIN
    IF p_max_partitions IS NULL AND EXISTS (SELECT FROM queen._too_large_to_count(ARRAY[v_queue_id])) THEN
        p_max_partitions := queen._sample_size();
    END IF;
    RETURN (
        WITH ranges AS MATERIALIZED (
            SELECT (r.stored).first_id, r.next_id, ((r.stored).counts -> 'total')::bigint AS total,
                r.is_current AND (v_group = ANY ((r.stored).received_by) OR (r.stored).counts -> 'total' = '0') AS is_done
            FROM queen._ranges(v_queue_id) r WHERE queen._has_ranges(v_queue_id)
        ),
        -- In a range that is done, only these partitions can have jobs that are not completed.
        exceptions AS MATERIALIZED (
            SELECT h.*
            FROM ranges r
            CROSS JOIN LATERAL (
                SELECT o.partition_id FROM queen.log_outcomes o
                WHERE o.partition_id >= r.first_id AND o.partition_id < r.next_id AND o.consumer_group = v_group
                  AND o.state <> 'completed'
                UNION
                SELECT x.partition_id FROM queen.log_cancellations x WHERE x.partition_id >= r.first_id AND x.partition_id < r.next_id
                UNION
                SELECT x.partition_id FROM queen.log_redrives x
                WHERE x.partition_id >= r.first_id AND x.partition_id < r.next_id AND x.consumer_group <> v_group
                UNION
                SELECT d.partition_id FROM queen.log_dlq d
                WHERE d.partition_id >= r.first_id AND d.partition_id < r.next_id AND d.consumer_group = v_group
            ) e
            CROSS JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = e.partition_id OFFSET 0) h
            WHERE r.is_done AND h.queue_id = v_queue_id
            LIMIT abs(p_max_partitions::bigint) + 1 -- _sample_partitions rejects a negative number
        ),
        -- The partitions outside the ranges that are done.
        others AS MATERIALIZED (
            SELECT * FROM queen._sample_partitions(v_queue_id, v_group, ARRAY(SELECT r.first_id FROM ranges r WHERE r.is_done),
                p_max_partitions)
        ),
        examined AS (SELECT * FROM others UNION ALL SELECT * FROM exceptions),
        -- The stored totals count as completed only if all exceptions have been subtracted.
        done AS (
            SELECT count(*) > p_max_partitions AS is_partial, (SELECT coalesce(sum(r.total), 0) FROM ranges r WHERE r.is_done)
                - coalesce(sum(e.head_offset - e.log_start + 1 - e.removed_frames), 0) AS completed
            FROM exceptions e
        ),
        -- Count the offsets in each state. After compaction some offsets have no message, so _owed counts those after each end of a run.
        stored AS (
            SELECT s.state, sum(CASE WHEN s.state = 'dead_letter' OR h.removed_frames = 0 OR NOT queen._is_compacted(h.id) THEN upper(u) - lower(u)
                ELSE queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, lower(u) - 1)
                    - queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, upper(u) - 1) END) AS jobs
            FROM examined h, queen._listed_states(h.id, v_group, h.head_offset, v_now) s, unnest(s.offsets) u
            GROUP BY 1),
        -- Add the arrivals.
        counts AS (
            SELECT c.state, sum(c.jobs) AS jobs
            FROM (SELECT * FROM stored UNION ALL SELECT queen._arrival_state(a, v_group), 1 FROM queen._arrivals(v_queue_id) a) c
            GROUP BY 1)
        -- partial is no state, but a further member that appears only if a limit was reached.
        SELECT json_object_agg(n.state, CASE WHEN n.state = 'partial' THEN 'true' ELSE to_json(CASE
            WHEN n.state = 'scheduled' THEN queen.count_timers_v1(p_queue, p_prefix => NULL, p_tenant_id => p_tenant_id)
            WHEN n.state = 'completed' AND d.is_partial IS NOT TRUE THEN coalesce(c.jobs, 0) + d.completed
            ELSE coalesce(c.jobs, 0) END) END ORDER BY n.ord)
        FROM unnest('{scheduled,pending,running,retrying,dead_letter,canceled,completed,partial}'::text[]) WITH ORDINALITY n (state, ord)
        LEFT JOIN counts c USING (state)
        CROSS JOIN done d
        WHERE n.state <> 'partial' OR d.is_partial OR (SELECT count(*) FROM others) > p_max_partitions);
END $$;
COMMENT ON FUNCTION queen.count_jobs_v1(text, text, uuid, integer) IS
'Returns how many of a queue''s timers and stored messages are in each state for a consumer group. The default is '
'that of the queue''s task, or else queue mode. retrying includes postponed, and running includes canceling. If it has to examine more than p_max_partitions, it stops and sets '
'partial; all counts but scheduled are then lower bounds. For a queue that is too large to count, the default is 10,000.';

-- Returns the offsets of a partition by the list of jobs that they are in. running includes canceling, and dead_letter has
-- only the jobs whose dead letter exists, even if the message does not. The function is inlined.
CREATE OR REPLACE FUNCTION queen._listed_states(p_partition_id uuid, p_group text, p_head bigint, p_now timestamptz, p_from bigint DEFAULT 0)
RETURNS TABLE (state text, offsets int8multirange)
LANGUAGE sql STABLE AS $$
    SELECT replace(queen._job_word(s.state), 'canceling', 'running'), s.offsets
    FROM queen._states(p_partition_id, p_group, p_from, p_head, p_now) s
    WHERE s.state NOT IN ('discarded', 'redriven', 'unknown')
$$;

-- Validates the arguments that the lists of jobs share, and returns the queue's id.
CREATE OR REPLACE FUNCTION queen._jobs_queue(p_queue text, p_group text, p_tenant_id uuid) RETURNS uuid
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._check_name(p_queue, 'queue'), queen._check_name(p_group, 'consumerGroup');
    RETURN (queen._find_queue(p_queue, queen._tenant(p_tenant_id))).id;
END $$;
