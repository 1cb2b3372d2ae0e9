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
CREATE OR REPLACE FUNCTION queen._current_wait(w queen.job_journal) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_is_complete boolean := w.until <= v_now;
    v_deadline timestamptz := greatest(coalesce(w.until, 'infinity'), w.created_at);
BEGIN
    IF w.kind = 'signal_wait' THEN
        v_is_complete := EXISTS (
            SELECT FROM queen._entry(w.partition_id, w."offset", 'signal', w.name, 0) s WHERE s.created_at <= v_deadline);
    ELSIF w.kind = 'mailbox_wait' THEN
        w.value := queen._next_value_id(w.partition_id, w."offset", v_deadline);
        v_is_complete := w.value IS NOT NULL;
    ELSIF w.kind = 'mailbox_close' THEN
        v_is_complete := true;
    ELSIF w.kind = 'rewind' THEN -- see forgotten_spawns.sql
        v_is_complete := NOT EXISTS (SELECT FROM queen._child_counts(w.partition_id, w."offset", w.name));
    ELSIF w.kind = 'child_wait' THEN
        w.value := (
            SELECT json_build_object('completed', c.completed, 'failed', c.failed)
            FROM queen._child_counts(w.partition_id, w."offset", w.name) c
            WHERE c.unfinished = 0 AND NOT EXISTS (
                SELECT FROM queen.job_checks k
                WHERE k.partition_id = w.partition_id AND k."offset" = w."offset" AND k.name = w.name AND k.redriven)
              AND NOT EXISTS (
                SELECT FROM queen.job_child_counts n
                WHERE n.partition_id = w.partition_id AND n."offset" = w."offset" AND n.name = w.name AND n.ended_at > v_deadline));
        v_is_complete := w.value IS NOT NULL;
    END IF;
    w.state := CASE WHEN v_is_complete THEN 'completed' WHEN w.until <= v_now THEN 'timed_out' ELSE 'waiting' END;
    w.ended_at := CASE WHEN w.state <> 'waiting' THEN v_now END;
    RETURN w;
END $$;

/*
 * Returns a completed wait for children with the task of its spawn and the error of the first child that has failed. The
 * parent will quote that in its own error, so one that is not encrypted gets no encrypted text.
 */
CREATE OR REPLACE FUNCTION queen._with_child_error(j queen._held_job, w queen.job_journal) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c queen.job_children := (
        SELECT x FROM queen.job_children x
        WHERE x.partition_id = w.partition_id AND x."offset" = w."offset" AND x.name = w.name AND x.state NOT IN ('unfinished', 'completed')
        ORDER BY x.item LIMIT 1);
BEGIN
    w.value := (
        SELECT json_build_object('completed', n.completed, 'failed', n.failed, 'task', n.task)
        FROM queen._child_counts(w.partition_id, w."offset", w.name) n);
    w.encrypted := c.encrypted IS TRUE AND j.encrypted;
    w.error := CASE WHEN c.encrypted AND NOT j.encrypted THEN 'its error is encrypted' WHEN c.error IS NOT NULL THEN c.error
        WHEN c.state = 'canceled' THEN 'it was canceled' WHEN c.state = 'unknown' THEN 'it was deleted' END;
    RETURN w;
END $$;

-- Returns the latest wait that an unfinished job has begun and not seen end, or NULL fields. Changed code can leave earlier ones.
CREATE OR REPLACE FUNCTION queen._awaiting(j queen.job_row_v2) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN CASE WHEN j.state IN ('pending', 'running', 'retrying') THEN queen._open_wait(j.partition_id, j."offset") END;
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
CREATE OR REPLACE FUNCTION queen._wait_document(w queen.job_journal) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN CASE WHEN w.kind IS NOT NULL
        THEN json_build_object('kind', CASE w.kind WHEN 'rewind' THEN 'child_wait' ELSE w.kind END, 'name', w.name,
            'until', CASE WHEN w.until IS NOT NULL THEN queen._utc_ms(w.until) END) END;
END $$;

-- Explains the wait of a postponed job, or returns NULL fields if it has none.
CREATE OR REPLACE FUNCTION queen._explain_awaiting(j queen.job_row_v2) RETURNS queen.job_wait_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    w queen.job_journal := queen._awaiting(j);
    v_timeout text := CASE WHEN w.until IS NOT NULL THEN ', at most until ' || queen._utc_seconds(w.until) END;
    r queen.job_wait_row;
BEGIN
    r.waits_until := w.until;
    r.cause := CASE w.kind WHEN 'sleep' THEN 'sleep' WHEN 'signal_wait' THEN 'signal' WHEN 'child_wait' THEN 'children'
        WHEN 'rewind' THEN 'children' WHEN 'mailbox_wait' THEN 'mailbox' END;
    r.explanation := CASE w.kind
        WHEN 'sleep' THEN format('It is in the sleep %s until %s.', to_json(w.name), queen._utc_seconds(w.until))
        WHEN 'signal_wait' THEN format('It waits for the signal %s%s.', to_json(w.name), v_timeout)
        WHEN 'mailbox_wait' THEN format('It waits in %s for a value in its mailbox%s.', to_json(w.name), v_timeout)
        WHEN 'rewind' THEN format('It waits until the children %s, which a rewind has canceled, have ended.', to_json(w.name))
        WHEN 'child_wait' THEN (
            SELECT format('It waits for %s of its %s children %s%s.', c.unfinished, c.total, to_json(w.name), v_timeout)
                || CASE WHEN EXISTS (
                SELECT FROM queen.job_checks k
                WHERE k.partition_id = w.partition_id AND k."offset" = w."offset" AND k.name = ''
                  AND num_nulls(k.deadlocked_queue_id) = 0)
                THEN ' It is stuck: a child needs the key of a job that in turn waits for this one. Cancel one of them.' ELSE '' END
            FROM queen._child_counts(w.partition_id, w."offset", w.name) c) END;
    RETURN r;
END $$;
