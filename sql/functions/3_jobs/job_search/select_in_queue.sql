/*
 * The part of _select_jobs for the group and queue of a position. Except in an export, p_states are all unfinished or all finished.
 * The last row is a position, without a name if the queue has ended.
 *
 * For each partition, it takes the result of the short path (few_jobs.sql) if that is complete. Otherwise it computes the offsets that
 * can match, and examines them by windows. p_states is empty if an action only follows timers that have fired. Late offsets are those
 * that were stored after an action began; see p_late of _window_jobs.
 *
 * The short path is tried only for dead letters or unfinished jobs, in a partition that has no removed messages, no canceling job, and no
 * message from the filter's end on.
 */
CREATE OR REPLACE FUNCTION queen._select_in_queue(r_filter queen._job_filter, p_states text[], r_from queen._job_run)
RETURNS SETOF queen._job_run
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- A redrive or rerun must keep the order of a partition, so only a list begins with the newest.
    v_direction integer := CASE WHEN r_from.phase = 3 AND r_filter.purpose = 'list' THEN -1 ELSE 1 END;
    r_run queen._job_run := r_from;
    r_subscription queen.consumer_groups_metadata :=
        CASE WHEN r_filter.purpose <> 'list' THEN queen._stored_subscription(r_run.queue_id, r_run.consumer_group) END;
    v_may_defer boolean := queen._may_find_deferred(p_states, r_run.queue_id);
    -- A job that has expired after a delivery is canceling, and so counts as running. _few_jobs would miss it, because it reads
    -- the job after the cursor only if pending is wanted.
    v_may_expire boolean := r_filter.purpose <> 'list' AND 'running' = ANY (p_states) AND 'pending' <> ALL (p_states)
        AND queen._awaits_cancel_hook(r_run.queue_id);
    r_part record;
    r_window record;
    r_found record;
    v_unexamined int8multirange;
    v_late int8multirange; -- the offsets at which a timer may have stored a job since the action began
    v_is_late boolean;
    v_states text[];
    v_range int8multirange;
    v_next_job bigint; -- the offset of the first match beyond r_filter.max_jobs
