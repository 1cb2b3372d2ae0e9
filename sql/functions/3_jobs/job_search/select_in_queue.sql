/*
 * The part of _select_jobs for the group and queue of a position. Except in an export, p_states are all unfinished or all finished.
 * The last row is a position, without a name if the queue has ended.
 */
CREATE OR REPLACE FUNCTION queen._select_in_queue(f queen._job_filter, p_states text[], r_from queen._job_run)
RETURNS SETOF queen._job_run
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- A redrive or rerun must keep the order of a partition, so only a list begins with the newest.
    v_step integer := CASE WHEN r_from.phase = 3 AND f.purpose = 'list' THEN -1 ELSE 1 END;
    r queen._job_run := r_from;
    r_subscription queen.consumer_groups_metadata :=
        CASE WHEN f.purpose <> 'list' THEN queen._stored_subscription(r.queue_id, r.consumer_group) END;
    v_may_defer boolean := queen._may_find_deferred(p_states, r.queue_id);
    -- _few_jobs does not read a cursor's next job unless that may be pending, but it is canceling if it has expired after a delivery.
    v_may_expire boolean := f.purpose <> 'list' AND 'running' = ANY (p_states) AND 'pending' <> ALL (p_states)
        AND queen._awaits_cancel_hook(r.queue_id);
    r_part record;
    r_window record;
    r_found record;
    v_left int8multirange;
    v_late int8multirange; -- the offsets at which a timer may have stored a job since the action began
    v_is_late boolean;
    v_states text[];
    v_range int8multirange;
    v_next bigint;
BEGIN
    FOR r_part IN
        SELECT h AS head, k.cursor, few.*, candidate.at AS last_candidate, candidate.cost AS candidate_cost
        FROM queen.partition_head h
        CROSS JOIN LATERAL (
            SELECT (SELECT c FROM queen.log_consumers c
                WHERE c.partition_id = h.id AND c.consumer_group = r_from.consumer_group) OFFSET 0) k (cursor)
        CROSS JOIN LATERAL (
            SELECT v_may_defer AND (SELECT true FROM queen._deferred_messages(h) LIMIT 1) IS TRUE OFFSET 0) canceling (has_deferred)
        LEFT JOIN LATERAL (
            SELECT * FROM (SELECT * FROM queen._few_jobs(f, p_states, h, k.cursor, r_from.consumer_group, r_subscription) OFFSET 0) x
            WHERE f.purpose <> 'list' AND (p_states = '{dead_letter}' OR p_states <@ '{pending,running,retrying}') AND h.removed_frames = 0
              AND NOT canceling.has_deferred AND NOT (v_may_expire AND (k.cursor).attempt_offset IS NOT NULL)
              AND h.head_stamp < least(f.to_at, f.arrived_before) OFFSET 0) few ON true
        LEFT JOIN LATERAL (
            SELECT * FROM (SELECT * FROM queen._last_candidate(f, h, k.cursor, r_from.consumer_group, h.head_offset) OFFSET 0) x
            WHERE f.purpose = 'list' AND (queen._may_have_state(p_states, h, k.cursor) OR canceling.has_deferred)
            OFFSET 0) candidate ON true
        WHERE h.queue_id = r_from.queue_id AND h.name >= greatest(f.partition, r_from.name COLLATE "C")
          AND h.name <= coalesce(f.partition, f.last_partition,
              (SELECT p.name FROM queen.log_partitions p WHERE p.queue_id = r_from.queue_id ORDER BY p.name DESC LIMIT 1))
        ORDER BY h.name
    LOOP
        f.budget := f.budget - 3 - coalesce(r_part.candidate_cost, 0);
        CONTINUE WHEN f.purpose = 'list' AND r_part.last_candidate IS NULL AND f.budget > 0;
        r.name := (r_part.head).name;
        r.partition_id := (r_part.head).id;
        r.at := CASE WHEN r.name = r_from.name THEN r_from.at END;
        f.budget := f.budget - 7;
        IF r_part.is_complete AND r.at IS NULL AND r_part.jobs <= f.max_jobs THEN
            v_left := '{}';
            f.budget := f.budget - r_part.cost;
            f.max_jobs := f.max_jobs - r_part.jobs;
            r.budget := f.budget;
            FOR i IN 1..cardinality(p_states) LOOP
                CONTINUE WHEN r_part.offsets[i] IS NULL;
                r.state := p_states[i];
                r.offsets := r_part.offsets[i];
                r.jobs := queen._count_offsets(r.offsets);
                RETURN NEXT r;
            END LOOP;
        ELSE
            v_late := CASE WHEN f.follows_timers THEN queen._offsets_since(r_part.head, f.arrived_before) ELSE '{}' END;
            v_left := CASE WHEN p_states = '{}' THEN v_late
                ELSE queen._possible_offsets(f, p_states, r_part.head, r_part.cursor) + v_late END;
        END IF;
        IF f.purpose = 'list' THEN
            v_left := v_left * queen._offsets(0, r_part.last_candidate);
        END IF;
        IF r.at IS NOT NULL AND NOT isempty(v_left) THEN
            v_left := v_left * CASE WHEN v_step = 1 THEN queen._offsets(r.at, upper(v_left))
                ELSE queen._offsets(0, least(r.at, upper(v_left))) END;
        END IF;
        WHILE f.budget > 0 AND NOT isempty(v_left) AND v_next IS NULL LOOP
            v_is_late := v_left <@ v_late;
            v_range := CASE WHEN v_is_late THEN v_left ELSE v_left - v_late END;
            v_states := CASE WHEN v_is_late THEN '{pending,running,retrying}' ELSE p_states END;
            r_window := queen._next_window(f, v_states, r_part.head, r_part.cursor, v_range, v_step);
            f.budget := f.budget - r_window.cost;
            v_left := v_left - v_range + r_window.rest;
            CONTINUE WHEN r_window.low IS NULL;
            r.at := CASE WHEN v_step = 1 THEN r_window.low ELSE r_window.high END;
            r_found := queen._window_jobs(f, v_states, r_part.head, r_part.cursor, r.consumer_group, r_window.low, r_window.high, v_step,
                v_is_late);
            r.budget := f.budget;
            FOR i IN 1..cardinality(r_found.states) LOOP
                r.state := r_found.states[i];
                r.offsets := r_found.offsets[i];
                r.jobs := queen._count_offsets(r.offsets);
                f.max_jobs := f.max_jobs - r.jobs;
                CONTINUE WHEN r.jobs = 0;
                RETURN NEXT r;
            END LOOP;
            v_next := r_found.next_offset;
        END LOOP;
        IF v_next IS NOT NULL OR f.budget <= 0 THEN
            r.at := coalesce(v_next, CASE WHEN v_step = 1 THEN coalesce(lower(v_left), (r_part.head).head_offset + 1)
                ELSE coalesce(upper(v_left), 0) - 1 END);
            r_from := r;
            EXIT;
        END IF;
    END LOOP;
    r_from.name := CASE WHEN r_from.partition_id IS NOT NULL THEN r_from.name END;
    r_from.state := NULL;
    r_from.offsets := NULL;
    r_from.jobs := NULL;
    r_from.budget := f.budget;
    RETURN NEXT r_from;
END $$;
