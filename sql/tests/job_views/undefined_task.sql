-- A task that only an enqueue has made, as when its name is misspelled, is shown wherever tasks are.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
DO $$
BEGIN
    PERFORM queen.enqueue_v2('send_emial', '1'), queen.enqueue_v2('send_emial', '2', '{"delayMs": 60000}');
    PERFORM queen.push_v1('events', '3'), queen.configure_queue_v1('undecided');
END $$;
SELECT queen.log_refresh_all_stats_v1(true);
DO $$
BEGIN
    PERFORM pg_temp.is((SELECT string_agg(concat_ws(' ', j.task, j.state, j.payload), ', ' ORDER BY j.payload) FROM queen.jobs j),
        'send_emial pending 1, send_emial scheduled 2', 'jobs');
    PERFORM pg_temp.is((SELECT string_agg(concat_ws(' ', s.task, s.health, s.pending, s.scheduled), ', ') FROM queen.task_status s),
        'send_emial no_worker 1 1', 'task_status');
    PERFORM pg_temp.is(queen.list_task_stats_v1() #>> '{tasks,0,queue}', 'send_emial', 'the list of tasks');
    PERFORM pg_temp.is(queen.count_task_jobs_v1() ->> 'pending', '1', 'the counts of all tasks');
    PERFORM pg_temp.is((SELECT string_agg(d::text, ' ') FROM queen._doctor_task_health(NULL) d) ~ 'send_emial.*check the name of the task',
        true, 'the doctor');
    PERFORM pg_temp.is(queen.log_count_matching_jobs_v1('{"kind": "task"}') #>> '{counts,pending}', '1', 'a query of all tasks');
END $$;
ROLLBACK;
