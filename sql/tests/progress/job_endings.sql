-- A job is completed only if a handler has completed it, or the job that replaced it. Its end is kept with its output.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/jobs.sql
-- Defines the queue of a task that only group g reads, and pushes p_count jobs.
CREATE FUNCTION pg_temp.task(p_queue text, p_count integer, p_options jsonb) RETURNS void LANGUAGE sql AS $$
    SELECT queen.define_job_queue_v1(p_queue, '{}');
    DELETE FROM queen.consumer_groups_metadata m USING queen.queues q WHERE q.id = m.queue_id AND q.name = p_queue;
    SELECT pg_temp.jobs(p_queue, p_count, p_options)
$$;
CREATE FUNCTION pg_temp.conflating(p_queue text, p_count integer) RETURNS void LANGUAGE sql AS $$
    SELECT queen.configure_queue_v1(p_queue, '{"retryLimit": 0}'), queen.log_subscribe_v1(p_queue, 'g', 'all', p_conflation => true);
    SELECT pg_temp.push(p_queue, p_count);
$$;
CREATE FUNCTION pg_temp.output(p_queue text, p_offset bigint, p_output json) RETURNS void LANGUAGE sql AS $$
    SELECT queen.set_output_v1(pg_temp.partition_id(p_queue), p_offset, pg_temp.lease_of(p_queue, p_offset), p_output, 'g')
$$;
CREATE FUNCTION pg_temp.job(p_queue text, p_offset bigint) RETURNS queen.job_row_v2 LANGUAGE sql AS $$
    SELECT * FROM queen.get_job_v2(pg_temp.ref(p_queue, p_offset), 'g')
