-- Each of these functions handles the merged requests for one job or child, whose due_at is the time of a repetition. It returns
-- the next request, or NULL fields if none is needed.

-- Returns the places of the messages that share a journal: the first, and then its redrives. Any of them may have been deleted.
CREATE OR REPLACE FUNCTION queen._journal_messages(p_partition_id uuid, p_offset bigint) RETURNS TABLE (partition_id uuid, at bigint)
LANGUAGE sql STABLE AS $$
    WITH RECURSIVE messages (partition_id, at) AS (
        SELECT p_partition_id, p_offset
        UNION
        SELECT x.partition_id, x."offset" FROM messages m CROSS JOIN LATERAL (
            SELECT * FROM queen.log_redrives y
            WHERE y.origin_partition_id = m.partition_id AND y.origin_offset = m.at AND m.at >= 0
              AND queen._continues_job(m.partition_id, y.consumer_group) OFFSET 0) x
    )
    SELECT * FROM messages
$$;

-- Returns the status of the job of a journal, which is that of its latest message, or NULL fields if that has been deleted.
CREATE OR REPLACE FUNCTION queen._latest_status(p_partition_id uuid, p_offset bigint) RETURNS queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT status FROM queen._journal_messages(p_partition_id, p_offset) message
        CROSS JOIN LATERAL queen._owner(message.partition_id) owner
        CROSS JOIN LATERAL queen._message_jobs(message.partition_id, message.at, p_id => NULL,
            p_group => queen._task_group(owner.queue_id), p_now => clock_timestamp()) status
        WHERE (
            SELECT true FROM queen.log_redrives x
            WHERE x.origin_partition_id = message.partition_id AND x.origin_offset = message.at
              AND queen._continues_job(message.partition_id, x.consumer_group) LIMIT 1) IS NULL
        LIMIT 1);
END $$;

-- Returns the place that a check must watch to learn of a job's end: its message, or else its timer.
CREATE OR REPLACE FUNCTION queen._watched_place(p_tenant_id uuid, r_status queen.job_row_v2) RETURNS queen._journal_key
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ROW(coalesce(r_status.partition_id, queen._timer_place()), coalesce(r_status."offset",
        CASE WHEN r_status.partition_id IS NULL
            THEN queen._job_hash(p_tenant_id, r_status.queue, r_status.partition, r_status.transaction_id) END, -1));
END $$;

-- Returns the tenant of a journal, and whether one of its messages is in an encrypted queue. Returns no row if all those queues are gone.
CREATE OR REPLACE FUNCTION queen._journal_owner(p_partition_id uuid, p_offset bigint) RETURNS TABLE (tenant_id uuid, is_encrypted boolean)
LANGUAGE sql STABLE AS $$
    SELECT q.tenant_id, q.encryption_enabled
    FROM queen._journal_messages(p_partition_id, p_offset) m CROSS JOIN LATERAL (
        SELECT x.tenant_id, x.encryption_enabled FROM queen.queues x
        WHERE x.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = m.partition_id) OFFSET 0) q
    ORDER BY q.encryption_enabled DESC LIMIT 1
$$;

/*
 * Wakes a job whose wait is over, or cancels or forgets some of the children of one that is being canceled or has ended.
 *
 * Locks:     the job's cursor, SKIP LOCKED, and its open message; or else the rows and cursors of its children.
 * Isolation: READ COMMITTED. One statement reads the status and the lease, or a postponement between them would be missed.
 * Bounds:    the redrives of the job.
 */
