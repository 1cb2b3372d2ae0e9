-- Returns why a pending or retrying job does not run. Of several causes, one that needs a person comes first, and then
-- the one that is closest to the job.
CREATE OR REPLACE FUNCTION queen._why_waiting(r_job queen.job_row_v2, r_queue queen.queues) RETURNS queen.job_wait_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_task_group text := (
        SELECT queen._definition_group(d.definition) FROM queen.queue_definitions d
        WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name AND d.expires_at IS NULL);
    v_group text := coalesce(r_job.consumer_group, v_task_group, '__QUEUE_MODE__');
    v_popped_at timestamptz := (
        SELECT max(a.popped_at) FROM queen.group_activity a WHERE a.queue_id = r_queue.id AND a.consumer_group = v_group);
    v_now timestamptz := clock_timestamp();
    r_cursor queen.log_consumers := (
        SELECT x FROM queen.log_consumers x WHERE x.partition_id = r_job.partition_id AND x.consumer_group = v_group);
    -- The job is suspected of having crashed a worker, and must run with no other handler in its process.
    v_is_suspect boolean := (SELECT x.handling = 'alone' AND x.handling_to = r_job."offset" FROM queen._cursor_at(r_cursor, r_job."offset") x);
    r_hold queen.job_wait_row := queen._wait_for_hold(r_job, r_queue.id, v_group, v_now);
    r_ahead queen.job_row_v2; -- the unfinished job before it in an ordered partition
    r_wait queen.job_wait_row;
BEGIN
    -- First, whatever stops the job regardless of other jobs: pauses, a missing key, a hold, or its own back-off (run_at).
    IF queen._is_paused('pop_maintenance_mode') THEN
        RETURN queen._job_wait('paused', 'Deliveries are paused on the whole server.');
    ELSIF r_queue.paused_at IS NOT NULL THEN
        RETURN queen._job_wait('paused', CASE WHEN v_group = v_task_group THEN 'Its task is paused.' ELSE 'Its queue is paused.' END);
    ELSIF EXISTS (SELECT FROM queen.group_resets x WHERE x.queue_id = r_queue.id AND x.consumer_group = v_group) THEN
        RETURN queen._job_wait('paused', 'Its consumer group is paused until a seek or deletion has finished.');
    ELSIF (SELECT x.paused_at FROM queen._controls(r_queue.id, v_group) x) IS NOT NULL THEN
        RETURN queen._job_wait('paused',
            CASE WHEN v_group = v_task_group THEN 'Its task is paused.' ELSE 'Its consumer group is paused.' END);
    ELSIF queen._kafka_hold_seconds(r_queue.id, v_group) > 0 THEN
        RETURN queen._job_wait('ready', 'Its consumer group reads through Kafka, and has not committed it yet.');
    ELSIF strpos(r_job.last_error, queen._withheld_error()) > 0 THEN
        RETURN queen._job_wait('no_key', 'A worker''s server could not decrypt it. It runs when it reaches a server that has its key in '
            'QUEEN_ENCRYPTION_KEY or REGENT_ENCRYPTION_KEYS.', r_job.run_at);
    ELSIF r_hold.cause IS NOT NULL THEN
        RETURN r_hold;
    ELSIF r_job.run_at IS NOT NULL AND v_is_suspect THEN
        RETURN queen._job_wait('behind', 'It was running during several crashes, and cannot run beside another job that was. '
            'It waits for that job or for another worker, and is tried again at %s.', r_job.run_at);
    ELSIF r_job.run_at IS NOT NULL THEN
        -- A job with steps that is postponed waits for something in its journal. Any other waits for a retry.
        r_wait := queen._explain_awaiting(r_job);
        RETURN CASE WHEN r_wait.cause IS NOT NULL AND (
            SELECT queen._is_postponed(r_job.run_at, x.lease_acquired_at, x.last_error_at, v_now)
            FROM queen._cursor_at(r_cursor, r_job."offset") x) THEN r_wait
            ELSE queen._job_wait('backoff', 'It waits until %s for its next attempt.', r_job.run_at) END;
    END IF;
    -- Next, a task without workers, or an earlier job of an ordered partition that runs or waits for a retry.
    r_ahead := queen._job_ahead(r_job, r_queue, r_cursor);
    IF r_ahead.run_at IS NULL AND v_group = v_task_group AND NOT queen._task_has_worker(r_queue, v_group, v_popped_at) THEN
        RETURN queen._job_wait('no_worker', 'No worker has this task.'); -- a job that is not due needs none yet
    ELSIF r_ahead.state IN ('running', 'canceling') OR r_ahead.run_at IS NOT NULL THEN
        RETURN queen._with_hung_jobs(queen._wait_behind(r_ahead), r_queue, v_group, r_job.partition_id);
    END IF;
    -- Next, a limit, a group other than the task's that does not pop, or an earlier job that is merely pending.
    r_wait := queen._wait_at_limit(r_job, r_queue, r_cursor, v_group, v_now);
    IF r_wait.cause IS NOT NULL THEN
        RETURN r_wait;
    ELSIF v_group IS DISTINCT FROM v_task_group AND (v_popped_at > v_now - queen._worker_timeout()) IS NOT TRUE THEN
        RETURN queen._job_wait('no_worker',
            coalesce('No consumer of its group has asked for a job since ' || queen._utc_seconds(v_popped_at) || '.',
            'No consumer has asked for its queue''s jobs yet.'));
    ELSIF r_ahead.state IS NOT NULL THEN
        RETURN queen._wait_behind(r_ahead);
    END IF;
    -- Last, the workers are full, or the job only waits for its turn.
    r_wait := queen._wait_for_workers(r_queue);
    IF r_wait.cause IS NOT NULL AND v_group = v_task_group THEN
        RETURN r_wait;
    END IF;
    RETURN queen._job_wait('ready', 'It is ready and waits for a free worker' || CASE
        WHEN starts_with(r_job.partition, queen._spread_prefix('low')) THEN ', which takes jobs of a higher priority first.'
        -- The number of earlier jobs is named if there are at least two.
        WHEN r_job."offset" > r_cursor.committed + 2
            THEN format(', after up to %s earlier jobs.', r_job."offset" - r_cursor.committed - 1) ELSE '.' END);
