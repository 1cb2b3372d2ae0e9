/*
 * A mailbox consists of these kinds of entries in its job's journal:
 *
 * - mailbox_value is a value that has been sent. Its name is its id, and created_at is its place in the order. Its state is unread,
 *   until a wait makes it received or a mailbox_close makes it returned. No redrive deletes it.
 * - mailbox_wait is a wait for the next value. Once it has completed, its own value is the id of the one that it has received.
 * - mailbox_close is the call that closes the mailbox and returns the unread values. It is a wait that ends at once.
 * - mailbox_end closes the mailbox of a function that has returned without that call. It takes no value, and every redrive deletes it.
 *   Its position 0 keeps it out of all lists.
 *
 * A sender takes _journal_lock in shared mode and then looks for the last two. They are added under the exclusive lock, so a value
 * is either seen by them or refused. The check of a cancellation tests the same lock, so the hook sees every value.
 */

-- Returns the unread values of a mailbox. The function is inlined.
CREATE OR REPLACE FUNCTION queen._unread_values(p_partition_id uuid, p_offset bigint) RETURNS SETOF queen.job_journal
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.job_journal e WHERE e.partition_id = p_partition_id AND e."offset" = p_offset AND e.state = 'unread'
$$;

-- Returns the id of the first unread value as JSON, or NULL unless that was sent by p_deadline.
CREATE OR REPLACE FUNCTION queen._next_value_id(p_partition_id uuid, p_offset bigint, p_deadline timestamptz) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT to_json(v.name) FROM queen._unread_values(p_partition_id, p_offset) v
        WHERE v.created_at <= p_deadline ORDER BY v.created_at LIMIT 1);
END $$;

-- Returns the entries that close a mailbox. The function is inlined.
CREATE OR REPLACE FUNCTION queen._closing_entries() RETURNS TABLE (kind text, name text)
LANGUAGE sql IMMUTABLE AS $$
    VALUES ('mailbox_close', 'close_mailbox'), ('mailbox_end', '')
$$;

-- Returns the reason why a job accepts no further value, or NULL. r_place is its _signal_place.
CREATE OR REPLACE FUNCTION queen._mailbox_refusal(p_tenant_id uuid, r_status queen.job_row_v2, r_place queen.job_journal) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF NOT EXISTS (
        SELECT FROM queen.queue_definitions d
        WHERE d.tenant_id = p_tenant_id AND d.queue = r_status.queue AND (d.definition -> 'jobs' ? 'mailbox') IS TRUE) THEN
        RETURN format('the task %s has no mailbox', to_json(r_status.queue));
    ELSIF r_status.state IN ('completed', 'canceling', 'canceled') THEN
        RETURN format('the job is %s, so it takes no further value', r_status.state);
    ELSIF r_status.state = 'unknown' OR r_status.state = 'dead_letter' AND r_status.dead_letter_id IS NULL THEN
        RETURN 'the job has been deleted, so it takes no further value';
    ELSIF EXISTS (
        SELECT FROM queen._closing_entries() c, queen._entry(r_place.partition_id, r_place."offset", c.kind, c.name, 0) e) THEN
        RETURN 'the job has closed its mailbox';
    END IF;
    RETURN NULL;
END $$;

/*
 * Raises 40001 if a mailbox has been closed, or a cancellation has closed the journal, after the transaction's snapshot.
 * Only the primary key shows such an entry, so the function tries to insert it, and undoes that.
 */
CREATE OR REPLACE FUNCTION queen._check_not_closed_since(r_place queen.job_journal) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._add_unlisted_entry(r_place.partition_id, r_place."offset", c.kind, c.name)
    FROM (SELECT * FROM queen._closing_entries() UNION ALL VALUES ('hook', 'on_cancel')) c;
    PERFORM queen._raise('QN409', 'the trial entries are undone');
EXCEPTION WHEN SQLSTATE 'QN409' THEN
    NULL;
END $$;

/*
 * Raises QN413 unless a journal, to which a value has just been added, has room for a wait for each unread value and for the
 * entry that closes the mailbox. Senders could otherwise leave the job unable to read what it has accepted.
 *
 * r_next.position includes the entry that closes the mailbox.
 *
 * Bounds:    the unread values, if the journal is half full.
 */
CREATE OR REPLACE FUNCTION queen._check_mailbox_room(r_place queen.job_journal) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_next queen.job_journal := queen._next_entry(r_place.partition_id, r_place."offset", r_place, 0);
BEGIN
    IF 2 * r_next.position <= queen._max_entries() THEN -- there is room even if every entry is an unread value
        RETURN;
    END IF;
    IF r_next.position + (SELECT count(*) FROM queen._unread_values(r_place.partition_id, r_place."offset")) > queen._max_entries() THEN
        PERFORM queen._raise('QN413', 'the job''s journal has no room to receive a further value', 'value');
    END IF;
