-- A hold keeps the jobs of a task or key from starting until it ends or is lifted, and costs them no attempt.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
-- Sets a hold under the lease of job p_n, and returns the minutes until its end.
CREATE FUNCTION pg_temp.hold(p_queue text, p_n integer, p_hold text, p_minutes integer) RETURNS integer LANGUAGE sql AS $$
    SELECT round(date_part('epoch', queen.hold_jobs_v1(h.partition_id, h.lease_id, p_hold, p_minutes * 60000, pg_temp.group_of(p_queue))
        - clock_timestamp()) / 60)
    FROM held h WHERE h.queue = p_queue AND h.n = p_n
$$;
CREATE FUNCTION pg_temp.wait(p_time interval) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.held_groups SET held_until = held_until - p_time, last_set_at = last_set_at - p_time;
    UPDATE queen.held_partitions SET held_until = held_until - p_time;
    SELECT pg_temp.pass(p_time)
$$;
CREATE FUNCTION pg_temp.why(p_queue text, p_n integer) RETURNS text LANGUAGE sql AS $$
    SELECT w.cause || ': ' || w.explanation FROM enqueued e, queen.explain_job_v1(e.reference) w WHERE e.queue = p_queue AND e.n = p_n
$$;
CREATE FUNCTION pg_temp.holds(p_queue text) RETURNS jsonb LANGUAGE sql AS $$ SELECT queen.get_group_controls_v1(p_queue)::jsonb -> 'holds' $$;
-- Defines a task, lets its job 0 with the key a run, and then enqueues the jobs from 1 on.
CREATE FUNCTION pg_temp.begin(p_queue text, p_definition jsonb, p_jobs jsonb) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.define_job_queue_v1(p_queue, p_definition);
    PERFORM pg_temp.enqueue(p_queue, 0, '[{"partition": "a"}]');
    PERFORM pg_temp.is(pg_temp.take(p_queue), '0', p_queue);
    PERFORM pg_temp.enqueue(p_queue, 1, p_jobs);
END $$;

DO $$
DECLARE
    v_definition jsonb;
    v_lift text;
    q text;
