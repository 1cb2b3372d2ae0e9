-- Returns the counts of a spawn's children, or no row if there is no such spawn. The function is inlined.
CREATE OR REPLACE FUNCTION queen._child_counts(p_partition_id uuid, p_offset bigint, p_name text)
RETURNS TABLE (task text, total integer, completed integer, failed integer, unfinished integer)
LANGUAGE sql STABLE AS $$
    SELECT s.queue, s.children, coalesce(c.completed, 0), coalesce(c.failed, 0), s.children - coalesce(c.completed + c.failed, 0)
    FROM queen.job_spawns s
    LEFT JOIN LATERAL (
        SELECT * FROM queen.job_child_counts x
        WHERE x.partition_id = s.partition_id AND x."offset" = s."offset" AND x.name = s.name OFFSET 0
    ) c ON true
    WHERE s.partition_id = p_partition_id AND s."offset" = p_offset AND s.name = p_name COLLATE "C"
$$;

/*
 * Returns a wait as it is now: completed if its time, its signal, a value or the end of its last child has come, or else timed out.
 * What has come after the deadline does not count, however late a worker looks.
 */
CREATE OR REPLACE FUNCTION queen._current_wait(r_wait queen.job_journal) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_is_complete boolean := r_wait.until <= v_now; -- for a sleep; the other kinds replace it
    v_deadline timestamptz := greatest(coalesce(r_wait.until, 'infinity'), r_wait.created_at); -- what was there at its start counts
BEGIN
    IF r_wait.kind = 'signal_wait' THEN
        v_is_complete := EXISTS (
            SELECT FROM queen._entry(r_wait.partition_id, r_wait."offset", 'signal', r_wait.name, 0) s
            WHERE s.created_at <= v_deadline);
    ELSIF r_wait.kind = 'mailbox_wait' THEN
        r_wait.value := queen._next_value_id(r_wait.partition_id, r_wait."offset", v_deadline);
        v_is_complete := r_wait.value IS NOT NULL;
    ELSIF r_wait.kind = 'mailbox_close' THEN
        v_is_complete := true;
    ELSIF r_wait.kind = 'rewind' THEN -- see forgotten_spawns.sql
        v_is_complete := NOT EXISTS (SELECT FROM queen._child_counts(r_wait.partition_id, r_wait."offset", r_wait.name));
    ELSIF r_wait.kind = 'child_wait' THEN
        -- All children have ended, none is being redriven, and the last has ended by the deadline. Otherwise the value is NULL.
        r_wait.value := (
            SELECT json_build_object('completed', c.completed, 'failed', c.failed)
            FROM queen._child_counts(r_wait.partition_id, r_wait."offset", r_wait.name) c
            WHERE c.unfinished = 0 AND NOT EXISTS (
                SELECT FROM queen.job_checks k
                WHERE k.partition_id = r_wait.partition_id AND k."offset" = r_wait."offset" AND k.name = r_wait.name AND k.redriven)
              AND NOT EXISTS (
                SELECT FROM queen.job_child_counts n
                WHERE n.partition_id = r_wait.partition_id AND n."offset" = r_wait."offset"
                  AND n.name = r_wait.name AND n.ended_at > v_deadline));
        v_is_complete := r_wait.value IS NOT NULL;
    END IF;
    r_wait.state := CASE WHEN v_is_complete THEN 'completed' WHEN r_wait.until <= v_now THEN 'timed_out' ELSE 'waiting' END;
    r_wait.ended_at := CASE WHEN r_wait.state <> 'waiting' THEN v_now END;
    RETURN r_wait;
END $$;

/*
 * Returns a completed wait for children with the task of its spawn and the error of the first child that has failed. The
 * parent will quote that in its own error, so one that is not encrypted gets no encrypted text.
 */
CREATE OR REPLACE FUNCTION queen._with_child_error(r_job queen._held_job, r_wait queen.job_journal) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_child queen.job_children := (
        SELECT x FROM queen.job_children x
        WHERE x.partition_id = r_wait.partition_id AND x."offset" = r_wait."offset"
          AND x.name = r_wait.name AND x.state NOT IN ('unfinished', 'completed')
        ORDER BY x.item LIMIT 1);
