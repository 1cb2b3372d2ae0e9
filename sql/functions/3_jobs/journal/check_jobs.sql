-- The check of a job wakes it, passes its cancellation on to its children, and deletes their rows after the job's deletion.
-- README.md describes checks.

/*
 * Wakes a job whose wait is over. If the job is being canceled or has ended, it cancels or forgets some of its children
 * instead. Returns the next request, or NULL fields.
 *
 * Locks:     the job's cursor, SKIP LOCKED, and its open message; or else the rows and cursors of its children.
 * Isolation: READ COMMITTED. One statement reads the status and the lease, or a postponement between them would be missed.
 * Bounds:    the redrives of the job.
 */
CREATE OR REPLACE FUNCTION queen._check_job(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_message record;
    r_status queen.job_row_v2;
    v_must_repeat boolean := false;
    v_is_canceling boolean := false;
    v_is_deferred boolean := false;
BEGIN
    r_check.watched_id := NULL;
    r_check.watched_offset := NULL;
    r_check.deadlocked_queue_id := NULL;

    -- Wake and watch the job's unfinished message. A loop, because after a seek, a redriven job can have several.
    FOR r_message IN
        SELECT status, queen._job_delivery(status.partition_id, status.consumer_group, status."offset") AS delivery
        FROM queen._journal_messages(r_check.partition_id, r_check."offset") message
        CROSS JOIN LATERAL (
            SELECT g.name FROM queen._owner(message.partition_id) o, queen._task_group(o.queue_id) g (name)
            -- Skip the messages that have been redriven or deleted, because _message_jobs would follow all later redrives from each.
            WHERE g.name IS NULL OR (
                SELECT s.state FROM queen._states(message.partition_id, g.name, message.at, message.at, now()) s
            ) NOT IN ('redriven', 'unknown')
            OFFSET 0) task_group
        CROSS JOIN LATERAL queen._message_jobs(message.partition_id, message.at, p_id => NULL,
            p_group => task_group.name, p_now => clock_timestamp()) status
    LOOP
        r_status := r_message.status;
        r_check.cancels := r_check.cancels OR r_status.state = 'canceled';
        v_is_canceling := v_is_canceling OR r_status.state = 'canceling';
        v_is_deferred := v_is_deferred
            OR (r_status.state = 'canceling' AND queen._is_deferred(r_status.partition_id, r_status.consumer_group, r_status."offset"));
        CONTINUE WHEN r_status.state NOT IN ('pending', 'running', 'retrying', 'canceling');
        r_check.watched_id := r_status.partition_id;
        r_check.watched_offset := r_status."offset";
        v_must_repeat := NOT queen._wake_job(r_check, r_status, r_message.delivery) OR v_must_repeat;
    END LOOP;
    IF r_check.cancels OR v_is_canceling THEN
        PERFORM queen._repeat_cancel_check(r_check.partition_id, r_check."offset"); -- it may wait for a child that has just ended
    END IF;
    IF r_check.watched_id IS NULL THEN -- the job has ended
        RETURN queen._release_children(r_check);
    END IF;

    -- Decide when to check the unfinished job again.
    r_check.cancels := false; -- if it had been canceled, a seek has made it run again
    IF v_is_deferred THEN
        r_check.due_at := now() + interval '1 hour'; -- _check_cancellation cancels the children when the handler has ended
    ELSIF v_is_canceling THEN
        IF queen._cancel_children(r_check.partition_id, r_check."offset") THEN
            r_check.due_at := clock_timestamp(); -- more may be left to cancel
        END IF;
    ELSIF v_must_repeat THEN
        NULL; -- after the delay that _run_check has set
    ELSIF NOT queen._has_spawns(ROW(r_check.partition_id, r_check."offset")) THEN
        r_check.due_at := NULL; -- only a parent needs to be watched
    ELSIF queen._is_deadlocked(r_check) THEN
        r_check.deadlocked_queue_id := (SELECT o.queue_id FROM queen._owner(r_check.watched_id) o);
        r_check.due_at := now() + interval '1 minute';
    ELSE
        r_check.due_at := now() + interval '1 hour';
    END IF;
    RETURN r_check;
END $$;

/*
 * Ends the postponement of a job if its wait is over. r_delivery is its _job_delivery. Returns false if the check must be repeated.
 *
 * Locks:     the cursor, SKIP LOCKED, then as _end_backoff.
 */
CREATE OR REPLACE FUNCTION queen._wake_job(
    r_check queen.job_checks, r_status queen.job_row_v2, r_delivery queen.log_consumers
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_status."offset" <= r_delivery.batch_end THEN
        -- The job is leased, so its postponement may be on the way. Its status would not tell, inside an ordered batch.
        RETURN false;
    -- Wake a postponed job that has a wait which is over. A sleep needs no waking, because its postponement ends with it.
    ELSIF queen._is_postponed(r_status.run_at, r_delivery.lease_acquired_at, r_delivery.last_error_at, clock_timestamp())
        AND EXISTS (
        SELECT FROM queen.job_journal w
        WHERE w.partition_id = r_check.partition_id AND w."offset" = r_check."offset" AND w.state = 'waiting' AND w.kind <> 'sleep'
          AND (queen._current_wait(w)).state = 'completed') THEN
        PERFORM FROM queen.log_consumers x
        WHERE x.partition_id = r_status.partition_id AND x.consumer_group = r_status.consumer_group FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN
            RETURN false; -- another transaction has the cursor
        END IF;
        PERFORM queen._end_backoff(r_status.partition_id, r_status.consumer_group, r_status."offset", r_status.run_at),
            queen._record_task_event(o.queue_id, 'changed')
        FROM queen._owner(r_status.partition_id) o;
    END IF;
    RETURN true;
END $$;

/*
 * The part of _check_job for a job that has ended. It cancels some children if the job was canceled. Once the job's journal
 * has been deleted, it deletes some of their rows. Returns the next request, or NULL fields.
 *
 * Locks:     the cursors and rows of the children that it cancels, or the rows that it deletes.
 * Bounds:    1,000 children.
 */
CREATE OR REPLACE FUNCTION queen._release_children(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    r_check.due_at := clock_timestamp();
    IF (CASE WHEN r_check.cancels THEN queen._cancel_children(r_check.partition_id, r_check."offset") END) THEN
        RETURN r_check; -- more may be left to cancel
    END IF;
    -- If the job has been deleted, delete its journal again, because a signal may have committed after that.
    PERFORM queen._forget_references_to(ARRAY[r_check.partition_id], ARRAY[r_check."offset"]);
    IF EXISTS (SELECT FROM queen.job_journal e WHERE e.partition_id = r_check.partition_id AND e."offset" = r_check."offset"
        AND e.kind IN ('spawn', 'rewind')) THEN
        RETURN NULL; -- the journal still exists, and keeps its children
    ELSIF EXISTS (
        SELECT FROM queen.job_checks x
        WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset" AND x.item > 0 AND x.cancels) THEN
        r_check.due_at := r_check.due_at + interval '1 second'; -- those requests need the children's references
        RETURN r_check;
    END IF;
    RETURN CASE WHEN NOT queen._forget_children(r_check.partition_id, r_check."offset") THEN r_check END;
END $$;

/*
 * Deletes rows of the spawns of a deleted job, and reports whether none is left.
 *
 * Locks:     those rows; their checks SKIP LOCKED.
 * Bounds:    1,000 children.
 */
CREATE OR REPLACE FUNCTION queen._forget_children(p_partition_id uuid, p_offset bigint) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_deleted integer;
BEGIN
    WITH children AS (
        DELETE FROM queen.job_children c WHERE c.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.job_children x WHERE x.partition_id = p_partition_id AND x."offset" = p_offset LIMIT 1000))
        RETURNING c.name, c.item, c.key, c.state
    ), keys AS (
        DELETE FROM queen.job_child_keys x WHERE x.key = ANY (ARRAY(SELECT c.key FROM children c))
    ), unwatched AS (
        DELETE FROM queen.job_checks d WHERE d.ctid = ANY (ARRAY(
            SELECT w.ctid FROM children c CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.job_checks x
                WHERE x.partition_id = p_partition_id AND x."offset" = p_offset AND x.name = c.name AND x.item = c.item
                FOR UPDATE SKIP LOCKED) w
            WHERE c.state <> 'completed')) -- a completed child has no request left
    )
    SELECT count(*) INTO v_deleted FROM children;
    IF v_deleted = 1000 THEN
        RETURN false;
    END IF;
    DELETE FROM queen.job_spawns s WHERE s.partition_id = p_partition_id AND s."offset" = p_offset;
    DELETE FROM queen.job_child_counts c WHERE c.partition_id = p_partition_id AND c."offset" = p_offset;
    RETURN true;
END $$;

/*
 * Deletes the signals of a delayed job whose timer has gone without a message or dead letter, because another has replaced it.
 *
 * Locks:     the signals, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._check_early_signals(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_ref queen._reference := queen._parse_reference(r_check.timer_reference);
    v_signals tid[] := ARRAY(
        SELECT e.ctid FROM queen.job_journal e
        WHERE e.partition_id = r_check.partition_id AND e."offset" = r_check."offset" FOR UPDATE SKIP LOCKED);
BEGIN
    -- While the timer exists, check again a minute after it is due. Without it, due_at is NULL. An index has the hash of the id.
    r_check.due_at := (
        SELECT greatest(t.fire_at, now()) + interval '1 minute'
        FROM (
            SELECT * FROM queen.log_timers x
            WHERE hashtextextended(x.transaction_id, 0) = hashtextextended(r_ref.transaction_id COLLATE "C", 0)
            OFFSET 0
        ) t
        WHERE queen._job_hash(t.tenant_id, t.queue, t.partition, t.transaction_id) = r_check."offset" LIMIT 1);
    DELETE FROM queen.job_journal e WHERE r_check.due_at IS NULL AND e.ctid = ANY (v_signals);
    RETURN r_check;
END $$;
