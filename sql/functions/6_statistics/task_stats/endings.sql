-- These functions count the jobs that end without having run to a result. Retention reports those that it deletes with
-- _record_deleted_jobs. The statistics refresh counts the canceled and expired ones with the other functions, as follows.
--
-- A job that is canceled or has expired has ended, but it gets its outcome only when a pop passes it. Without a worker or
-- during a pause, that can be days later. The refresh therefore counts such jobs as soon as it finds them, and keeps their
-- number in task_endings, so that their outcomes do not count again.
--
-- task_endings has a row for each task and ending, which is canceled or expired:
--
--   passed         the jobs whose outcomes this refresh has seen
--   unpassed       the jobs without an outcome that the previous count found
--   counted_early  the jobs that are already in task_history, and whose outcomes must therefore not be added

/*
 * Records the jobs of a task that retention is about to delete although they are waiting. A leased one can still complete.
 *
 * Such a job never gets an outcome, so their number is recorded as an event of the task, which the next refresh adds to task_history.
 *
 * r_cuts has an element for each of p_partition_ids: retention deletes from its first_offset to before its boundary, and unread counts
 * the messages in that range that some group has not finished.
 *
 * Bounds:    the open messages, cancellations, dead letters and outcomes of each cut that has unread messages.
 */
CREATE OR REPLACE FUNCTION queen._record_deleted_jobs(
    p_queue_id uuid, p_partition_ids uuid[], r_cuts queen.retention_cut_row[]
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := queen._task_group(p_queue_id); -- NULL if the queue is no task
BEGIN
    -- unnest expands each cut into its fields, so x has the partition's id and then first_offset, boundary, unread and the others.
    -- If the queue is no task, the test of v_group leaves no rows, and _states is never called.
    PERFORM queen._record_task_event(p_queue_id, 'deleted', sum(queen._count_offsets(s.offsets))::bigint)
    FROM (SELECT * FROM unnest(p_partition_ids, r_cuts) x (id) WHERE x.unread > 0 AND v_group IS NOT NULL OFFSET 0) u,
        queen._states(u.id, v_group, u.first_offset, u.boundary - 1, clock_timestamp()) s
    WHERE s.state IN ('pending', 'retrying');
END $$;

-- Returns the outcomes with one of the given states that belong to the group of a task, by partition. times has the time of each
-- outcome, and delay is the queue's delayedProcessing. The function is inlined.
CREATE OR REPLACE FUNCTION queen._task_outcomes(r_rows queen.ended_attempts[], p_states text[])
RETURNS TABLE (
    queue_id uuid, tenant_id uuid, ordered boolean, delay interval, partition_id uuid, outcomes queen._job_outcome[], times timestamptz[]
)
LANGUAGE sql STABLE AS $$
    SELECT t.*, g.partition_id, g.outcomes, g.times
    FROM (
        SELECT o.partition_id, o.consumer_group, array_agg(o) AS outcomes, array_agg(r.ended_at) AS times
        FROM unnest(r_rows) r, unnest(r.outcomes) o
        -- All outcomes in a row of ended_attempts have the same state (see _record_outcomes), so only the first is tested.
        WHERE r.outcomes[1].state = ANY (p_states)
        GROUP BY o.partition_id, o.consumer_group
    ) g
    -- The partition's queue. There is no row, which drops the outcomes, unless it is a task and they are of its workers' group.
    CROSS JOIN LATERAL (
        SELECT q.id, q.tenant_id, q.ordered, make_interval(secs => greatest(q.delayed_processing, 0)) FROM queen.queues q
        WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = g.partition_id)
          AND g.consumer_group = CASE WHEN q.kind = 'task' THEN queen._definition_group((
            SELECT d.definition FROM queen.queue_definitions d WHERE d.tenant_id = q.tenant_id AND d.queue = q.name AND d.queue_id = q.id)) END
        OFFSET 0
    ) t
$$;

/*
 * Adds the jobs that pops, cancellations and seeks have passed to task_endings. One that a seek has skipped is canceled, as
 * in its status.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh.
 * Bounds:    the cancellations and expiries of the jobs, and their segments up to the partition's last gap.
 */
