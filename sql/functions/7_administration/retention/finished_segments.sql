/*
 * Retention deletes from the start of a log, but the independent jobs of a task must not stay because an earlier one waits.
 * Behind such a job it therefore empties the finished segments and merges them, as compaction does. Like compaction, it
 * leaves the newest segment, because readers expect a message at the head.
 *
 * It examines each segment once, when that is old enough, and lists those that are still needed in log_kept_segments. A job
 * that is unfinished now stays for at least the retention period, so its segment need not be read again before then.
 */

/*
 * Returns the offset up to which all groups have received a partition in which segments may be emptied, or else NULL.
 * p_before is the cutoff of completedRetentionSeconds. Jobs always end slightly out of order, so a first segment that is
 * finished may delay the others by a 24th of the retention period.
 *
 * Bounds:    the partition's cursors and the queue's subscriptions.
 */
CREATE OR REPLACE FUNCTION queen._may_empty_to(r_part queen.log_partitions, p_before timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_seconds integer;
    v_received bigint;
    v_finished bigint;
BEGIN
    -- Only the independent jobs of a task qualify: those of an unordered queue, or those from before order was added to it (ordered_at).
    SELECT q.completed_retention_seconds INTO v_seconds FROM queen.queues q
    WHERE q.id = r_part.queue_id AND r_part.oldest_live_at < p_before AND q.records_completions
      AND (NOT q.ordered OR (q.ordered_at IS NOT NULL AND queen._is_unordered(r_part.id, '__QUEUE_MODE__')));
    IF NOT FOUND THEN
        RETURN NULL;
    ELSIF EXISTS (SELECT FROM queen.group_resets r WHERE r.queue_id = r_part.queue_id) THEN
        RETURN NULL; -- cursors may yet move back
    END IF;
    SELECT min(g.committed), min(g.finished_to) INTO v_received, v_finished FROM queen._read_positions(r_part.id, r_part.queue_id) g;
    -- Emptying begins if the first segment is overdue by a 24th of the period, or if the first unfinished job is itself past the cutoff.
    IF v_received IS NULL THEN
        RETURN NULL; -- without a group, no job is finished
    ELSIF r_part.oldest_live_at < p_before - make_interval(secs => v_seconds / 24.0)
       OR (v_finished < v_received AND (SELECT s.created_at < p_before FROM queen._segment_at(r_part.id, v_finished + 1) s)) THEN
        v_received := least(v_received, queen._newest_base(r_part.id, r_part.log_start) - 1);
        RETURN CASE WHEN v_received > r_part.log_start THEN v_received END;
    END IF;
    RETURN NULL;
END $$;

/*
 * Returns up to p_max_rows new segments that are due for examination, and as many kept ones. p_upto is the result of
 * _may_empty_to. needed_at is NULL if a segment can be emptied, and otherwise the earliest time at which its last job ends.
 *
 * Isolation: any; one snapshot, in which each job has either its open row or its outcome.
 * Bounds:    for each segment and group, three index lookups and the segment's outcomes.
 */
CREATE OR REPLACE FUNCTION queen._examine_segments(r_part queen.log_partitions, p_upto bigint, p_before timestamptz, p_max_rows integer)
RETURNS TABLE (base_offset bigint, end_offset bigint, frames integer, bytes bigint, created_at timestamptz, needed_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT s.*, CASE
    -- It is needed now if a group has not received all of it, or a check has yet to read the result of one of its jobs.
    WHEN s.end_offset > p_upto OR EXISTS (SELECT FROM queen._watchers(r_part.id, s.base_offset, s.end_offset)) THEN clock_timestamp()
    -- Otherwise take the latest time of any group: now if it has an open message there, or else its last end since p_before.
    WHEN s.frames > 0 THEN (
        SELECT max(coalesce((
            SELECT clock_timestamp() FROM queen.log_open_messages m
            WHERE m.partition_id = r_part.id AND m.consumer_group = c.consumer_group AND m."offset" BETWEEN s.base_offset AND s.end_offset
            ORDER BY m."offset" LIMIT 1
        ), (
            -- An outcome is stored under the last offset of its run, which can lie after the segment.
            SELECT max(o.finished_at) FILTER (WHERE o.finished_at >= p_before) FROM queen.log_outcomes o
            WHERE o.partition_id = r_part.id AND o.consumer_group = c.consumer_group AND o."offset" BETWEEN s.base_offset
                AND coalesce((SELECT l."offset" FROM queen._outcome_at(r_part.id, c.consumer_group, s.end_offset) l), s.end_offset))))
        FROM queen.log_consumers c WHERE c.partition_id = r_part.id) END AS needed_at
    FROM (
        -- New segments: those from examined_to on that are older than p_before.
        (SELECT x.base_offset, x.end_offset, x.frames, x.bytes::bigint, x.created_at FROM queen.log_segments x
         WHERE x.partition_id = r_part.id AND x.base_offset >= greatest(r_part.examined_to, r_part.log_start) AND x.end_offset <= p_upto
           AND x.base_offset < (SELECT least(p_upto + 1, a.boundary)
               FROM queen._boundary_by_age(r_part.id, greatest(r_part.examined_to, r_part.log_start), p_upto, p_before, p_max_rows) a)
         ORDER BY x.base_offset)
        UNION ALL
        -- Kept segments whose retention period may now be over.
        (SELECT x.base_offset, x.end_offset, x.frames, x.bytes, x.created_at
         FROM queen.log_kept_segments k CROSS JOIN LATERAL queen._segment_at(r_part.id, k.base_offset) x
         WHERE k.partition_id = r_part.id AND k.needed_at < p_before AND x.base_offset >= r_part.log_start AND x.created_at < p_before
         ORDER BY k.needed_at LIMIT p_max_rows)
    ) s
    WHERE p_upto IS NOT NULL
$$;

-- Reports whether _empty_finished has work in a partition. NULL means that it will have none until a group moves on.
CREATE OR REPLACE FUNCTION queen._has_segments_to_empty(p_partition_id uuid, p_before timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_part queen.log_partitions := (SELECT p FROM queen.log_partitions p WHERE p.id = p_partition_id);
    v_upto bigint := queen._may_empty_to(r_part, p_before);
BEGIN
    IF v_upto IS NULL THEN
        RETURN NULL;
    END IF;
    -- Either examined segments without hash rows have not been merged yet, or a segment is due for examination.
    RETURN greatest(r_part.gaps_merged_to, r_part.log_start) < least(coalesce(r_part.examined_to, 0), r_part.txns_start)
        OR EXISTS (SELECT FROM queen._examine_segments(r_part, v_upto, p_before, 1));
END $$;

/*
 * The part of a retention step that empties and merges segments. Returns r_out with what it has removed.
 *
 * Locks:     the caller holds the partition row. It is locked FOR UPDATE SKIP LOCKED, which excludes new cursors. Then
 *            one row of sink_losses per sink, and the records of the jobs, SKIP LOCKED.
 * Isolation: READ COMMITTED. One statement reads the cursors and their open messages, because a seek can reset both at any time.
 * Bounds:    p_max_rows new segments and as many kept ones, each with three index lookups per group and its outcomes.
 *            Pushes wait for the step, so it stops at 10,000 messages or 16 MiB.
 */
CREATE OR REPLACE FUNCTION queen._empty_finished(
    r_part queen.log_partitions, p_before timestamptz, p_max_rows integer, r_out queen.retention_step_row
) RETURNS queen.retention_step_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_segment record;
    v_examined_to bigint := greatest(r_part.examined_to, r_part.log_start);
    v_merged_to bigint := greatest(r_part.gaps_merged_to, r_part.log_start);
    v_finished bigint[];
BEGIN
    PERFORM FROM queen.log_partitions p WHERE p.id = r_part.id FOR UPDATE SKIP LOCKED;
    IF NOT FOUND THEN
        RETURN r_out;
    END IF;
    -- A loop, so that it can stop at either limit.
    FOR r_segment IN
        SELECT s.* FROM queen._may_empty_to(r_part, p_before) u (upto)
        CROSS JOIN LATERAL (SELECT * FROM queen._examine_segments(r_part, u.upto, p_before, p_max_rows) OFFSET 0) s
    LOOP
        -- Only a kept segment that is kept again does not call for another step.
        r_out.done := r_out.done AND r_segment.end_offset < v_examined_to AND r_segment.needed_at IS NOT NULL;
        v_examined_to := greatest(v_examined_to, r_segment.end_offset + 1);
        IF r_segment.needed_at IS NOT NULL THEN
            -- With a retention of seconds, a job that has waited for days is not examined in every run: it is left alone for
            -- at least a hundredth of its age, up to an hour.
            INSERT INTO queen.log_kept_segments (partition_id, base_offset, needed_at)
            VALUES (r_part.id, r_segment.base_offset,
                greatest(r_segment.needed_at, CASE WHEN p_before < clock_timestamp()
                    THEN p_before + least((clock_timestamp() - r_segment.created_at) / 100, '1 hour') END))
            ON CONFLICT (partition_id, base_offset) DO UPDATE SET needed_at = excluded.needed_at;
        ELSE
            v_finished := array_append(v_finished, r_segment.base_offset);
            r_out.segments := r_out.segments + 1;
            r_out.frames := r_out.frames + r_segment.frames;
            r_out.bytes := r_out.bytes + r_segment.bytes;
            EXIT WHEN r_out.segments >= p_max_rows OR r_out.frames >= 10000 OR r_out.bytes >= 16777216;
        END IF;
    END LOOP;
    PERFORM queen._remove_messages(r_part, v_finished, r_out.frames, r_out.bytes) WHERE v_finished IS NOT NULL;

    -- Merge the empty segments. One keeps its own row for as long as its ids are in the deduplication index (from txns_start on).
    -- Behind v_merged_to, each emptied segment is merged with its two neighbors, which makes 3 rows.
    PERFORM queen._merge_emptied(r_part.id, b, v_merged_to, 3) FROM unnest(v_finished) b WHERE b < v_merged_to;
    IF v_merged_to < least(v_examined_to, r_part.txns_start) THEN
        v_merged_to := queen._merge_emptied(r_part.id, v_merged_to, least(v_examined_to, r_part.txns_start), p_max_rows + 1);
        IF v_merged_to < least(v_examined_to, r_part.txns_start) THEN
            -- The merge has stopped at its limit, so report a full batch.
            r_out.reclaimed := r_out.reclaimed + p_max_rows;
            r_out.done := false;
        END IF;
    END IF;
    UPDATE queen.log_partitions p SET examined_to = v_examined_to, gaps_merged_to = v_merged_to
    WHERE p.id = r_part.id AND (p.examined_to, p.gaps_merged_to) IS DISTINCT FROM (v_examined_to, v_merged_to);
    RETURN r_out;
END $$;

/*
 * Empties the segments that begin at p_bases, which have p_frames and p_bytes in all, and deletes the records of their jobs.
 *
 * Locks:     the caller holds the partition row. Then one row of sink_losses per sink, and the records of the jobs,
 *            SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._remove_messages(r_part queen.log_partitions, p_bases bigint[], p_frames bigint, p_bytes bigint)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_offsets int8multirange := (
        SELECT range_agg(int8range(s.base_offset, s.end_offset, '[]')) FROM queen.log_segments s
        WHERE s.partition_id = r_part.id AND s.base_offset = ANY (p_bases));
BEGIN
    PERFORM queen._record_sink_losses(r_part.id, upper(u), lower(u)) FROM unnest(v_offsets) u;
    UPDATE queen.log_segments s
    SET payloads = '{}', offsets = '{}', frames = 0, bytes = 0, transaction_ids = NULL, keys = NULL, headers = NULL, trace_ids = NULL,
        producer_subs = NULL
    WHERE s.partition_id = r_part.id AND s.base_offset = ANY (p_bases);
    DELETE FROM queen.log_kept_segments k WHERE k.partition_id = r_part.id AND k.base_offset = ANY (p_bases);
    UPDATE queen.log_partitions p
    SET removed_frames = p.removed_frames + p_frames, removed_bytes = p.removed_bytes + p_bytes,
        -- No message above last_gap is missing. If the queue was once compacted (it is then NULL),
        -- any segment but the newest may lack messages.
        last_gap = CASE WHEN p.last_gap IS NULL AND p.removed_frames > 0 THEN queen._newest_base(p.id, p.log_start) - 1
            ELSE greatest(p.last_gap, upper(v_offsets) - 1) END
    WHERE p.id = r_part.id;
    PERFORM queen._forget_compacted(r_part.id, v_offsets), queen._record_cuts(r_part.queue_id, ARRAY[r_part.id], ARRAY[ROW(
        'completed_retention', lower(v_offsets), upper(v_offsets), -- rule, first_offset, boundary
        cardinality(p_bases), p_frames, p_bytes, -- segments, frames, bytes
        0, false -- unread, clipped
    )::queen.retention_cut_row]);
END $$;
