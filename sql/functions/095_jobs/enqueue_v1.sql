/*
 * Pushes one message, or with p_deliver_at schedules it, in the caller's transaction.
 *
 * Locks:     as _decide_task; then as push_v2 or schedule_v2, or for a job that is unique or expires as enqueue_many_v1.
 * Raises:    as they do.
 */
CREATE OR REPLACE FUNCTION queen.enqueue_v1(
    p_queue text,
    p_payload json,
    p_partition text DEFAULT 'Default',
    p_transaction_id text DEFAULT NULL,
    p_headers jsonb DEFAULT NULL,
    p_priority text DEFAULT NULL,
    p_deliver_at timestamptz DEFAULT NULL,
    p_unique boolean DEFAULT false,
    p_unique_key text DEFAULT NULL,
    p_expires_at timestamptz DEFAULT NULL
) RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_reference text;
BEGIN
    IF p_unique OR num_nonnulls(p_unique_key, p_expires_at) > 0 THEN
        RETURN (
            SELECT j.reference FROM queen.enqueue_many_v1(p_queue, ARRAY[p_payload], jsonb_build_object(
                'partition', nullif(p_partition, 'Default'), 'transactionId', p_transaction_id, 'headers', p_headers, 'priority', p_priority,
                'deliverAt', p_deliver_at, 'unique', p_unique, 'uniqueKey', p_unique_key, 'expiresAt', p_expires_at)) j);
    ELSIF p_priority IS NOT NULL THEN
        p_headers := coalesce(nullif(p_headers, 'null'), '{}') || jsonb_build_object('regent-priority', p_priority);
    END IF;
    PERFORM queen._decide_task(queen._current_tenant(), p_queue);
    IF p_deliver_at IS NULL THEN
        IF p_transaction_id IS NULL AND p_partition <> 'Default' THEN
            v_reference := queen._append_keyed_job(p_queue, p_payload, p_partition, nullif(p_headers, 'null'));
        END IF;
        RETURN coalesce(v_reference, (
            SELECT queen.reference_v1(p_queue, p.partition, p.transaction_id, p."offset")
            FROM queen.push_v2(p_queue, p_payload, p_partition, p_transaction_id, NULL, p_headers) p));
    END IF;
    RETURN (
        SELECT queen.reference_v1(p_queue, p_partition, t.transaction_id, p_deliver_at => t.deliver_at)
        FROM queen.schedule_v2(p_queue, p_payload, p_deliver_at, NULL, p_partition, p_transaction_id, p_headers) t);
END $$;
COMMENT ON FUNCTION queen.enqueue_v1(text, json, text, text, jsonb, text, timestamptz, boolean, text, timestamptz) IS
'Pushes a job now or at p_deliver_at, and returns its reference for get_job_v1, cancel_job_v1 and retry_job_v1. '
'p_priority is high, normal or low, and needs an unordered queue. If an unfinished job has p_unique_key, or with p_unique '
'an equal payload, it returns that job''s reference instead. No attempt starts after p_expires_at. '
'Unlike enqueue_v2, it does not apply the definition of the task.';
