/*
 * Returns the status of one message in one group, without the fields that name it. State is as in _states, and the
 * output is left out. Of an ordered batch, only the first unfinished message is running; the others may wait for it for
 * any length of time.
 *
 * Bounds:    a few index lookups.
 */
CREATE OR REPLACE FUNCTION queen._message_status(r_part queen.log_partitions, p_offset bigint, p_group text, p_now timestamptz)
RETURNS queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_job queen.job_row_v2;
    r_outcome queen.log_outcomes;
BEGIN
    r_job.consumer_group := p_group;
    r_job.limited := false;
    r_job.expires_at := queen._expiry_in(r_part.id, p_group, p_offset);
    r_job.state := (SELECT s.state FROM queen._states(r_part.id, p_group, p_offset, p_offset, p_now) s);
    IF r_job.state IN ('pending', 'queued', 'running', 'retrying', 'canceling', 'canceled') THEN
        r_job := queen._delivery_status(r_job, r_part, p_offset, p_now);
    END IF;
    IF r_job.state IN ('pending', 'queued', 'running', 'retrying', 'canceling', 'unknown') THEN
        RETURN r_job;
    END IF;
    -- The message has ended. One outcome can cover a run of messages. With one_run_per, its replaced_by is the message that ran for all of
    -- them.
    SELECT * INTO r_outcome FROM queen._outcome_at(r_part.id, p_group, p_offset);
    IF r_job.state = 'canceled' THEN
        r_job.finished_at := (
            SELECT min(x.canceled_at) FROM queen.log_cancellations x
            WHERE x.partition_id = r_part.id AND x."offset" = p_offset AND x.consumer_group IN ('', p_group));
    END IF;
    -- Without an outcome, all fields of r_outcome are NULL, and neither branch is taken.
    IF r_outcome.replaced_by <> p_offset AND r_job.state = 'canceled' THEN
        -- The outcome is that of another message. The times are equal after _cancel_expired.
        RETURN CASE WHEN r_job.finished_at = r_job.expires_at THEN queen._as_expired(r_job) ELSE r_job END;
    ELSIF r_outcome.state IS NOT NULL THEN
        r_job.replaced_by := nullif(r_outcome.replaced_by, p_offset);
        r_job.finished_at := coalesce(r_job.finished_at, r_outcome.finished_at);
        -- The attempts and the error belong to the first message of the run, unless one message has run for all. Any other has had one
        -- attempt if it is completed, and otherwise none.
        IF r_outcome.replaced_by IS NOT NULL OR p_offset = coalesce(r_outcome.first_offset, r_outcome."offset") THEN
            r_job.attempts := r_outcome.attempts;
            r_job.last_error := r_outcome.last_error;
        ELSE
            r_job.attempts := (r_outcome.state = 'completed')::integer;
        END IF;
        r_job.worker := CASE WHEN r_job.attempts > 0 THEN r_outcome.worker_name END;
        r_job.started_at := CASE WHEN r_job.attempts > 0 THEN r_outcome.started_at END;
    END IF;
    IF r_job.state = 'dead_letter' THEN
        -- Take the newest dead letter of the message or of its replacement. On a queue that keeps only some dead letters, it can be
        -- from before a seek, and then the outcome has the later error.
        SELECT d.id, CASE WHEN d.failed_at < r_job.started_at AND p_offset >= r_part.log_start THEN r_job.last_error ELSE d.error END,
            coalesce(r_job.attempts, d.retry_count + 1), coalesce(r_job.finished_at, d.failed_at)
        INTO r_job.dead_letter_id, r_job.last_error, r_job.attempts, r_job.finished_at
        FROM (VALUES (p_offset), (r_job.replaced_by)) o (at) CROSS JOIN LATERAL (
            SELECT * FROM queen.log_dlq x WHERE x.partition_id = r_part.id AND x."offset" = o.at AND x.consumer_group = p_group
            OFFSET 0 -- a list of offsets could become a filter on all dead letters of the partition
        ) d
        ORDER BY d.failed_at DESC LIMIT 1;
    -- It has expired if it ended no earlier than its expiry, and either never started or was ended because of that.
    ELSIF r_job.state IN ('canceled', 'skipped') AND r_job.expires_at <= coalesce(r_job.finished_at, p_now)
        AND (r_job.attempts = 0 OR r_job.finished_at = r_job.expires_at) THEN -- the times are equal after _end_late_job
        RETURN queen._as_expired(r_job);
    END IF;
    RETURN r_job;