$$;
CREATE FUNCTION pg_temp.listed(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(m.state, ' ' ORDER BY m."offset") FROM queen.list_messages_v1(p_queue, p_to => 'infinity') m
$$;

DO $$ -- jobs that one run has replaced
DECLARE
    v_letter uuid;
BEGIN
    PERFORM pg_temp.conflating('replaced', 2);
    PERFORM pg_temp.is(pg_temp.pop('replaced', 1), '1', 'one run');
    PERFORM pg_temp.is(pg_temp.states('replaced', 2), 'running running', 'while it runs');
    PERFORM pg_temp.finish('replaced', '1f');
    PERFORM pg_temp.is(pg_temp.states('replaced', 2), 'dead_letter dead_letter', 'after it has failed');
    v_letter := (pg_temp.job('replaced', 1)).dead_letter_id;
    PERFORM pg_temp.is(ROW(j.dead_letter_id, j.last_error, j.replaced_by)::text, ROW(v_letter, 'why 1f', 1)::text,
        'the first job') FROM pg_temp.job('replaced', 0) j;
    PERFORM queen.replay_dead_letter_v1(v_letter);
    PERFORM pg_temp.is(pg_temp.states('replaced', 2), 'pending pending', 'after a redrive');
    PERFORM pg_temp.pop('replaced', 1), pg_temp.output('replaced', 2, '42');
    PERFORM queen.ack_lease_v1(pg_temp.lease_of('replaced', 2), 'g');
    PERFORM pg_temp.is(j.state || ' ' || j.output, 'completed 42', 'job ' || i) FROM generate_series(0, 1) i, pg_temp.job('replaced', i) j;
END $$;

DO $$ -- a canceled job that a cursor passes without delivering it
BEGIN
    PERFORM pg_temp.conflating('conflating', 3);
    PERFORM pg_temp.is(pg_temp.cancel('conflating', 0), 'canceled', 'in a partition without a cursor');
    PERFORM pg_temp.is(pg_temp.drain('conflating'), '2', 'conflating');
    PERFORM pg_temp.is(pg_temp.states('conflating', 3), 'canceled completed completed', 'conflating');
    PERFORM pg_temp.is(pg_temp.listed('conflating'), 'canceled completed completed', 'the list of messages');

    PERFORM pg_temp.jobs('new group', 2), pg_temp.cancel('new group', 0), pg_temp.drain('new group');
    PERFORM queen.delete_consumer_group_v1('g', 'new group');
    PERFORM queen.log_subscribe_v1('new group', 'g', 'all');
    PERFORM pg_temp.is(pg_temp.drain('new group'), '1', 'the group was deleted');
    PERFORM pg_temp.is(pg_temp.states('new group', 2), 'canceled completed', 'the group was deleted');

    PERFORM pg_temp.jobs('no lease', 4, '{"ordered": true}'), pg_temp.pop('no lease', 1), pg_temp.finish('no lease', '0c');
    PERFORM pg_temp.cancel('no lease', 2), pg_temp.ack('no lease', NULL, '3c');
    PERFORM pg_temp.is(pg_temp.states('no lease', 4), 'completed completed canceled completed', 'an ack without a lease');
END $$;

DO $$
DECLARE
    q text;
    o jsonb;
    v_before timestamptz;
    v_id uuid;
BEGIN
    FOREACH o IN ARRAY '{"{\"ordered\": true}", "{\"ordered\": false}"}'::jsonb[] LOOP
        q := 'seeks ' || o::text;
        PERFORM pg_temp.jobs(q, 1, o || '{"retryLimit": 0}'), pg_temp.pop(q, 1), pg_temp.finish(q, '0f');
        DELETE FROM queen.log_dlq;
        PERFORM queen.seek_consumer_group_v1(q, 'g', p_timestamp => '2000-01-01T00:00:00Z'), pg_temp.drain(q);
        PERFORM pg_temp.is(pg_temp.states(q, 1), 'completed', q || ': it ran again');
        PERFORM queen.log_subscribe_v1(q, 'late', 'new');
        PERFORM pg_temp.push(q, 1), queen.seek_consumer_group_v1(q, 'late', p_to_end => true);
        PERFORM pg_temp.is(pg_temp.states(q, 2, 'late'), 'unknown canceled', q || ': older than the group, and skipped');

        -- The jobs waited for longer than the retention. The first ended before the cutoff, and the second after it.
        q := 'retention ' || o::text;
        PERFORM pg_temp.task(q, 2, o || '{"retryBackoffMs": 0}'), pg_temp.pop(q, 1), pg_temp.finish(q, '0c');
        v_before := clock_timestamp();
        PERFORM pg_temp.pop(q, 1), pg_temp.finish(q, '1f'), pg_temp.pop(q, 1), pg_temp.output(q, 1, '"done"'), pg_temp.finish(q, '1c');
        v_id := pg_temp.partition_id(q);
        PERFORM queen._retention_step(v_id, queen._retention_rules(p_completed_before => v_before)) FROM generate_series(1, 3);
        PERFORM pg_temp.is(pg_temp.states(q, 2), 'unknown completed', q);
        ASSERT (
            SELECT j.attempts = 2 AND j.last_error = 'why 1f' AND j.worker LIKE '%backend%' AND j.output::text = '"done"'
                AND j.started_at > v_before AND j.finished_at BETWEEN j.started_at AND clock_timestamp()
            FROM pg_temp.job(q, 1) j), pg_temp.job(q, 1);
        ASSERT (SELECT bool_and(k.expires_at IS NULL) FROM queen.kv k WHERE strpos(k.key, v_id::text) > 0), 'it stays with the job';
        PERFORM queen._retention_step(v_id, queen._retention_rules(p_age_before => v_before)) FROM generate_series(1, 3);
        PERFORM pg_temp.is(pg_temp.states(q, 2), 'unknown unknown', q || ': a limit on age wins');
        PERFORM pg_temp.is(count(*), 0, q || ': its output') FROM queen.kv k WHERE strpos(k.key, v_id::text) > 0;

        q := 'no task ' || o::text;
        PERFORM pg_temp.jobs(q, 2, o);
        v_before := clock_timestamp();
        PERFORM pg_temp.drain(q);
        PERFORM pg_temp.is(count(*), 0, q || ': nothing is recorded') FROM queen.log_outcomes x WHERE x.partition_id = pg_temp.partition_id(q);
        PERFORM queen._retention_step(pg_temp.partition_id(q), queen._retention_rules(p_completed_before => v_before)) FROM generate_series(1, 3);
        PERFORM pg_temp.is(pg_temp.states(q, 2), 'unknown unknown', q || ': retention counts from the push');
    END LOOP;
END $$;

DO $$ -- only a lease writes an output, and it goes with its queue
DECLARE
    v_key text;
    v_call text;
BEGIN
    PERFORM pg_temp.task('outputs', 1, '{}'), pg_temp.pop('outputs', 1), pg_temp.output('outputs', 0, '1'), pg_temp.finish('outputs', '0c');
    v_key := (SELECT k.key FROM queen.kv k WHERE strpos(k.key, pg_temp.partition_id('outputs')::text) > 0);
    FOREACH v_call IN ARRAY ARRAY[
        $q$kv_put_v1('regent.jobs', %L, '2', 60)$q$, $q$kv_put_if_v1('regent.jobs', %L, '2', 1, 60)$q$,
        $q$kv_incr_v1('regent.jobs', %L, 1, 60)$q$, $q$kv_delete_v1('regent.jobs', %L)$q$,
        $q$kv_apply_v1('[{"op": "put", "ns": "regent.jobs", "key": "%s", "value": 2, "ttlSeconds": 60}]')$q$,
        $q$kv_apply_v1('[{"op": "delete", "ns": "regent.jobs", "key": "%s"}]')$q$]
    LOOP
        ASSERT pg_temp.refusal(format('SELECT queen.' || v_call, v_key)) LIKE 'QN400 %is reserved for the outputs of jobs%',
            pg_temp.refusal(format('SELECT queen.' || v_call, v_key));
    END LOOP;
    PERFORM pg_temp.is((pg_temp.job('outputs', 0)).output::text, '1', 'the output');
    PERFORM queen.delete_queue_v1('outputs');
    PERFORM queen.log_reclaim_step_v1() FROM generate_series(1, 5);
    ASSERT NOT EXISTS (SELECT FROM queen.kv k WHERE k.key = v_key), 'the queue is deleted';
END $$;

DO $$ -- a dead letter from before the upgrade, whose job runs again and succeeds
BEGIN
    PERFORM pg_temp.task('upgraded', 1, '{"retryLimit": 0}'), pg_temp.pop('upgraded', 1), pg_temp.finish('upgraded', '0f');
    UPDATE queen.log_dlq SET has_outcome = false;
    DELETE FROM queen.log_outcomes o WHERE o.partition_id = pg_temp.partition_id('upgraded');
    PERFORM pg_temp.is(pg_temp.states('upgraded', 1), 'dead_letter', 'without an outcome');
    PERFORM queen.seek_consumer_group_v1('upgraded', 'g', p_timestamp => '2000-01-01T00:00:00Z'), pg_temp.drain('upgraded');
    PERFORM pg_temp.is(pg_temp.states('upgraded', 1), 'completed', 'it ran again');
END $$;

DO $$ -- until its functions are replaced, release 5 deletes a group without its outcomes
DECLARE
    v_id uuid;
BEGIN
    PERFORM pg_temp.jobs('orphan', 1), pg_temp.pop('orphan', 1), pg_temp.finish('orphan', '0d');
    v_id := pg_temp.partition_id('orphan');
    DELETE FROM queen.log_consumers c WHERE c.partition_id = v_id;
    PERFORM queen.delete_queue_v1('orphan');
    PERFORM queen.log_reclaim_step_v1() FROM generate_series(1, 5);
    ASSERT NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = v_id), 'the partition is deleted';
    ASSERT NOT EXISTS (SELECT FROM queen.log_outcomes o WHERE o.partition_id = v_id), 'its outcome is deleted';