BEGIN
    r_wait.value := (
        SELECT json_build_object('completed', n.completed, 'failed', n.failed, 'task', n.task)
        FROM queen._child_counts(r_wait.partition_id, r_wait."offset", r_wait.name) n);
    r_wait.encrypted := r_child.encrypted IS TRUE AND r_job.encrypted;
    r_wait.error := CASE WHEN r_child.encrypted AND NOT r_job.encrypted THEN 'its error is encrypted'
        WHEN r_child.error IS NOT NULL THEN r_child.error
        WHEN r_child.state = 'canceled' THEN 'it was canceled' WHEN r_child.state = 'unknown' THEN 'it was deleted' END;
    RETURN r_wait;
END $$;

-- Returns the latest wait that an unfinished job has begun and that has not ended, or NULL fields. A job can have earlier
-- ones if its code has changed.
CREATE OR REPLACE FUNCTION queen._awaiting(r_status queen.job_row_v2) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN CASE WHEN r_status.state IN ('pending', 'running', 'retrying')
        THEN queen._open_wait(r_status.partition_id, r_status."offset") END;
END $$;

-- Returns the last wait in the journal of a message that has not ended, or NULL.
CREATE OR REPLACE FUNCTION queen._open_wait(p_partition_id uuid, p_offset bigint) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT e FROM queen._journal_of(p_partition_id, p_offset) k
        CROSS JOIN LATERAL (
            SELECT * FROM queen.job_journal x WHERE x.partition_id = k.partition_id AND x."offset" = k."offset" AND x.state = 'waiting'
            ORDER BY x.position DESC LIMIT 1) e);
END $$;

-- Returns the member awaiting of a job, or NULL without a wait.
CREATE OR REPLACE FUNCTION queen._wait_document(r_wait queen.job_journal) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN CASE WHEN r_wait.kind IS NOT NULL
        THEN json_build_object('kind', CASE r_wait.kind WHEN 'rewind' THEN 'child_wait' ELSE r_wait.kind END, 'name', r_wait.name,
            'until', CASE WHEN r_wait.until IS NOT NULL THEN queen._utc_ms(r_wait.until) END) END;
END $$;

-- Explains the wait of a postponed job, or returns NULL fields if it has none.
CREATE OR REPLACE FUNCTION queen._explain_awaiting(r_status queen.job_row_v2) RETURNS queen.job_wait_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_wait queen.job_journal := queen._awaiting(r_status);
    v_timeout text := CASE WHEN r_wait.until IS NOT NULL THEN ', at most until ' || queen._utc_seconds(r_wait.until) END;
    r_reason queen.job_wait_row;
BEGIN
    r_reason.waits_until := r_wait.until;
    r_reason.cause := CASE r_wait.kind WHEN 'sleep' THEN 'sleep' WHEN 'signal_wait' THEN 'signal' WHEN 'child_wait' THEN 'children'
        WHEN 'rewind' THEN 'children' WHEN 'mailbox_wait' THEN 'mailbox' END;
    r_reason.explanation := CASE r_wait.kind
        WHEN 'sleep' THEN format('It is in the sleep %s until %s.', to_json(r_wait.name), queen._utc_seconds(r_wait.until))
        WHEN 'signal_wait' THEN format('It waits for the signal %s%s.', to_json(r_wait.name), v_timeout)
        WHEN 'mailbox_wait' THEN format('It waits in %s for a value in its mailbox%s.', to_json(r_wait.name), v_timeout)
        WHEN 'rewind' THEN format('It waits until the children %s, which a rewind has canceled, have ended.', to_json(r_wait.name))
        WHEN 'child_wait' THEN (
            SELECT format('It waits for %s of its %s children %s%s.', c.unfinished, c.total, to_json(r_wait.name), v_timeout)
                || CASE WHEN EXISTS (
                SELECT FROM queen.job_checks k
                WHERE k.partition_id = r_wait.partition_id AND k."offset" = r_wait."offset" AND k.name = ''
                  AND num_nulls(k.deadlocked_queue_id) = 0)
                THEN ' It is stuck: a child needs the key of a job that in turn waits for this one. Cancel one of them.' ELSE '' END
            FROM queen._child_counts(r_wait.partition_id, r_wait."offset", r_wait.name) c) END;
    RETURN r_reason;
END $$;
