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
    j queen._held_job;
    r record;
    r_journal queen._journal_key := queen._journal_of(p_partition_id, p_offset);
BEGIN
    j.tenant_id := queen._tenant(p_tenant_id);
    j.partition_id := p_partition_id;
    j."offset" := p_offset;
    j.lease_id := p_lease_id;
    j.consumer_group := coalesce(p_group, '__QUEUE_MODE__');
    j.journal_id := r_journal.partition_id;
    j.journal_offset := r_journal."offset";
    PERFORM pg_advisory_xact_lock_shared(queen._journal_lock(j.journal_id, j.journal_offset));
    j.canceled := queen._is_canceled(p_partition_id, j.consumer_group, p_offset);
    SELECT q.id, q.encryption_enabled, q.has_journals, q.has_emitted INTO r FROM queen.queues q
    WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id)
      AND (q.tenant_id = j.tenant_id AND q.deleted_at IS NULL) IS TRUE
      AND EXISTS (SELECT FROM queen._live_delivery(p_partition_id, j.consumer_group, p_offset, p_lease_id, '-infinity'));
    IF NOT FOUND OR j.canceled AND (queen._hook_entry(j.journal_id, j.journal_offset)).state IS NOT NULL THEN
        PERFORM queen._raise('QN409', 'invalid or expired lease', 'leaseId');
    ELSIF NOT r.has_journals THEN
        UPDATE queen.queues q SET has_journals = true WHERE q.id = r.id AND NOT q.has_journals;
    END IF;
    j.encrypted := r.encryption_enabled IS TRUE;
    j.may_have_emitted := r.has_emitted;
    RETURN j;
END $$;

/*
 * Returns the entry under which the signals of a job are stored, with only partition_id, offset and number. That is its
 * journal, if the job has a message. A timer that could not fire has the offset -1, like the others of its partition, so
 * the number tells their dead letters apart.
 *
 * Raises:    QN404 for a job that is not found.
 */
CREATE OR REPLACE FUNCTION queen._signal_place(p_tenant_id uuid, j queen.job_row_v2) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r queen.job_journal;
BEGIN
    IF j.state = 'unknown' THEN
        PERFORM queen._raise('QN404', 'the job was not found; it may have been deleted', 'reference');
    END IF;
    r.number := 0;
    IF j.partition_id IS NULL THEN
        r.partition_id := queen._timer_place();
        r."offset" := queen._job_hash(p_tenant_id, j.queue, j.partition, j.transaction_id);
    ELSIF j."offset" IS NULL THEN
        r.partition_id := j.partition_id;
        r."offset" := -1;
        r.number := hashtext(j.dead_letter_id::text COLLATE "C");
    ELSE
        SELECT k.partition_id, k."offset" INTO r.partition_id, r."offset" FROM queen._journal_of(j.partition_id, j."offset") k;
    END IF;
    RETURN r;
END $$;

-- Returns 128 bits of a hash of a text.
CREATE OR REPLACE FUNCTION queen._hash_uuid(p_text text) RETURNS uuid
LANGUAGE sql STABLE AS $$
    SELECT encode(substr(sha256(convert_to(p_text, 'UTF8')), 1, 16), 'hex')::uuid
$$;