END $$;

-- Adds to a status what the cursor or the open message knows about the deliveries of an unfinished message.
CREATE OR REPLACE FUNCTION queen._delivery_status(r_job queen.job_row_v2, r_part queen.log_partitions, p_offset bigint, p_now timestamptz)
RETURNS queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_cursor queen.log_consumers := (
        SELECT c FROM queen.log_consumers c WHERE c.partition_id = r_part.id AND c.consumer_group = r_job.consumer_group);
    r_delivery queen.log_consumers := queen._cursor_at(r_cursor, p_offset); -- with the columns of the open message, if there is one
    v_shared boolean := r_delivery.lease_conflated AND r_job.state <> 'canceled'; -- the delivery of one message counts for all
BEGIN
    -- A canceled message that the cursor has passed has its attempts in its outcome.
    r_job.attempts := CASE WHEN r_job.state IN ('pending', 'queued') OR p_offset <= r_delivery.committed THEN 0
        WHEN v_shared THEN r_delivery.attempt_count ELSE queen._deliveries(r_delivery, p_offset) END;
    IF r_job.attempts > 0 THEN
        r_job.worker := r_delivery.worker_name;
        r_job.started_at := r_delivery.lease_acquired_at;
    END IF;
    r_job.last_error := CASE WHEN r_job.attempts > 0 AND r_delivery.lease_expires_at <= p_now THEN 'the lease expired'
        WHEN p_offset = r_delivery.last_error_offset OR (v_shared AND r_job.attempts > 0) THEN r_delivery.last_error END;
    -- With one_run_per, the last message of the lease runs in place of the others.
    r_job.replaced_by := CASE WHEN v_shared AND r_job.state = 'running' THEN nullif(r_delivery.batch_end, p_offset) END;
    r_job.run_at := CASE WHEN r_job.state = 'retrying' AND r_delivery.retry_at > p_now THEN r_delivery.retry_at END;
    -- A job is limited if it is due, but a limit or a hold on its partition keeps it back.
    r_job.limited := r_job.state IN ('pending', 'retrying') AND r_job.run_at IS NULL
        AND (queen._limited_until(r_part.queue_id, r_part.id, r_job.consumer_group, r_cursor.rate_tokens, r_cursor.rate_counted_at,
            r_cursor.counted_leases, r_cursor.may_be_held) > p_now) IS TRUE;
    RETURN r_job;
END $$;

/*
 * Returns the job of a message in each group that reads it, or only in p_group. A group whose dead letter has been
 * redriven gets the job of the new message. The offset -1 stands for a timer with the id p_id that could not fire.
 *
 * Bounds:    a few index lookups for each group and redrive.
 */
CREATE OR REPLACE FUNCTION queen._message_jobs(p_partition_id uuid, p_offset bigint, p_id text, p_group text, p_now timestamptz)
RETURNS SETOF queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_part queen.log_partitions := (SELECT p FROM queen.log_partitions p WHERE p.id = p_partition_id);
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = r_part.queue_id AND q.deleted_at IS NULL);
    v_groups text[] := ARRAY(
        SELECT g.consumer_group FROM queen._read_positions(p_partition_id, r_part.queue_id) g WHERE p_group IS NULL AND p_offset >= 0);
    v_group text;
    r_redrive queen.log_redrives;
    r_job queen.job_row_v2;
    v_source bigint; -- the message whose output and progress count
    v_output jsonb;
