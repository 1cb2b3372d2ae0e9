/*
 * Records a failed attempt for timers of one partition, with the queue and error of r_result. They are retried with
 * exponential backoff, and the last attempt moves them to the dead letters. If that fails too, they stay and are retried.
 * Returns the number of dead letters.
 *
 * Each dead letter belongs to the partition that its timer would have been pushed to, so that a redrive is spread too. If
 * the queue has become numbered and has no such partition, the timer counts as one for Default. It has no message, so its
 * offset is -1 and its group is __timer__.
 *
 * Locks:     the caller holds the timer rows. Then as _provision, and the partitions FOR KEY SHARE.
 */
CREATE OR REPLACE FUNCTION queen._fail_timers(
    r_result queen.timer_fire_row,
    p_timers tid[],
    p_now timestamptz,
    p_max_attempts integer,
    p_backoff_min_ms integer,
    p_backoff_max_ms integer
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_letters queen.log_dlq[];
    v_exhausted tid[];
    v_partition_id uuid;
    r_target record;
BEGIN
    WITH failed AS (
        UPDATE queen.log_timers t
        SET attempts = t.attempts + 1, last_error = r_result.error,
            -- 31 prevents an overflow
            fire_at = p_now + least(p_backoff_min_ms * 2 ^ least(t.attempts, 31), p_backoff_max_ms) * interval '1 ms'
        WHERE t.ctid = ANY (p_timers)
        RETURNING t.ctid AS id, t.attempts
    )
    SELECT array_agg(f.id) INTO v_exhausted FROM failed f WHERE f.attempts >= p_max_attempts;
    IF v_exhausted IS NULL THEN
        RETURN 0;
    END IF;
    BEGIN
        -- A loop, because the timers of a spread queue have several partitions.
        FOR r_target IN
            SELECT queen._spread_target(
                       CASE WHEN queen._rejects_partition(q.numbered_partitions, r_result.partition) THEN 'Default'
                           ELSE r_result.partition END,
                       t.transaction_id, q.spread_partitions, q.numbered_partitions, queen._message_key(t.headers),
                       t.headers, CASE WHEN NOT q.ordered THEN r_result.queue END) AS name,
                   array_agg(t.ctid) AS timers, array_agg(t.message_id) AS message_ids, array_agg(t.partition) AS partitions
            FROM queen.log_timers t
            LEFT JOIN queen._named_queue(r_result.tenant_id, r_result.queue) q ON true
            WHERE t.ctid = ANY (v_exhausted)
            GROUP BY 1
            ORDER BY 1
        LOOP
            -- Create the partition if it is missing, and keep it from being deleted.
            PERFORM queen._provision(ARRAY[r_result.queue], ARRAY[r_target.name], r_result.tenant_id);
            v_partition_id := (queen._partition_ids(ARRAY[r_result.queue], ARRAY[r_target.name], r_result.tenant_id))[1];
            SELECT p.id INTO STRICT v_partition_id FROM queen.log_partitions p WHERE p.id = v_partition_id FOR KEY SHARE;
            WITH deleted AS (
                DELETE FROM queen.log_timers t WHERE t.ctid = ANY (r_target.timers) RETURNING t.*
            ), dead_lettered AS (
                INSERT INTO queen.log_dlq AS l (partition_id, consumer_group, "offset", message_id, transaction_id, payload,
                    error, retry_count, producer_sub, key, headers, queue_id)
                SELECT v_partition_id, '__timer__', -1, d.message_id, d.transaction_id, d.payload, d.last_error, d.attempts,
                       d.producer_sub, queen._message_key(d.headers), queen._fired_headers(d.headers),
                       (SELECT o.queue_id FROM queen._owner(v_partition_id) o)
                FROM deleted d
                ORDER BY d.message_id
                RETURNING l AS letter
            )
            SELECT array_agg(f.letter) INTO v_letters FROM dead_lettered f;
            -- Enqueue the task's hook on_failure, and let the job's signals and a waiting parent follow. Its hash has the timer's
            -- partition.
            PERFORM queen._notify_failure(l),
                queen._follow_ended_timer(queen._job_hash(r_result.tenant_id, r_result.queue, h.partition, l.transaction_id), l)
            FROM unnest(v_letters) l JOIN unnest(r_target.message_ids, r_target.partitions) h (message_id, partition) USING (message_id);
            PERFORM queen._record_task_event(v_letters[1].queue_id, 'dead_letter', cardinality(v_letters));
        END LOOP;
    EXCEPTION WHEN OTHERS THEN
        RAISE WARNING 'timers of queue % could not be moved to the dead letters: %', to_json(r_result.queue), sqlerrm;
        RETURN 0;
    END;
    RETURN cardinality(v_exhausted);
END $$;
