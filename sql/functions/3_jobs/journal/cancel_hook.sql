/*
 * A canceled job ends last, after its handler, its children and its hook. The hook is a job of the task whose name is that of the
 * canceled job's task followed by .on_cancel. A check with the name on_cancel takes the job through these phases:
 *
 * 1. It waits for the lease to end. It then closes the journal, by adding an entry of the kind hook, so that no step can be recorded.
 * 2. In a later transaction, it waits for the steps that had passed that test and have not committed; see _leased_job.
 * 3. It cancels the children, and waits for them.
 * 4. It enqueues the hook's job, stores that job's reference in the entry, and waits for it.
 * 5. It ends the deferral; see 2_log/progress/deferred_cancel.sql.
 *
 * If the hook's queue exists but the definition in force lacks the hook, only some workers have it, or none. The hook's job is then
 * enqueued in the same way, but the canceled job does not wait for it. The check goes on watching that job, so that retention keeps
 * its journal.
 */

/*
 * Requests the check on_cancel for offsets that the caller cancels at p_at, and returns those whose cancellation it has
 * deferred. p_group is empty for all groups. It must run before the trigger of the caller's own rows, which SET CONSTRAINTS
 * can make immediate.
 *
 * Locks:     the cancellations.
 * Bounds:    the open messages, redrives and entries of journals in the range, and 1,000 ancestors of each child.
 */
CREATE OR REPLACE FUNCTION queen._request_cancel_hooks(p_queue_id uuid, p_partition_id uuid, p_group text, p_offsets int8multirange,
    p_at timestamptz) RETURNS int8multirange
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = p_queue_id);
    v_has_hook boolean := queen._has_hook(r_queue, '.on_cancel');
    v_awaits_hook boolean;
    v_group text;
    v_deferred int8multirange;
BEGIN
    -- Only a job with the hook, or a child, whose ancestors may have it, can need the check. For any other, v_group stays NULL.
    IF v_has_hook OR EXISTS (SELECT FROM queen._watchers(p_partition_id, lower(p_offsets), upper(p_offsets) - 1) w WHERE w.item > 0) THEN
        v_group := queen._task_group(p_queue_id);
    END IF;
    -- With one run for each key, a job has no steps, and a newer one can replace it. Such a task has another group than
    -- __QUEUE_MODE__. A cancellation for a group that only reads the task needs no check either.
    IF (v_group = '__QUEUE_MODE__' AND p_group IN ('', v_group)) IS NOT TRUE THEN
        RETURN '{}';
    END IF;
    v_awaits_hook := v_has_hook AND queen._awaits_cancel_hook(p_queue_id);
    -- A job that has been delivered is deferred for its own hook, or for that of an ancestor if it is leased or has children.
    WITH jobs AS MATERIALIZED (
        SELECT journal.*, delivered.at, v_awaits_hook OR CASE
            -- It is leased, or has children.
            WHEN delivered.at <= (queen._job_delivery(p_partition_id, v_group, delivered.at)).batch_end OR queen._has_spawns(journal)
            THEN queen._is_under_hook(p_partition_id, delivered.at) ELSE false END AS is_deferred
        FROM queen._each_offset(queen._ever_delivered(p_partition_id, v_group, p_offsets)) delivered
        CROSS JOIN LATERAL queen._journal_of(p_partition_id, delivered.at) journal
        -- Leave out a job that another transaction has canceled first, which shows in the time.
        WHERE (
            SELECT bool_and(x.canceled_at = p_at) FROM queen.log_cancellations x
            WHERE x.partition_id = p_partition_id AND x."offset" = delivered.at AND x.consumer_group IN ('', v_group)) IS NOT FALSE
    ), deferred AS (
        INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, canceled_at, mode)
        SELECT p_partition_id, j.at, p_queue_id, v_group, p_at, 'deferred' FROM jobs j WHERE j.is_deferred
        ON CONFLICT ON CONSTRAINT log_cancellations_pkey DO UPDATE SET mode = excluded.mode
    ), requested AS (
        INSERT INTO queen.job_checks (partition_id, "offset", name, watched_id, watched_offset)
        SELECT j.partition_id, j."offset", 'on_cancel', p_partition_id, j.at FROM jobs j WHERE j.is_deferred OR v_has_hook
    )
    SELECT coalesce(range_agg(queen._just(j.at)), '{}') INTO v_deferred FROM jobs j WHERE j.is_deferred;
    RETURN v_deferred;
