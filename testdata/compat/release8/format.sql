-- Runs only on release 8, just before the upgrade, and checks that before.sql has left the data in the intended form.
DO $$
DECLARE
    v_ended uuid := (SELECT id FROM queen.queues WHERE name = 'ended');
BEGIN
    ASSERT (SELECT max(version_id) FROM queen.schema_migrations) = 107 AND (SELECT max(release) FROM queen.schema_functions) = 8;

    ASSERT (SELECT count(*) FROM identified i, LATERAL queen.get_job_v2(i.reference) j JOIN queen.job_ids USING (partition_id, "offset")
        WHERE j.partition ~ '-24\d\d$') = 9, 'recorded ids';
    ASSERT (SELECT awaits_task FROM queen.queues WHERE name = 'undefined'), 'a queue that awaits its task';
    ASSERT ARRAY(SELECT (q.name, q.records_completions)::text FROM queen.queue_definitions d JOIN queen.queues q ON q.id = d.queue_id
        WHERE NOT d.created_queue) @> ARRAY['(shared,t)', '("shared without a worker",f)'], 'tasks that share a log';
    ASSERT ARRAY(SELECT DISTINCT j.partition FROM keyed k, LATERAL queen.get_job_v2(k.reference) j ORDER BY 1) = '{Default,Default-2}',
        'keys as partitions';
    ASSERT (SELECT q.was_encrypted AND d.withheld_at IS NOT NULL FROM queen.queues q JOIN queen.queue_definitions d ON d.queue_id = q.id
        WHERE q.name = 'once encrypted'), 'a withheld job';
    ASSERT (SELECT predecessor IS NOT NULL FROM queen.unique_keys WHERE queue = 'debounced'), 'a predecessor';

    ASSERT (SELECT (canceled, expired) = (2, 1) FROM queen.task_history WHERE subject_id = v_ended AND step_seconds = 0), 'the totals of endings';
    ASSERT (SELECT count(*) FROM queen.task_endings WHERE queue_id = v_ended AND unpassed = 1) = 2, 'endings that no pop has passed';
    ASSERT EXISTS (SELECT FROM queen.ended_attempts WHERE queue_id = v_ended AND event = 'canceled'), 'an event';
    ASSERT EXISTS (SELECT FROM queen.task_postponements t JOIN queen.log_partitions p ON p.id = t.partition_id WHERE p.queue_id = v_ended),
        'a postponement';
    ASSERT EXISTS (SELECT FROM queen.retention_history WHERE cardinality(partition_ids) = 3), 'shared history';
    ASSERT (SELECT t.consumed FROM queen.group_totals t JOIN queen.queues q ON q.id = t.queue_id WHERE q.name = 'swept') = 6, 'the total of a group';

    ASSERT (SELECT keeps_started FROM queen.group_resets r JOIN queen.queues q ON q.id = r.queue_id WHERE q.name = 'repeated'), 'a seek';
    ASSERT EXISTS (SELECT FROM queen.job_checks WHERE timer_reference IS NOT NULL), 'the signal of a delayed job';
END
$$;
