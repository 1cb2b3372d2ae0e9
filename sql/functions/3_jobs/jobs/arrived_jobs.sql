-- What the status, a cancellation and a signal do for a job that is still an arrival; see 2_log/arrivals. A cancellation or a
-- signal only marks its row, so that its transaction holds nothing that another job needs.

-- Returns the arrival that a reference names, or NULL fields.
CREATE OR REPLACE FUNCTION queen._find_arrival(p_tenant_id uuid, r_ref queen._reference) RETURNS queen.arrivals
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_arrival queen.arrivals;
BEGIN
    SELECT a.* INTO r_arrival FROM queen._named_queue(p_tenant_id, r_ref.queue) q, queen._arrival_with_id(q.id, r_ref.transaction_id) a
    WHERE coalesce(a.key, 'Default') = r_ref.partition AND (r_ref.stored_from <> date_trunc('milliseconds', a.enqueued_at)) IS NOT TRUE;
    RETURN r_arrival;
END $$;

-- Returns the reference of an arrival, which has the time of its enqueue. The function is inlined.
CREATE OR REPLACE FUNCTION queen._arrival_reference(p_queue text, r_arrival queen.arrivals) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT queen._encode_reference(p_queue, r_arrival.key, r_arrival.id::text, p_offset => NULL, p_deliver_at => r_arrival.enqueued_at)
$$;

-- Returns the partition that the status of an arrival shows. Like that of a stored job, its name has the priority.
CREATE OR REPLACE FUNCTION queen._arrival_partition(r_arrival queen.arrivals) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    -- priority_base is 0 for normal priority, which gives Default. Another priority gets the name of its last pooled partition.
    SELECT coalesce(r_arrival.key, queen._spread_name(nullif(r_arrival.priority_base, 0) + queen._last_pooled()), 'Default')
$$;

-- Returns the _job_hash of an arrival's reference.
CREATE OR REPLACE FUNCTION queen._arrival_hash(r_queue queen.queues, r_arrival queen.arrivals) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT queen._job_hash(r_queue.tenant_id, r_queue.name, coalesce(r_arrival.key, 'Default'), r_arrival.id::text)
$$;

-- Returns the status of an arrival in each group that reads its queue, or only in p_group, as _message_jobs does for a message.
CREATE OR REPLACE FUNCTION queen._arrival_jobs(r_arrival queen.arrivals, p_queue text, p_group text) RETURNS SETOF queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_groups text[] := ARRAY(
        SELECT g.consumer_group FROM queen._read_positions(p_partition_id => NULL, p_queue_id => r_arrival.queue_id) g WHERE p_group IS NULL);
    r_job queen.job_row_v2;
BEGIN
    r_job.queue := p_queue;
    r_job.partition := queen._arrival_partition(r_arrival);
    r_job.attempts := 0;
    r_job.limited := false;
    FOREACH r_job.consumer_group IN ARRAY coalesce(nullif(v_groups, '{}'), ARRAY[p_group]) LOOP
        r_job.state := queen._arrival_state(r_arrival, r_job.consumer_group);
        r_job.finished_at := CASE WHEN r_job.state = 'canceled' THEN r_arrival.canceled_at END;
        RETURN NEXT r_job;
    END LOOP;
END $$;

/*
 * Cancels an arrival for a group, or for all if that is NULL. Returns false if it has been moved meanwhile.
 *
 * Locks:     its row; waits for a transaction that is moving it.
 * Raises:    QN404 for a group that does not read the queue; QN409 if Kafka consumers could be meant.
 */
CREATE OR REPLACE FUNCTION queen._cancel_arrival(r_arrival queen.arrivals, p_group text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF '' = ANY (r_arrival.canceled_for) THEN -- it is canceled for all groups already
        RETURN true;
    END IF;
    PERFORM queen._check_cancelable(r_arrival.queue_id, p_partition_id => NULL, p_group => p_group);
    UPDATE queen.arrivals a
    -- Add the group once. '' stands for all groups.
    SET canceled_for = array_append(array_remove(a.canceled_for, coalesce(p_group, '')), coalesce(p_group, '')),
        canceled_at = coalesce(a.canceled_at, clock_timestamp())
    WHERE (a.queue_id, a.position, a.id) = (r_arrival.queue_id, r_arrival.position, r_arrival.id);
    RETURN FOUND;
END $$;

/*
 * Records that an arrival gets a signal. Returns false if it has been moved meanwhile.
 *
 * Locks:     its row; waits for a transaction that is moving it.
 */
CREATE OR REPLACE FUNCTION queen._mark_signaled(r_arrival queen.arrivals) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- _signal_place computes this hash from the job's status.
    UPDATE queen.arrivals a SET signal_hash = (
        SELECT queen._job_hash(q.tenant_id, q.name, queen._arrival_partition(r_arrival), r_arrival.id::text)
        FROM queen.queues q WHERE q.id = r_arrival.queue_id)
    WHERE (a.queue_id, a.position, a.id) = (r_arrival.queue_id, r_arrival.position, r_arrival.id);
    RETURN FOUND;
END $$;

/*
 * Lets the cancellations, signals and references of arrivals follow them into the log.
 *
 * A reference finds its job by the id, and after the deduplication window among the segments that follow its time. If the job is
 * late, there may be too many of those, so its place is recorded like that of a timer's message.
 *
 * Locks:     the caller holds the partitions. _cancellation_lock in shared mode.
 */
CREATE OR REPLACE FUNCTION queen._follow_arrivals(r_queue queen.queues, p_moved queen._moved_arrival[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF p_moved IS NULL THEN
        RETURN;
    END IF;
    INSERT INTO queen.log_timer_outcomes (job_hash, deliver_at, state, partition_id, "offset")
    SELECT queen._arrival_hash(r_queue, m.arrival), date_trunc('milliseconds', (m.arrival).enqueued_at), 'fired', m.partition_id, m."offset"
    FROM unnest(p_moved) m WHERE m.is_late
    ON CONFLICT DO NOTHING;
    -- Move the signals that were stored under the arrival's hash to the journal of its message.
    PERFORM queen._follow_fired(array_agg((m.arrival).signal_hash), array_agg(m.partition_id), array_agg(m."offset"))
    FROM unnest(p_moved) m WHERE (m.arrival).signal_hash IS NOT NULL;
    INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, canceled_at)
    SELECT m.partition_id, m."offset", r_queue.id, unnest((m.arrival).canceled_for), (m.arrival).canceled_at FROM unnest(p_moved) m;
    IF FOUND THEN
        -- A pop that has already found no cancellation in the queue must look again; see cancel_locks.sql.
        PERFORM pg_advisory_xact_lock_shared(queen._cancellation_lock(r_queue.id));
        PERFORM nextval('queen.cancellation_count'), queen._record_task_event(r_queue.id, 'changed');
    END IF;
END $$;

-- Deletes the signals of arrivals whose queue has been deleted. Its row may be gone too, so the hashes cannot be computed again.
CREATE OR REPLACE FUNCTION queen._drop_arrival_signals(p_arrivals queen.arrivals[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._follow_ended_timer(a.signal_hash, r_letter => NULL) FROM unnest(p_arrivals) a WHERE a.signal_hash IS NOT NULL;
END $$;
