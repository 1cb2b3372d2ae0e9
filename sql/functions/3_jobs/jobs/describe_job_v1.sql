/*
 * Returns what a person wants to know about a job beyond its status. It is apart from get_job_v2, which clients poll.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    the lookups for the job's status, and one segment.
 * Raises:    QN400 for an invalid reference or group; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.describe_job_v1(p_reference text, p_group text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_job queen.job_row_v2 := queen._job_status(v_tenant, p_reference, p_group);
    r_queue queen.queues := (SELECT x FROM queen.queues x WHERE x.id = (SELECT n.id FROM queen._named_queue(v_tenant, r_job.queue) n));
    -- The job's data is in one of r_timer, r_arrival, r_message and r_letter, and the others are NULL.
    r_place queen._job_place := CASE WHEN r_job.partition_id IS NULL AND r_job.state <> 'unknown'
        THEN queen._find_job(v_tenant, queen._parse_reference(p_reference)) END;
    r_timer queen.log_timers := CASE WHEN r_job.state = 'scheduled' THEN r_place.timer END;
    r_arrival queen.arrivals := r_place.arrival;
    r_letter queen.log_dlq := (SELECT x FROM queen.log_dlq x WHERE x.id = r_job.dead_letter_id);
    v_runs boolean := r_job.state IN ('running', 'canceling');
    r_cursor queen.log_consumers := CASE WHEN v_runs OR r_job.state = 'retrying'
        THEN queen._job_delivery(r_job.partition_id, r_job.consumer_group, r_job."offset") END;
    -- only the key of its journal
    r_journal queen.job_journal := CASE WHEN r_job.state <> 'unknown' THEN queen._signal_place(v_tenant, r_job) END;
    r_message record;
BEGIN
    SELECT s.created_at, s.payloads[queen._frame_position(s, r_job."offset")] AS payload,
        s.headers[queen._frame_position(s, r_job."offset")] AS headers
    INTO r_message
    FROM queen._segment_at(r_job.partition_id, r_job."offset") s WHERE s.frames > 0 AND s.end_offset >= r_job."offset";
    r_queue := queen._group_policy(r_queue, r_job.consumer_group);
    RETURN json_strip_nulls(json_build_object(
        -- Django's tasks share a queue, and have their name in the payload.
        'task', coalesce(CASE WHEN r_queue.records_completions
            THEN queen._django_task(coalesce(r_message.payload, r_timer.payload, r_arrival.payload, r_letter.payload)) END,
            r_job.queue),
        'createdAt', queen._utc_ms(coalesce(r_message.created_at, r_timer.updated_at, r_arrival.enqueued_at)),
        'postponed', r_job.state = 'retrying'
            AND queen._is_postponed(r_job.run_at, r_cursor.lease_acquired_at, r_cursor.last_error_at, statement_timestamp()),
        'failedAt', queen._utc_ms(CASE WHEN r_job.last_error = r_cursor.last_error THEN r_cursor.last_error_at END),
        'stack', coalesce(r_letter.stack, CASE WHEN r_job.last_error <> 'the lease expired' THEN r_cursor.last_stack END),
        'hasJournal', (
            SELECT true FROM queen.job_journal e
            WHERE e.partition_id = r_journal.partition_id AND e."offset" = r_journal."offset"
              -- The timers that could not fire share the offset -1, and differ by number.
              AND (e."offset" <> -1 OR e.number = r_journal.number) AND e.kind NOT IN ('hook', 'rewind', 'mailbox_end') LIMIT 1),
        'acceptsValues', nullif(queen._mailbox_refusal(v_tenant, r_job, r_journal) IS NULL, false),
        'recentEmittedAfter', (SELECT greatest(head.position - 500, 0)::text FROM queen._emitted_head(r_journal.partition_id, r_journal."offset") head),
        'awaiting', queen._wait_document(queen._awaiting(r_job)),
        'parent', coalesce(r_message.headers, r_timer.headers, r_arrival.headers, r_letter.headers)::json ->> 'regent-parent',
        -- An attempt that a crash or a stop has ended does not count toward the limit.
        'maxAttempts', greatest(r_job.attempts,
            -- The first attempt, the retries, and the attempts so far that have neither failed nor are running.
            r_queue.retry_limit::bigint + 1 + greatest(r_job.attempts - r_cursor.batch_retry_count - v_runs::integer, 0))));
END $$;
COMMENT ON FUNCTION queen.describe_job_v1(text, text, uuid) IS
'Returns the task of a job, when it was enqueued, how many attempts it can have, whether it is postponed, the time and '
'stack trace of its last failure, whether it has a journal, what it waits for, its parent, and the cursor of its latest 500 emitted items.';

-- Returns what has the lease, attempts and last error of an unfinished job; see _cursor_at.
CREATE OR REPLACE FUNCTION queen._job_delivery(p_partition_id uuid, p_group text, p_offset bigint) RETURNS queen.log_consumers
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT queen._cursor_at(c, p_offset) FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group);
END $$;