BEGIN
    FOREACH v_definition IN ARRAY ARRAY['{"ordered": true}', '{"ordered": false}', '{"ordered": true, "conflation": true}']::jsonb[] LOOP
        q := 'task ' || md5(v_definition::text);
        PERFORM pg_temp.begin(q, v_definition, '[{"partition": "a"}, {"partition": "b"}]');
        PERFORM pg_temp.is(pg_temp.holds(q), 'null', 'before a hold');
        PERFORM pg_temp.is(pg_temp.hold(q, 0, 'task', 10), 10, q);
        PERFORM pg_temp.is(pg_temp.hold(q, 0, 'task', 5), 10, 'a hold is never shortened');
        PERFORM pg_temp.is(pg_temp.hold(q, 0, 'task', 20), 20, 'a hold is extended');
        PERFORM pg_temp.end_job(q, 0); -- a running job finishes
        PERFORM pg_temp.enqueue(q, 3, '[{"partition": "new"}]');
        PERFORM pg_temp.is(pg_temp.take(q), '', 'during the hold');
        ASSERT pg_temp.why(q, 2) LIKE 'hold: A job has put its task on hold until 2% UTC.', pg_temp.why(q, 2);
        ASSERT (SELECT c.seconds BETWEEN 1190 AND 1200 FROM queen.log_check_controls_v2(q, coalesce(pg_temp.group_of(q), '__QUEUE_MODE__')) c),
            'servers learn when to wake their pops';
        PERFORM pg_temp.wait('19 minutes');
        PERFORM pg_temp.is(pg_temp.take(q), '', 'just before its end');
        PERFORM pg_temp.wait('1 minute');
        PERFORM pg_temp.is(pg_temp.take(q), '1 2 3', 'after the hold');
        PERFORM pg_temp.is((pg_temp.job(q, 2)).attempts, 1, 'waiting uses no attempt');

        q := 'key ' || md5(v_definition::text);
        PERFORM pg_temp.begin(q, v_definition, '[{"partition": "a"}, {"partition": "b"}]');
        PERFORM pg_temp.is(pg_temp.hold(q, 0, 'key', 10), 10, q);
        PERFORM pg_temp.is(pg_temp.hold(q, 0, 'key', 5), 10, 'the hold on a key is never shortened');
        PERFORM pg_temp.end_job(q, 0, 'dlq'); -- the hold outlasts its job
        PERFORM pg_temp.is(pg_temp.run_all(q), '2', 'other keys continue');
        ASSERT pg_temp.why(q, 1) LIKE 'hold: A job has put its key on hold until 2% UTC.' AND (pg_temp.job(q, 1)).limited, pg_temp.why(q, 1);
        ASSERT pg_temp.holds(q) @> '{"until": null, "partitionCount": 1, "partitions": [{"partition": "a"}]}', pg_temp.holds(q);
        ASSERT (SELECT s.ready_in_seconds BETWEEN 590 AND 600 FROM held h, queen.log_check_partitions_v1(ARRAY[h.partition_id],
            ARRAY[coalesce(pg_temp.group_of(q), '__QUEUE_MODE__')]) s WHERE h.queue = q AND h.n = 0), 'servers learn when the key is ready';
        PERFORM pg_temp.wait('10 minutes');
        PERFORM pg_temp.is(pg_temp.run_all(q), '1', 'after the hold on a key');
    END LOOP;

    FOREACH v_lift IN ARRAY ARRAY['SELECT queen.resume_queue_v1(%L)', $q$SELECT queen.set_group_controls_v1(%L, NULL, '{"paused": false}')$q$] LOOP
        q := 'lifted ' || md5(v_lift);
        PERFORM pg_temp.begin(q, '{}', '[{"partition": "a"}, {"partition": "b"}]');
        PERFORM pg_temp.hold(q, 0, 'key', 10), pg_temp.hold(q, 0, 'task', 10);
        PERFORM queen.set_group_controls_v1(q, NULL, '{"maxConcurrency": 9}'), queen.define_job_queue_v1(q, '{"retryLimit": 2}');
        PERFORM pg_temp.is(pg_temp.take(q), '', 'neither a new limit nor a deployment lifts a hold');
        PERFORM queen.set_group_controls_v1(q, NULL, queen.get_group_controls_v1(q)::jsonb || '{"maxConcurrency": 8}');
        PERFORM queen.set_group_controls_v1(q, NULL, '{"paused": false, "maxConcurrency": 7}');
        PERFORM pg_temp.is(pg_temp.take(q), '', 'nor do controls that are sent back');
        DELETE FROM queen.queue_changes;
        EXECUTE format(v_lift, q);
        ASSERT EXISTS (SELECT FROM queen.queue_changes c WHERE c.queue = q), 'servers are told';
        ASSERT pg_temp.holds(q) @> '{"until": null, "partitionCount": 0}', pg_temp.holds(q);
        PERFORM pg_temp.is(pg_temp.take(q), '1 2', v_lift);
        PERFORM pg_temp.is(pg_temp.hold(q, 0, 'task', 1), 1, 'a lifted hold does not lengthen the next');
    END LOOP;

    q := 'resumed with a limit';
    PERFORM pg_temp.begin(q, '{}', '[{}]');
    PERFORM pg_temp.hold(q, 0, 'task', 10), queen.set_group_controls_v1(q, NULL, '{"paused": true}');
    PERFORM queen.set_group_controls_v1(q, NULL, '{"paused": false, "maxConcurrency": 7}');
    PERFORM pg_temp.is(pg_temp.take(q), '1', q);

    q := 'paused';
    PERFORM pg_temp.begin(q, '{}', '[{}]');
    PERFORM queen.pause_queue_v1(q), pg_temp.hold(q, 0, 'task', 10);
    ASSERT pg_temp.why(q, 1) LIKE 'paused:%', 'a pause needs a person, so it comes first';
    PERFORM pg_temp.wait('1 hour');
    PERFORM queen.log_forget_groups_step_v1();
    PERFORM pg_temp.is(pg_temp.take(q), '', 'the end of a hold does not end a pause');

    q := 'rate';
    PERFORM pg_temp.begin(q, '{"rateLimit": {"messages": 3, "perSeconds": 86400}}', '[{}, {}, {}, {}]');
    PERFORM pg_temp.hold(q, 0, 'task', 10);
    PERFORM pg_temp.is(pg_temp.take(q) || pg_temp.take(q), '', 'a refused pop takes no token');
    PERFORM pg_temp.wait('10 minutes');
    PERFORM pg_temp.is(pg_temp.run_all(q), '1 2', 'the rate applies after the hold');

    q := 'limits of a key';
    PERFORM pg_temp.begin(q, '{}', '[{"partition": "a"}, {"partition": "a"}]');
    PERFORM queen.set_group_controls_v1(q, NULL, '{"partitionConcurrency": 1, "partitionRate": {"messages": 1, "perSeconds": 86400}}');
    PERFORM pg_temp.hold(q, 0, 'key', 10), pg_temp.end_job(q, 0);
    PERFORM pg_temp.is(pg_temp.take(q), '', q);
    PERFORM pg_temp.wait('10 minutes');
    PERFORM pg_temp.is(pg_temp.run_all(q), '1', 'the rate of a key applies after its hold');

    FOREACH q IN ARRAY '{task,key}'::text[] LOOP
        PERFORM pg_temp.begin(q, '{}', '[{"partition": "a"}, {"partition": "a", "expiresMs": 60000}, {"partition": "a", "delayMs": 60000}]');
        PERFORM pg_temp.hold(q, 0, q, 10), pg_temp.postpone(q);
        ASSERT pg_temp.why(q, 0) LIKE 'backoff:%', 'its own delay lasts longer';
        INSERT INTO enqueued SELECT q, 4, e.reference FROM queen.enqueue_v2(q, '4', '{"partition": "a"}') e;
        ASSERT EXISTS (SELECT FROM queen.arrivals), 'job 4 is an arrival';
        PERFORM queen.cancel_job_v2(e.reference) FROM enqueued e WHERE e.queue = q AND e.n = 1;
        PERFORM queen.retry_job_v1(e.reference) FROM enqueued e WHERE e.queue = q AND e.n = 0;
        PERFORM pg_temp.wait('2 minutes');
        PERFORM pg_temp.is(pg_temp.run_all(q), '', 'an arrival, a delayed job and a retry by hand wait too');
        PERFORM pg_temp.is(pg_temp.job_states(q), 'pending canceled expired pending pending', q);
        PERFORM pg_temp.wait('8 minutes'), pg_temp.run_all(q);
        PERFORM pg_temp.is(pg_temp.job_states(q), 'completed canceled expired completed completed', q);
    END LOOP;

    q := 'canceling';
    PERFORM pg_temp.begin(q, '{}', '[{}]');
    PERFORM queen.cancel_job_v2(e.reference) FROM enqueued e WHERE e.queue = q AND e.n = 0;
    PERFORM pg_temp.is(pg_temp.hold(q, 0, 'task', 10), 10, 'the partner has refused, whatever becomes of the job');