CREATE OR REPLACE FUNCTION queen._check_job(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_message record;
    v_repeats boolean := false;
    v_is_canceling boolean := false;
    v_is_deferred boolean := false;
BEGIN
    r_check.watched_id := NULL;
    r_check.watched_offset := NULL;
    r_check.deadlocked_queue_id := NULL;
    -- A loop, because after a seek, several messages of a redriven job can be unfinished.
    FOR r_message IN
        SELECT status AS job, status.state,
            queen._job_delivery(status.partition_id, status.consumer_group, status."offset") AS delivery
        FROM queen._journal_messages(r_check.partition_id, r_check."offset") message
        CROSS JOIN LATERAL (
            SELECT task_group.name FROM queen._owner(message.partition_id) o, queen._task_group(o.queue_id) task_group (name)
            -- _message_jobs would follow all later redrives from each of these.
            WHERE task_group.name IS NULL
                OR (SELECT s.state FROM queen._states(message.partition_id, task_group.name, message.at,
                    message.at, now()) s) NOT IN ('redriven', 'unknown')
            OFFSET 0) task_group
        CROSS JOIN LATERAL queen._message_jobs(message.partition_id, message.at, p_id => NULL,
            p_group => task_group.name, p_now => clock_timestamp()) status
    LOOP
        r_check.cancels := r_check.cancels OR r_message.state = 'canceled';
        v_is_canceling := v_is_canceling OR r_message.state = 'canceling';
        v_is_deferred := v_is_deferred
            OR r_message.state = 'canceling'
                AND queen._is_deferred((r_message.job).partition_id, (r_message.job).consumer_group, (r_message.job)."offset");
        CONTINUE WHEN r_message.state NOT IN ('pending', 'running', 'retrying', 'canceling');
        r_check.watched_id := (r_message.job).partition_id;
        r_check.watched_offset := (r_message.job)."offset";
        v_repeats := NOT queen._wake_job(r_check, r_message.job, r_message.delivery) OR v_repeats;
    END LOOP;
    IF r_check.cancels OR v_is_canceling THEN
        PERFORM queen._repeat_cancel_check(r_check.partition_id, r_check."offset"); -- it may wait for a child that has just ended
    END IF;
    IF r_check.watched_id IS NULL THEN
        RETURN queen._release_children(r_check);
    END IF;
    r_check.cancels := false; -- a seek has made the job run again
    IF v_is_deferred THEN
        r_check.due_at := now() + interval '1 hour'; -- _check_cancellation cancels the children when the handler has ended
    ELSIF v_is_canceling THEN
        r_check.due_at := CASE WHEN queen._cancel_children(r_check) THEN clock_timestamp() ELSE r_check.due_at END;
    ELSIF v_repeats THEN
        NULL;
    ELSIF NOT queen._has_spawns(ROW(r_check.partition_id, r_check."offset")) THEN
        r_check.due_at := NULL;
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
        RETURN false; -- the status of a leased job can be pending, inside an ordered batch
    ELSIF queen._is_postponed(r_status.run_at, r_delivery.lease_acquired_at, r_delivery.last_error_at, clock_timestamp())
        AND EXISTS (
        SELECT FROM queen.job_journal w
        WHERE w.partition_id = r_check.partition_id AND w."offset" = r_check."offset" AND w.state = 'waiting' AND w.kind <> 'sleep'
          AND (queen._current_wait(w)).state = 'completed') THEN
        PERFORM FROM queen.log_consumers x
        WHERE x.partition_id = r_status.partition_id AND x.consumer_group = r_status.consumer_group FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN
            RETURN false;
        END IF;
        PERFORM queen._end_backoff(r_status.partition_id, r_status.consumer_group, r_status."offset", r_status.run_at),
            queen._record_task_event(o.queue_id, 'changed')
        FROM queen._owner(r_status.partition_id) o;
    END IF;
    RETURN true;
END $$;

/*
 * Cancels some children of a canceled job. Once the job has been deleted, it deletes some of their rows.
 *
 * Locks:     the cursors and rows of the children that it cancels, or the rows that it deletes.
 * Bounds:    1,000 children.
 */
CREATE OR REPLACE FUNCTION queen._release_children(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    r_check.due_at := clock_timestamp();
    IF (CASE WHEN r_check.cancels THEN queen._cancel_children(r_check) END) THEN
        RETURN r_check;
    END IF;
    -- A signal may have committed after the job's deletion.
    PERFORM queen._forget_references_to(ARRAY[r_check.partition_id], ARRAY[r_check."offset"]);
    IF EXISTS (SELECT FROM queen.job_journal e WHERE e.partition_id = r_check.partition_id AND e."offset" = r_check."offset"
        AND e.kind IN ('spawn', 'rewind')) THEN
        RETURN NULL;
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
            WHERE c.state <> 'completed'))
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
 * Cancels a child if that is requested, and copies its result if it has ended. An encrypted parent gets no plaintext output, so such
 * a child stays unfinished until log_store_child_output_v1 has left the envelope in its row.
 *
 * Locks:     to cancel the child's job, those of cancel_job_v2; then the counts of its spawn, and the child.
 */