CREATE OR REPLACE FUNCTION queen._add_passed_jobs(r_rows queen.ended_attempts[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.task_endings AS e (queue_id, ending, passed)
    SELECT batch.queue_id, endings.ending, sum(endings.jobs)
    FROM queen._task_outcomes(r_rows, '{canceled,skipped}') batch
    CROSS JOIN LATERAL (SELECT x AS part FROM queen.log_partitions x WHERE x.id = batch.partition_id OFFSET 0) parent
    CROSS JOIN LATERAL (
        SELECT (u.outcome).*, u.ended_at FROM (SELECT unnest(batch.outcomes) AS outcome, unnest(batch.times) AS ended_at) u
    ) outcome
    CROSS JOIN LATERAL (
        -- An outcome covers a run of offsets, and does not tell expired jobs from canceled ones. A job has expired if its time had
        -- come, it had no attempt, and nobody canceled it. attempts describes only the first job of the run. A later one counts as not
        -- attempted, because a pop leases a job with an expiry only as the first of a batch, except with conflation (see _started).
        SELECT count(*) AS jobs FROM queen.log_cancellations k
        WHERE k.partition_id = batch.partition_id AND k."offset" BETWEEN outcome.first_offset AND outcome.last_offset
          AND k.expires_at <= outcome.ended_at
          AND (outcome.attempts = 0 OR k."offset" > outcome.first_offset)
          AND NOT queen._is_canceled(batch.partition_id, outcome.consumer_group, k."offset")) expired
    CROSS JOIN LATERAL (VALUES
        ('expired', expired.jobs),
        -- The rest of the run, without the offsets that retention had already deleted.
        ('canceled', outcome.last_offset - outcome.first_offset + 1 - expired.jobs - CASE
            WHEN (parent.part).last_gap IS NULL THEN 0
            ELSE queen._count_offsets(queen._gaps(parent.part, outcome.first_offset, outcome.last_offset)) END)
    ) endings (ending, jobs)
    WHERE endings.jobs > 0
    GROUP BY 1, 2
    ON CONFLICT ON CONSTRAINT task_endings_pkey DO UPDATE SET passed = e.passed + excluded.passed;
END $$;

/*
 * Adds the canceled and expired jobs that task_history lacks. Call it after the tasks have been counted.
 *
 * Jobs that were counted early can disappear without an outcome, as when their group is deleted. Those that the previous
 * count no longer found have had their outcomes by now, if they ever do, so they stop offsetting later ones.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh.
 * Bounds:    one row for each task.
 */
CREATE OR REPLACE FUNCTION queen._count_endings(p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_new queen.ended_attempts[];
BEGIN
    -- The ended jobs without an outcome, in the tasks that this refresh has counted exactly.
    WITH found AS MATERIALIZED (
        SELECT c.queue_id, n.ending, n.unpassed
        FROM queen.task_counts c, LATERAL (VALUES ('canceled', c.unpassed_canceled), ('expired', c.unpassed_expired)) n (ending, unpassed)
        WHERE NOT c.approximate AND (n.unpassed > 0 OR c.queue_id IN (SELECT e.queue_id FROM queen.task_endings e))
          AND (SELECT s.counted_at FROM queen.stats s WHERE s.queue_id = c.queue_id) = p_at
    ), settled AS MATERIALIZED (
        -- early are the jobs that were counted before and still lack an outcome. jobs are the new ones: the outcomes beyond those
        -- counted early, and the jobs found beyond early. If 10 were counted early, 4 have been passed and 9 are found, early is 6
        -- and jobs is 0 + 3.
        -- Either side of the join can be missing, and least and greatest ignore its NULLs. Without e, nothing was counted before: early
        -- is 0, and all jobs found are new. Without f, the task has no exact count in this refresh, and only its outcomes can add jobs.
        SELECT queue_id, ending, coalesce(f.unpassed, e.unpassed) AS unpassed, greatest(r.early, f.unpassed) AS counted_early,
            greatest(e.passed - e.counted_early, 0) + greatest(f.unpassed - r.early, 0) AS jobs
        FROM queen.task_endings e FULL JOIN found f USING (queue_id, ending)
        CROSS JOIN LATERAL (SELECT least(greatest(e.counted_early - e.passed, 0), e.unpassed)) r (early)
    ), kept AS MATERIALIZED (
        -- A row is needed only while its task exists and has jobs that were counted early.
        SELECT * FROM settled s WHERE s.counted_early > 0 AND (SELECT true FROM queen.task_counts c WHERE c.queue_id = s.queue_id)
    ), stored AS (
        INSERT INTO queen.task_endings AS e (queue_id, ending, unpassed, counted_early)
        SELECT k.queue_id, k.ending, k.unpassed, k.counted_early FROM kept k
        ON CONFLICT ON CONSTRAINT task_endings_pkey
        DO UPDATE SET passed = 0, unpassed = excluded.unpassed, counted_early = excluded.counted_early
        WHERE (e.passed, e.unpassed, e.counted_early) <> (0, excluded.unpassed, excluded.counted_early)
    ), removed AS (
        DELETE FROM queen.task_endings e WHERE (e.queue_id, e.ending) NOT IN (SELECT k.queue_id, k.ending FROM kept k)
    )
    SELECT array_agg(jsonb_populate_record(NULL::queen.ended_attempts,
        jsonb_build_object('ended_at', p_at, 'queue_id', s.queue_id, 'event', s.ending, 'jobs', s.jobs)))
    INTO r_new FROM settled s WHERE s.jobs > 0;
    IF r_new IS NOT NULL THEN
        PERFORM queen._add_task_history(r_new, p_at);
    END IF;
END $$;