END $$;

-- Other groups are not affected, and deleting a group lifts its holds.
DO $$
DECLARE
    q text := 'events';
BEGIN
    PERFORM pg_temp.jobs(q, 3);
    PERFORM queen.log_subscribe_v1(q, 'other', 'all');
    PERFORM pg_temp.is(pg_temp.claim(q, 1), '0', q);
    PERFORM queen.hold_jobs_v1(pg_temp.partition_id(q), pg_temp.lease_of(q, 0), h, 600000, 'g') FROM unnest('{key,task}'::text[]) h;
    PERFORM pg_temp.is(pg_temp.claim(q, 1) || pg_temp.pop(q, 1, p_auto_ack => true), '', 'every kind of pop');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v2(q, 10, 'other')), 3, 'another group');
    PERFORM queen.set_group_controls_v1(q, 'other', '{"paused": false}');
    PERFORM pg_temp.is(pg_temp.claim(q, 1), '', 'after another group has been resumed');
    PERFORM queen.delete_consumer_group_v1('g');
    PERFORM queen.log_subscribe_v1(q, 'g', 'all');
    PERFORM pg_temp.is(pg_temp.pop(q, 10), '0 1 2', 'a new group of the same name');
END $$;

DO $$
DECLARE
    q text := 'refusals';
    c_call CONSTANT text := 'SELECT queen.hold_jobs_v1(h.partition_id, %s) FROM held h WHERE h.queue = ''refusals'' AND h.n = %s';
    r record;
