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
    r queen.job_row_v2;
    r_outcome queen.log_outcomes;
BEGIN
    r.consumer_group := p_group;
    r.limited := false;
    r.expires_at := queen._expiry_in(r_part.id, p_group, p_offset);
    r.state := (SELECT s.state FROM queen._states(r_part.id, p_group, p_offset, p_offset, p_now) s);
    IF r.state IN ('pending', 'queued', 'running', 'retrying', 'canceling', 'canceled') THEN
        r := queen._delivery_status(r, r_part, p_offset, p_now);
    END IF;
    IF r.state IN ('pending', 'queued', 'running', 'retrying', 'canceling', 'unknown') THEN
        RETURN r;
    END IF;
    SELECT * INTO r_outcome FROM queen._outcome_at(r_part.id, p_group, p_offset);
    IF r.state = 'canceled' THEN
        r.finished_at := (
            SELECT min(x.canceled_at) FROM queen.log_cancellations x
            WHERE x.partition_id = r_part.id AND x."offset" = p_offset AND x.consumer_group IN ('', p_group));
    END IF;
    IF r_outcome.replaced_by <> p_offset AND r.state = 'canceled' THEN
        -- The outcome is that of another message. The times are equal after _cancel_expired.
        RETURN CASE WHEN r.finished_at = r.expires_at THEN queen._as_expired(r) ELSE r END;
    ELSIF r_outcome.state IS NOT NULL THEN
        r.replaced_by := nullif(r_outcome.replaced_by, p_offset);
        r.finished_at := coalesce(r.finished_at, r_outcome.finished_at);
        IF r_outcome.replaced_by IS NOT NULL OR p_offset = coalesce(r_outcome.first_offset, r_outcome."offset") THEN
            r.attempts := r_outcome.attempts;
            r.last_error := r_outcome.last_error;
        ELSE
            r.attempts := (r_outcome.state = 'completed')::integer;
        END IF;
        r.worker := CASE WHEN r.attempts > 0 THEN r_outcome.worker_name END;
        r.started_at := CASE WHEN r.attempts > 0 THEN r_outcome.started_at END;
    END IF;
    IF r.state = 'dead_letter' THEN
        -- On a queue that keeps only some dead letters, it can be from before a seek.
        SELECT d.id, CASE WHEN d.failed_at < r.started_at AND p_offset >= r_part.log_start THEN r.last_error ELSE d.error END,
            coalesce(r.attempts, d.retry_count + 1), coalesce(r.finished_at, d.failed_at)
        INTO r.dead_letter_id, r.last_error, r.attempts, r.finished_at
        FROM (VALUES (p_offset), (r.replaced_by)) o (at) CROSS JOIN LATERAL (
            SELECT * FROM queen.log_dlq x WHERE x.partition_id = r_part.id AND x."offset" = o.at AND x.consumer_group = p_group
            OFFSET 0 -- a list of offsets could become a filter on all dead letters of the partition
        ) d
        ORDER BY d.failed_at DESC LIMIT 1;
    ELSIF r.state IN ('canceled', 'skipped') AND r.expires_at <= coalesce(r.finished_at, p_now)
        AND (r.attempts = 0 OR r.finished_at = r.expires_at) THEN -- the times are equal after _end_late_job
        RETURN queen._as_expired(r);
    END IF;
    RETURN r;
END $$;

-- Adds to a status what the cursor or the open message knows about the deliveries of an unfinished message.
CREATE OR REPLACE FUNCTION queen._delivery_status(r queen.job_row_v2, r_part queen.log_partitions, p_offset bigint, p_now timestamptz)
RETURNS queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_cursor queen.log_consumers := (
        SELECT c FROM queen.log_consumers c WHERE c.partition_id = r_part.id AND c.consumer_group = r.consumer_group);
    c queen.log_consumers := queen._cursor_at(r_cursor, p_offset);
    v_shared boolean := c.lease_conflated AND r.state <> 'canceled'; -- the delivery of one message counts for all
