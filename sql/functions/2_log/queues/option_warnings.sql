/*
 * Lists the options that have no effect on a queue because of other options. needs names those others, and unless says
 * what they would have to be.
 */
CREATE OR REPLACE FUNCTION queen._unmet_options(r_queue queen.queues, OUT keys text[], OUT needs text[], OUT unless text)
RETURNS SETOF record
LANGUAGE sql IMMUTABLE AS $$
    SELECT d.keys, d.needs, d.unless
    FROM (SELECT '{retentionSeconds,completedRetentionSeconds,retentionBytes,retentionMessages}'::text[]) l (limits),
        LATERAL (VALUES -- keys, needs, whether the keys have an effect, unless
            (ARRAY['deadLetterQueue'], ARRAY['dlqAfterMaxRetries'], NOT r_queue.dlq_after_max_retries,
                'dlqAfterMaxRetries is false too: dead letters are still stored'),
            ('{dlqAfterMaxRetries}', '{deadLetterQueue}', NOT r_queue.dead_letter_queue,
                'deadLetterQueue is false too: dead letters are still stored'),
            (l.limits, '{retentionEnabled}', r_queue.retention_enabled, 'retentionEnabled is true'),
            (l.limits, '{cleanupPolicy}', r_queue.cleanup_policy <> 'compact', 'cleanupPolicy is delete or compact,delete'),
            ('{retentionEnabled}', l.limits,
                greatest(r_queue.retention_seconds, r_queue.completed_retention_seconds, r_queue.retention_bytes,
                    r_queue.retention_messages) > 0,
                'one of ' || array_to_string(l.limits, ', ') || ' is set'),
            ('{groupIdleSeconds}', '{completedRetentionSeconds}', r_queue.completed_retention_seconds > 0,
                'completedRetentionSeconds is set'),
            ('{deleteRetentionSeconds,minCompactionLagSeconds}', '{cleanupPolicy}', r_queue.cleanup_policy <> 'delete',
                'cleanupPolicy is compact or compact,delete'),
            ('{retryBackoffMaxMs}', '{retryBackoffMs}', r_queue.retry_backoff_ms > 0, 'retryBackoffMs is set')
        ) d (keys, needs, is_met, unless)
    WHERE NOT d.is_met
$$;

/*
 * Returns a warning for each option that does not have the effect its value suggests, or NULL. p_options is a validated
 * request and r_queue its result. Only options that the request names, or that depend on one it names, are reported.
 */
CREATE OR REPLACE FUNCTION queen._option_warnings(p_options jsonb, r_queue queen.queues) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT jsonb_agg(w.text ORDER BY w.key COLLATE "C", w.text COLLATE "C")
        FROM (
            -- Numbers that are not enforced as they were given.
            SELECT o.key, CASE
                WHEN o.key = 'retryDelay' THEN 'retryDelay is stored but not enforced; use retryBackoffMs'
                WHEN o.key = 'ttl' THEN 'ttl is stored but not enforced; use retentionSeconds'
                WHEN o.key IN ('maxSize', 'priority') THEN o.key || ' is stored but not enforced'
                WHEN o.key = 'leaseTime' AND v.value <= '0' THEN format('leaseTime %s acts as 60', v.value)
                WHEN v.value < '0' THEN format('%s %s acts as 0', o.key, v.value)
                WHEN v.value > to_jsonb(o.clamp_above) THEN format('%s %s acts as %s', o.key, v.value, o.clamp_above)
            END
            FROM queen._option_catalog() o, LATERAL (SELECT p_options -> o.key) v (value)
            WHERE jsonb_typeof(v.value) = 'number' AND v.value <> o.default_value
            UNION ALL
            -- Options that are not at their default, and depend on another that is not set.
            SELECT o.key, format('%s has no effect unless %s', o.key, u.unless)
            FROM queen._unmet_options(r_queue) u
            JOIN queen._option_catalog() o ON o.key = ANY (u.keys)
            WHERE p_options ?| (u.needs || o.key) AND to_jsonb(r_queue) -> o.column_name NOT IN (o.default_value, 'null')
              AND NOT (o.key = 'retryBackoffMaxMs' AND EXISTS ( -- it limits the default back-off of a handler
                  SELECT FROM queen.consumer_groups_metadata m WHERE m.queue_id = r_queue.id AND m.has_handler))
        ) w (key, text)
        WHERE w.text IS NOT NULL);
END $$;

/*
 * Returns a warning if a change of the option ordered sends transaction ids to other partitions than those in which
 * they are remembered, or else an empty array.
 *
 * Bounds:    the default partition and the spread ones.
 */
CREATE OR REPLACE FUNCTION queen._spread_warnings(r_before queen.queues, r_queue queen.queues) RETURNS jsonb
LANGUAGE sql STABLE AS $$
    SELECT coalesce(jsonb_agg(format('ordered changes the partition of messages that name none, so a transactionId '
        'from the last %s seconds can be stored once more', r_queue.dedup_window_seconds)), '[]')
    WHERE r_queue.ordered <> r_before.ordered AND r_queue.dedup_window_seconds > 0
      AND queen._spread_width(r_queue.spread_partitions, r_queue.ordered)
          <> queen._spread_width(r_before.spread_partitions, r_before.ordered)
      AND EXISTS (
          SELECT FROM queen.log_partitions p
          WHERE p.queue_id = r_queue.id AND p.name BETWEEN 'Default' AND 'Default-9999'
            AND p.name ~ '^Default(-[0-9]{1,4})?$' AND p.oldest_txn_at IS NOT NULL)
$$;