BEGIN
    IF r_queue.id IS NULL THEN
        RETURN;
    END IF;
    -- v_groups is empty if p_group is given, for the offset -1, or if no group reads the queue. There is then one pass, for p_group.
    FOREACH v_group IN ARRAY coalesce(nullif(v_groups, '{}'), ARRAY[p_group]) LOOP
        r_job := queen._message_status(r_part, p_offset, v_group, p_now);
        IF p_offset < 0 THEN
            SELECT d.id, d.error, d.failed_at INTO r_job.dead_letter_id, r_job.last_error, r_job.finished_at
            FROM queen._dead_letter_ids(p_partition_id, p_id, r_queue.tenant_id) i (id) JOIN queen.log_dlq d USING (id)
            WHERE d."offset" < 0 LIMIT 1;
            r_job.state := CASE WHEN FOUND THEN 'dead_letter' ELSE 'unknown' END;
        ELSIF r_part.removed_frames > 0 AND r_job.state IN ('pending', 'retrying', 'completed')
           AND queen._id_at(p_partition_id, r_part.log_start, p_offset) IS NULL THEN
            -- Compaction has deleted the message to which a timer or a redrive leads. _states sees only its offset.
            r_job := NULL;
            r_job.state := 'unknown';
            r_job.consumer_group := v_group;
            r_job.limited := false;
        END IF;
        -- If the job has been redriven, report the new message instead.
        IF r_job.state IN ('discarded', 'redriven', 'unknown') THEN
            r_redrive := queen._last_redrive(p_partition_id, coalesce(r_job.replaced_by, p_offset), p_id, v_group);
            IF r_redrive.partition_id IS NOT NULL THEN
                RETURN QUERY SELECT * FROM queen._message_jobs(r_redrive.partition_id, r_redrive."offset", p_id => NULL,
                    p_group => v_group, p_now => p_now);
                CONTINUE WHEN FOUND;
            END IF;
        END IF;
        -- Otherwise add the names, the output and the progress.
        r_job.state := queen._job_word(r_job.state);
        r_job.queue := r_queue.name;
        r_job.partition := r_part.name;
        r_job.partition_id := p_partition_id;
        r_job."offset" := nullif(p_offset, -1);
        -- The output is that of the job's own message, or of the one that replaced it. There is none (NULL) for an unknown job, or
        -- after a seek back to the message that replaced this one, whose output is then that of a later run.
        v_source := CASE WHEN r_job.state = 'unknown' THEN NULL WHEN r_job.replaced_by IS NULL THEN p_offset
            WHEN NOT EXISTS (SELECT FROM queen._outcome_at(p_partition_id, v_group, p_offset) o WHERE o."offset" < r_job.replaced_by)
            THEN r_job.replaced_by END;
        v_output := CASE WHEN v_source IS NOT NULL THEN queen._stored_output(r_queue.tenant_id, p_partition_id, v_source, v_group) END;
        -- pending_until marks a placeholder: the handler has acknowledged the job itself, and its worker has yet to send the output.
        IF v_output ? 'pending_until' AND queen._is_reserved_output(v_output, r_job.state, r_job.started_at) THEN
            r_job.output_pending := (v_output ->> 'pending_until')::timestamptz > p_now;
            r_job.output_error := CASE WHEN NOT r_job.output_pending THEN 'the function has completed the job in its own transaction, '
                'and no result has followed; call set_output in that transaction, before the ack' END;
        ELSE
            r_job.output := queen._as_json(v_output ->> 'output');
            r_job.output_error := nullif(v_output ->> 'error', '');
        END IF;
        r_job.progress := CASE WHEN v_source IS NOT NULL THEN queen._as_json(queen._job_value(r_queue.tenant_id,
            queen._progress_key(p_partition_id, v_source, v_group)) ->> 'progress') END;
        -- A completion without an outcome takes these from the stored output. 2147483647 is the largest integer.
        IF r_job.state = 'completed' AND r_job.attempts IS NULL AND jsonb_typeof(v_output -> 'attempts') = 'number' THEN
            r_job.attempts := least((v_output -> 'attempts')::numeric, 2147483647);
            r_job.worker := v_output ->> 'worker';
        END IF;
        RETURN NEXT r_job;
    END LOOP;
END $$;

-- Returns the latest redrive of a message's dead letters in a group, or in any if that is NULL.
CREATE OR REPLACE FUNCTION queen._last_redrive(p_partition_id uuid, p_offset bigint, p_id text, p_group text) RETURNS queen.log_redrives
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT x.redrive
        FROM (
            SELECT y AS redrive FROM queen.log_redrives y
            WHERE y.origin_partition_id = p_partition_id AND y.origin_offset = p_offset AND p_offset >= 0
              AND queen._matches_group(y.consumer_group, p_group)
            UNION ALL
            -- A timer that could not fire has no offset, so it is found by the hash of its id.
            SELECT y FROM queen.log_redrives y
            WHERE y.origin_partition_id = p_partition_id AND y.origin_hash = hashtextextended(p_id COLLATE "C", 0) AND p_offset < 0
              AND (y.origin_offset < 0) IS TRUE -- IS TRUE rules out the other index
        ) x
        ORDER BY (x.redrive).redriven_at DESC LIMIT 1);
END $$;