END $$;

/*
 * Reports whether the definition of a job's task, or of an ancestor's, has the hook.
 *
 * Bounds:    1,000 ancestors.
 */
CREATE OR REPLACE FUNCTION queen._is_under_hook(p_partition_id uuid, p_offset bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        WITH RECURSIVE above (partition_id, at) AS (
            SELECT p_partition_id, p_offset
            UNION
            -- The request that watches a child has the key of its parent's journal, which leads to the parent's messages.
            SELECT m.partition_id, m.at FROM above a
            CROSS JOIN LATERAL (
                SELECT k.partition_id, k."offset" FROM queen.job_checks k
                WHERE k.watched_id = a.partition_id AND k.watched_offset = a.at AND (k.item > 0) IS TRUE LIMIT 100) parent
            CROSS JOIN LATERAL queen._journal_messages(parent.partition_id, parent."offset") m
        )
        SELECT FROM (SELECT * FROM above LIMIT 1000) a
        WHERE queen._awaits_cancel_hook((SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = a.partition_id)));
END $$;

-- Requests the check of a job's cancellation for now, if the job has one.
CREATE OR REPLACE FUNCTION queen._repeat_cancel_check(p_partition_id uuid, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.job_checks (partition_id, "offset", name)
    SELECT k.partition_id, k."offset", k.name FROM queen.job_checks k
    WHERE k.partition_id = p_partition_id AND k."offset" = p_offset AND k.name = 'on_cancel' AND k.item = 0 LIMIT 1;
END $$;

-- Returns the entry that has closed a journal, or NULL fields. Its position 0 keeps it out of all lists.
CREATE OR REPLACE FUNCTION queen._hook_entry(p_partition_id uuid, p_offset bigint) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT e FROM queen._entry(p_partition_id, p_offset, 'hook', 'on_cancel', 0) e);
END $$;

-- Reports whether another transaction may add to a journal. _is_locked would miss one while a patch waits for the lock.
-- Such a transaction has _journal_lock in shared mode. This takes the lock exclusively, and if that succeeds releases it at once.
CREATE OR REPLACE FUNCTION queen._is_journal_in_use(p_partition_id uuid, p_offset bigint) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT CASE WHEN pg_try_advisory_lock(queen._journal_lock(p_partition_id, p_offset))
        THEN NOT pg_advisory_unlock(queen._journal_lock(p_partition_id, p_offset)) ELSE true END
$$;

