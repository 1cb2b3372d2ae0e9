-- Runs on the schema of release 7 or later and stores the data that after.sql checks, in the same session. Debounced jobs,
-- keyed hashes and outputs that follow an ack are stored by job_rule_cases_test.go.

-- The tasks ruled and computed have rules for their jobs. One job of ruled is pending, and a schedule has taken the rules.
SELECT queen.define_job_queue_v1('ruled', '{"jobs": {"unique": true, "priority": "low", "expiresMs": 86400000}}', p_reports => true);
SELECT queen.define_job_queue_v1('computed', '{"ordered": true, "jobs": {"needsPartition": true, "needsUniqueKey": true}}', p_reports => true);
CREATE TEMP TABLE ruled AS SELECT * FROM queen.enqueue_v2('ruled', '1');
SELECT count(*) FROM queen.set_schedule_v1('ruled', 'leap', '0 6 29 2 *', '2', p_apply_definition => true);

-- Each of these queues has become a task's in another way, and only another group has read its job.
SELECT queen.define_job_queue_v1('by a worker', '{"jobs": {}}', p_reports => true);
SELECT queen.ensure_job_queue_v1('by hand');
SELECT queen.configure_queue_v1('by an operator', '{"retryLimit": 3}');
CREATE TEMP TABLE origins AS
SELECT queue, j.reference FROM unnest('{by a worker,by hand,by an operator,by a producer}'::text[]) queue,
    LATERAL queen.enqueue_v2(queue, '1', '{"partition": "p"}', '{"jobs": {}}') j;
SELECT count(*) FROM origins, LATERAL queen.pop_v1(queue, 1, 'audit', p_auto_ack => true, p_subscription_mode => 'all');
-- This one belongs to no task.
SELECT queen.configure_queue_v1('by nobody', '{"ordered": false}');
SELECT count(*) FROM queen.push_v1('by nobody', '1');

-- Returns an id like those that the clients generate for a task at some time.
CREATE FUNCTION pg_temp.generated_id(p_queue text, p_at timestamptz, p_variant text) RETURNS text LANGUAGE sql AS $$
    SELECT concat(lpad(to_hex((extract(epoch FROM p_at) * 1000)::bigint), 12, '0'), '8000', p_variant, left(md5(random()::text), 12),
        left(encode(sha256(convert_to(p_queue, 'UTF8')), 'hex'), 3))::uuid::text
$$;

-- The task placed has jobs with each kind of id in each priority. As after an upgrade from release 6, generated ids select
-- the reserved partitions only from a certain time on.
SELECT setval('queen.reserved_ids_from', (extract(epoch FROM now() - interval '5 minutes') * 1000)::bigint);
SELECT queen.define_job_queue_v1('placed', '{"jobs": {}}');
CREATE TEMP TABLE placed AS
SELECT i.kind, priority, options, j.reference, j.transaction_id
FROM unnest('{high,normal,low}'::text[]) priority, unnest('{8,9,a,b}'::text[]) variant,
    LATERAL (VALUES
        ('generated', pg_temp.generated_id('placed', now(), variant)),
        ('generated earlier', pg_temp.generated_id('placed', now() - interval '6 minutes', variant)),
        ('generated for another task', pg_temp.generated_id('ruled', now(), variant)),
        ('given', priority || '-' || variant),
        ('none', NULL)) i (kind, id),
    LATERAL jsonb_strip_nulls(jsonb_build_object('transactionId', i.id, 'priority', priority,
        'headers', jsonb_build_object('variant', variant))) options,
    LATERAL queen.enqueue_v2('placed', to_json(priority), options) j;

-- The task sequenced got its order after jobs 1 to 3, of which the first waits for a retry. Jobs 4 and 5 have one key.
SELECT queen.define_job_queue_v1('sequenced', '{"jobs": {}}');
SELECT count(*) FROM queen.enqueue_many_v2('sequenced', '{1,2,3}');
SELECT count(*) FROM queen.pop_v1('sequenced') m,
    LATERAL queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_retry_after_ms => 86400000);
SELECT queen.define_job_queue_v1('sequenced', '{"ordered": true, "jobs": {"needsPartition": true}}');
SELECT count(*) FROM queen.enqueue_many_v2('sequenced', '{4,5}', '{"partition": "p"}');

