-- What deliveries have to do with the journals of 3_jobs/journal.

-- Reports whether the entries of a kind are sent to a job, and are thus no calls of its function. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_sent(p_kind text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_kind COLLATE "C" IN ('signal', 'mailbox_value')
$$;

-- Reports whether a redrive continues a job. That of another group which reads a task only copies its message. The function is inlined.
CREATE OR REPLACE FUNCTION queen._continues_job(p_origin_partition_id uuid, p_group text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    -- The first two groups run the jobs of tasks, and the dead letters of timers have the third.
    SELECT CASE WHEN p_group IN ('__QUEUE_MODE__', 'tasks', '__timer__') THEN true ELSE NOT queen._is_of_task(p_origin_partition_id) END
$$;

-- Reports whether a partition belongs to a task.
CREATE OR REPLACE FUNCTION queen._is_of_task(p_partition_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT queen._task_group(o.queue_id) FROM queen._owner(p_partition_id) o) IS NOT NULL;
END $$;

-- Returns the key of the journal of a message: the place of the job's first message, before any redrive.
CREATE OR REPLACE FUNCTION queen._journal_of(p_partition_id uuid, p_offset bigint) RETURNS queen._journal_key
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_key queen._journal_key := ROW(p_partition_id, p_offset);
    r_earlier queen._journal_key;
BEGIN
    LOOP
        SELECT x.origin_partition_id, x.origin_offset INTO r_earlier FROM queen.log_redrives x
        WHERE x.partition_id = r_key.partition_id AND x."offset" = r_key."offset"
          AND queen._continues_job(x.origin_partition_id, x.consumer_group);
        EXIT WHEN (r_earlier."offset" >= 0) IS NOT TRUE; -- it is no redrive, or that of a timer's dead letter, which has the offset -1
        r_key := r_earlier;
    END LOOP;
    RETURN r_key;
END $$;

-- Returns the offsets of a slice whose jobs have recorded a step, wait or spawn or have a value in their mailbox, or NULL.
CREATE OR REPLACE FUNCTION queen._journaled_offsets(r_slice queen.slice_row) RETURNS bigint[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT array_agg(m.at)
        FROM (SELECT coalesce(r_slice.offsets[i], r_slice.first_offset + i - 1) FROM generate_subscripts(r_slice.payloads, 1) i) m (at)
        CROSS JOIN LATERAL queen._journal_of(r_slice.partition_id, m.at) journal
        WHERE (
            SELECT true FROM queen.job_journal e
            WHERE e.partition_id = journal.partition_id AND e."offset" = journal."offset" AND e.kind <> 'signal' LIMIT 1));
END $$;

/*
 * Gives a job that has ended a step or reached a new wait all of its attempts again.
 *
 * Locks:     the cursor or the open message, if the job has had an earlier attempt.
 */
CREATE OR REPLACE FUNCTION queen._reset_attempts(r_job queen._held_job) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF queen._is_open_lease(r_job.lease_id) THEN
        UPDATE queen.log_open_messages m
        SET attempts = 1, failures = 0, expiries = 0, last_error = NULL, last_error_at = NULL, last_stack = NULL, refused_at = NULL
        WHERE m.partition_id = r_job.partition_id AND m.consumer_group = r_job.consumer_group AND m."offset" = r_job."offset"
          AND (m.lease_id = r_job.lease_id COLLATE "C" AND (m.attempts > 1 OR m.expiries > 0 OR m.last_error IS NOT NULL)) IS TRUE;
    ELSE
        -- Only the first message of a batch can have failed before.
        UPDATE queen.log_consumers c
        SET attempt_count = 1, batch_retry_count = 0, expired_offset = NULL, expired_count = 0,
            isolated_to = nullif(c.isolated_to, r_job."offset"),
            last_error = NULL, last_error_at = NULL, last_stack = NULL, refused_offset = NULL, refused_to = NULL
        WHERE c.partition_id = r_job.partition_id AND c.consumer_group = r_job.consumer_group
          AND (c.worker_id = r_job.lease_id COLLATE "C" AND c.attempt_offset = r_job."offset"
               AND (c.attempt_count > 1 OR c.last_error IS NOT NULL)) IS TRUE;
    END IF;
END $$;
