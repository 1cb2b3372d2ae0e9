-- A redrive that forgets a wait requests a check for each failed child, which runs that child again. The child's own redrive does
-- the same for its children.

/*
 * Runs the check of a child. It releases the child if that is shared and to be canceled, redrives it if that is requested,
 * and then calls _check_child. It keeps watching an expired child, so that retention leaves its payload for as long as the
 * parent could be redriven. Returns the next request, or NULL fields.
 *
 * Locks:     to redrive or cancel the child's job, those of _redrive_child or cancel_job_v2; then the counts of its spawn,
 *            and the child.
 */
CREATE OR REPLACE FUNCTION queen._follow_child(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_next queen.job_checks;
    r_child queen.job_children;
    r_status queen.job_row_v2;
    v_must_retry_redrive boolean;
BEGIN
    IF (CASE WHEN r_check.cancels THEN queen._release_shared(r_check) END) THEN
        RETURN NULL;
    END IF;
    -- A cancellation overrides a redrive.
    v_must_retry_redrive := CASE WHEN r_check.redrives AND NOT r_check.cancels THEN NOT queen._redrive_child(r_check) ELSE false END;
    r_check.redriven := v_must_retry_redrive; -- so that the parent's wait does not end meanwhile
    r_check.redrives := nullif(v_must_retry_redrive, false);
    IF NOT v_must_retry_redrive THEN
        r_next := queen._check_child(r_check);
        IF r_next.due_at IS NOT NULL THEN -- the child is unfinished, or a dead letter
            RETURN r_next;
        END IF;
        r_check.due_at := now() + interval '1 day'; -- for an expired child that stays watched
    END IF;

    -- The child has ended. Watch it only if its redrive is still to come, or if it has expired and its parent may be redriven.
    SELECT * INTO r_child FROM queen.job_children x
    WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset" AND x.name = r_check.name AND x.item = r_check.item;
    IF v_must_retry_redrive OR (CASE WHEN r_child.state = 'canceled' AND r_child.error IS NOT NULL -- only an expiry leaves an error
        THEN (queen._latest_status(r_check.partition_id, r_check."offset")).state NOT IN ('completed', 'canceled') END) THEN
        r_status := (SELECT queen._job_status(o.tenant_id, r_child.reference, p_group => NULL)
            FROM queen._journal_owner(r_check.partition_id, r_check."offset") o);
    END IF;
    r_check.cancels := false;
    r_check.watched_id := r_status.partition_id;
    r_check.watched_offset := r_status."offset";
    RETURN CASE WHEN v_must_retry_redrive OR r_status.expired THEN r_check END;
END $$;

/*
 * Runs a child again if it is a dead letter or has expired, unless its parent has been canceled or has forgotten it. Returns false if
 * that must be tried again later, for example because another job has its unique key.
 *
 * Locks:     the job's unique key, its partition and the dead letter, then the child.
 */
CREATE OR REPLACE FUNCTION queen._redrive_child(r_check queen.job_checks) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tenant uuid := (SELECT o.tenant_id FROM queen._journal_owner(r_check.partition_id, r_check."offset") o);
    r_child queen.job_children;
    r_status queen.job_row_v2;
    r_result queen.replay_row;
BEGIN
    SELECT * INTO r_child FROM queen.job_children x
    WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset" AND x.name = r_check.name AND x.item = r_check.item;
    -- There is nothing to do if the parent or the child is gone, or the parent has forgotten the spawn or is canceled.
    IF v_tenant IS NULL OR r_child.reference IS NULL OR queen._is_forgotten(r_check.partition_id, r_check."offset", r_check.name)
       OR (queen._latest_status(r_check.partition_id, r_check."offset")).state IN ('canceling', 'canceled') THEN
        RETURN true;
    END IF;
    r_status := queen._job_status(v_tenant, r_child.reference, p_group => NULL);
    IF (r_status.expired OR (r_status.dead_letter_id IS NOT NULL AND r_status.state = 'dead_letter')) IS NOT TRUE THEN
        RETURN true; -- there is nothing to redrive
    ELSIF queen._is_paused('maintenance_mode') -- pushes are paused
        OR (r_status.expired AND r_status."offset" IS NULL) THEN -- a timer has yet to fire
        RETURN false;
    ELSIF r_status.expired THEN
        r_result := queen._enqueue_expired(v_tenant, r_child, r_status);
    ELSE
        SELECT * INTO r_result FROM queen.replay_dead_letter_v1(r_status.dead_letter_id, p_tenant_id => v_tenant);
    END IF;
    -- The child follows its parent again, in case a cancellation of the parent's dead letter has reached it before.
    UPDATE queen.job_children x SET follows = true
    WHERE x.partition_id = r_child.partition_id AND x."offset" = r_child."offset" AND x.name = r_child.name AND x.item = r_child.item
      AND NOT r_child.follows AND r_result.result = 'moved';
    RETURN r_result.result <> 'duplicate'; -- duplicate means that another job has its unique key
END $$;

/*
 * Enqueues an expired child again, without its expiry. It passes through a dead letter, so that the rules of redrives apply. The
 * expired job stays as it is, and the new one takes its place among the children.
 *
 * Locks:     the job's unique key, its partition and the dead letter, then the child.
 */
CREATE OR REPLACE FUNCTION queen._enqueue_expired(p_tenant_id uuid, r_child queen.job_children, r_status queen.job_row_v2)
RETURNS queen.replay_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid;
    v_partition_id uuid;
    r_result queen.replay_row;
BEGIN
    INSERT INTO queen.log_dlq (partition_id, consumer_group, "offset", message_id, transaction_id, payload, error, retry_count, key,
        trace_id, producer_sub, headers, queue_id, failed_at)
    SELECT r_status.partition_id, coalesce(r_status.consumer_group, '__QUEUE_MODE__'),
        r_status."offset", s.id_base AS message_id, r_status.transaction_id, s.payloads[f.i], r_status.last_error, 0 AS retry_count,
        s.keys[f.i], s.trace_ids[f.i], s.producer_subs[f.i], s.headers[f.i], o.queue_id, clock_timestamp() AS failed_at
    FROM queen._segment_at(r_status.partition_id, r_status."offset") s, queen._frame_position(s, r_status."offset") f (i),
        queen._owner(r_status.partition_id) o
    RETURNING id INTO v_id;
    SELECT * INTO r_result FROM queen.replay_dead_letter_v1(v_id, p_tenant_id => p_tenant_id);
    IF r_result.result <> 'moved' THEN
        DELETE FROM queen.log_dlq d WHERE d.id = v_id;
        RETURN r_result;
    END IF;
    -- Delete the record of the redrive, so that the new message is a job of its own. It takes over the entries of the old journal.
    DELETE FROM queen.log_redrives x WHERE x.origin_partition_id = r_status.partition_id AND x.origin_offset = r_status."offset"
      AND queen._continues_job(r_status.partition_id, x.consumer_group)
    RETURNING x.partition_id INTO v_partition_id;
    PERFORM queen._move_signals(queen._journal_of(r_status.partition_id, r_status."offset"),
        0, ROW(v_partition_id, r_result."offset"), 0);
    -- Let the child name the new job, whose id is dlq: and that of the dead letter. It gets the state dead_letter, because
    -- _check_child makes only that unfinished again. Items with the same id watch the same job, and change too.
    UPDATE queen.job_children x
    SET reference = queen._encode_reference(r_result.queue, r_result.partition,
        'dlq:' || v_id, r_result."offset", p_deliver_at => NULL),
        state = CASE WHEN x.state = 'canceled' THEN 'dead_letter' ELSE x.state END
    WHERE x.partition_id = r_child.partition_id AND x."offset" = r_child."offset"
      AND x.name = r_child.name AND x.item = ANY (r_child.item || ARRAY(
        SELECT w.item FROM queen._watchers(r_status.partition_id, r_status."offset", r_status."offset") w
        WHERE (w.partition_id, w."offset", w.name) = (r_child.partition_id, r_child."offset", r_child.name)));
    RETURN r_result;
END $$;