-- Deletes from the partition p of a task what retention would if its period had passed.
CREATE FUNCTION pg_temp.apply_retention(p_queue text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen._retention_step(m.partition_id, NULL, clock_timestamp() + interval '1 minute', NULL, NULL, NULL, NULL, 1000, 'retention')
    FROM queen.read_v1(p_queue, 'p', p_max_rows => 1) m, generate_series(1, 4);
END
$$;

-- Of nine jobs, 1 and 6 wait for a retry and 3 is a dead letter. Retention has removed the finished ones, except the newest.
-- In merged gaps, their ids have also left the deduplication window.
SELECT queen.define_job_queue_v1('gaps', '{"jobs": {}}'), queen.define_job_queue_v1('merged gaps', '{"jobs": {}}');
CREATE TEMP TABLE gaps AS
SELECT queue, i, j.reference FROM unnest('{gaps,merged gaps}'::text[]) queue, generate_series(1, 9) i,
    LATERAL queen.enqueue_v2(queue, to_json(i), jsonb_build_object('partition', 'p', 'transactionId', 'job-' || i)) j;
DO $$
DECLARE
    v_queue text;
    m record;
BEGIN
    FOR v_queue IN SELECT queue FROM gaps LOOP
        SELECT * INTO STRICT m FROM queen.pop_v1(v_queue);
        IF m.payload::text IN ('1', '6') THEN
            PERFORM queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_retry_after_ms => 86400000);
        ELSE
            PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, NULL,
                CASE m.payload::text WHEN '3' THEN 'dlq' ELSE 'completed' END);
        END IF;
    END LOOP;
END
$$;
SELECT queen.log_purge_hashes_step_v1(partition_id, now() + interval '1 day') FROM queen.read_v1('merged gaps', 'p', p_max_rows => 1);
SELECT pg_temp.apply_retention('gaps'), pg_temp.apply_retention('merged gaps');

-- A worker was killed during its stop, in the last attempt of a job in each kind of queue.
SELECT queen.configure_queue_v1('stopped', '{"maxDeliveries": 1, "ordered": false}'),
    queen.configure_queue_v1('stopped in order', '{"maxDeliveries": 1}');
SELECT queen.enqueue_v1('stopped', '1', 'p'), queen.enqueue_v1('stopped in order', '1', 'p');
CREATE TEMP TABLE stopped AS
SELECT q AS queue, m.partition_id, m.lease_id FROM unnest('{stopped,stopped in order}'::text[]) q, LATERAL queen.pop_v1(q) m;
SELECT count(*) FROM stopped, LATERAL queen.log_extend_leases_v1(ARRAY[lease_id], p_alone => true, p_stopping => true);
UPDATE queen.log_consumers SET lease_expires_at = clock_timestamp() WHERE worker_id IN (SELECT lease_id FROM stopped);
UPDATE queen.log_open_messages SET due_at = clock_timestamp() WHERE lease_id IN (SELECT lease_id FROM stopped);
UPDATE queen.log_consumers SET next_due = now() WHERE partition_id = (SELECT partition_id FROM stopped WHERE queue = 'stopped');

-- Sends the report of a worker that has some of these tasks, and defines them as its server would.
CREATE TEMP TABLE program (queue, definition) AS VALUES
    ('remaining', '{"jobs": {}}'::jsonb),
    ('removed', '{"jobs": {}, "schedules": [{"name": "cron", "cron": "0 6 29 2 *"}]}'),
    ('removed later', '{"jobs": {}, "schedules": [{"name": "cron", "cron": "0 7 29 2 *"}]}');
CREATE FUNCTION pg_temp.report(p_worker text, p_queues text[]) RETURNS void LANGUAGE sql AS $$
    SELECT queen.define_job_queue_v1(queue, definition, p_reports => true) FROM program WHERE queue = ANY (p_queues);
    SELECT queen.log_report_worker_v1(md5(p_worker)::uuid, p_worker, jsonb_agg(to_jsonb(p) || '{"running": 0}'), '[]', true, NULL)
    FROM program p WHERE queue = ANY (p_queues)
