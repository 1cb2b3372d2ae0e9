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
    PERFORM pg_temp.why('a', 0, 'no_worker: %');

    -- A worker of release 5 does not report, and does not pop while it is busy.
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
ROLLBACK;