BEGIN
    PERFORM pg_temp.begin(q, '{}', '[{}]');
    PERFORM pg_temp.is(pg_temp.take(q), '1', q);
    FOR r IN SELECT * FROM (VALUES
        ($q$h.lease_id, 'queue', 1$q$, 0, 'QN400 hold hold must be task or key'),
        ($q$h.lease_id, NULL, 1$q$, 0, 'QN400 hold %'),
        ($q$h.lease_id, 'task', -1$q$, 0, 'QN400 delayMs %'),
        ($q$h.lease_id, 'task', NULL$q$, 0, 'QN400 delayMs %'),
        ($q$h.lease_id, 'task', 9223372036854775807$q$, 0, 'QN400 delayMs %'),
        ($q$h.lease_id, 'key', 1$q$, 1, 'QN400 hold % has no partition key%'),
        ($q$'another', 'task', 1$q$, 0, 'QN409 leaseId %'),
        ($q$NULL, 'task', 1$q$, 0, 'QN409 leaseId %'),
        ($q$h.lease_id, 'task', 1, 'another group'$q$, 0, 'QN409 leaseId %'),
        ($q$h.lease_id, 'task', 1, NULL, gen_random_uuid()$q$, 0, 'QN409 leaseId %')
    ) c (arguments, n, error) LOOP
        ASSERT pg_temp.refusal(format(c_call, r.arguments, r.n)) LIKE r.error, r.arguments || ': ' || pg_temp.refusal(format(c_call, r.arguments, r.n));
    END LOOP;
    UPDATE queen.log_open_messages m SET due_at = now() FROM held h WHERE h.queue = q AND m.partition_id = h.partition_id;
    ASSERT pg_temp.refusal(format(c_call, $q$h.lease_id, 'task', 60000$q$, 0)) LIKE 'QN409 leaseId %', 'a lost lease';
    PERFORM pg_temp.is(pg_temp.holds(q), 'null', 'a refused call leaves nothing');
END $$;

-- Maintenance deletes only the holds that have ended, and the repair of the clock ends those from the future.
DO $$
DECLARE
    q text := 'forgotten';
BEGIN
    PERFORM pg_temp.begin(q, '{}', '[{"partition": "b"}]');
    PERFORM pg_temp.is(pg_temp.take(q), '1', q);
    PERFORM pg_temp.hold(q, 0, 'key', 10), pg_temp.hold(q, 1, 'key', 60), pg_temp.end_job(q, 0), pg_temp.end_job(q, 1);
    PERFORM pg_temp.enqueue(q, 2, '[{"partition": "a"}, {"partition": "b"}]');
    PERFORM pg_temp.wait('30 minutes');
    PERFORM queen.log_forget_groups_step_v1();
    PERFORM pg_temp.is((SELECT count(*) FROM queen.held_partitions), 1, 'one hold is left');
    PERFORM pg_temp.is(pg_temp.run_all(q), '2', 'the longer hold stays');
    PERFORM pg_temp.wait('32 minutes');
    PERFORM queen.log_forget_groups_step_v1();
    ASSERT NOT EXISTS (SELECT FROM queen.held_groups) AND NOT EXISTS (SELECT FROM queen.log_consumers c WHERE c.may_be_held);
    ASSERT (SELECT NOT x.has_controls FROM queen.queues x WHERE x.name = q), 'the short paths apply again';
    PERFORM pg_temp.is(pg_temp.take(q), '3', q);

    PERFORM pg_temp.hold(q, 3, 'task', 1), pg_temp.enqueue(q, 4, '[{}]');
    UPDATE queen.held_groups SET held_until = held_until + interval '1 year', last_set_at = last_set_at + interval '1 year';
    PERFORM queen._repair_group_times(clock_timestamp());
    PERFORM pg_temp.is(pg_temp.take(q), '4', 'after the clock has stepped back');
END $$;
ROLLBACK;
