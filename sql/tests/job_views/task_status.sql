-- task_status and worker_status agree with the lists of tasks and workers.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
DO $$
DECLARE
    s queen.task_status;
BEGIN
    PERFORM queen.define_job_queue_v1('a', '{"ordered": true, "conflation": true, "schedules": [{"name": "s", "cron": "@yearly", "partition": "k"}]}');
    PERFORM queen.push_v1('events', '1');
    PERFORM pg_temp.enqueue('a', 0, '[{"partition": "p"}, {"partition": "q"}]');
    SELECT * INTO STRICT s FROM queen.task_status;
    ASSERT num_nonnulls(s.health, s.pending, s.dead_letter, s.counted_at) = 0, 'nothing is claimed before the first count: ' || s::text;
    PERFORM pg_temp.is(s.next_periodic_at, date_trunc('year', now(), 'UTC') + interval '1 year', 'the schedule');

    -- Calls without a group are about the task's group, which here is not queue mode.
    PERFORM queen.set_group_controls_v1('a', NULL, '{"maxConcurrency": 1, "rateLimit": {"messages": 5, "perSeconds": 2}}');
    PERFORM pg_temp.is(queen.get_group_controls_v1('a') ->> 'consumerGroup', 'tasks', 'controls');
    PERFORM pg_temp.end_job('a', pg_temp.take('a')::integer);
    PERFORM pg_temp.is(queen.count_jobs_v1('a') ->> 'completed', '1', 'counts'), pg_temp.is(json_array_length(queen.list_jobs_v1('a', 'completed') -> 'jobs'), 1, 'list');

    PERFORM queen.log_report_worker_v1(gen_random_uuid(), 'host:1', '[{"queue": "b", "running": 2, "definition": {}}, {"queue": "a", "running": 1, "definition": {}}]', '[]', false, NULL);
    PERFORM queen.log_refresh_all_stats_v1();
    SELECT * INTO STRICT s FROM queen.task_status t WHERE t.task = 'a';
    PERFORM pg_temp.is((s.pending, s.completed, s.workers, s.max_concurrency, s.rate_jobs, s.rate_seconds)::text, '(1,1,1,1,5,2)', 'counted');
    PERFORM pg_temp.is(s.health, queen.list_task_stats_v1('a') #>> '{tasks,0,health,state}', 'health');
    PERFORM pg_temp.is((SELECT (w.worker, w.running, w.tasks)::text FROM queen.worker_status w), '(host:1,3,"{a,b}")', 'the worker');

    PERFORM queen.set_group_controls_v1('a', NULL, '{"paused": true}');
    PERFORM pg_temp.is((SELECT concat_ws(': ', d.object, d.statement) FROM queen._doctor_controls(NULL) d),
        $s$queue a: SELECT queen.set_group_controls_v1('a', NULL, '{"paused": false}');$s$, 'the doctor names no group');

    UPDATE queen.workers SET reported_at = reported_at - interval '2 minutes';
    PERFORM queen.pause_queue_v1('a'), queen.pause_schedule_v1('a', 's');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.worker_status), 0, 'a silent worker');
    PERFORM pg_temp.is((SELECT (t.health, t.workers, t.next_periodic_at)::text FROM queen.task_status t WHERE t.task = 'a'), '(paused,0,)', 'paused');
END $$;
ROLLBACK;
