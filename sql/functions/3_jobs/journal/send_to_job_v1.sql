/*
 * Stores a value in a job's mailbox, in the caller's transaction. A job that waits for one is woken by a check after the commit.
 *
 * Locks:     the job's arrival, or its timer or that timer's dead letter; _journal_lock in shared mode; the new entry. Waits
 *            at most 5 s for each.
 * Isolation: any; above READ COMMITTED, a concurrent value with the same id, the closing of the mailbox or the job's entry
 *            into the log causes 40001.
 * Bounds:    the search for the job, and the unread values if the journal is half full.
 * Raises:    QN400 for an invalid id; QN404 for an unknown job; QN409 with the reason of _mailbox_refusal; QN413 without room;
 *            as get_job_v2 and _value_entry; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.send_to_job_v1(p_reference text, p_value json, p_id text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_id text := coalesce(p_id, gen_random_uuid()::text);
    r_status queen.job_row_v2 := queen._hold_for_signal(v_tenant, p_reference);
    r_place queen.job_journal := queen._signal_place(v_tenant, r_status);
    r_entry queen.job_journal;
    v_refusal text;
    v_is_new boolean := false;
BEGIN
    IF v_id = '' OR queen._is_bad_name(v_id) THEN
        PERFORM queen._raise('QN400', 'id must have 1 to 255 characters and no control character', 'id');
    END IF;
    r_entry := queen._value_entry('mailbox entry', v_id, p_value, queen._is_encrypted_job(v_tenant, r_status, p_reference));
    r_entry.kind := 'mailbox_value';
    r_entry.state := 'unread';
    r_entry.number := r_place.number;
    -- Keep the mailbox from closing, and read the status again under that lock. A job without a message has not run, and
    -- _hold_for_signal keeps it so.
    IF r_status."offset" IS NOT NULL THEN
        PERFORM pg_advisory_xact_lock_shared(queen._journal_lock(r_place.partition_id, r_place."offset"));
        r_status := queen._job_status(v_tenant, p_reference, p_group => NULL);
    END IF;
    IF NOT EXISTS (SELECT FROM queen._entry(r_place.partition_id, r_place."offset", r_entry.kind, r_entry.name, r_entry.number)) THEN
        v_refusal := queen._mailbox_refusal(v_tenant, r_status, r_place);
        IF v_refusal IS NOT NULL THEN
            PERFORM queen._raise('QN409', v_refusal, 'reference');
        ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
            PERFORM queen._check_not_closed_since(r_place);
        END IF;
        -- The value follows the unread ones even if the clock has stepped back.
        r_entry.created_at := greatest(clock_timestamp(), (
            SELECT v.created_at + interval '1 microsecond' FROM queen._unread_values(r_place.partition_id, r_place."offset") v
            ORDER BY v.created_at DESC LIMIT 1));
        v_is_new := queen._add_entry(r_place.partition_id, r_place."offset", r_entry,
            queen._value_bytes(r_entry.value, r_entry.encrypted), p_call => 0);
    END IF;
    IF v_is_new THEN
        PERFORM queen._check_mailbox_room(r_place), queen._request_signal_check(r_status, r_place);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN NOT v_is_new;
END $$;
COMMENT ON FUNCTION queen.send_to_job_v1(text, json, text, uuid) IS
'Adds up to 1 MiB of JSON to the mailbox of a job, which may be delayed or a dead letter. It returns true for a duplicate: the first '
'value with each p_id counts. It fails if the task has no mailbox, or if the job has closed it, has ended or is being canceled. '
'On an encrypted queue, the value must be null.';
