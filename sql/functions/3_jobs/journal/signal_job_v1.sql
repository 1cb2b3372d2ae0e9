/*
 * Stores a signal in the caller's transaction. A job that waits for it is woken by a check after the commit.
 *
 * Locks:     the job's arrival, or its timer or that timer's dead letter FOR KEY SHARE, then as _add_entry; waits at most 5 s for each.
 * Isolation: any; above READ COMMITTED, a concurrent signal of the same name or the job's entry into the log causes 40001.
 * Bounds:    the search for the job, and its journal.
 * Raises:    QN404 for an unknown job; QN409 for one that has ended; as get_job_v2, _value_entry and _add_entry; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.signal_job_v1(p_reference text, p_name text, p_value json DEFAULT 'null', p_tenant_id uuid DEFAULT NULL)
RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_status queen.job_row_v2 := queen._hold_for_signal(v_tenant, p_reference);
    r_entry queen.job_journal := queen._value_entry('signal', p_name, p_value,
        queen._is_encrypted_job(v_tenant, r_status, p_reference));
    r_place queen.job_journal := queen._signal_place(v_tenant, r_status);
    v_is_new boolean := false;
BEGIN
    r_entry.number := r_place.number;
    IF r_status.state = 'dead_letter' THEN -- it replaces a signal whose value has ended the job
        DELETE FROM queen.job_journal e
        WHERE e.partition_id = r_place.partition_id AND e."offset" = r_place."offset" AND e.kind = 'signal' AND e.name = p_name COLLATE "C"
          AND e.number = r_entry.number AND e.reopened;
    END IF;
    -- A job that has ended takes no new signal, but one that it has already is still reported as a duplicate.
    IF r_status.state NOT IN ('completed', 'canceled') THEN
        v_is_new := queen._add_entry(r_place.partition_id, r_place."offset", r_entry,
            queen._value_bytes(r_entry.value, r_entry.encrypted), p_call => 0);
    ELSIF NOT EXISTS (SELECT FROM queen._entry(r_place.partition_id, r_place."offset", 'signal', p_name, r_entry.number)) THEN
        PERFORM queen._raise('QN409', format('the job is %s, so it takes no further signal', r_status.state), 'reference');
    END IF;
    IF v_is_new THEN
        PERFORM queen._request_signal_check(r_status, r_place);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN NOT v_is_new;
END $$;
COMMENT ON FUNCTION queen.signal_job_v1(text, text, json, uuid) IS
'Sends a signal with up to 1 MiB of JSON to a job with steps, which may be delayed or may not wait for it yet. It returns true for '
'a duplicate: the first signal of each name counts, unless its type has made the job a dead letter. '
'On an encrypted queue, the value must be null.';

/*
 * Returns the status of a job. If that has no message yet, it stays so until the transaction ends, so that the move of its
 * arrival, the firing of its timer, or the redrive of that timer's dead letter finds the signal and moves it.
 *
 * Raises:    QN409 for a timer whose message could not be recognized.
 */
CREATE OR REPLACE FUNCTION queen._hold_for_signal(p_tenant_id uuid, p_reference text) RETURNS queen.job_row_v2
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_status queen.job_row_v2;
    r_timer queen.log_timers;
BEGIN
    -- Lock what stands for the job. If that has gone meanwhile, the job has moved on, so read its status again.
    LOOP
        r_status := queen._job_status(p_tenant_id, p_reference, p_group => NULL);
        IF r_status.state = 'scheduled' THEN
            r_timer := (queen._find_job(p_tenant_id, queen._parse_reference(p_reference))).timer;
            -- The timer has no id of its own, and no task has defined its queue.
            IF r_timer.transaction_id = r_timer.message_id::text AND NOT EXISTS (
                SELECT FROM queen._named_queue(p_tenant_id, r_timer.queue) q WHERE queen._records_completions(q.id)) THEN
                PERFORM queen._raise('QN409', 'the timer is not a job of a task, so it takes no signal', 'reference');
            END IF;
            PERFORM FROM queen.log_timers x
            WHERE x.tenant_id = p_tenant_id AND x.queue = r_timer.queue AND x.timer_key = r_timer.timer_key
              AND x.created_at = r_timer.created_at
            FOR KEY SHARE;
        ELSIF r_status.state = 'dead_letter' AND r_status."offset" IS NULL THEN -- the dead letter of a timer
            PERFORM FROM queen.log_dlq d WHERE d.id = r_status.dead_letter_id FOR KEY SHARE;
        ELSIF r_status.state = 'pending' AND r_status.partition_id IS NULL THEN -- an arrival
            PERFORM WHERE queen._mark_signaled(queen._find_arrival(p_tenant_id, queen._parse_reference(p_reference)));
        ELSE
            RETURN r_status;
        END IF;
        IF FOUND THEN
            RETURN r_status;
        END IF;
    END LOOP;
END $$;

-- Reports whether the values that are sent to a job must be encrypted. A redrive may have moved the job to another queue.
CREATE OR REPLACE FUNCTION queen._is_encrypted_job(p_tenant_id uuid, r_status queen.job_row_v2, p_reference text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM unnest(ARRAY[r_status.queue, (queen._parse_reference(p_reference)).queue]) n (name),
            queen._named_queue(p_tenant_id, n.name) q
        WHERE q.encryption_enabled);
END $$;

-- Requests the check that follows a new signal or value. It wakes the job, or finds that its timer has been replaced.
CREATE OR REPLACE FUNCTION queen._request_signal_check(r_status queen.job_row_v2, r_place queen.job_journal) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_status.state = 'scheduled' THEN
        INSERT INTO queen.job_checks (partition_id, "offset", due_at, timer_reference)
        VALUES (r_place.partition_id, r_place."offset", greatest(r_status.run_at, now()) + interval '1 minute',
            queen._encode_reference(r_status.queue, r_status.partition, r_status.transaction_id,
                p_offset => NULL, p_deliver_at => NULL));
    ELSIF r_status."offset" IS NOT NULL THEN
        INSERT INTO queen.job_checks (partition_id, "offset") VALUES (r_place.partition_id, r_place."offset");
    END IF;
END $$;