-- Closes a journal by adding the entry that _hook_entry returns, unless that exists. Above READ COMMITTED, it raises 40001
-- if the snapshot lacks an existing one.
CREATE OR REPLACE FUNCTION queen._close_journal(p_partition_id uuid, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._add_unlisted_entry(p_partition_id, p_offset, 'hook', 'on_cancel');
END $$;

/*
 * Runs the next phase of a cancellation, and returns the next request, or NULL fields.
 *
 * The state of the hook's entry tells the phase: NULL while the journal is open, started once it is closed, and completed once the hook's
 * job is enqueued. Its value is then that job's reference.
 *
 * Locks:     depending on the phase, the cursor and open message of the job, of its children or of its hook's job; then the
 *            cancellation.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._check_cancellation(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_status queen.job_row_v2 := queen._latest_status(r_check.partition_id, r_check."offset");
    r_hook_entry queen.job_journal := queen._hook_entry(r_check.partition_id, r_check."offset");
    v_soon timestamptz := least(r_check.due_at, clock_timestamp() + interval '1 second'); -- for a wait whose end requests no check
BEGIN
    r_check.watched_id := r_status.partition_id;
    r_check.watched_offset := r_status."offset";
    r_check.deadlocked_queue_id := NULL;
    IF (r_status.state IN ('canceling', 'canceled')) IS NOT TRUE THEN -- it has completed, or has been redriven or deleted
        -- The children of a deleted job are still canceled.
        INSERT INTO queen.job_checks (partition_id, "offset", cancels)
        SELECT r_check.partition_id, r_check."offset", true
        WHERE coalesce(r_status.state, 'unknown') = 'unknown' AND queen._has_spawns(ROW(r_check.partition_id, r_check."offset"));
        PERFORM queen._end_deferral(r_check);
        RETURN NULL;
    ELSIF queen._is_forced(r_check.partition_id, r_check."offset") THEN
        PERFORM queen._force_descendants(r_check, r_hook_entry.value::json #>> '{}'), queen._end_deferral(r_check);
        RETURN NULL;
    ELSIF r_hook_entry.state = 'completed' THEN -- the hook's job has been enqueued
        RETURN queen._follow_hook(r_check, r_status, r_hook_entry);
    ELSIF r_hook_entry.state IS NULL THEN -- phase 1
        r_check.due_at := CASE WHEN queen._close_canceled_job(r_check, r_status) THEN clock_timestamp() ELSE v_soon END;
    ELSIF queen._is_journal_in_use(r_check.partition_id, r_check."offset") THEN -- phase 2
        r_check.due_at := v_soon;
    ELSIF queen._cancel_children(r_check.partition_id, r_check."offset") THEN -- phase 3
        r_check.due_at := clock_timestamp(); -- more may be left to cancel
    ELSIF queen._count_awaited_children(r_check.partition_id, r_check."offset") > 0 THEN
        r_check.due_at := clock_timestamp() + interval '1 minute'; -- _check_job requests it earlier
    ELSE -- phases 4 and 5
        RETURN queen._follow_hook(r_check, r_status, r_hook_entry);
    END IF;
    RETURN r_check;
END $$;

/*
 * Closes the journal of a canceled job unless the job has a live lease, and reports whether the next check can follow at once.
 *
 * Locks:     the cursor and the open message, so that no ack or renewal of the lease is still to commit.
 */
CREATE OR REPLACE FUNCTION queen._close_canceled_job(r_check queen.job_checks, r_status queen.job_row_v2) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF queen._has_live_lease(r_status) THEN
        RETURN false;
    END IF;
    PERFORM queen._lock_delivery(r_status.partition_id, r_status.consumer_group, r_status."offset");
    r_status := queen._latest_status(r_check.partition_id, r_check."offset");
    IF r_status.state IN ('canceling', 'canceled') AND NOT queen._has_live_lease(r_status) THEN
        PERFORM queen._settle_canceled(r_status.partition_id, r_status.consumer_group, r_status."offset"),
            queen._close_journal(r_check.partition_id, r_check."offset");
    END IF;
    RETURN true;
END $$;

-- Reports whether a job has a lease that has not expired. Without a lease, batch_end is NULL, and IS TRUE makes the result false.
CREATE OR REPLACE FUNCTION queen._has_live_lease(r_status queen.job_row_v2) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_delivery queen.log_consumers := queen._job_delivery(r_status.partition_id, r_status.consumer_group, r_status."offset");
BEGIN
    RETURN (r_status."offset" BETWEEN r_delivery.committed + 1 AND r_delivery.batch_end
        AND r_delivery.lease_expires_at > clock_timestamp()) IS TRUE;
END $$;

/*
 * Enqueues the job of the hook if that has not happened, and returns the request that waits for it, or NULL fields.
 *
 * Locks:     the hook's entry; if the cancellation ends, the job's cursor and open message, and the cancellation.
 */
CREATE OR REPLACE FUNCTION queen._follow_hook(r_check queen.job_checks, r_status queen.job_row_v2, r_hook_entry queen.job_journal)
RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen.queues := (
        SELECT q FROM queen.queues q WHERE q.id = (SELECT o.queue_id FROM queen._owner(r_status.partition_id) o));
    v_reference text := r_hook_entry.value::json #>> '{}';
    r_hook queen.job_row_v2;
BEGIN
    -- If the task has no hook, the fields of r_hook stay NULL, and the cancellation ends below.
    IF queen._has_hook(r_queue, '.on_cancel') THEN
        v_reference := coalesce(v_reference, queen._enqueue_cancel_hook(r_check, r_status, r_queue));
        r_hook := queen._job_status(r_queue.tenant_id, v_reference, p_group => NULL);
    END IF;
    -- The child of a canceled hook could still undo the work of the next job.
    IF r_hook.state = 'canceled' AND (
        SELECT queen._count_awaited_children(h.partition_id, h."offset") > 0 FROM queen._journal_of(r_hook.partition_id, r_hook."offset") h) THEN
        r_hook.state := 'canceling';
    END IF;
    -- The cancellation ends if the hook's job has ended for good or there is none, and also if it need not wait for that job.
    -- _is_holding is true for the unfinished states, and a dead letter that still exists can be redriven.
    IF (queen._is_holding(r_hook.state) OR (r_hook.dead_letter_id IS NOT NULL AND r_hook.state = 'dead_letter')) IS NOT TRUE THEN
        PERFORM queen._end_deferral(r_check);
        RETURN NULL;
    ELSIF r_status.state = 'canceled' OR NOT queen._awaits_cancel_hook(r_queue.id) THEN
        PERFORM queen._end_deferral(r_check);
        -- Only retention waits, perhaps for a hook that no worker will ever run.
        r_check.due_at := r_check.due_at + interval '1 minute';
        RETURN r_check;
    END IF;
    -- No watcher is alerted if a canceled hook's lease or children end, its dead letter or queue is deleted, or the definition changes.
    -- So look again in a minute, or after the usual delay if that is shorter and the hook's job is canceling.
    r_check.due_at := least(CASE WHEN r_hook.state = 'canceling' THEN r_check.due_at END, clock_timestamp() + interval '1 minute');
    r_check.deadlocked_queue_id := CASE WHEN r_hook.state = 'dead_letter' THEN r_queue.id END;
    -- Retention keeps a job that its group has not passed, so the request is free to watch the hook's job.
    IF r_status."offset" > (queen._job_delivery(r_status.partition_id, r_status.consumer_group, r_status."offset")).committed THEN
        SELECT w.partition_id, w."offset" INTO r_check.watched_id, r_check.watched_offset
        FROM queen._watched_place(r_queue.tenant_id, r_hook) w;
    END IF;
    RETURN r_check;
END $$;

-- Enqueues the job of the hook, and returns its reference. The journal gets that, so that a further request enqueues nothing.
CREATE OR REPLACE FUNCTION queen._enqueue_cancel_hook(
    r_check queen.job_checks, r_status queen.job_row_v2, r_queue queen.queues
) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_reference text;
BEGIN
    -- The hook's job gets the reference, payload and headers of the canceled job.
    SELECT queen._enqueue_hook(r_queue, '.on_cancel', gen_random_uuid(),
        queen._encode_reference(r_queue.name, queen._partition_name(r_status.partition_id),
            queen._id_at(r_status.partition_id, 0, r_status."offset"), r_status."offset", p_deliver_at => NULL),
        s.payloads[f.i], s.headers[f.i], '{}')
    INTO STRICT v_reference
    FROM queen._segment_at(r_status.partition_id, r_status."offset") s, queen._frame_position(s, r_status."offset") f (i);
    UPDATE queen.job_journal e SET state = 'completed', value = to_json(v_reference)
    WHERE e.partition_id = r_check.partition_id AND e."offset" = r_check."offset"
      AND e.kind = 'hook' AND e.name = r_check.name AND e.number = 0;
    -- Through this request, _ancestors leads from the hook's job to the canceled one.
    INSERT INTO queen.job_checks (partition_id, "offset", watched_id, watched_offset)
    SELECT r_check.partition_id, r_check."offset", r_status.partition_id, r_status."offset" WHERE r_status.state = 'canceling';
    RETURN v_reference;
END $$;

/*
 * Makes the deferred cancellation of a check's job final, and finishes the message of that or a forced one.
 *
 * Locks:     the cursor, the open message, and then the cancellation.
 */
CREATE OR REPLACE FUNCTION queen._end_deferral(r_check queen.job_checks) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cancellation queen.log_cancellations;
BEGIN
    -- A loop, because the job can have failed and been redriven before its cancellation committed.
    FOR r_cancellation IN
        SELECT x.* FROM queen._journal_messages(r_check.partition_id, r_check."offset") m CROSS JOIN LATERAL (
            SELECT * FROM queen.log_cancellations y WHERE y.partition_id = m.partition_id AND y."offset" = m.at OFFSET 0) x
        WHERE x.mode <> 'final'
    LOOP
        PERFORM queen._lock_delivery(r_cancellation.partition_id, r_cancellation.consumer_group, r_cancellation."offset");
        UPDATE queen.log_cancellations x SET mode = 'final'
        WHERE x.partition_id = r_cancellation.partition_id AND x."offset" = r_cancellation."offset"
          AND x.consumer_group = r_cancellation.consumer_group AND x.mode = 'deferred';
        PERFORM queen._settle_canceled(r_cancellation.partition_id, r_cancellation.consumer_group, r_cancellation."offset"),
            queen._record_task_event(r_cancellation.queue_id, 'changed'),
            queen._alert_watchers(r_cancellation.partition_id, r_cancellation."offset", r_cancellation."offset");
    END LOOP;
END $$;

-- Says what the cancellation of a job waits for.
CREATE OR REPLACE FUNCTION queen._explain_canceling(p_tenant_id uuid, r_status queen.job_row_v2) RETURNS queen.job_wait_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_journal queen._journal_key := queen._journal_of(r_status.partition_id, r_status."offset");
    v_children bigint := queen._count_awaited_children(r_journal.partition_id, r_journal."offset");
    v_hook text := (queen._hook_entry(r_journal.partition_id, r_journal."offset")).value::json #>> '{}';
    r_reason queen.job_wait_row;
BEGIN
    IF queen._has_live_lease(r_status) THEN
        RETURN queen._job_wait('running',
            CASE WHEN queen._is_deferred(r_status.partition_id, r_status.consumer_group, r_status."offset")
            THEN 'Its cancellation waits for what is running to end by itself.'
            ELSE 'Its cancellation waits for its handler to stop.' END);
    ELSIF NOT queen._is_canceled(r_status.partition_id, r_status.consumer_group, r_status."offset") THEN
        RETURN queen._job_wait('hook', 'It has expired. Its hook on_cancel is enqueued when a worker asks for jobs, or when you cancel it.');
    ELSIF v_hook IS NOT NULL THEN
        r_reason := queen._job_wait('hook', CASE (queen._job_status(p_tenant_id, v_hook, p_group => NULL)).state
            WHEN 'dead_letter' THEN 'Its cancellation is stuck, because the job of its hook on_cancel is a dead letter. '
                'Redrive, cancel or delete that job.'
            ELSE 'Its cancellation waits for the job of its hook on_cancel.' END);
        r_reason.blocked_by := v_hook;
        RETURN r_reason;
    ELSIF v_children > 0 THEN
        RETURN queen._job_wait('children', format('Its cancellation waits for %s of its children to end.', v_children));
    END IF;
    RETURN queen._job_wait('running', 'Its cancellation waits for maintenance, or for the open transaction of a step.');
END $$;