$$;
-- Replaces a worker with one that has fewer tasks. The updates stand for ten minutes in which the new one runs.
CREATE FUNCTION pg_temp.deploy(p_old text, p_new text, p_queues text[]) RETURNS void LANGUAGE sql AS $$
    SELECT queen.log_remove_worker_v1(md5(p_old)::uuid, NULL), pg_temp.report(p_new, p_queues);
    UPDATE queen.task_definitions SET last_seen_at = now() - interval '10 minutes'
    WHERE queue IN (SELECT queue FROM program) AND queue <> ALL (p_queues);
    UPDATE queen.workers SET reported_since = now() - interval '10 minutes' WHERE name = p_new;
    SELECT pg_temp.report(p_new, p_queues)
$$;

-- A deployment has removed a periodic task, whose schedule an operator had paused.
SELECT pg_temp.report('first', '{remaining,removed,removed later}');
SELECT count(*) FROM queen.pause_schedule_v1('removed', 'cron');
SELECT pg_temp.deploy('first', 'second', '{remaining,removed later}');

-- Two Django tasks share the queue counted. One has a job in each state, and the other so many that the counts come from
-- the last statistics refresh.
SELECT queen.define_job_queue_v1('counted', '{"jobs": {}}');
CREATE TEMP TABLE counted AS
SELECT ending, j.reference FROM unnest('{completed,dlq,failed,postponed,running,canceled,scheduled}'::text[]) ending,
    LATERAL queen.enqueue_v2('counted', json_build_object('task', 'shop.bill', 'args', ARRAY[ending]), jsonb_build_object(
        'partition', 'p', 'transactionId', ending, 'delayMs', CASE ending WHEN 'scheduled' THEN 86400000 END)) j;
SELECT count(*) FROM counted, LATERAL queen.cancel_job_v1(reference) WHERE ending = 'canceled';
DO $$
DECLARE
    m record;
BEGIN
    FOR i IN 1..5 LOOP
        SELECT * INTO STRICT m FROM queen.pop_v1('counted', p_lease_seconds => 3600);
        IF m.transaction_id = 'failed' THEN
            PERFORM queen.nack_v1(m.partition_id, '{failed}', m.lease_id, p_error => 'no route', p_retry_after_ms => 86400000, p_stack => 'in send');
        ELSIF m.transaction_id = 'postponed' THEN
            PERFORM queen.log_ack_v2(ARRAY[m.partition_id], '{__QUEUE_MODE__}', ARRAY[m.lease_id], '{1}', '{postponed}', '{unstarted}',
                p_retry_after_ms => '{86400000}');
        ELSIF m.transaction_id <> 'running' THEN
            PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, NULL, m.transaction_id);
        END IF;
    END LOOP;
END
$$;
SELECT count(*) FROM queen.enqueue_many_v2('counted', array_fill('{"task": "shop.greet", "args": []}'::json, '{2000}'), '{"partition": "q"}');

CREATE FUNCTION pg_temp.snapshot7() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT (r.reference, j.state, j.partition, j."offset", j.transaction_id, j.attempts, j.run_at, j.expires_at,
        d ->> 'task', d ->> 'createdAt', d ->> 'postponed', d ->> 'failedAt', d ->> 'stack', d ->> 'maxAttempts')::text
    FROM (SELECT reference FROM ruled UNION SELECT reference FROM origins UNION SELECT reference FROM placed
        UNION SELECT reference FROM gaps UNION SELECT reference FROM counted) r,
        LATERAL queen.get_job_v2(r.reference) j, LATERAL queen.describe_job_v1(r.reference) d
    UNION ALL
    SELECT (q, d ->> 'number', d ->> 'state', d ->> 'definition')::text
    FROM unnest('{ruled,computed,sequenced,removed,removed later}'::text[]) q,
        LATERAL json_array_elements(queen.list_definitions_v1(q) -> 'definitions') d
    UNION ALL
    SELECT (r.queue, o ->> 'name', o ->> 'value')::text
    FROM origins r, LATERAL json_array_elements(queen.get_queue_options_v1(r.queue) -> 'options') o
    WHERE o ->> 'name' IN ('ordered', 'retryLimit', 'maxDeliveries', 'retentionEnabled', 'completedRetentionSeconds')
$$;