END $$;

-- Reports whether a task has a worker. Plain consumers do not report themselves, so a lease or a recent pop counts too, as in
-- _task_states. Where workers do report, only a pop of the last seconds does, because the rest is usually from one that has stopped.
CREATE OR REPLACE FUNCTION queen._task_has_worker(q queen.queues, p_group text, p_popped_at timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.workers w
        WHERE w.tenant_id = q.tenant_id AND w.reported_at > now() - queen._worker_timeout()
          AND w.tasks @> jsonb_build_array(jsonb_build_object('queue', q.name))
    ) OR CASE WHEN EXISTS (
        SELECT FROM queen.task_definitions t
        WHERE t.tenant_id = q.tenant_id AND t.queue = q.name AND t.reported_at > p_popped_at - queen._worker_timeout()
    ) THEN p_popped_at > now() - interval '5 seconds'
    ELSE p_popped_at > now() - interval '2 minutes' OR EXISTS (
        SELECT FROM queen.group_stats g WHERE g.queue_id = q.id AND g.consumer_group = p_group AND g.leases > 0) END IS TRUE;
END $$;

-- Returns the first unfinished job before another in an ordered partition, or NULL fields.
CREATE OR REPLACE FUNCTION queen._job_ahead(r_job queen.job_row_v2, r_queue queen.queues, r_cursor queen.log_consumers) RETURNS queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_part queen.log_partitions := (SELECT p FROM queen.log_partitions p WHERE p.id = r_job.partition_id);
    v_at bigint;
    r_ahead queen.job_row_v2;
BEGIN
    IF NOT r_queue.ordered OR r_job."offset" <= r_cursor.committed OR queen._is_unordered(r_job.partition_id, r_job.consumer_group) THEN
        RETURN r_ahead;
    END IF;
    -- Start at the first unfinished message. Among the 1,000 from there on, prefer one that is running.
    v_at := coalesce(queen._first_open(r_part.id, r_cursor.consumer_group, r_cursor.next_due), (
        SELECT m.at FROM queen._message_offsets(r_part.id, r_job.consumer_group, greatest(r_cursor.committed + 1, r_part.log_start), 1) m));
    SELECT coalesce(min(lower(s.offsets)) FILTER (WHERE s.state IN ('running', 'canceling')), min(lower(s.offsets))) INTO v_at
    FROM queen._states(r_part.id, r_job.consumer_group, v_at, least(v_at + 999, r_job."offset" - 1), clock_timestamp()) s
    WHERE s.state IN ('running', 'canceling', 'retrying')
       OR (s.state IN ('pending', 'queued') AND r_cursor.lease_conflated IS NOT TRUE); -- with one_run_per, a waiting job is replaced
    r_ahead.transaction_id := queen._id_at(r_part.id, r_part.log_start, v_at);
    IF r_ahead.transaction_id IS NOT NULL THEN
        r_ahead := queen._job_status(r_queue.tenant_id,
            queen.reference_v1(r_queue.name, r_part.name, r_ahead.transaction_id, v_at), r_job.consumer_group);
    END IF;
    RETURN r_ahead;
