-- What the calls of a worker know about the job that it runs.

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
      -- At the time -infinity, no lease has expired.
      AND EXISTS (SELECT FROM queen._live_delivery(p_partition_id, r_job.consumer_group, p_offset, p_lease_id, '-infinity'));
    IF NOT FOUND OR (r_job.canceled AND (queen._hook_entry(r_job.journal_id, r_job.journal_offset)).state IS NOT NULL) THEN
        PERFORM queen._raise('QN409', 'invalid or expired lease', 'leaseId');
    ELSIF NOT r_queue.has_journals THEN
        UPDATE queen.queues q SET has_journals = true WHERE q.id = r_queue.id AND NOT q.has_journals;
    END IF;
    r_job.encrypted := r_queue.encryption_enabled IS TRUE;
    r_job.may_have_emitted := r_queue.has_emitted;
    RETURN r_job;
END $$;

-- Returns the queue of a leased job.
CREATE OR REPLACE FUNCTION queen._held_queue(r_job queen._held_job) RETURNS queen.queues
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT q FROM queen.queues q WHERE q.id = (
        SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = r_job.partition_id));
END $$;

-- Returns how often a leased job has failed since it last made progress. In an ordered batch, the count can be another job's.
CREATE OR REPLACE FUNCTION queen._own_failures(r_job queen._held_job) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN coalesce((
        SELECT c.batch_retry_count FROM queen.log_consumers x, queen._cursor_at(x, r_job."offset") c
        WHERE x.partition_id = r_job.partition_id AND x.consumer_group = r_job.consumer_group
          AND c.failed_offset = r_job."offset"), 0);
END $$;

-- Reports whether an error outside a step would make a dead letter of a leased job.
CREATE OR REPLACE FUNCTION queen._is_last_attempt(r_job queen._held_job) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT NOT queen._has_retries(queen._held_queue(r_job), queen._own_failures(r_job))
$$;
