/*
 * Returns the first offset that may have one of p_states, or NULL. It begins at p_low if p_direction is 1, and at p_high if
 * it is -1. The result need not have such a state, but the offsets before it do not. Upward, p_states are all unfinished or
 * all finished.
 *
 * A scan of the open messages stops at the first wanted one, or else at the last that it has read, which is then the candidate.
 * lead(false, 1, true) is true only if no row follows. row_number and lead ignore the frame ROWS CURRENT ROW.
 *
 * Bounds:    a few index lookups, or 20,000 open messages; examined is their number. As _first_canceling.
 */
CREATE OR REPLACE FUNCTION queen._first_candidate(
    p_states text[],
    r_head queen.partition_head,
    r_cursor queen.log_consumers,
    p_low bigint,
    p_high bigint,
    p_direction integer,
    p_now timestamptz,
    OUT at bigint,
    OUT examined integer
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_finished bigint := r_cursor.committed; -- no stored message above it and up to p_high is completed
BEGIN
    -- A segment without frames is a gap, whose messages are deleted, so pass over it.
    IF r_head.removed_frames > 0 AND 'completed' = ANY (p_states) THEN
        v_finished := coalesce((
            SELECT s.base_offset - 1 FROM queen._segment_at(r_head.id, least(p_high, r_cursor.committed)) s
            WHERE s.frames = 0), r_cursor.committed);
    END IF;
    IF p_direction = -1 AND p_states && '{pending,running,retrying}' THEN
        -- Downward, for unfinished jobs: above the cursor, or else among the open messages, unless a finished match comes first.
        IF p_high > coalesce(r_cursor.committed, -1)
            AND ('pending' = ANY (p_states) OR num_nonnulls(r_cursor.attempt_offset, r_cursor.retry_at, r_cursor.last_error) > 0) THEN
            at := p_high; -- it is above the cursor, where a job may be pending or have been tried
        ELSIF NOT p_states <@ '{pending,running,retrying}' THEN -- finished states are wanted too
            at := (queen._first_candidate(ARRAY(SELECT unnest(p_states) INTERSECT SELECT unnest('{dead_letter,canceled,completed}'::text[])),
                r_head, r_cursor, p_low, p_high, p_direction, p_now)).at;
        END IF;
        -- If the cursor has open messages, one of them may be higher than that.
        IF r_cursor.next_due IS NOT NULL AND (at = p_high) IS NOT TRUE THEN
            -- m has at most one row. The aggregates return one even without it, so that at keeps its value.
            SELECT greatest(at, max(m."offset")), max(m.n) INTO at, examined
            FROM (
                SELECT * FROM (
                    SELECT y."offset", queen._open_state(y, p_now) = ANY (p_states) AS wanted, row_number() OVER w AS n,
                        lead(false, 1, true) OVER w AS is_last
                    FROM queen.log_open_messages y
                    WHERE y.partition_id = r_head.id AND y.consumer_group = r_cursor.consumer_group
                      AND y."offset" BETWEEN greatest(p_low, at) AND p_high
                    WINDOW w AS (ORDER BY y."offset" DESC ROWS CURRENT ROW)
                ) x
                WHERE x.wanted OR x.is_last OR x.n = 20000 LIMIT 1
            ) m;
        END IF;
    ELSIF p_direction = 1 AND p_states <@ '{pending,running,retrying}' THEN
        -- Upward, for unfinished jobs: among the open messages, or else above the cursor. An index of the leased messages would
        -- slow every pop down, so running jobs are found among the retrying ones.
        IF r_cursor.next_due IS NOT NULL AND p_low <= r_cursor.committed THEN
            SELECT m."offset", m.n INTO at, examined
            FROM (
                SELECT x.*, row_number() OVER w AS n, lead(false, 1, true) OVER w AS is_last
                FROM (
                    SELECT y."offset", queen._open_state(y, p_now) = ANY (p_states) AS wanted
                    FROM queen.log_open_messages y
                    WHERE y.partition_id = r_head.id AND y.consumer_group = r_cursor.consumer_group
                      AND y."offset" BETWEEN p_low AND p_high
                    ORDER BY y."offset" LIMIT 20000
                ) x
                WINDOW w AS (ORDER BY x."offset" ROWS CURRENT ROW)
            ) m
            WHERE m.wanted OR m.is_last LIMIT 1;
        END IF;
        at := coalesce(at, greatest(p_low, r_cursor.committed + 1));
    ELSIF p_direction = 1 THEN
        -- Upward, for finished jobs.
        at := queen._first_finished(p_states, r_head, r_cursor, p_low, p_high);
    ELSIF 'completed' = ANY (p_states) AND p_high BETWEEN r_head.log_start AND v_finished THEN
        -- Downward, where p_high itself may be completed.
        at := p_high;
    ELSE
        -- Downward, for finished jobs: the highest offset that any of the wanted states can have.
        at := greatest(
            CASE WHEN 'completed' = ANY (p_states) AND v_finished >= r_head.log_start AND v_finished < p_high THEN v_finished END,
            CASE WHEN 'dead_letter' = ANY (p_states) THEN (
                SELECT d."offset" FROM queen.log_dlq d WHERE d.partition_id = r_head.id AND d."offset" <= p_high
                ORDER BY d."offset" DESC LIMIT 1) END,
            -- A job is canceled by an old seek (sought_past), or by a row of log_cancellations.
            CASE WHEN 'canceled' = ANY (p_states) THEN greatest(upper(r_cursor.sought_past * queen._offsets(p_low, p_high)) - 1, (
                SELECT x."offset" FROM queen.log_cancellations x WHERE x.partition_id = r_head.id AND x."offset" <= p_high
                ORDER BY x."offset" DESC LIMIT 1)) END,
            -- The messages that a conflating group has replaced share the dead letter of a later one, and have only an outcome.
            CASE WHEN 'canceled' = ANY (p_states)
                OR (p_high < r_head.head_offset AND queen._conflates(r_head.queue_id, r_cursor.consumer_group)) THEN (
                SELECT o."offset" FROM queen.log_outcomes o
                WHERE o.partition_id = r_head.id AND o.consumer_group = r_cursor.consumer_group
                  AND o."offset" <= p_high AND o.state <> 'completed'
                ORDER BY o."offset" DESC LIMIT 1) END,
            -- An outcome is stored under its last offset, so one that is above p_high can still cover it.
            (SELECT p_high FROM queen._outcome_at(r_head.id, r_cursor.consumer_group, p_high) o
             WHERE r_cursor.committed > p_high AND o.state <> 'completed' AND o."offset" > p_high));
    END IF;
    at := CASE WHEN at BETWEEN p_low AND p_high THEN at END;
    -- A canceling job is listed as running, and can lie anywhere. Multiplying by the direction makes least choose the nearer.
    IF 'running' = ANY (p_states) AND at IS DISTINCT FROM (CASE p_direction WHEN 1 THEN p_low ELSE p_high END) THEN
        at := least(at * p_direction, queen._first_canceling(r_head, r_cursor, p_low, p_high, p_direction, p_now) * p_direction) * p_direction;
    END IF;
    examined := coalesce(examined, 0);
END $$;

-- The part of _first_candidate for finished states upward. The result can be above p_high.
CREATE OR REPLACE FUNCTION queen._first_finished(
    p_states text[], r_head queen.partition_head, r_cursor queen.log_consumers, p_low bigint, p_high bigint
)
RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_stored bigint := greatest(p_low, r_head.log_start);
    v_first bigint;
BEGIN
    -- Each wanted state can lower v_first. Any stored message up to the cursor may be completed.
    IF 'completed' = ANY (p_states) THEN
        IF r_head.removed_frames > 0 THEN -- pass over a gap, which is a segment without frames
            v_stored := coalesce((SELECT s.end_offset + 1 FROM queen._segment_at(r_head.id, v_stored) s
                WHERE s.frames = 0), v_stored);
        END IF;
        v_first := CASE WHEN v_stored <= r_cursor.committed THEN v_stored END;
        IF v_first = p_low THEN
            RETURN v_first;
        END IF;
    END IF;
    IF 'dead_letter' = ANY (p_states) THEN
        v_first := least(v_first,
            (SELECT d."offset" FROM queen.log_dlq d
             WHERE d.partition_id = r_head.id AND d."offset" >= p_low ORDER BY d."offset" LIMIT 1));
    END IF;
    IF 'canceled' = ANY (p_states) THEN
        v_first := least(v_first, lower(r_cursor.sought_past * queen._offsets(p_low, p_high)), (
            SELECT x."offset" FROM queen.log_cancellations x WHERE x.partition_id = r_head.id AND x."offset" >= p_low
            ORDER BY x."offset" LIMIT 1));
    END IF;
    -- The messages that a conflating group has replaced share the dead letter of a later one, and have only an outcome.
    IF 'canceled' = ANY (p_states)
        OR ('dead_letter' = ANY (p_states) AND v_first > p_low AND queen._conflates(r_head.queue_id, r_cursor.consumer_group)) THEN
        v_first := least(v_first, (
            SELECT greatest(p_low, coalesce(o.first_offset, o."offset")) FROM queen.log_outcomes o
            WHERE o.partition_id = r_head.id AND o.consumer_group = r_cursor.consumer_group
              AND o."offset" >= p_low AND o.state <> 'completed'
            ORDER BY o."offset" LIMIT 1));
    END IF;
    RETURN v_first;
END $$;

-- Does what _first_candidate does upward, for an export, whose states can be of both kinds.
-- p_left has the offsets that are left to examine.
CREATE OR REPLACE FUNCTION queen._first_to_export(
    r_filter queen._job_filter, p_states text[], r_head queen.partition_head, r_cursor queen.log_consumers, p_left int8multirange,
    OUT at bigint, OUT examined integer
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_unfinished text[] := ARRAY(SELECT s FROM unnest(p_states) s WHERE s IN ('pending', 'running', 'retrying'));
BEGIN
    at := queen._first_finished(p_states, r_head, r_cursor, lower(p_left), upper(p_left) - 1);
    at := CASE WHEN at < upper(p_left) THEN at END;
    examined := 0;
    -- An unfinished candidate matters only below the finished one. If at is NULL, this range has no bounds.
    p_left := p_left * int8multirange(int8range(NULL, at));
    IF v_unfinished <> '{}' AND NOT isempty(p_left) THEN
        SELECT least(_first_to_export.at, u.at), u.examined INTO at, examined
        FROM (SELECT p_left * queen._possible_offsets(r_filter, v_unfinished, r_head, r_cursor) OFFSET 0) o (offsets),
            queen._first_candidate(v_unfinished, r_head, r_cursor, lower(o.offsets), upper(o.offsets) - 1, 1, r_filter.as_of) u;
    END IF;
END $$;