BEGIN
    -- With each partition, an action or export gets the result of the short path (few), and a list the last offset that can
    -- match (candidate).
    FOR r_part IN
        SELECT head, reader.cursor, few.*, candidate.at AS last_candidate, candidate.cost AS candidate_cost
        FROM queen.partition_head head
        CROSS JOIN LATERAL (
            SELECT (SELECT c FROM queen.log_consumers c
                WHERE c.partition_id = head.id AND c.consumer_group = r_from.consumer_group) OFFSET 0) reader (cursor)
        CROSS JOIN LATERAL (
            SELECT v_may_defer
                AND (SELECT true FROM queen._deferred_messages(head) LIMIT 1) IS TRUE OFFSET 0) canceling (has_deferred)
        LEFT JOIN LATERAL (
            SELECT * FROM (
                SELECT * FROM queen._few_jobs(r_filter, p_states, head, reader.cursor,
                    r_from.consumer_group, r_subscription) OFFSET 0) x
            WHERE r_filter.purpose <> 'list' AND (p_states = '{dead_letter}' OR p_states <@ '{pending,running,retrying}')
              AND head.removed_frames = 0
              AND NOT canceling.has_deferred AND NOT (v_may_expire AND (reader.cursor).attempt_offset IS NOT NULL)
              AND head.head_stamp < least(r_filter.to_at, r_filter.arrived_before) OFFSET 0) few ON true
        LEFT JOIN LATERAL (
            SELECT * FROM (
                SELECT * FROM queen._last_candidate(r_filter, head, reader.cursor,
                    r_from.consumer_group, head.head_offset) OFFSET 0) x
            WHERE r_filter.purpose = 'list' AND (queen._may_have_state(p_states, head, reader.cursor) OR canceling.has_deferred)
            OFFSET 0) candidate ON true
        WHERE head.queue_id = r_from.queue_id AND head.name >= greatest(r_filter.partition, r_from.name COLLATE "C")
          AND head.name <= coalesce(r_filter.partition, r_filter.last_partition,
              (SELECT p.name FROM queen.log_partitions p WHERE p.queue_id = r_from.queue_id ORDER BY p.name DESC LIMIT 1))
        ORDER BY head.name
    LOOP
        r_filter.budget := r_filter.budget - 3 - coalesce(r_part.candidate_cost, 0); -- the cost of listing a partition
        CONTINUE WHEN r_filter.purpose = 'list' AND r_part.last_candidate IS NULL AND r_filter.budget > 0;
        r_run.name := (r_part.head).name;
        r_run.partition_id := (r_part.head).id;
        r_run.at := CASE WHEN r_run.name = r_from.name THEN r_from.at END; -- NULL unless the search resumes within it
        r_filter.budget := r_filter.budget - 7; -- the further cost of one that is not ruled out
        IF r_part.is_complete AND r_run.at IS NULL AND r_part.jobs <= r_filter.max_jobs THEN
            -- The short path has found all jobs of the partition.
            v_unexamined := '{}';
            r_filter.budget := r_filter.budget - r_part.cost;
            r_filter.max_jobs := r_filter.max_jobs - r_part.jobs;
            r_run.budget := r_filter.budget;
            FOR i IN 1..cardinality(p_states) LOOP
                CONTINUE WHEN r_part.offsets[i] IS NULL;
                r_run.state := p_states[i];
                r_run.offsets := r_part.offsets[i];
                r_run.jobs := queen._count_offsets(r_run.offsets);
                RETURN NEXT r_run;
            END LOOP;
        ELSE
            v_late := CASE WHEN r_filter.follows_timers THEN queen._offsets_since(r_part.head, r_filter.arrived_before) ELSE '{}' END;
            v_unexamined := CASE WHEN p_states = '{}' THEN v_late
                ELSE queen._possible_offsets(r_filter, p_states, r_part.head, r_part.cursor) + v_late END;
        END IF;

        -- Leave out the offsets that cannot match, and those before the position.
        IF r_filter.purpose = 'list' THEN
            v_unexamined := v_unexamined * queen._offsets(0, r_part.last_candidate);
        END IF;
        IF r_run.at IS NOT NULL AND NOT isempty(v_unexamined) THEN
            v_unexamined := v_unexamined * CASE WHEN v_direction = 1 THEN queen._offsets(r_run.at, upper(v_unexamined))
                ELSE queen._offsets(0, least(r_run.at, upper(v_unexamined))) END;
        END IF;

        -- Examine the others by windows, the late ones last.
        WHILE r_filter.budget > 0 AND NOT isempty(v_unexamined) AND v_next_job IS NULL LOOP
            v_is_late := v_unexamined <@ v_late;
            v_range := CASE WHEN v_is_late THEN v_unexamined ELSE v_unexamined - v_late END;
            v_states := CASE WHEN v_is_late THEN '{pending,running,retrying}' ELSE p_states END;
            r_window := queen._next_window(r_filter, v_states, r_part.head, r_part.cursor, v_range, v_direction);
            r_filter.budget := r_filter.budget - r_window.cost;
            v_unexamined := v_unexamined - v_range + r_window.rest;
            CONTINUE WHEN r_window.low IS NULL; -- v_range has no candidate
            r_run.at := CASE WHEN v_direction = 1 THEN r_window.low ELSE r_window.high END;
            r_found := queen._window_jobs(r_filter, v_states, r_part.head, r_part.cursor,
                r_run.consumer_group, r_window.low, r_window.high, v_direction, v_is_late);
            r_run.budget := r_filter.budget;
            FOR i IN 1..cardinality(r_found.states) LOOP
                r_run.state := r_found.states[i];
                r_run.offsets := r_found.offsets[i];
                r_run.jobs := queen._count_offsets(r_run.offsets);
                r_filter.max_jobs := r_filter.max_jobs - r_run.jobs;
                CONTINUE WHEN r_run.jobs = 0;
                RETURN NEXT r_run;
            END LOOP;
            v_next_job := r_found.next_offset;
        END LOOP;

        -- At a limit, the next call continues in this partition: at the next match or unexamined offset, or else beyond its end.
        IF v_next_job IS NOT NULL OR r_filter.budget <= 0 THEN
            r_run.at := coalesce(v_next_job,
                CASE WHEN v_direction = 1 THEN coalesce(lower(v_unexamined), (r_part.head).head_offset + 1)
                ELSE coalesce(upper(v_unexamined), 0) - 1 END);
            r_from := r_run;
            EXIT;
        END IF;
    END LOOP;
    RETURN NEXT queen._final_position(r_from, r_filter.budget);
END $$;

-- Turns the run at which _select_in_queue has stopped into a position. Without a partition, it has reached the end of the queue.
CREATE OR REPLACE FUNCTION queen._final_position(r_run queen._job_run, p_budget integer) RETURNS queen._job_run
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r_run.name := CASE WHEN r_run.partition_id IS NOT NULL THEN r_run.name END;
    r_run.state := NULL;
    r_run.offsets := NULL;
    r_run.jobs := NULL;
    r_run.budget := p_budget;
    RETURN r_run;
END $$;
