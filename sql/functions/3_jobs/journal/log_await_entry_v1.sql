/*
 * Begins a wait, or records how it has ended. A patch is a wait that ends at once, with its answer as the value. mailbox.sql
 * describes the waits of a mailbox.
 *
 * p_number tells repeated waits with one name apart, from 0. p_call is the wait's place among the calls of the job's function, from 1, or
 * 0 if that is unknown. The result's postponeMs is 0 if the wait has ended, and otherwise from 1 ms to a year.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job), and exclusively for a patch or a mailbox_close; the entry; then
 *            the mailbox's values, or the job's cursor or open message. Waits at most 5 s for each.
 * Isolation: READ COMMITTED.
 * Raises:    QN400 for an invalid argument, or a task with one run for each key; as _leased_job, _begin_mailbox_call and _add_entry; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_await_entry_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_kind text,
    p_name text,
    p_number integer DEFAULT 0,
    p_timeout_ms bigint DEFAULT NULL,
    p_until timestamptz DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_call integer DEFAULT 0
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_job queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id);
    r_wait queen.job_journal;
    v_is_new boolean;
    v_uses_mailbox boolean := p_kind IN ('mailbox_wait', 'mailbox_close');
BEGIN
    -- Describe the wait as it would begin now.
    r_wait.kind := p_kind;
    r_wait.name := p_name;
    r_wait.number := p_number;
    r_wait.state := 'waiting';
    r_wait.created_at := clock_timestamp();
    -- 1e14 ms, some 3,000 years, keeps the sum from overflowing. _check_wait refuses any such time.
    r_wait.until := coalesce(p_until,
        CASE WHEN p_timeout_ms IS NOT NULL THEN r_wait.created_at + least(p_timeout_ms, 1e14)::float8 * interval '1 ms' END);
    PERFORM queen._check_wait(r_job, r_wait, p_timeout_ms, p_until);
    IF p_kind = 'patch' THEN
        IF (p_call > 0) IS NOT TRUE THEN
            PERFORM queen._raise('QN400', 'a patch needs call, which tells how far the run has come', 'call');
        END IF;
        r_wait.state := 'completed';
        -- The job takes the new branch unless an earlier run has got beyond this call.
        r_wait.value := to_json(NOT queen._has_passed(r_job, p_call));
    ELSIF v_uses_mailbox THEN
        PERFORM queen._begin_mailbox_call(r_job, r_wait);
    END IF;

    -- Add it unless an earlier run has, and lock the stored entry. Each further wait for a signal returns the signal's value
    -- again, so that counts toward the size of the journal.
    v_is_new := queen._add_entry(r_job.journal_id, r_job.journal_offset, r_wait,
        CASE WHEN p_kind = 'signal_wait' AND p_number > 0 THEN (
            SELECT coalesce(max(queen._value_bytes(s.value, s.encrypted)), 0)
            FROM queen._entry(r_job.journal_id, r_job.journal_offset, 'signal', p_name, 0) s)
        ELSE 0 END, p_call);
    SELECT * INTO r_wait FROM queen.job_journal e
    WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset
      AND e.kind = p_kind COLLATE "C" AND e.name = p_name COLLATE "C"
      AND e.number = p_number
    FOR UPDATE;

    -- Record its end if that has come. A canceled job stops at this call, so it leaves the mailbox's values to its hook.
    IF r_wait.state = 'waiting' AND NOT (v_uses_mailbox AND r_job.canceled) THEN
        r_wait := queen._current_wait(r_wait);
        IF r_wait.kind = 'child_wait' AND r_wait.state = 'completed' THEN
            r_wait := queen._with_child_error(r_job, r_wait);
        ELSIF v_uses_mailbox AND r_wait.state = 'completed' THEN
            r_wait := queen._take_values(r_wait);
        END IF;
        IF r_wait.state <> 'waiting' THEN
            UPDATE queen.job_journal e
            SET state = r_wait.state, ended_at = r_wait.ended_at, value = r_wait.value,
                error = r_wait.error, encrypted = r_wait.encrypted
            WHERE e.partition_id = r_wait.partition_id AND e."offset" = r_wait."offset"
              AND e.kind = r_wait.kind AND e.name = r_wait.name
              AND e.number = r_wait.number;
        ELSIF v_is_new THEN
            PERFORM queen._reset_attempts(r_job);
            -- A new wait for children requests a check of the job, which looks for a deadlock.
            INSERT INTO queen.job_checks (partition_id, "offset")
            SELECT r_job.journal_id, r_job.journal_offset WHERE r_wait.kind = 'child_wait';
        END IF;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_build_object(
        'entry', CASE WHEN r_wait.kind = 'mailbox_close' THEN queen._document_with_values(r_wait)
            WHEN queen._inline_bytes(r_wait) IS NULL THEN queen._entry_document(r_wait) ELSE queen._document_with_outputs(r_wait) END,
        'canceled', r_job.canceled, 'lastAttempt', queen._is_last_attempt(r_job),
        'postponeMs', CASE WHEN r_wait.state = 'waiting'
            THEN greatest(ceil(1000 * least(date_part('epoch', r_wait.until - clock_timestamp()), 365 * 86400)), 1)::bigint
            ELSE 0 END);
END $$;
COMMENT ON FUNCTION queen.log_await_entry_v1(uuid, bigint, text, text, text, integer, bigint, timestamptz, text, uuid, integer) IS
'Returns how a sleep or a wait for a signal, a value or children has ended, or else the milliseconds for which to postpone the leased job. '
'The first call for an entry sets its time limit. The kind patch completes at once: its value is false if the journal had a step, '
'wait or spawn from p_call on at the first call, and otherwise true. So does mailbox_close, which returns the unread values.';

-- Raises QN400 unless a job may begin a wait.
CREATE OR REPLACE FUNCTION queen._check_wait(
    r_job queen._held_job, r_wait queen.job_journal, p_timeout_ms bigint, p_until timestamptz
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._check_entry_name(r_wait.name);
    IF (r_wait.kind IN ('sleep', 'signal_wait', 'child_wait', 'patch', 'mailbox_wait', 'mailbox_close')) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'kind must be sleep, signal_wait, child_wait, patch, mailbox_wait or mailbox_close', 'kind');
    ELSIF r_wait.kind = 'patch' AND (r_wait.number <> 0 OR r_wait.until IS NOT NULL) THEN
        PERFORM queen._raise('QN400', 'a patch has no number, timeoutMs or until', 'kind');
    ELSIF (r_wait.number = 0 OR (r_wait.number > 0 AND r_wait.kind <> 'sleep')) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'number must not be negative, and must be 0 for a sleep', 'number');
    ELSIF p_timeout_ms < 0 THEN
        PERFORM queen._raise('QN400', 'timeoutMs must not be negative', 'timeoutMs');
    ELSIF num_nonnulls(p_timeout_ms, p_until) > 1 OR (r_wait.kind = 'sleep' AND r_wait.until IS NULL) THEN
        PERFORM queen._raise('QN400', 'a wait can have either timeoutMs or until, and a sleep needs one', 'timeoutMs');
    ELSIF r_wait.until >= '2200-01-01Z' OR r_wait.until = '-infinity' THEN
        PERFORM queen._raise('QN400', format('the wait %s must end before the year 2200', to_json(r_wait.name)),
            CASE WHEN p_until IS NULL THEN 'timeoutMs' ELSE 'until' END);
    ELSIF r_job.consumer_group = queen._definition_group('{"conflation": true}') THEN
        PERFORM queen._raise('QN400',
            'a job of a task with one run for each key cannot wait, because a newer job would replace it halfway', 'kind');
    ELSIF r_wait.kind = 'child_wait' AND NOT EXISTS (
        SELECT FROM queen._entry(r_job.journal_id, r_job.journal_offset, 'spawn', r_wait.name, 0) e WHERE e.state = 'completed') THEN
        PERFORM queen._raise('QN400', format('the job has not completed a spawn %s', to_json(r_wait.name)), 'name');
    ELSIF r_wait.kind = 'child_wait' AND EXISTS (
        SELECT FROM queen._child_counts(r_job.journal_id, r_job.journal_offset, r_wait.name) c, queen._held_queue(r_job) q
        WHERE q.ordered AND q.name = c.task COLLATE "C" AND c.unfinished > 0)
        -- Only a new wait is refused.
        AND NOT EXISTS (
            SELECT FROM queen._entry(r_job.journal_id, r_job.journal_offset, r_wait.kind, r_wait.name, r_wait.number)) THEN
        PERFORM queen._raise('QN400', format('the job cannot wait for the children %s, because they are jobs of its own ordered task, '
            'and two such parents can each hold up the other''s child; give the children a task of their own', to_json(r_wait.name)), 'name');
    END IF;
END $$;