CREATE OR REPLACE FUNCTION queen._check_child(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tenant uuid;
    r_child queen.job_children;
    r_status queen.job_row_v2;
    r_place queen._journal_key;
    r_found record;
BEGIN
    SELECT x AS child, parent.* INTO r_found
    FROM queen.job_children x, queen._journal_owner(r_check.partition_id, r_check."offset") parent
    WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset" AND x.name = r_check.name AND x.item = r_check.item
      AND (x.state IN ('unfinished', 'dead_letter')) IS TRUE;
    IF r_found.tenant_id IS NULL THEN
        RETURN NULL;
    END IF;
    r_child := r_found.child;
    v_tenant := r_found.tenant_id;
    IF r_check.cancels THEN
        PERFORM queen._cancel_child(v_tenant, r_child);
        r_check.cancels := false;
    END IF;
    r_status := queen._job_status(v_tenant, r_child.reference, p_group => NULL);
    r_check.needs_key := NULL;
    IF r_status.state = 'completed' AND r_child.output IS NOT NULL THEN
        r_status.output := r_child.output;
    ELSIF r_status.state = 'completed' AND r_status.output::text <> 'null' AND r_found.is_encrypted THEN
        r_check.needs_key := NOT queen._are_envelopes(ARRAY[r_status.output::text]);
    END IF;
    IF r_status.state NOT IN ('completed', 'dead_letter', 'canceled', 'unknown') OR r_status.output_pending OR r_check.needs_key THEN
        r_check.due_at := least(r_check.due_at, CASE WHEN r_status.expires_at > now() THEN r_status.expires_at END);
        PERFORM queen._copy_result(v_tenant, r_child, r_status, 'unfinished') WHERE r_child.state <> 'unfinished';
    ELSE
        r_check.due_at := CASE WHEN r_status.state = 'dead_letter' THEN 'infinity'::timestamptz END;
        PERFORM queen._copy_result(v_tenant, r_child, r_status, r_status.state);
    END IF;
    r_place := queen._watched_place(v_tenant, r_status);
    r_check.watched_id := r_place.partition_id;
    r_check.watched_offset := r_place."offset";
    RETURN r_check;
END $$;

/*
 * Gives a child a new state, with the output or error of its job, and counts it.
 *
 * Locks:     the counts of its spawn, then the child.
 */
CREATE OR REPLACE FUNCTION queen._copy_result(
    p_tenant_id uuid, r_child queen.job_children, r_status queen.job_row_v2, p_state text
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_output text := CASE WHEN p_state = 'completed' AND r_status.output_error IS NULL
        THEN coalesce(r_status.output::text, 'null') END;
    v_error text := CASE p_state WHEN 'completed' THEN r_status.output_error WHEN 'dead_letter' THEN r_status.last_error
        WHEN 'canceled' THEN CASE WHEN r_status.expired THEN r_status.last_error END END;
    v_encrypted boolean := false;
    v_bytes bigint;
BEGIN
    IF strpos(v_output, '"authTag"') > 0 THEN
        v_encrypted := queen._are_envelopes(ARRAY[v_output])
            AND (r_child.output IS NOT NULL OR EXISTS (
                SELECT FROM queen._named_queue(p_tenant_id, r_status.queue) q WHERE q.encryption_enabled));
    END IF;
    INSERT INTO queen.job_child_counts AS n (partition_id, "offset", name, output_bytes, completed, failed, ended_at)
    VALUES (r_child.partition_id, r_child."offset", r_child.name, queen._value_bytes(nullif(v_output, 'null'), v_encrypted),
        (p_state = 'completed')::integer,
        (p_state NOT IN ('completed', 'unfinished'))::integer - (r_child.state = 'dead_letter')::integer,
        CASE WHEN p_state <> 'unfinished' THEN CASE WHEN r_status.expired THEN r_status.expires_at ELSE r_status.finished_at END END)
    ON CONFLICT ON CONSTRAINT job_child_counts_pkey DO UPDATE
    SET output_bytes = n.output_bytes + excluded.output_bytes, completed = n.completed + excluded.completed,
        failed = n.failed + excluded.failed,
        ended_at = greatest(n.ended_at, excluded.ended_at)
    RETURNING n.output_bytes INTO v_bytes;
    IF v_bytes > 16777216 AND v_output <> 'null' THEN
        v_output := NULL;
        v_error := 'the outputs of the children have more than 16 MiB in all';
        v_encrypted := false;
    ELSIF strpos(v_error, '[encrypted:') > 0 THEN -- in another queue, the error quotes a payload, and must not hold up the parent
        v_encrypted := EXISTS (
            SELECT FROM queen.queues q
            WHERE q.id = (SELECT n.id FROM queen._named_queue(p_tenant_id, r_status.queue) n) AND queen._may_hold_envelopes(q));
    END IF;
    UPDATE queen.job_children x SET state = p_state, output = v_output, error = queen._clip_error(v_error, 200), encrypted = v_encrypted
    WHERE x.partition_id = r_child.partition_id AND x."offset" = r_child."offset" AND x.name = r_child.name AND x.item = r_child.item;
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
