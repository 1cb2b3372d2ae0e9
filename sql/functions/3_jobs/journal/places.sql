-- Stands for the partition of the delayed jobs, whose offset is their _job_hash.
CREATE OR REPLACE FUNCTION queen._timer_place() RETURNS uuid
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT '00000000-0000-0000-0000-000000000000'::uuid
$$;

/*
 * Checks the lease of a job, and returns what the functions of its journal need. It ignores when the lease ends, which an old
 * snapshot has wrong. That is safe, because the first record of a step counts, whoever makes it.
 *
 * A canceled job's hook must see every step, so this call and _check_cancellation each announce themselves before they look for
 * the other: this one takes _journal_lock and then reads _hook_entry, and the check commits that entry and then tests the lock.
 *
 * Locks:     _journal_lock in shared mode; the queue, for its first job with a journal.
 * Raises:    QN409 without the lease, or if a cancellation has closed the journal; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen._leased_job(p_partition_id uuid, p_offset bigint, p_lease_id text, p_group text, p_tenant_id uuid)
RETURNS queen._held_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_job queen._held_job;
    r_queue record;
    r_journal queen._journal_key := queen._journal_of(p_partition_id, p_offset);
BEGIN
    r_job.tenant_id := queen._tenant(p_tenant_id);
    r_job.partition_id := p_partition_id;
    r_job."offset" := p_offset;
    r_job.lease_id := p_lease_id;
    r_job.consumer_group := coalesce(p_group, '__QUEUE_MODE__');
    r_job.journal_id := r_journal.partition_id;
    r_job.journal_offset := r_journal."offset";
    PERFORM pg_advisory_xact_lock_shared(queen._journal_lock(r_job.journal_id, r_job.journal_offset));
    r_job.canceled := queen._is_canceled(p_partition_id, r_job.consumer_group, p_offset);
    SELECT q.id, q.encryption_enabled, q.has_journals, q.has_emitted INTO r_queue FROM queen.queues q
    WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id)
      AND (q.tenant_id = r_job.tenant_id AND q.deleted_at IS NULL) IS TRUE
      AND EXISTS (SELECT FROM queen._live_delivery(p_partition_id, r_job.consumer_group, p_offset, p_lease_id, '-infinity'));
    IF NOT FOUND OR r_job.canceled AND (queen._hook_entry(r_job.journal_id, r_job.journal_offset)).state IS NOT NULL THEN
        PERFORM queen._raise('QN409', 'invalid or expired lease', 'leaseId');
    ELSIF NOT r_queue.has_journals THEN
        UPDATE queen.queues q SET has_journals = true WHERE q.id = r_queue.id AND NOT q.has_journals;
    END IF;
    r_job.encrypted := r_queue.encryption_enabled IS TRUE;
    r_job.may_have_emitted := r_queue.has_emitted;
    RETURN r_job;
END $$;

/*
 * Returns the entry under which the signals of a job are stored, with only partition_id, offset and number. That is its
 * journal, if the job has a message. A timer that could not fire has the offset -1, like the others of its partition, so
 * the number tells their dead letters apart.
 *
 * Raises:    QN404 for a job that is not found.
 */
CREATE OR REPLACE FUNCTION queen._signal_place(p_tenant_id uuid, r_status queen.job_row_v2) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_place queen.job_journal;
BEGIN
    IF r_status.state = 'unknown' THEN
        PERFORM queen._raise('QN404', 'the job was not found; it may have been deleted', 'reference');
    END IF;
    r_place.number := 0;
    IF r_status.partition_id IS NULL THEN
        r_place.partition_id := queen._timer_place();
        r_place."offset" := queen._job_hash(p_tenant_id, r_status.queue, r_status.partition, r_status.transaction_id);
    ELSIF r_status."offset" IS NULL THEN
        r_place.partition_id := r_status.partition_id;
        r_place."offset" := -1;
        r_place.number := hashtext(r_status.dead_letter_id::text COLLATE "C");
    ELSE
        SELECT k.partition_id, k."offset" INTO r_place.partition_id, r_place."offset"
        FROM queen._journal_of(r_status.partition_id, r_status."offset") k;
    END IF;
    RETURN r_place;
END $$;

-- Returns 128 bits of a hash of a text.
CREATE OR REPLACE FUNCTION queen._hash_uuid(p_text text) RETURNS uuid
LANGUAGE sql STABLE AS $$
    SELECT encode(substr(sha256(convert_to(p_text, 'UTF8')), 1, 16), 'hex')::uuid
$$;