END $$;

DO $$ -- a seek back affects only its own group, and only the jobs from its offset on
BEGIN
    PERFORM pg_temp.jobs('partly', 3), queen.seek_consumer_group_v1('partly', 'g', p_to_end => true);
    PERFORM queen.seek_consumer_group_v1('partly', 'g', p_partition => 'p', p_offset => 2);
    PERFORM pg_temp.is(pg_temp.states('partly', 3), 'canceled canceled pending', 'a seek into a run of skipped jobs');
    PERFORM pg_temp.pop('partly', 1), pg_temp.output('partly', 2, '7'), pg_temp.finish('partly', '2c');
    PERFORM queen.seek_consumer_group_v1('partly', 'other', p_timestamp => '2000-01-01T00:00:00Z');
    PERFORM pg_temp.is((pg_temp.job('partly', 2)).output::text, '7', 'after the seek of another group');
END $$;

DO $$ -- completing a whole lease records the replacement on any queue
BEGIN
    PERFORM pg_temp.conflating('whole', 2), pg_temp.pop('whole', 1), pg_temp.output('whole', 1, '7');
    PERFORM queen.log_ack_upto_v1(ARRAY[pg_temp.partition_id('whole')], '{g}', ARRAY[pg_temp.lease_of('whole', 1)], '{1}');
    PERFORM pg_temp.is(concat_ws(' ', j.state, j.replaced_by, j.output), 'completed 1 7', 'the first job') FROM pg_temp.job('whole', 0) j;
END $$;

DO $$ -- maintenance comes back to a job that had ended too recently, although its group stays idle
DECLARE
    v_pushed timestamptz;
BEGIN
    PERFORM pg_temp.task('idle', 1, '{}');
    v_pushed := clock_timestamp();
    PERFORM pg_temp.drain('idle');
    UPDATE queen.group_activity SET last_active_at = now() - interval '1 hour';
    PERFORM pg_temp.is(count(*), 0, 'too early') FROM queen.log_retention_due_v1(p_now => v_pushed + interval '24 hours', p_resume => true) d
    WHERE d.queue = 'idle' AND d.phase = 1;
    PERFORM pg_temp.is(count(*), 1, 'later') FROM queen.log_retention_due_v1(p_now => v_pushed + interval '25 hours', p_resume => true) d
    WHERE d.queue = 'idle' AND d.phase = 1;
END $$;
ROLLBACK;
