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
        SELECT j FROM queen._journal_messages(p_partition_id, p_offset) m
        CROSS JOIN LATERAL queen._owner(m.partition_id) o
        CROSS JOIN LATERAL queen._message_jobs(m.partition_id, m.at, p_id => NULL, p_group => queen._task_group(o.queue_id),
            p_now => clock_timestamp()) j
        WHERE (
            SELECT true FROM queen.log_redrives x
            WHERE x.origin_partition_id = m.partition_id AND x.origin_offset = m.at
              AND queen._continues_job(m.partition_id, x.consumer_group) LIMIT 1) IS NULL
        LIMIT 1);
END $$;

-- Returns the place that a check must watch to learn of a job's end: its message, or else its timer.
CREATE OR REPLACE FUNCTION queen._watched_place(p_tenant_id uuid, j queen.job_row_v2) RETURNS queen._journal_key
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ROW(coalesce(j.partition_id, queen._timer_place()), coalesce(j."offset",
        CASE WHEN j.partition_id IS NULL THEN queen._job_hash(p_tenant_id, j.queue, j.partition, j.transaction_id) END, -1));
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
CREATE OR REPLACE FUNCTION queen._check_job(k queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
    v_repeats boolean := false;
    v_is_canceling boolean := false;
    v_is_deferred boolean := false;
BEGIN
    k.watched_id := NULL;
    k.watched_offset := NULL;
    k.deadlocked_queue_id := NULL;
    -- A loop, because after a seek, several messages of a redriven job can be unfinished.
    FOR r IN
        SELECT j AS job, j.state, queen._job_delivery(j.partition_id, j.consumer_group, j."offset") AS delivery
        FROM queen._journal_messages(k.partition_id, k."offset") m
        CROSS JOIN LATERAL (
            SELECT g.name FROM queen._owner(m.partition_id) o, queen._task_group(o.queue_id) g (name)
            -- _message_jobs would follow all later redrives from each of these.
            WHERE g.name IS NULL
                OR (SELECT s.state FROM queen._states(m.partition_id, g.name, m.at, m.at, now()) s) NOT IN ('redriven', 'unknown')
            OFFSET 0) g
        CROSS JOIN LATERAL queen._message_jobs(m.partition_id, m.at, p_id => NULL, p_group => g.name, p_now => clock_timestamp()) j
    LOOP
        k.cancels := k.cancels OR r.state = 'canceled';
        v_is_canceling := v_is_canceling OR r.state = 'canceling';
        v_is_deferred := v_is_deferred
            OR r.state = 'canceling' AND queen._is_deferred((r.job).partition_id, (r.job).consumer_group, (r.job)."offset");
        CONTINUE WHEN r.state NOT IN ('pending', 'running', 'retrying', 'canceling');
        k.watched_id := (r.job).partition_id;
        k.watched_offset := (r.job)."offset";
        v_repeats := NOT queen._wake_job(k, r.job, r.delivery) OR v_repeats;
    END LOOP;
    IF k.cancels OR v_is_canceling THEN
        PERFORM queen._repeat_cancel_check(k.partition_id, k."offset"); -- it may wait for a child that has just ended
    END IF;
    IF k.watched_id IS NULL THEN
        RETURN queen._release_children(k);
    END IF;
    k.cancels := false; -- a seek has made the job run again
    IF v_is_deferred THEN
        k.due_at := now() + interval '1 hour'; -- _check_cancellation cancels the children when the handler has ended
    ELSIF v_is_canceling THEN
        k.due_at := CASE WHEN queen._cancel_children(k) THEN clock_timestamp() ELSE k.due_at END;
    ELSIF v_repeats THEN
        NULL;
    ELSIF NOT queen._has_spawns(ROW(k.partition_id, k."offset")) THEN
        k.due_at := NULL;
    ELSIF queen._is_deadlocked(k) THEN
        k.deadlocked_queue_id := (SELECT o.queue_id FROM queen._owner(k.watched_id) o);
        k.due_at := now() + interval '1 minute';
    ELSE
        k.due_at := now() + interval '1 hour';
    END IF;
    RETURN k;
END $$;

/*
 * Ends the postponement of a job if its wait is over. c is its _job_delivery. Returns false if the check must be repeated.
 *
 * Locks:     the cursor, SKIP LOCKED, then as _end_backoff.
 */
CREATE OR REPLACE FUNCTION queen._wake_job(k queen.job_checks, j queen.job_row_v2, c queen.log_consumers) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF j."offset" <= c.batch_end THEN
        RETURN false; -- the status of a leased job can be pending, inside an ordered batch
    ELSIF queen._is_postponed(j.run_at, c.lease_acquired_at, c.last_error_at, clock_timestamp()) AND EXISTS (
        SELECT FROM queen.job_journal w
        WHERE w.partition_id = k.partition_id AND w."offset" = k."offset" AND w.state = 'waiting' AND w.kind <> 'sleep'
          AND (queen._current_wait(w)).state = 'completed') THEN
        PERFORM FROM queen.log_consumers x
        WHERE x.partition_id = j.partition_id AND x.consumer_group = j.consumer_group FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN
            RETURN false;
        END IF;
        PERFORM queen._end_backoff(j.partition_id, j.consumer_group, j."offset", j.run_at), queen._record_task_event(o.queue_id, 'changed')
        FROM queen._owner(j.partition_id) o;
    END IF;
    RETURN true;
END $$;

/*
 * Cancels some children of a canceled job. Once the job has been deleted, it deletes some of their rows.
 *
 * Locks:     the cursors and rows of the children that it cancels, or the rows that it deletes.
 * Bounds:    1,000 children.
 */
CREATE OR REPLACE FUNCTION queen._release_children(k queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    k.due_at := clock_timestamp();
    IF (CASE WHEN k.cancels THEN queen._cancel_children(k) END) THEN
        RETURN k;
    END IF;
    PERFORM queen._forget_references_to(ARRAY[k.partition_id], ARRAY[k."offset"]); -- a signal may have committed after the job's deletion
    IF EXISTS (SELECT FROM queen.job_journal e WHERE e.partition_id = k.partition_id AND e."offset" = k."offset"
        AND e.kind IN ('spawn', 'rewind')) THEN
        RETURN NULL;
    ELSIF EXISTS (
        SELECT FROM queen.job_checks x WHERE x.partition_id = k.partition_id AND x."offset" = k."offset" AND x.item > 0 AND x.cancels) THEN
        k.due_at := k.due_at + interval '1 second'; -- those requests need the children's references
        RETURN k;
    END IF;
    RETURN CASE WHEN NOT queen._forget_children(k.partition_id, k."offset") THEN k END;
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
CREATE OR REPLACE FUNCTION queen._check_child(k queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tenant uuid;
    c queen.job_children;
    j queen.job_row_v2;
    r_place queen._journal_key;
    r record;
BEGIN
    SELECT x AS child, parent.* INTO r
    FROM queen.job_children x, queen._journal_owner(k.partition_id, k."offset") parent
    WHERE x.partition_id = k.partition_id AND x."offset" = k."offset" AND x.name = k.name AND x.item = k.item
      AND (x.state IN ('unfinished', 'dead_letter')) IS TRUE;
    IF r.tenant_id IS NULL THEN
        RETURN NULL;
    END IF;
    c := r.child;
    v_tenant := r.tenant_id;
    IF k.cancels THEN
        PERFORM queen._cancel_child(v_tenant, c);
        k.cancels := false;
    END IF;
    j := queen._job_status(v_tenant, c.reference, p_group => NULL);
    k.needs_key := NULL;
    IF j.state = 'completed' AND c.output IS NOT NULL THEN
        j.output := c.output;
    ELSIF j.state = 'completed' AND j.output::text <> 'null' AND r.is_encrypted THEN
        k.needs_key := NOT queen._are_envelopes(ARRAY[j.output::text]);
    END IF;
    IF j.state NOT IN ('completed', 'dead_letter', 'canceled', 'unknown') OR j.output_pending OR k.needs_key THEN
        k.due_at := least(k.due_at, CASE WHEN j.expires_at > now() THEN j.expires_at END);
        PERFORM queen._copy_result(v_tenant, c, j, 'unfinished') WHERE c.state <> 'unfinished';
    ELSE
        k.due_at := CASE WHEN j.state = 'dead_letter' THEN 'infinity'::timestamptz END;
        PERFORM queen._copy_result(v_tenant, c, j, j.state);
    END IF;
    r_place := queen._watched_place(v_tenant, j);
    k.watched_id := r_place.partition_id;
    k.watched_offset := r_place."offset";
    RETURN k;
END $$;

/*
 * Gives a child a new state, with the output or error of its job, and counts it.
 *
 * Locks:     the counts of its spawn, then the child.
 */
CREATE OR REPLACE FUNCTION queen._copy_result(p_tenant_id uuid, c queen.job_children, j queen.job_row_v2, p_state text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_output text := CASE WHEN p_state = 'completed' AND j.output_error IS NULL THEN coalesce(j.output::text, 'null') END;
    v_error text := CASE p_state WHEN 'completed' THEN j.output_error WHEN 'dead_letter' THEN j.last_error
        WHEN 'canceled' THEN CASE WHEN j.expired THEN j.last_error END END;
    v_encrypted boolean := false;
    v_bytes bigint;
BEGIN
    IF strpos(v_output, '"authTag"') > 0 THEN
        v_encrypted := queen._are_envelopes(ARRAY[v_output])
            AND (c.output IS NOT NULL OR EXISTS (SELECT FROM queen._named_queue(p_tenant_id, j.queue) q WHERE q.encryption_enabled));
    END IF;
    INSERT INTO queen.job_child_counts AS n (partition_id, "offset", name, output_bytes, completed, failed, ended_at)
    VALUES (c.partition_id, c."offset", c.name, queen._value_bytes(nullif(v_output, 'null'), v_encrypted), (p_state = 'completed')::integer,
        (p_state NOT IN ('completed', 'unfinished'))::integer - (c.state = 'dead_letter')::integer,
        CASE WHEN p_state <> 'unfinished' THEN CASE WHEN j.expired THEN j.expires_at ELSE j.finished_at END END)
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
            WHERE q.id = (SELECT n.id FROM queen._named_queue(p_tenant_id, j.queue) n) AND queen._may_hold_envelopes(q));
    END IF;
    UPDATE queen.job_children x SET state = p_state, output = v_output, error = queen._clip_error(v_error, 200), encrypted = v_encrypted
    WHERE x.partition_id = c.partition_id AND x."offset" = c."offset" AND x.name = c.name AND x.item = c.item;
END $$;

/*
 * Deletes the signals of a delayed job whose timer has gone without a message or dead letter, because another has replaced it.
 *
 * Locks:     the signals, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._check_early_signals(k queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_ref queen._reference := queen._parse_reference(k.timer_reference);
    v_signals tid[] := ARRAY(
        SELECT e.ctid FROM queen.job_journal e WHERE e.partition_id = k.partition_id AND e."offset" = k."offset" FOR UPDATE SKIP LOCKED);
BEGIN
    k.due_at := (
        SELECT greatest(t.fire_at, now()) + interval '1 minute'
        FROM (
            SELECT * FROM queen.log_timers x
            WHERE hashtextextended(x.transaction_id, 0) = hashtextextended(r_ref.transaction_id COLLATE "C", 0)
            OFFSET 0
        ) t
        WHERE queen._job_hash(t.tenant_id, t.queue, t.partition, t.transaction_id) = k."offset" LIMIT 1);
    DELETE FROM queen.job_journal e WHERE k.due_at IS NULL AND e.ctid = ANY (v_signals);
    RETURN k;
END $$;
