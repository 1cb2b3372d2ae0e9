/*
 * Builds the response of GET /api/v1/dlq/summary.
 *
 * It groups the newest 10,000 matches by the signature of their errors, and lists the 50 most frequent. caught and needRewind count those
 * that a redrive by filters would keep back; see README.md.
 *
 * Bounds:    the matching dead letters, and 100 small payloads of each cause; as _count_left for 10,000.
 */
CREATE OR REPLACE FUNCTION queen.summarize_dead_letters_v1(
    p_queue text DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_transaction_id text DEFAULT NULL,
    p_error text DEFAULT NULL,
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_signature text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_filter queen._dead_letter_filter := queen._letter_filter(v_tenant, p_queue, p_consumer_group, p_partition,
        p_transaction_id, p_error, p_from, p_to, p_signature);
    v_scope uuid := queen._dead_letter_scope(v_tenant, p_queue, p_partition);
BEGIN
    PERFORM queen._check_error_filter(v_tenant, p_queue, p_error);
    RETURN (
        WITH sample AS MATERIALIZED (
            SELECT page.id, page.failed_at, d.queue, d.error
            FROM queen._dead_letter_page(r_filter, 10000, p_newest_first => true) page
            CROSS JOIN LATERAL (
                SELECT (SELECT q.name FROM queen.queues q WHERE q.id = x.queue_id) AS queue, x.error
                FROM queen.log_dlq x WHERE x.id = page.id OFFSET 0) d
        ),
        cause AS (
            SELECT queen._dead_letter_cause(s.error) COLLATE "C" AS signature, count(*) AS n,
                array_agg(DISTINCT s.queue COLLATE "C") AS queues, min(s.failed_at) AS first, max(s.failed_at) AS last,
                (array_agg(s.id ORDER BY s.failed_at DESC))[1:100] AS newest
            FROM sample s
            GROUP BY 1
        )
        SELECT json_build_object(
            'at', queen._utc(queen._clamp_time(least(p_to, statement_timestamp()))),
            'total', CASE WHEN totals.n < 10000 THEN totals.n ELSE (
                SELECT count(*) FROM queen._filtered_dead_letters(
                    v_scope, p_consumer_group, p_partition, p_transaction_id, p_error, p_from, p_to, p_signature) d
                WHERE v_scope IS NOT NULL
                   OR (d.queue_id IN (SELECT q.id FROM queen.queues q WHERE q.tenant_id = v_tenant AND q.deleted_at IS NULL)) IS TRUE) END,
            'sampled', totals.n,
            'caught', left_out.caught,
            'needRewind', left_out.unrewound,
            'causes', (
                SELECT coalesce(json_agg(json_strip_nulls(json_build_object(
                    'signature', c.signature,
                    'count', c.n,
                    'queues', c.queues[1:5],
                    'firstFailedAt', queen._utc_ms(c.first),
                    'lastFailedAt', queen._utc_ms(c.last),
                    -- Django's tasks share a queue, and have their names in the payloads.
                    'functions', (
                        SELECT (array_agg(DISTINCT n.name))[1:5]
                        FROM unnest(c.newest) u (id) CROSS JOIN LATERAL (
                            SELECT queen._django_task(d.payload) COLLATE "C" FROM queen.log_dlq d
                            WHERE d.id = u.id AND octet_length(d.payload) <= 16384
                              AND queen._records_completions(d.queue_id) OFFSET 0) n (name)
                        WHERE n.name IS NOT NULL))) ORDER BY c.n DESC, c.signature), '[]')
                FROM (SELECT * FROM cause x ORDER BY x.n DESC, x.signature LIMIT 50) c))
        FROM (SELECT coalesce(sum(c.n), 0) AS n FROM cause c) totals,
            -- Only the jobs of tasks, whose queues record completions, can be kept back.
            queen._count_left(ARRAY(
                SELECT unnest(g.ids) FROM (SELECT s.queue, array_agg(s.id) AS ids FROM sample s GROUP BY s.queue) g
                WHERE (SELECT queen._records_completions(q.id) FROM queen._named_queue(v_tenant, g.queue) q)),
                    p_from_step => NULL) left_out);
END $$;
COMMENT ON FUNCTION queen.summarize_dead_letters_v1(text, text, text, text, text, timestamptz, timestamptz, text, uuid)
    IS
'Counts matching dead letters, and groups the newest 10000 by signature: the error without ids, dates and numbers other than status codes.';
