-- The check of a child copies the end of the child's job to its row in job_children, where the parent reads it. README.md
-- describes checks, and _follow_child is where this one begins.

/*
 * Cancels a child if that is requested, and copies its result if it has ended. Returns the next request, whose due_at is
 * NULL if the child needs none.
 *
 * An encrypted parent gets no plaintext output, so such a child stays unfinished until log_store_child_output_v1 has left
 * the envelope in its row.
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
    IF r_found.tenant_id IS NULL THEN -- the child has ended for good, or it or its parent is gone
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
        r_status.output := r_child.output; -- the envelope
    ELSIF r_status.state = 'completed' AND r_status.output::text <> 'null' AND r_found.is_encrypted THEN
        r_check.needs_key := NOT queen._are_envelopes(ARRAY[r_status.output::text]);
    END IF;
    IF r_status.state NOT IN ('completed', 'dead_letter', 'canceled', 'unknown') OR r_status.output_pending OR r_check.needs_key THEN
        -- The child is unfinished, perhaps again after a redrive.
        -- Check it no later than its expiry.
        r_check.due_at := least(r_check.due_at, CASE WHEN r_status.expires_at > now() THEN r_status.expires_at END);
        PERFORM queen._copy_result(v_tenant, r_child, r_status, 'unfinished') WHERE r_child.state <> 'unfinished';
    ELSE
        -- The child has ended. A dead letter stays watched by a request that is never due, so that its redrive finds the parent.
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
    -- A completed child has an error if its output could not be stored, and a canceled one only if it has expired.
    v_error text := CASE p_state WHEN 'completed' THEN r_status.output_error WHEN 'dead_letter' THEN r_status.last_error
        WHEN 'canceled' THEN CASE WHEN r_status.expired THEN r_status.last_error END END;
    v_encrypted boolean := false;
    v_spawn_bytes bigint;
BEGIN
    -- An output that only looks like an envelope is none, unless a server or the child's queue has encrypted it.
    IF strpos(v_output, '"authTag"') > 0 THEN
        v_encrypted := queen._are_envelopes(ARRAY[v_output])
            AND (r_child.output IS NOT NULL OR EXISTS (
                SELECT FROM queen._named_queue(p_tenant_id, r_status.queue) q WHERE q.encryption_enabled));
    END IF;
    -- The values are the changes to the spawn's counts. failed is -1 if a dead letter has been redriven.
    INSERT INTO queen.job_child_counts AS n (partition_id, "offset", name, output_bytes, completed, failed, ended_at)
    VALUES (r_child.partition_id, r_child."offset", r_child.name, queen._value_bytes(nullif(v_output, 'null'), v_encrypted),
        (p_state = 'completed')::integer,
        -- A dead letter has been counted as failed before.
        (p_state NOT IN ('completed', 'unfinished'))::integer - (r_child.state = 'dead_letter')::integer,
        CASE WHEN p_state <> 'unfinished' THEN CASE WHEN r_status.expired THEN r_status.expires_at ELSE r_status.finished_at END END)
    ON CONFLICT ON CONSTRAINT job_child_counts_pkey DO UPDATE
    SET output_bytes = n.output_bytes + excluded.output_bytes, completed = n.completed + excluded.completed,
        failed = n.failed + excluded.failed,
        ended_at = greatest(n.ended_at, excluded.ended_at)
    RETURNING n.output_bytes INTO v_spawn_bytes;
    IF v_spawn_bytes > 16777216 AND v_output <> 'null' THEN -- the child stays completed, but loses its output
        v_output := NULL;
        v_error := 'the outputs of the children have more than 16 MiB in all';
        v_encrypted := false;
    ELSIF strpos(v_error, '[encrypted:') > 0 THEN
        -- Where the child's queue has no envelopes, the error only quotes a payload, and must not hold up the parent.
        v_encrypted := EXISTS (
            SELECT FROM queen.queues q
            WHERE q.id = (SELECT n.id FROM queen._named_queue(p_tenant_id, r_status.queue) n) AND queen._may_hold_envelopes(q));
    END IF;
    UPDATE queen.job_children x SET state = p_state, output = v_output, error = queen._clip_error(v_error, 200), encrypted = v_encrypted
    WHERE x.partition_id = r_child.partition_id AND x."offset" = r_child."offset" AND x.name = r_child.name AND x.item = r_child.item;
END $$;