END $$;

-- Returns the reason of a job that waits behind r_ahead: its cause, explanation, waits_until and blocked_by.
CREATE OR REPLACE FUNCTION queen._wait_behind(r_ahead queen.job_row_v2) RETURNS queen.job_wait_row
LANGUAGE sql STABLE AS $$
    SELECT ROW('behind', format('It waits behind job %s, which %s.', to_json(left(r_ahead.transaction_id, 100)), CASE
        WHEN r_ahead.state = 'canceling' THEN 'is being canceled'
        WHEN r_ahead.state = 'running' THEN concat('has been running', ' since ' || queen._utc_seconds(r_ahead.started_at))
        WHEN r_ahead.run_at IS NOT NULL THEN 'has its next attempt at ' || queen._utc_seconds(r_ahead.run_at)
        ELSE 'waits for a free worker' END), r_ahead.run_at, r_ahead.reference)::queen.job_wait_row
$$;

-- Returns the limit or the delay of its queue that holds a job back, or NULL fields.
CREATE OR REPLACE FUNCTION queen._wait_at_limit(r_job queen.job_row_v2, r_queue queen.queues, r_cursor queen.log_consumers,
    p_group text, p_now timestamptz)
RETURNS queen.job_wait_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- r_group has the limits of the whole group, and r_each those for each of its partitions. A rate limit is a bucket of tokens, of which
    -- a job needs one. _limited_until checks the rate if it is given the tokens, and the concurrency if it is given the leases.
    r_group queen.group_controls := (SELECT x FROM queen._controls(r_queue.id, p_group) x);
    r_each queen.partition_controls := (SELECT x FROM queen.partition_controls x WHERE x.queue_id = r_queue.id AND x.consumer_group = p_group);
    v_tokens double precision := (
        SELECT queen._tokens_at(r_group, b, p_now) FROM queen.group_buckets b WHERE b.queue_id = r_queue.id AND b.consumer_group = p_group);
    v_token_at timestamptz := queen._limited_until(r_queue.id, r_job.partition_id, p_group, r_cursor.rate_tokens,
        r_cursor.rate_counted_at, p_leases => NULL);
    v_due_at timestamptz := (
        SELECT greatest(CASE WHEN r_queue.delayed_processing > 0 THEN s.created_at + make_interval(secs => r_queue.delayed_processing) END,
            queen._due_at(r_queue.window_buffer, 0, p.id, p.log_start, r_cursor.committed))
        FROM queen.log_partitions p, queen._segment_at(p.id, r_job."offset") s
        WHERE p.id = r_job.partition_id AND r_job."offset" > coalesce(r_cursor.committed, -1)
          AND greatest(r_queue.delayed_processing, r_queue.window_buffer) > 0);
BEGIN
    RETURN CASE
        WHEN v_due_at > p_now
            THEN queen._job_wait('delay', 'The delayedProcessing or windowBuffer of its queue holds it back until %s.', v_due_at)
        WHEN queen._limited_until(r_queue.id, r_job.partition_id, p_group, p_tokens => NULL, p_counted_at => NULL,
            p_leases => r_cursor.counted_leases) > p_now
            THEN queen._with_hung_jobs(queen._job_wait('limit', format(
                'It waits at the limit of %s running at once for its key (partitionConcurrency).', r_each.concurrency)),
                    r_queue, p_group, r_job.partition_id)
        WHEN v_token_at > p_now THEN queen._job_wait('limit', format(
            'It waits at the limit of %s in %s s for its key (partitionRate), which allows the next job at %%s.',
            r_each.rate_messages, r_each.rate_seconds), v_token_at)
        WHEN r_group.max_concurrency <= (SELECT count(*) FROM queen._slot_holders(r_queue.id, p_group) l WHERE l.expires_at > p_now)
            THEN queen._with_hung_jobs(queen._job_wait('limit', format(
                'It waits at the limit of %s running at once (maxConcurrency).', r_group.max_concurrency)), r_queue, p_group,
                    p_partition_id => NULL)
        WHEN v_tokens < 1 THEN queen._job_wait('limit', format(
            'It waits at the limit of %s in %s s (rateLimit), which allows the next job at %%s.', r_group.rate_messages,
                r_group.rate_seconds),
            p_now + make_interval(secs => (1 - v_tokens) * r_group.rate_seconds / r_group.rate_messages)) END;
END $$;
