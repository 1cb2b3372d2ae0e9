-- Runs after the upgrade and checks the data that before.sql stored.

DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT i.options, j.partition_id, j."offset" FROM identified i, LATERAL queen.get_job_v2(i.reference) j LOOP
        ASSERT (SELECT e.duplicate AND (j.partition_id, j."offset") = (r.partition_id, r."offset")
            FROM queen.enqueue_v2('identified', '0', r.options) e, LATERAL queen.get_job_v2(e.reference) j), 'a repeated id';
    END LOOP;
    ASSERT pg_temp.run_jobs('identified') = array_fill('1'::text, '{12}'), 'each id has one job';

    ASSERT (SELECT bool_and(kind = 'task') FROM queen.queues WHERE name IN ('undefined', 'identified')), 'the kinds of tasks';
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
