-- Runs after the upgrade and checks the data that before.sql stored. pg_temp.option is from release 5.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('ranked', jsonb_build_object('retryLimit', i), p_reports => true) FROM unnest('{1,3}'::int[]) i;
    ASSERT pg_temp.option('ranked', 'retryLimit') = '2', 'a restart brings back neither an older nor a retired definition';
    PERFORM queen.retire_definition_v1('ranked', 2);
    ASSERT pg_temp.option('ranked', 'retryLimit') = '1', 'the previous definition returns';
    PERFORM queen.define_job_queue_v1('ranked', '{"retryLimit": 4}', p_reports => true);
    ASSERT pg_temp.option('ranked', 'retryLimit') = '4', 'a new definition ranks above the stored ones';

    PERFORM queen.define_job_queue_v1('prepared');
    ASSERT (pg_temp.option('prepared', 'retryLimit'), pg_temp.option('prepared', 'maxDeliveries')) = ('3', '3'),
        'a task fills only the options that nobody has set';
END
$$;

DO $$
DECLARE
    r record;
BEGIN
    PERFORM queen.define_job_queue_v1('periodic', definition #- '{schedules,1}', p_reports => true) FROM periodic;
    ASSERT ARRAY(SELECT name || ' ' || paused FROM queen.list_schedules_v1('periodic') ORDER BY 1) = '{cron true,of a user false}',
        'a deployment keeps a pause, and ends only the schedule that the task has dropped';
    FOR i IN 1..2 LOOP -- the job of the release, and then a new one of its schedule
        SELECT e.duplicate, j.* INTO STRICT r
        FROM queen.enqueue_many_v1('periodic', ARRAY['{"n": 1}'::json], '{"unique": true}') e, LATERAL queen.get_job_v2(e.reference) j;
        ASSERT r.duplicate, 'a periodic job holds the key of its payload';
        ASSERT r.expires_at BETWEEN now() + interval '23 hours' AND now() + interval '25 hours', 'a periodic job expires';
        EXIT WHEN i = 2;
        ASSERT ARRAY(SELECT m.headers ->> 'regent-priority' FROM queen.pop_v2('periodic', 10) m,
            LATERAL queen.ack_lease_v1(m.lease_id) a WHERE a.success) = '{high}', 'a periodic job has its priority';
        PERFORM queen.fire_schedule_v1('periodic', 'cron');
    END LOOP;
END
$$;

DO $$
DECLARE
    r record;
BEGIN
    FOR r IN TABLE spellings LOOP
        ASSERT queen.enqueue_v1('spellings', r.other::json, p_unique => true) = r.reference, 'the key of ' || r.stored;
    END LOOP;
END
$$;

DO $$
BEGIN
    ASSERT NOT EXISTS (SELECT FROM generate_series(1, 2) i, LATERAL queen.pop_v1('codes', i)), 'no attempt starts after the expiry';
    ASSERT ARRAY(SELECT j.state FROM codes c, LATERAL queen.get_job_v2(c.reference) j ORDER BY c.i) = '{dead_letter,canceled}',
        'the job that has failed is a dead letter';
    ASSERT (SELECT j.expired FROM codes c, LATERAL queen.get_job_v2(c.reference) j WHERE c.i = 1), 'the other has expired';
END
$$;

SELECT pg_sleep_until(refused_at + interval '1 second') FROM refused;
DO $$
BEGIN
    ASSERT ARRAY(SELECT queen.refuse_job_v1(partition_id, "offset", lease_id, 'unknown field', 1) FROM refused) = '{0,0}',
        'the rollout counts from the first refusal';
    ASSERT (SELECT j.output_error FROM measured m, LATERAL queen.get_job_v2(m.reference) j WHERE m.i = 0) = 'too large',
        'the status tells why a job has no output';
    ASSERT queen.get_task_history_v1('measured', 86400)::jsonb -> 'total' @> '{"completed": 1, "retried": 1, "failed": 1}',
        'the history of a task has its attempts';

    PERFORM queen.enqueue_v1('rare', '2', 'p', 'report');
    ASSERT (SELECT j.state FROM rare r, LATERAL queen.get_job_v2(r.reference) j) = 'unknown',
        'a job with the id of a deleted one does not get its reference';
END
$$;

DO $$
BEGIN
    ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('awaited', 1, p_partition => 'Default')), 'a pop waits for the worker''s report';
    ASSERT NOT EXISTS (SELECT FROM queen.list_dead_letters_v1('awaited')), 'the message is not yet blamed for a crash';
END
$$;

DO $$
BEGIN
    PERFORM queen._retention_step(partition_id, queen._retention_rules(p_completed_before => now() + interval '2 days')) FROM unstarted;
    ASSERT EXISTS (SELECT FROM queen.pop_v1('unstarted')), 'retention keeps a job for the first worker of its task';
END
$$;
