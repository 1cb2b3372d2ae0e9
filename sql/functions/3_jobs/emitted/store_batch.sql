-- The parts of emit_v1 and log_emit_v1.

/*
 * Locks the live lease of a batch, and returns whether its queue is encrypted.
 *
 * Locks:     the queue, for its first job with values; then the open message or the cursor.
 * Raises:    QN400 unless the lease is that of a task's worker; QN409 without the lease.
 */
CREATE OR REPLACE FUNCTION queen._lock_emitting_job(p_tenant_id uuid, r_batch queen._emitted_batch) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue record;
    v_now timestamptz;
BEGIN
    SELECT q.id, q.encryption_enabled, q.has_emitted INTO r_queue
    FROM queen._owner(r_batch.partition_id) owner JOIN queen.queues q ON q.id = owner.queue_id WHERE owner.tenant_id = p_tenant_id;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN409', 'invalid or expired lease', 'leaseId');
    ELSIF NOT queen._is_task_group(r_queue.id, r_batch.consumer_group) THEN
        PERFORM queen._raise('QN400', 'only the job of a task can emit values, in the consumer group of that task', 'consumerGroup');
    ELSIF NOT r_queue.has_emitted THEN
        UPDATE queen.queues q SET has_emitted = true WHERE q.id = r_queue.id AND NOT q.has_emitted;
    END IF;
    IF queen._is_open_lease(r_batch.lease_id) THEN -- the lease of an open message, in an unordered queue
        PERFORM FROM queen.log_open_messages m
        WHERE m.partition_id = r_batch.partition_id AND m.consumer_group = r_batch.consumer_group AND m."offset" = r_batch."offset"
        FOR NO KEY UPDATE;
    ELSE
        PERFORM FROM queen.log_consumers c WHERE c.partition_id = r_batch.partition_id AND c.consumer_group = r_batch.consumer_group
        FOR NO KEY UPDATE;
    END IF;
    v_now := clock_timestamp(); -- with a volatile argument, _live_delivery would not be inlined, and each call would plan it
    IF NOT EXISTS (SELECT FROM queen._live_delivery(r_batch.partition_id, r_batch.consumer_group, r_batch."offset", r_batch.lease_id, v_now)) THEN
        PERFORM queen._raise('QN409', 'invalid or expired lease', 'leaseId');
    END IF;
    RETURN r_queue.encryption_enabled IS TRUE;
END $$;

-- Raises QN400 or QN413 for an invalid batch, and QN409 with detail values for plaintext on an encrypted queue.
CREATE OR REPLACE FUNCTION queen._check_batch(r_batch queen._emitted_batch, p_encrypted boolean) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._is_bad_name(r_batch.step) THEN
        PERFORM queen._raise('QN400', 'step must have at most 255 characters and no control character', 'step');
    ELSIF cardinality(r_batch.sizes) > 1000 THEN
        PERFORM queen._raise('QN400', 'values has more than 1000 elements', 'values');
    ELSIF 1048576 < ANY (r_batch.sizes) THEN
        PERFORM queen._raise('QN413', 'an element of values is larger than 1 MiB', 'values');
    ELSIF p_encrypted AND cardinality(r_batch.sizes) > 0 AND NOT queen._are_envelopes(ARRAY[r_batch.items]) THEN
        PERFORM queen._raise('QN409', 'the queue is encrypted: emit the values of its jobs over HTTP', 'values');
    ELSIF strpos(r_batch.items, E'\\u') > 0 THEN -- only an escape can be an unpaired surrogate
        PERFORM queen._check_surrogates(ARRAY[r_batch.items::json]);
    END IF;
END $$;

-- Appends the values of a row as far as its job stays within 16 MiB, and a truncation for the rest. Reports whether all fit.
CREATE OR REPLACE FUNCTION queen._append_values(r_row queen.job_emitted, p_sizes integer[]) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_free_bytes integer := 16777216 - coalesce((SELECT head.total_bytes FROM queen._emitted_head(r_row.partition_id, r_row."offset") head), 0);
BEGIN
    -- Count the first values whose sizes add up to at most that. The row keeps all of items, but only item_count of them count.
    SELECT count(*), max(running.bytes) INTO r_row.item_count, r_row.bytes
    FROM (SELECT sum(u.size) OVER (ORDER BY u.number) AS bytes FROM unnest(p_sizes) WITH ORDINALITY u (size, number)) running
    WHERE running.bytes <= v_free_bytes;
    r_row.kind := 'values';
    IF r_row.item_count > 0 THEN
        PERFORM queen._append_emitted(r_row);
    END IF;
    IF r_row.item_count = cardinality(p_sizes) THEN
        RETURN true;
    END IF;
    r_row.kind := 'truncation';
    r_row.items := NULL;
    r_row.item_count := 1;
    r_row.bytes := 0;
    PERFORM queen._append_emitted(r_row);
    RETURN false;
END $$;

/*
 * Stores a batch, unless it repeats an earlier one. The first of a run retracts the earlier values of its step. Without a
 * number, a batch continues the latest run of its lease.
 *
 * Returns false if the run can store no further values: the job's limit is reached, or the run or its step has ended.
 *
 * Locks:     the queue, for its first job with values; then the open message or the cursor.
 * Raises:    QN400 and QN413 for an invalid batch; QN409 without the lease, or for plaintext on an encrypted queue.
 */
CREATE OR REPLACE FUNCTION queen._store_batch(p_tenant_id uuid, r_batch queen._emitted_batch) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_journal queen._journal_key;
    r_latest record;
    r_row queen.job_emitted;
    v_is_same_lease boolean;
BEGIN
    r_batch.consumer_group := coalesce(r_batch.consumer_group, '__QUEUE_MODE__');
    PERFORM queen._check_batch(r_batch, queen._lock_emitting_job(p_tenant_id, r_batch));
    r_journal := queen._journal_of(r_batch.partition_id, r_batch."offset");
    IF r_batch.step <> '' AND queen._has_step_ended(r_journal, r_batch.step) THEN -- a job without steps has the empty name
        RETURN false;
    END IF;
    SELECT e.lease_id, e.run, e.batch, e.kind INTO r_latest FROM queen._last_emitted(r_journal.partition_id, r_journal."offset", r_batch.step) e;
    v_is_same_lease := r_latest.lease_id IS NOT DISTINCT FROM r_batch.lease_id COLLATE "C";
    IF r_batch.batch IS NULL THEN -- from emit_v1, which does not number its batches
        r_batch.run := CASE WHEN v_is_same_lease THEN r_latest.run ELSE 0 END;
        r_batch.batch := CASE WHEN v_is_same_lease THEN r_latest.batch + 1 ELSE 0 END;
    END IF;
    IF NOT v_is_same_lease OR r_batch.run > r_latest.run THEN -- a new run
        PERFORM queen._retract_emitted(r_journal.partition_id, r_journal."offset", r_batch.step, r_batch.lease_id, r_batch.run);
    ELSIF r_batch.run < r_latest.run OR r_latest.kind = 'truncation' THEN -- an outdated run, or one that has reached the limit
        RETURN false;
    ELSIF r_batch.batch <= r_latest.batch THEN -- a repeated request
        RETURN true;
    END IF;
    r_row.partition_id := r_journal.partition_id;
    r_row."offset" := r_journal."offset";
    r_row.step := r_batch.step;
    r_row.lease_id := r_batch.lease_id;
    r_row.run := r_batch.run;
    r_row.batch := r_batch.batch;
    r_row.items := r_batch.items;
    RETURN queen._append_values(r_row, r_batch.sizes);
END $$;
