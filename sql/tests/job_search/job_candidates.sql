-- After any sequence of operations, a filter lists exactly those jobs of the whole list that satisfy it, in both orders.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
\ir ../lib/job_operations.sql
CREATE FUNCTION pg_temp.check_filters(p_queue text, p_since timestamptz) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_all jsonb[] := ARRAY(SELECT pg_temp.found(jsonb_build_object('task', p_queue), 100));
    r record;
BEGIN
    FOR r IN
        SELECT c.filter::jsonb || jsonb_build_object('task', p_queue) AS filter, array_agg(j ->> 'reference' ORDER BY j ->> 'reference') FILTER (WHERE c.matches) AS expected
        FROM unnest(v_all) j CROSS JOIN LATERAL (VALUES
            ('{"text": "7"}', j ->> 'payloadPreview' LIKE '%7%'),
            ('{"match": 12}', j ->> 'payloadPreview' = '12'),
            ('{"error": "r 1"}', j ->> 'lastError' LIKE '%r 1%'),
            ('{"state": "retrying,running"}', j ->> 'state' IN ('retrying', 'running', 'canceling')),
            ('{"state": "pending,canceled", "text": "1"}', j ->> 'state' IN ('pending', 'canceled') AND j ->> 'payloadPreview' LIKE '%1%'),
            ('{"state": "completed"}', j ->> 'state' = 'completed'),
            (json_build_object('from', p_since)::text, coalesce(j ->> 'finishedAt', j ->> 'createdAt')::timestamptz >= p_since),
            (json_build_object('to', p_since)::text, coalesce(j ->> 'finishedAt', j ->> 'createdAt')::timestamptz < p_since)
        ) c (filter, matches)
        GROUP BY 1
    LOOP
        PERFORM pg_temp.is((SELECT array_agg(j ->> 'reference' ORDER BY j ->> 'reference') FROM pg_temp.found(r.filter, 20) j), r.expected, r.filter::text);
    END LOOP;
END $$;
DO $$
DECLARE
    q text;
    v_since timestamptz;
BEGIN
    FOREACH q IN ARRAY '{"{}", "{\"ordered\": true}", "{\"ordered\": true, \"conflation\": true}"}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb || '{"retryBackoffMs": 3600000}');
        PERFORM pg_temp.operate(q, i) FROM generate_series(1, 36) i;
        -- Lists give their times in milliseconds.
        PERFORM pg_sleep(0.002);
        v_since := date_trunc('milliseconds', clock_timestamp());
        PERFORM pg_temp.operate(q, i) FROM generate_series(37, 42) i;
        PERFORM pg_temp.check_filters(q, v_since);
    END LOOP;
END $$;

DO $$ -- matches behind more segments than one look passes, behind a large one, and in a dead letter whose message is deleted
BEGIN
    PERFORM queen.define_job_queue_v1('deep', '{}');
    PERFORM pg_temp.enqueue('deep', i, '[{"partition": "p"}]') FROM generate_series(1, 70) i;
    PERFORM queen.push_v1('deep', to_json(repeat('x', 40000)), 'p');
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_status => 'dlq') FROM queen.pop_v1('deep') m;
    PERFORM pg_temp.enqueue('deep', i, '[{"partition": "q"}]') FROM generate_series(101, 170) i;
    UPDATE queen.log_partitions SET log_start = 1 WHERE name = 'p' AND queue_id = (SELECT id FROM queen.queues WHERE name = 'deep');
    PERFORM pg_temp.is(pg_temp.listed(jsonb_build_object('task', 'deep', 'match', n)), n::text, 'job ' || n) FROM unnest('{1,2,70,101,137,138,139}'::integer[]) n;
END $$;
ROLLBACK;