BEGIN
    r.attempts := CASE WHEN r.state IN ('pending', 'queued') OR p_offset <= c.committed THEN 0
        WHEN v_shared THEN c.attempt_count ELSE queen._deliveries(c, p_offset) END;
    IF r.attempts > 0 THEN
        r.worker := c.worker_name;
        r.started_at := c.lease_acquired_at;
    END IF;
    r.last_error := CASE WHEN r.attempts > 0 AND c.lease_expires_at <= p_now THEN 'the lease expired'
        WHEN p_offset = c.last_error_offset OR v_shared AND r.attempts > 0 THEN c.last_error END;
    r.replaced_by := CASE WHEN v_shared AND r.state = 'running' THEN nullif(c.batch_end, p_offset) END;
    r.run_at := CASE WHEN r.state = 'retrying' AND c.retry_at > p_now THEN c.retry_at END;
    r.limited := r.state IN ('pending', 'retrying') AND r.run_at IS NULL AND (queen._limited_until(r_part.queue_id, r_part.id,
        r.consumer_group, r_cursor.rate_tokens, r_cursor.rate_counted_at, r_cursor.counted_leases, r_cursor.may_be_held) > p_now) IS TRUE;
    RETURN r;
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
    r queen.job_row_v2;
    v_source bigint; -- the message whose output and progress count
    v_output jsonb;
BEGIN
    IF r_queue.id IS NULL THEN
        RETURN;
    END IF;
    FOREACH v_group IN ARRAY coalesce(nullif(v_groups, '{}'), ARRAY[p_group]) LOOP
        r := queen._message_status(r_part, p_offset, v_group, p_now);
        IF p_offset < 0 THEN
            SELECT d.id, d.error, d.failed_at INTO r.dead_letter_id, r.last_error, r.finished_at
            FROM queen._dead_letter_ids(p_partition_id, p_id, r_queue.tenant_id) i (id) JOIN queen.log_dlq d USING (id)
            WHERE d."offset" < 0 LIMIT 1;
            r.state := CASE WHEN FOUND THEN 'dead_letter' ELSE 'unknown' END;
        ELSIF r_part.removed_frames > 0 AND r.state IN ('pending', 'retrying', 'completed')
           AND queen._id_at(p_partition_id, r_part.log_start, p_offset) IS NULL THEN
            -- Compaction has deleted the message to which a timer or a redrive leads. _states sees only its offset.
            r := NULL;
            r.state := 'unknown';
            r.consumer_group := v_group;
            r.limited := false;
        END IF;
        IF r.state IN ('discarded', 'redriven', 'unknown') THEN
            r_redrive := queen._last_redrive(p_partition_id, coalesce(r.replaced_by, p_offset), p_id, v_group);
            IF r_redrive.partition_id IS NOT NULL THEN
                RETURN QUERY SELECT * FROM queen._message_jobs(r_redrive.partition_id, r_redrive."offset", p_id => NULL,
                    p_group => v_group, p_now => p_now);
                CONTINUE WHEN FOUND;
            END IF;
        END IF;
        r.state := queen._job_word(r.state);
        r.queue := r_queue.name;
        r.partition := r_part.name;
        r.partition_id := p_partition_id;
        r."offset" := nullif(p_offset, -1);
        -- After a seek back to the message that replaced this one, its output is that of a later run.
        v_source := CASE WHEN r.state = 'unknown' THEN NULL WHEN r.replaced_by IS NULL THEN p_offset
            WHEN NOT EXISTS (SELECT FROM queen._outcome_at(p_partition_id, v_group, p_offset) o WHERE o."offset" < r.replaced_by)
            THEN r.replaced_by END;
        v_output := CASE WHEN v_source IS NOT NULL THEN queen._stored_output(r_queue.tenant_id, p_partition_id, v_source, v_group) END;
        IF v_output ? 'pending_until' AND queen._is_reserved_output(v_output, r.state, r.started_at) THEN
            r.output_pending := (v_output ->> 'pending_until')::timestamptz > p_now;
            r.output_error := CASE WHEN NOT r.output_pending THEN 'the function has completed the job in its own transaction, '
                'and no result has followed; call set_output in that transaction, before the ack' END;
        ELSE
            r.output := queen._as_json(v_output ->> 'output');
            r.output_error := nullif(v_output ->> 'error', '');
        END IF;
        r.progress := CASE WHEN v_source IS NOT NULL THEN queen._as_json(queen._job_value(r_queue.tenant_id,
            queen._progress_key(p_partition_id, v_source, v_group)) ->> 'progress') END;
        IF r.state = 'completed' AND r.attempts IS NULL AND jsonb_typeof(v_output -> 'attempts') = 'number' THEN
            r.attempts := least((v_output -> 'attempts')::numeric, 2147483647);
            r.worker := v_output ->> 'worker';
        END IF;
        RETURN NEXT r;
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
            SELECT y FROM queen.log_redrives y
            WHERE y.origin_partition_id = p_partition_id AND y.origin_hash = hashtextextended(p_id COLLATE "C", 0) AND p_offset < 0
              AND (y.origin_offset < 0) IS TRUE -- IS TRUE rules out the other index
        ) x
        ORDER BY (x.redrive).redriven_at DESC LIMIT 1);
END $$;
