-- Runs after the upgrade and checks the data that before.sql stored.

DO $$
DECLARE
    v_want jsonb := '{"identified": "task", "undefined": "task", "not shared": "log", "only configured": "undecided"}';
    v_queue text;
BEGIN
    ASSERT (SELECT jsonb_object_agg(name, kind) FROM queen.queues WHERE v_want ? name) = v_want, 'the kinds of queues';
    BEGIN
        PERFORM queen.define_job_queue_v1('not shared', '{"jobs": {}}');
        ASSERT false, 'a task cannot take the name of a log';
    EXCEPTION WHEN SQLSTATE 'QN409' THEN
    END;
    FOR v_queue IN SELECT unnest('{shared,shared without a worker}'::text[]) FROM stored_by WHERE release = 8 LOOP
        ASSERT (SELECT kind FROM queen.queues WHERE name = v_queue) = 'task', 'the kind of ' || v_queue;
        PERFORM queen.define_job_queue_v1(v_queue, '{"jobs": {"unique": true}}');
        PERFORM queen.push_v1(v_queue, '2', 'p') FROM generate_series(1, 2);
        PERFORM queen.enqueue_v2(v_queue, '3', '{"partition": "p"}');
        ASSERT pg_temp.run_jobs(v_queue) = '{1,2,2,3}', 'a task that shares a log keeps running: ' || v_queue;
        ASSERT pg_temp.run_jobs(v_queue, 'audit') = '{2,2,3}', 'its rules drop no message of the other program: ' || v_queue;
        ASSERT (SELECT ordered AND NOT retention_enabled FROM queen.queues WHERE name = v_queue), 'the log keeps its options: ' || v_queue;
    END LOOP;
END
$$;

DO $$
DECLARE
    v_jobs text[];
BEGIN
    ASSERT (SELECT bool_and(e.duplicate AND a.transaction_id = b.transaction_id) AND count(*) = 3
        FROM held h, LATERAL queen.enqueue_v2('held', to_json(h.i)) e, LATERAL queen.get_job_v2(e.reference) a,
            LATERAL queen.get_job_v2(h.reference) b), 'each unique key is held';
    ASSERT (SELECT success FROM holder m, LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id));
    ASSERT pg_temp.run_jobs('held') = '{2}', 'each unique key has one job';
    ASSERT (SELECT bool_and(NOT e.duplicate) FROM generate_series(1, 2) i, LATERAL queen.enqueue_v2('held', to_json(i)) e), 'the keys are free';

    -- The upgrade notes say that the ids of the key Default-2 are not recognized.
    ASSERT (SELECT bool_and(e.duplicate) FROM (SELECT options FROM keyed WHERE payload LIKE 'Default/%' OFFSET 0) k,
        LATERAL queen.enqueue_v2('keyed', '0', k.options) e), 'the ids of the key Default';
    v_jobs := pg_temp.run_jobs('keyed');
    ASSERT ARRAY(SELECT j FROM unnest(v_jobs) WITH ORDINALITY u (j, n) ORDER BY j LIKE 'Default-2/%', n)
        = '{Default/1,Default/2,Default-2/1,Default-2/2}', 'its jobs run once, in order';
    ASSERT ARRAY(SELECT j.partition FROM unnest('{Default,Default-2}'::text[]) key,
        LATERAL queen.enqueue_v2('keyed', '0', jsonb_build_object('partition', key)) e, LATERAL queen.get_job_v2(e.reference) j ORDER BY key)
        = '{regent-key:Default,regent-key:Default-2}', 'later jobs of these keys have their own partitions';
END
$$;

DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT i.options, j.partition_id, j."offset" FROM identified i, LATERAL queen.get_job_v2(i.reference) j LOOP
        ASSERT (SELECT e.duplicate AND (j.partition_id, j."offset") = (r.partition_id, r."offset")
            FROM queen.enqueue_v2('identified', '0', r.options) e, LATERAL queen.get_job_v2(e.reference) j), 'a repeated id';
    END LOOP;
    ASSERT pg_temp.run_jobs('identified') = array_fill('1'::text, ARRAY[(SELECT CASE release WHEN 8 THEN 12 ELSE 3 END FROM stored_by)]),
        'each id has one job';

    PERFORM queen.define_job_queue_v1('undefined', '{"jobs": {}}');
    ASSERT (SELECT NOT ordered FROM queen.queues WHERE name = 'undefined'), 'the first worker takes over the queue';
    ASSERT pg_temp.run_jobs('undefined') = '{1}', 'and runs its job';

    PERFORM queen.retry_job_v1(reference) FROM queen.jobs WHERE task = 'once encrypted';
    ASSERT pg_temp.withhold() = '{0}', 'a queue that was encrypted can still have envelopes';
    ASSERT (SELECT encryption_enabled FROM queen.queues WHERE name = 'hooked.on_failure'), 'a failure hook follows its task';

    ASSERT (SELECT duplicate FROM queen.enqueue_v2('debounced', '1')), 'the unique key is held';
    ASSERT (SELECT success FROM predecessor m, LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id));
END
$$;

DO $$
DECLARE
    v_when text;
BEGIN
    FOREACH v_when IN ARRAY '{before a pop,after a pop}'::text[] LOOP
        PERFORM queen.log_refresh_all_stats_v1(p_wait => true);
        ASSERT queen.get_task_history_v1('ended', 86400)::jsonb -> 'total' @> '{"completed": 1, "failed": 1, "canceled": 3, "expired": 1}',
            'each ending counts once ' || v_when;
        ASSERT pg_temp.run_jobs('ended') = '{}', 'no ended job runs';
    END LOOP;
    PERFORM queen.retry_job_v1(reference) FROM ended WHERE ending = 'postponed';
    ASSERT pg_temp.run_jobs('ended') = '{postponed}', 'a postponed job runs';
END
$$;

DO $$
BEGIN
    PERFORM queen.log_reclaim_step_v1() FROM generate_series(1, 10);
    ASSERT NOT EXISTS (SELECT FROM queen.group_resets), 'the seek of a task ends';
    ASSERT pg_temp.run_jobs('repeated') = '{}', 'it does not repeat the finished job';
    ASSERT (SELECT j.state FROM repeated r, LATERAL queen.get_job_v2(r.reference) j WHERE r.i = 1) = 'retrying', 'and leaves the started one alone';
END
$$;
