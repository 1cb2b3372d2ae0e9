-- explain_job_v1 names what holds a job back.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
CREATE FUNCTION pg_temp.why(p_queue text, p_n integer, p_want text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_got text := coalesce((SELECT w.cause || ': ' || w.explanation FROM queen.explain_job_v1((pg_temp.job(p_queue, p_n)).reference) w), '');
BEGIN
    ASSERT v_got LIKE p_want, format('job %s of %s: got %L, want %L', p_n, p_queue, v_got, p_want);
END $$;
DO $$
DECLARE
    v_case text[];
    v_worker uuid := gen_random_uuid();
BEGIN
    PERFORM queen.define_job_queue_v1('a', '{"ordered": true}');
    PERFORM pg_temp.enqueue('a', 0, '[{"partition": "p", "transactionId": "100%s"}, {"partition": "p"}, {"deliverAt": "2100-01-02T03:04:05Z"}]');
    PERFORM pg_temp.why('a', 2, 'scheduled: It is scheduled for 2100-01-02 03:04:05 UTC.'), pg_temp.why('a', 1, 'no_worker: No worker has this task.');
    PERFORM queen.log_report_worker_v1(v_worker, 'w', '[{"queue": "a", "definition": {"ordered": true}, "running": 0}]', '[]', true, NULL);
    PERFORM pg_temp.why('a', 0, 'ready: It is ready and waits for a free worker.');
    PERFORM pg_temp.why('a', 1, 'behind: It waits behind job "100\%s", which waits for a free worker.');
    PERFORM queen.pause_queue_v1('a'), pg_temp.why('a', 0, 'paused: Its task is paused.'), queen.resume_queue_v1('a');
    PERFORM pg_temp.take('a'), pg_temp.why('a', 0, ''), pg_temp.why('a', 1, 'behind: %, which has been running since 2%');
    PERFORM pg_temp.is((SELECT b.transaction_id FROM queen.explain_job_v1((pg_temp.job('a', 1)).reference) w, queen.get_job_v2(w.blocked_by) b), '100%s', 'the link');
    PERFORM pg_temp.fail('a', 0, 'e'), pg_temp.why('a', 0, 'backoff: It waits until 2% UTC for its next attempt.');
    PERFORM pg_temp.why('a', 1, 'behind: %, which has its next attempt at 2%');
    UPDATE queen.workers SET reported_at = now() - interval '2 minutes';
    UPDATE queen.group_activity SET popped_at = now() - interval '2 minutes';
    PERFORM pg_temp.why('a', 0, 'backoff: %'), pg_temp.why('a', 1, 'behind: %');
    PERFORM queen.retry_job_v1((pg_temp.job('a', 0)).reference);
    PERFORM pg_temp.why('a', 0, 'no_worker: %');

    -- A plain consumer does not report, and does not pop while it is busy.
    PERFORM queen.define_job_queue_v1('busy', '{}'), pg_temp.enqueue('busy', 0, pg_temp.times(2)), pg_temp.take('busy', 1);
    UPDATE queen.group_activity SET popped_at = now() - interval '3 minutes';
    PERFORM queen.log_refresh_all_stats_v1(), pg_temp.why('busy', 1, 'ready: %');
    PERFORM pg_temp.end_job('busy', 0), queen.log_refresh_all_stats_v1(), pg_temp.why('busy', 1, 'no_worker: %');

    FOREACH v_case SLICE 1 IN ARRAY ARRAY[
        ['{"maxConcurrency": 1}', 'limit: %1 running at once (maxConcurrency).'],
        ['{"partitionConcurrency": 1}', 'limit: %1 running at once for its key (partitionConcurrency).'],
        ['{"rateLimit": {"messages": 1, "perSeconds": 3600}}', 'limit: %1 in 3600 s (rateLimit), which allows the next job at 2% UTC.'],
        ['{"partitionRate": {"messages": 1, "perSeconds": 3600}}', 'limit: %1 in 3600 s for its key (partitionRate), % at 2% UTC.']
    ] LOOP
        PERFORM queen.define_job_queue_v1(v_case[1], v_case[1]::jsonb), pg_temp.enqueue(v_case[1], 0, pg_temp.times(2));
        PERFORM pg_temp.take(v_case[1], 1), pg_temp.why(v_case[1], 1, v_case[2]);
    END LOOP;

    PERFORM pg_temp.enqueue('log', 0, '[{}]'), pg_temp.why('log', 0, 'no_worker: No consumer has asked %');
    PERFORM queen.configure_queue_v1('log', '{"delayedProcessing": 3600}'), pg_temp.why('log', 0, 'delay: %until 2%');
END $$;

-- A job is ready only if one of its workers can start it.
CREATE FUNCTION pg_temp.report(p_worker text, p_waits_for text) RETURNS text LANGUAGE sql AS $$
    SELECT queen.log_report_worker_v1(md5(p_worker)::uuid, p_worker, jsonb_build_array(jsonb_build_object(
        'queue', 'full', 'definition', '{}'::jsonb, 'running', 1, 'waitsFor', p_waits_for)), '[]', true, NULL) -> 'priorities' ->> 'full'
$$;
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('full', '{}'), pg_temp.enqueue('full', 0, '[{}]');
    PERFORM pg_temp.report('a', 'stop'), pg_temp.why('full', 0, 'no_worker: Its worker "a" is stopping.');
    PERFORM pg_temp.report('b', 'concurrency'), pg_temp.why('full', 0, 'limit: None of its 2 workers can start it. Worker "b" % concurrency allows.');
    PERFORM pg_temp.report('b', 'maxRunning'), pg_temp.why('full', 0, 'limit: % maxRunning allows%');
    PERFORM pg_temp.report('b', 'abandoned'), pg_temp.why('full', 0, 'limit: % Restart it%');
    PERFORM pg_temp.report('b', 'suspect'), pg_temp.why('full', 0, 'behind: % runs a job alone %');
    PERFORM pg_temp.report('b', NULL), pg_temp.why('full', 0, 'ready: %');
    UPDATE queen.workers SET reported_at = now() - interval '40 seconds';
    PERFORM pg_temp.why('full', 0, 'no_worker: % may have crashed%');

    -- A full worker learns which priority is ready.
    ASSERT pg_temp.report('b', 'maxRunning') IS NULL;
    PERFORM pg_temp.enqueue('full', 1, '[{"priority": "low"}, {"priority": "high"}]');
    ASSERT pg_temp.report('b', 'maxRunning') = 'high' AND pg_temp.report('b', NULL) IS NULL;
    ASSERT pg_temp.take('full') = '2' AND pg_temp.report('b', 'maxRunning') = 'normal';
    ASSERT pg_temp.take('full') = '0' AND pg_temp.report('b', 'maxRunning') = 'low';
END $$;

-- The status and the doctor name the hung jobs for which others wait, also after a cancellation.
DO $$
DECLARE
    q text;
BEGIN
    FOREACH q IN ARRAY ARRAY['{"partitionConcurrency": 1}', '{"ordered": true}', '{"maxConcurrency": 1}'] LOOP
        PERFORM queen.define_job_queue_v1('hung' || q, q::jsonb);
        q := 'hung' || q;
        PERFORM pg_temp.enqueue(q, 0, '[{"partition": "p", "transactionId": "h%s"}, {"partition": "p"}]'), pg_temp.take(q, 1);
        PERFORM queen.log_extend_leases_v1(ARRAY[h.lease_id], p_timed_out => true) FROM held h WHERE h.queue = q;
        PERFORM queen.cancel_job_v1((pg_temp.job(q, 0)).reference);
        PERFORM pg_temp.why(q, 1, '%. Still running after the timeout: job "h\%s"%restart its worker.');
        ASSERT (SELECT b.transaction_id FROM queen.explain_job_v1((pg_temp.job(q, 1)).reference) w, queen.get_job_v2(w.blocked_by) b) = 'h%s';
    END LOOP;
    EXECUTE (SELECT d.statements FROM queen.doctor_v1() d (check_name, severity, object, finding, statements)
        WHERE d.check_name = 'hung jobs' AND d.finding LIKE '%maxConcurrency of 1%job "h\%s"%');
    ASSERT pg_temp.take(q) = '1';
END $$;
ROLLBACK;