END $$;

/*
 * Prepares for a wait of the kind mailbox_wait or mailbox_close.
 *
 * Locks:     for mailbox_close, _journal_lock exclusively. That waits for the transactions that are sending a value.
 * Raises:    QN400 for an invalid wait, or a new mailbox_wait after mailbox_close.
 */
CREATE OR REPLACE FUNCTION queen._begin_mailbox_call(r_job queen._held_job, r_wait queen.job_journal) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_wait.kind = 'mailbox_close' THEN
        IF r_wait.name <> 'close_mailbox' OR r_wait.number <> 0 OR r_wait.until IS NOT NULL THEN
            PERFORM queen._raise('QN400', 'a mailbox_close has the name close_mailbox, and no number, timeoutMs or until', 'name');
        END IF;
        PERFORM pg_advisory_xact_lock(queen._journal_lock(r_job.journal_id, r_job.journal_offset));
    ELSIF NOT EXISTS (SELECT FROM queen._entry(r_job.journal_id, r_job.journal_offset, 'mailbox_close', 'close_mailbox', 0)) THEN
        -- The mailbox is open. Remove the mailbox_end of an earlier run, which has returned without completing the job.
        DELETE FROM queen.job_journal e
        WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset AND e.kind = 'mailbox_end';
    -- The mailbox is closed, so only a wait that has ended before can be repeated.
    ELSIF NOT EXISTS (
        SELECT FROM queen._entry(r_job.journal_id, r_job.journal_offset, r_wait.kind, r_wait.name, r_wait.number) e
        WHERE e.state <> 'waiting') THEN
        PERFORM queen._raise('QN400',
            format('the job cannot receive %s, because it has closed its mailbox', to_json(r_wait.name)), 'name');
    END IF;
END $$;

/*
 * Gives a mailbox_wait that has just completed its value, or a mailbox_close all unread ones, and returns the entry to record.
 *
 * Locks:     those values.
 * Raises:    40001 if a concurrent wait of the same job has received the value.
 */
CREATE OR REPLACE FUNCTION queen._take_values(r_wait queen.job_journal) RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count integer;
BEGIN
    IF r_wait.kind = 'mailbox_close' THEN
        UPDATE queen.job_journal e SET state = 'returned'
        WHERE e.partition_id = r_wait.partition_id AND e."offset" = r_wait."offset" AND e.state = 'unread';
        GET DIAGNOSTICS v_count = ROW_COUNT;
        r_wait.value := to_json(v_count);
        RETURN r_wait;
    END IF;
    UPDATE queen.job_journal e SET state = 'received'
    WHERE e.partition_id = r_wait.partition_id AND e."offset" = r_wait."offset" AND e.kind = 'mailbox_value'
      AND e.name = (r_wait.value::json #>> '{}') COLLATE "C" AND e.number = 0 AND (e.state = 'unread') IS TRUE;
    IF NOT FOUND THEN
        PERFORM queen._raise('40001', 'another wait has just received the value; try again');
    END IF;
    RETURN r_wait;
END $$;

/*
 * Makes the values unread again that the given entries of one journal have taken.
 *
 * Locks:     those values.
 */
CREATE OR REPLACE FUNCTION queen._put_back_values(p_entries queen.job_journal[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_call queen.job_journal;
BEGIN
    -- A loop, so that each wait finds its value by the primary key.
    FOREACH r_call IN ARRAY coalesce(p_entries, '{}') LOOP
        IF r_call.kind = 'mailbox_wait' AND r_call.state = 'completed' THEN
            UPDATE queen.job_journal e SET state = 'unread'
            WHERE e.partition_id = r_call.partition_id AND e."offset" = r_call."offset" AND e.kind = 'mailbox_value'
              AND e.name = (r_call.value::json #>> '{}') COLLATE "C" AND e.number = 0;
        ELSIF r_call.kind = 'mailbox_close' THEN
            UPDATE queen.job_journal e SET state = 'unread'
            WHERE e.partition_id = r_call.partition_id AND e."offset" = r_call."offset" AND e.kind = 'mailbox_value'
              AND e.state = 'returned';
        END IF;
    END LOOP;
END $$;

-- Returns a mailbox_close as a worker gets it, with the values that it returns.
CREATE OR REPLACE FUNCTION queen._document_with_values(r_close queen.job_journal) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN queen._with_json_member(queen._entry_document(r_close), 'returned', (
        SELECT json_agg(json_build_object('value', v.value::json, 'encrypted', v.encrypted) ORDER BY v.created_at)::text
        FROM queen.job_journal v
        WHERE v.partition_id = r_close.partition_id AND v."offset" = r_close."offset" AND v.kind = 'mailbox_value' AND v.state = 'returned'));
END $$;
