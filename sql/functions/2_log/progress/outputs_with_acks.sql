-- An output that arrives with a completion is checked before it, while the lease exists, and stored after it, so that a
-- completion which is skipped or refused stores nothing.

/*
 * Returns the rows to store for those of p_outputs whose lease is live, and without an item for those that it has reserved.
 * p_outputs is an array of objects with the members below, where output is JSON as text.
 * An output that is not allowed becomes an error of its job, and raises nothing.
 *
 * Each row has item, key, value and expires_at. item is the position of the completion on which the output depends. It is -1 if the
 * output names none, and NULL if the job is already completed and its lease has reserved the output. The output of a task's job does
 * not expire.
 *
 * Bounds:    a few index lookups for each.
 */
CREATE OR REPLACE FUNCTION queen._accept_outputs(p_tenant_id uuid, p_outputs jsonb) RETURNS queen._accepted_output[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    IF jsonb_typeof(p_outputs) <> 'array' THEN
        PERFORM queen._raise('QN400', 'p_outputs must be an array', 'p_outputs');
    END IF;
    RETURN ARRAY(
        SELECT ROW(delivered.item, queen._output_key(sent.partition_id, sent."offset", sent.consumer_group),
            delivered.delivery || CASE
                WHEN queen._is_too_large_value(sent.output, queue.encryption_enabled) THEN '{"error": "the output is larger than 64 KiB"}'
                WHEN queue.encryption_enabled AND sent.output IS NOT NULL AND NOT queen._are_envelopes(ARRAY[sent.output])
                    THEN '{"error": "the queue is encrypted, but the output was not"}'
                ELSE jsonb_strip_nulls(jsonb_build_object('output', sent.output, 'error', queen._clip_error(sent.error, 1000))) END,
            CASE WHEN NOT queue.records_completions THEN v_now + interval '24 hours' END)::queen._accepted_output
        FROM jsonb_to_recordset(p_outputs)
            sent (item integer, partition_id uuid, consumer_group text, lease_id text, "offset" bigint, output text, error text)
        CROSS JOIN LATERAL (
            SELECT x.tenant_id, x.encryption_enabled, x.records_completions FROM queen.queues x
            WHERE x.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = sent.partition_id) OFFSET 0) queue
        CROSS JOIN LATERAL (
            SELECT coalesce(sent.item, -1) AS item, x.delivery
            FROM queen._live_delivery(sent.partition_id, sent.consumer_group, sent."offset", sent.lease_id, v_now) x
            UNION ALL
            SELECT NULL, queen._reserved_delivery(p_tenant_id, sent.partition_id, sent.consumer_group, sent."offset", sent.lease_id)
            LIMIT 1) delivered
        WHERE queue.tenant_id = p_tenant_id AND delivered.delivery IS NOT NULL);
END $$;

/*
 * Stores those of p_outputs whose item is NULL or in p_items. Of several for one message, the last counts.
 *
 * Locks:     the key-value rows. They come first in the lock order, so it waits for less time than a deadlock needs to be
 *            detected. Only an open transaction of the same job's handler can hold one for long.
 * Raises:    55P03.
 */
CREATE OR REPLACE FUNCTION queen._store_outputs(p_tenant_id uuid, p_outputs queen._accepted_output[], p_items integer[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait('200ms');
    v_now timestamptz := clock_timestamp();
BEGIN
    INSERT INTO queen.kv (tenant_id, namespace, key, value, expires_at, created_at, updated_at)
    SELECT DISTINCT ON (o.key COLLATE "C") p_tenant_id, 'regent.jobs', o.key, o.value, o.expires_at, v_now, v_now
    FROM unnest(p_outputs) WITH ORDINALITY o
    WHERE o.item IS NULL OR o.item IN (SELECT unnest(p_items))
    ORDER BY o.key COLLATE "C", o.ordinality DESC
    ON CONFLICT (tenant_id, namespace, key) DO UPDATE
    SET value = excluded.value, version = excluded.version, expires_at = excluded.expires_at, updated_at = v_now;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
