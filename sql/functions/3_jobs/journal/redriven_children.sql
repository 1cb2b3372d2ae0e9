-- A redrive that forgets a wait requests a check for each failed child, which runs that child again. The child's own redrive does
-- the same for its children.

/*
 * Does what _check_child does, but first redrives the child if that is requested. It keeps watching an expired child, so that
 * retention leaves its payload for as long as the parent could be redriven.
 *
 * Locks:     to redrive or cancel the child's job, those of _redrive_child or cancel_job_v2; then the counts of its spawn,
 *            and the child.
 */
CREATE OR REPLACE FUNCTION queen._follow_child(k queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_next queen.job_checks;
    c queen.job_children;
    j queen.job_row_v2;
BEGIN
    IF (CASE WHEN k.cancels THEN queen._release_shared(k) END) THEN
        RETURN NULL;
    END IF;
    k.redriven := CASE WHEN k.redrives AND NOT k.cancels THEN NOT queen._redrive_child(k) ELSE false END;
    k.redrives := nullif(k.redriven, false);
    IF NOT k.redriven THEN
        r_next := queen._check_child(k);
        IF r_next.due_at IS NOT NULL THEN
            RETURN r_next;
        END IF;
        k.due_at := now() + interval '1 day';
    END IF;
    SELECT * INTO c FROM queen.job_children x
    WHERE x.partition_id = k.partition_id AND x."offset" = k."offset" AND x.name = k.name AND x.item = k.item;
    IF k.redriven OR (CASE WHEN c.state = 'canceled' AND c.error IS NOT NULL -- only an expiry leaves an error
        THEN (queen._latest_status(k.partition_id, k."offset")).state NOT IN ('completed', 'canceled') END) THEN
        j := (SELECT queen._job_status(o.tenant_id, c.reference, p_group => NULL) FROM queen._journal_owner(k.partition_id, k."offset") o);
    END IF;
    k.cancels := false;
    k.watched_id := j.partition_id;
    k.watched_offset := j."offset";
    RETURN CASE WHEN k.redriven OR j.expired THEN k END;
END $$;

/*
 * Runs a child again if it is a dead letter or has expired, unless its parent has been canceled or has forgotten it. Returns false if
 * that must be tried again later, for example because another job has its unique key.
 *
 * Locks:     the job's unique key, its partition and the dead letter, then the child.
 */
CREATE OR REPLACE FUNCTION queen._redrive_child(k queen.job_checks) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tenant uuid := (SELECT o.tenant_id FROM queen._journal_owner(k.partition_id, k."offset") o);
    c queen.job_children;
    j queen.job_row_v2;
    r queen.replay_row;
BEGIN
    SELECT * INTO c FROM queen.job_children x
    WHERE x.partition_id = k.partition_id AND x."offset" = k."offset" AND x.name = k.name AND x.item = k.item;
    IF v_tenant IS NULL OR c.reference IS NULL OR queen._is_forgotten(k.partition_id, k."offset", k.name)
       OR (queen._latest_status(k.partition_id, k."offset")).state IN ('canceling', 'canceled') THEN
        RETURN true;
    END IF;
    j := queen._job_status(v_tenant, c.reference, p_group => NULL);
    IF (j.expired OR j.dead_letter_id IS NOT NULL AND j.state = 'dead_letter') IS NOT TRUE THEN
        RETURN true;
    ELSIF queen._is_paused('maintenance_mode') OR j.expired AND j."offset" IS NULL THEN -- a timer has yet to fire
        RETURN false;
    ELSIF j.expired THEN
        r := queen._enqueue_expired(v_tenant, c, j);
    ELSE
        SELECT * INTO r FROM queen.replay_dead_letter_v1(j.dead_letter_id, p_tenant_id => v_tenant);
    END IF;
    -- An earlier cancellation of the parent's dead letter may have passed it.
    UPDATE queen.job_children x SET follows = true
    WHERE x.partition_id = c.partition_id AND x."offset" = c."offset" AND x.name = c.name AND x.item = c.item
      AND NOT c.follows AND r.result = 'moved';
    RETURN r.result <> 'duplicate';
END $$;

/*
 * Enqueues an expired child again, without its expiry. It passes through a dead letter, so that the rules of redrives apply. The
 * expired job stays as it is, and the new one takes its place among the children.
 *
 * Locks:     the job's unique key, its partition and the dead letter, then the child.
 */
CREATE OR REPLACE FUNCTION queen._enqueue_expired(p_tenant_id uuid, c queen.job_children, j queen.job_row_v2) RETURNS queen.replay_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid;
    v_partition_id uuid;
    r queen.replay_row;
BEGIN
    INSERT INTO queen.log_dlq (partition_id, consumer_group, "offset", message_id, transaction_id, payload, error, retry_count, key,
        trace_id, producer_sub, headers, queue_id, failed_at)
    SELECT j.partition_id, coalesce(j.consumer_group, '__QUEUE_MODE__'), j."offset", s.id_base, j.transaction_id,
        s.payloads[f.i], j.last_error, 0,
        s.keys[f.i], s.trace_ids[f.i], s.producer_subs[f.i], s.headers[f.i], o.queue_id, clock_timestamp()
    FROM queen._segment_at(j.partition_id, j."offset") s, queen._frame_position(s, j."offset") f (i), queen._owner(j.partition_id) o
    RETURNING id INTO v_id;
    SELECT * INTO r FROM queen.replay_dead_letter_v1(v_id, p_tenant_id => p_tenant_id);
    IF r.result <> 'moved' THEN
        DELETE FROM queen.log_dlq d WHERE d.id = v_id;
        RETURN r;
    END IF;
    DELETE FROM queen.log_redrives x WHERE x.origin_partition_id = j.partition_id AND x.origin_offset = j."offset"
      AND queen._continues_job(j.partition_id, x.consumer_group)
    RETURNING x.partition_id INTO v_partition_id;
    PERFORM queen._move_signals(queen._journal_of(j.partition_id, j."offset"), 0, ROW(v_partition_id, r."offset"), 0);
    -- _check_child makes a dead letter unfinished again. Items with the same id watch the same job.
    UPDATE queen.job_children x
    SET reference = queen._encode_reference(r.queue, r.partition, 'dlq:' || v_id, r."offset", p_deliver_at => NULL),
        state = CASE WHEN x.state = 'canceled' THEN 'dead_letter' ELSE x.state END
    WHERE x.partition_id = c.partition_id AND x."offset" = c."offset" AND x.name = c.name AND x.item = ANY (c.item || ARRAY(
        SELECT w.item FROM queen._watchers(j.partition_id, j."offset", j."offset") w
        WHERE (w.partition_id, w."offset", w.name) = (c.partition_id, c."offset", c.name)));
    RETURN r;
END $$;
