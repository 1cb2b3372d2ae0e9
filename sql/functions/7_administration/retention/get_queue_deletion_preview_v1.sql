/*
 * Counts what delete_queue_v1 would delete now.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    the queue's partitions x groups, unless it is too large to count; the partitions written since its slowest
 *            sink's position; its dead letters, timers, schedules and stream state.
 * Raises:    QN404 for an unknown queue; QN409 if it is the target of a feed.
 */
CREATE OR REPLACE FUNCTION queen.get_queue_deletion_preview_v1(p_queue text, p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    v_approximate boolean := EXISTS (SELECT FROM queen._too_large_to_count(ARRAY[r_queue.id]));
    v_jobs jsonb;
    v_state_keys bigint := 0;
    r_counts record;
BEGIN
    PERFORM queen._require_no_feed_source(r_queue);
    IF v_approximate THEN
        SELECT s.child_count AS partitions, s.total_messages AS total, s.pending_messages AS pending, s.size_bytes,
            (SELECT count(*) FROM queen._stored_groups(r_queue.id)) AS groups
        INTO r_counts FROM queen.stats s WHERE s.queue_id = r_queue.id;
    ELSE
        SELECT q.partitions, q.total, q.pending, q.size_bytes, cardinality(c.groups)::bigint AS groups
        INTO r_counts FROM queen._current_counts(ARRAY[r_queue.id], statement_timestamp()) c, unnest(c.queues) q;
    END IF;
    -- Add the arrivals, which are in no partition yet.
    SELECT r_counts.total + a.messages, r_counts.pending + a.messages, r_counts.size_bytes + a.bytes
    INTO r_counts.total, r_counts.pending, r_counts.size_bytes
    FROM queen._count_arrivals(r_queue.id) a;
    IF r_queue.kind = 'task' THEN
        v_jobs := queen.count_jobs_v1(p_queue, p_group => NULL, p_tenant_id => r_queue.tenant_id);
    END IF;
    IF to_regnamespace('queen_streams') IS NOT NULL THEN
        SELECT count(*) INTO v_state_keys FROM queen_streams.queries q JOIN queen_streams.state s ON s.query_id = q.id
        WHERE q.tenant_id = r_queue.tenant_id AND q.source_queue = r_queue.name;
    END IF;
    RETURN json_build_object(
        'queue', r_queue.name,
        'isTask', r_queue.kind = 'task' IS TRUE,
        'partitions', r_counts.partitions,
        'messages', r_counts.total,
        'pending', r_counts.pending,
        'sizeBytes', coalesce(r_counts.size_bytes, 0),
        'groups', r_counts.groups,
        'unfinishedJobs', (
            SELECT coalesce(sum(j.value::bigint), 0) FROM jsonb_each(v_jobs) j WHERE j.key IN ('pending', 'running', 'retrying')),
        'deadLetters', (SELECT count(*) FROM queen.log_dlq d WHERE d.queue_id = r_queue.id),
        'timers', coalesce((v_jobs -> 'scheduled')::bigint, queen.count_timers_v1(p_queue, p_prefix => NULL,
            p_tenant_id => r_queue.tenant_id)),
        'schedules', (SELECT count(*) FROM queen.schedules s WHERE s.tenant_id = r_queue.tenant_id AND s.queue = r_queue.name),
        'streamStateKeys', v_state_keys,
        'unarchived', queen._count_unarchived(r_queue),
        'approximate', v_approximate OR v_jobs ? 'partial' IS TRUE);
END $$;
COMMENT ON FUNCTION queen.get_queue_deletion_preview_v1(text, uuid) IS
'Counts what delete_queue_v1 would delete now, including the messages that a sink has not copied. It also counts the timers and '
'schedules, which are deleted only with a task. If approximate is true, the queue is too large to count, so its messages are those of '
'the last statistics refresh, and unfinishedJobs and unarchived are lower bounds.';

/*
 * Counts the stored messages that a queue's slowest sink has not copied.
 *
 * Bounds:    a few lookups for each partition that was written since then, up to _max_listed_partitions.
 */
CREATE OR REPLACE FUNCTION queen._count_unarchived(r_queue queen.queues) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- A sink that has been stopped for long no longer holds retention back, but it still lacks the messages.
    v_since timestamptz := least(
        (SELECT h.pointer_before + interval '1 microsecond' FROM queen._sink_hold(r_queue, statement_timestamp()) h),
        (SELECT min(a.archived_until) FROM queen.sink_queues a WHERE a.queue = r_queue.name AND r_queue.tenant_id = queen._sink_tenant()));
BEGIN
    RETURN (
        -- Count the messages from each partition's first segment since v_since. The 2 seconds allow for the lag of last_write_at.
        SELECT coalesce(sum(queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, s.base_offset - 1)), 0)
        FROM (
            SELECT * FROM queen.partition_head x
            WHERE v_since IS NOT NULL AND x.queue_id = r_queue.id AND x.last_write_at >= v_since - interval '2 seconds'
            LIMIT queen._max_listed_partitions()) h
        CROSS JOIN LATERAL queen._sink_first_segment(h.id, h.log_start, h.head_offset, h.oldest_live_at, v_since) s);
END $$;
