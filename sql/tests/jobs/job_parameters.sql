-- A call of a Python task has one stored form and one unique key on every way in, and a match finds it by its arguments.
BEGIN;
SET LOCAL client_min_messages = error;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
CREATE TEMP TABLE ways (name text, call text);
INSERT INTO ways VALUES
    ('enqueue', $q$SELECT queen.enqueue_v2(%1$L, %2$L)$q$),
    ('delayed', $q$SELECT queen.enqueue_v2(%1$L, %2$L, '{"delayMs": 1}')$q$),
    ('enqueue_many', $q$SELECT queen.enqueue_many_v2(%1$L, ARRAY[%2$L::json])$q$),
    ('server_enqueue', $q$SELECT queen.log_enqueue_v2(%1$L, ARRAY[%2$L], NULL, false, NULL, -1, NULL)$q$),
    ('push', $q$SELECT queen.push_v2(%1$L, %2$L)$q$),
    ('push_many', $q$SELECT queen.push_many_v2(%1$L, ARRAY[%2$L, %2$L]::json[], NULL, array_fill(md5(%2$L), '{2}'))$q$),
    ('server', $q$SELECT queen.log_push_v1(ARRAY[%1$L], '{Default}', '{1}', ARRAY[%2$L])$q$),
    ('transaction', $q$SELECT queen.log_transaction_v2(ARRAY[%1$L], '{Default}', '{1}', ARRAY[%2$L], NULL, '{}', '{}', '{}', '{}', '{}', '{}')$q$),
    ('timer', $q$SELECT queen.schedule_v2(%1$L, %2$L, now())$q$),
    ('schedule', $q$SELECT queen.fire_schedule_v1(%1$L, s.name) FROM queen.set_schedule_v1(%1$L, 's', '@yearly', %2$L) s$q$);

-- The functions are sync(account: int, full=False) and purge(filter: dict, dry_run=False).
CREATE FUNCTION pg_temp.definition(p_function text, p_unique boolean) RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_build_object('jobs', jsonb_build_object('unique', p_unique, 'parameters', CASE p_function
        WHEN 'sync' THEN '{"names": ["account", "full"], "required": ["account"], "firstTypes": ["other"], "bare": true}'
        ELSE '{"names": ["filter", "dry_run"], "required": ["filter"], "firstTypes": ["object"], "bare": true,
            "firstMembers": ["filter", "dry_run"]}'::jsonb END
        || jsonb_build_object('defaults',
            jsonb_build_object(CASE p_function WHEN 'sync' THEN 'full' ELSE 'dry_run' END, queen._payload_key('false')))))
$$;
-- Takes the jobs of a queue, and returns each as its payload and the headers that say how to read it.
CREATE FUNCTION pg_temp.calls(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.pass('1 minute');
    SELECT string_agg(concat_ws(' ', p.payload, (
        SELECT string_agg(k, ' ') FROM jsonb_object_keys(p.headers) k WHERE k LIKE '%argument%')), '; ' ORDER BY p.payload::text COLLATE "C")
    FROM queen.pop_v2(p_queue, 10, p_max_partitions => 0) p
$$;
CREATE FUNCTION pg_temp.found(p_filter jsonb) RETURNS integer LANGUAGE sql AS $$
    SELECT json_array_length(queen.search_jobs_v1(p_filter) -> 'jobs')
$$;

DO $$
DECLARE
    w ways;
    q text;
BEGIN
    FOR w IN SELECT * FROM ways LOOP
        q := w.name || '-unique';
        PERFORM queen.enqueue_v2(q, '7', '{"unique": true}', pg_temp.definition('sync', true));
        ASSERT bool_and(pg_temp.refusal(format(w.call, q, p)) ~ '^accepted|its previous job is unfinished')
        FROM unnest(ARRAY['{"account": 7}', '{"full": false, "account": 7}']) p;
        PERFORM pg_temp.is(pg_temp.calls(q), '7', q);

        q := w.name || '-bare';
        PERFORM queen.define_job_queue_v1(q, pg_temp.definition('sync', false));
        EXECUTE format(w.call, q, '{"account": "~t \\u0000 \u0000 \ud83d\ude00"}');
        PERFORM pg_temp.is(pg_temp.calls(q), '"~t \\u0000 \u0000 \ud83d\ude00"', q);

        q := w.name || '-names';
        PERFORM queen.define_job_queue_v1(q, pg_temp.definition('purge', false));
        EXECUTE format(w.call, q, '{"filter": {}, "dry_run": true}');
        ASSERT pg_temp.refusal(format(w.call, q, '{"filter": {}}')) LIKE 'QN400 %payload can be%header regent-arguments%', q;
        PERFORM pg_temp.is(pg_temp.calls(q), '{"filter": {}, "dry_run": true} regent-arguments', q);
    END LOOP;
END $$;

-- A declaration in another language cannot be told from release 9's Python, which sends any first argument without a header.
DELETE FROM ways;
INSERT INTO ways VALUES
    ('enqueue', $q$SELECT queen.enqueue_v2(%1$L, %2$L, nullif(jsonb_build_object('headers', %3$L::jsonb), '{"headers": null}'), '{}')$q$),
    ('delayed', $q$SELECT queen.enqueue_v2(%1$L, %2$L, jsonb_build_object('headers', %3$L::jsonb, 'delayMs', 1), '{}')$q$),
    ('enqueue_many', $q$SELECT queen.enqueue_many_v2(%1$L, ARRAY[%2$L::json], jsonb_build_object('headers', %3$L::jsonb), '{}')$q$),
    ('server_enqueue', $q$SELECT queen.log_enqueue_v2(%1$L, ARRAY[%2$L], jsonb_build_object('headers', %3$L::jsonb), false, NULL, -1, NULL, false)$q$),
    ('push', $q$SELECT queen.log_push_v1(ARRAY[%1$L], '{Default}', '{1}', ARRAY[%2$L], p_headers => ARRAY[%3$L], p_own_options => '{t}')$q$),
    ('pushes', $q$SELECT queen.log_push_v1(ARRAY['other', %1$L], '{Default,Default}', '{1,1}', ARRAY['1', %2$L],
        p_headers => ARRAY[NULL, %3$L], p_own_options => '{f,t}')$q$),
    ('schedule', $q$SELECT queen.fire_schedule_v1(%1$L, s.name)
        FROM queen.set_schedule_v1(%1$L, md5(%2$L), '@yearly', %2$L, p_headers => %3$L, p_apply_definition => false) s$q$);

DO $$
DECLARE
    c_both CONSTANT text := '{"filter": {}, "dry_run": true}';
    w ways;
    q text;
BEGIN
    FOR w IN SELECT * FROM ways LOOP
        q := w.name || '-declared';
        PERFORM queen.define_job_queue_v1(q, '{}'), queen.define_job_queue_v1(q, pg_temp.definition('purge', false));
        FOR i IN 1..2 LOOP -- the short paths need a partition
            EXECUTE format(w.call, q, '{"filter": "text"}', NULL);
            PERFORM pg_temp.is(pg_temp.calls(q), '{"filter": "text"}', q);
        END LOOP;
        ASSERT bool_and(pg_temp.refusal(format(w.call, q, p, NULL)) LIKE 'QN400 %payload can be%header regent-arguments%')
        FROM unnest(ARRAY[c_both, '{"filter": {}}', '{"filt\u0065r": {}}']) p;
        EXECUTE format(w.call, q, c_both, '{"regent-arguments": "true"}');
        EXECUTE format(w.call, q, '{"filter": {}}', '{"regent-first-argument": "true"}');
        PERFORM pg_temp.is(pg_temp.calls(q), c_both || ' regent-arguments; {"filter": {}} regent-first-argument', q);
    END LOOP;

    PERFORM pg_temp.start('parent'), pg_temp.open('parent');
    ASSERT (SELECT pg_temp.refusal(format('SELECT queen.log_spawn_jobs_v1(%L, %s, %L, ''parts'', 0, true, %L, ARRAY[%L], ''[{}]'', ''{a}'')',
        h.partition_id, h.at, h.lease_id, q, c_both)) FROM held h WHERE h.queue = 'parent') LIKE 'QN400 %payload can be%', 'a child';

    PERFORM queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 1, ARRAY[q], '{Default}', '{2}', ARRAY[c_both, '{"age": 9}'], '{a,b}',
        p_own_options => '{t,t}');
    PERFORM pg_temp.is(pg_temp.calls(q), '{"age": 9}; ' || c_both || ' regent-infer-arguments', 'a spooled call is left to the worker');

    q := 'sealed';
    PERFORM queen.define_job_queue_v1(q, pg_temp.definition('purge', false));
    PERFORM queen.configure_queue_v1(q, '{"encryptionEnabled": true}');
    PERFORM queen.log_push_v1(ARRAY[q], '{Default}', '{1}', ARRAY[e], p_sealed => '{t}', p_own_options => '{t}'),
        queen.log_enqueue_v2(q, ARRAY[e], NULL, true, NULL, -1, NULL, false)
    FROM (VALUES ('{"encrypted":"c2Vj","iv":"aXY=","authTag":"dGFn","kid":"k"}')) v (e);
    ASSERT count(*) = 2 FROM queen.pop_v2(q, 10, p_max_partitions => 0) p WHERE p.headers = '{"regent-infer-arguments": "strict"}';

    -- The first parameter's type has no member dry_run, so a worker reads the object by name.
    PERFORM queen.define_job_queue_v1('typed', jsonb_set(pg_temp.definition('purge', false), '{jobs,parameters,firstMembers}', '["filter"]'));
    PERFORM queen.enqueue_v2('typed', c_both::json, NULL, '{}');
END $$;

DO $$
BEGIN
    PERFORM queen.enqueue_v2('own', '{"filter": {}, "dry_run": true}', '{"unique": true}', pg_temp.definition('purge', true));
    PERFORM pg_temp.is(pg_temp.calls('own'), '{"filter": {}, "dry_run": true}', 'a call that has the parameters in its definition');

    PERFORM queen.define_job_queue_v1('rerun', '{}'), queen.enqueue_v2('rerun', '{"filter": {}, "dry_run": true}');
    PERFORM queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id) FROM queen.pop_v2('rerun', 1) p;
    PERFORM queen.define_job_queue_v1('rerun', pg_temp.definition('purge', false));
    PERFORM queen.rerun_jobs_step_v1('{"task": "rerun"}');
    PERFORM pg_temp.is(pg_temp.calls('rerun'), '{"filter": {}, "dry_run": true}', 'the rerun of an earlier job is the same call');

    PERFORM queen.enqueue_v2('declared', '7', '{"unique": true}', pg_temp.definition('sync', true));
    ASSERT (SELECT duplicate FROM queen.enqueue_v2('declared', '{"account": 7}', '{"unique": true}', '{"jobs": {"unique": true}}')),
        'a declaration in another language';

    PERFORM queen.define_job_queue_v1('topic', pg_temp.definition('purge', false) || '{"ordered": true}');
    PERFORM queen.configure_queue_v1('topic', '{"numberedPartitions": 1}');
    PERFORM queen.configure_queue_v1('source', '{"feedQueue": "topic"}');
    PERFORM queen.push_v2('source', '{"filter": {}}');
    PERFORM queen.log_feed_step_v1(q.id) FROM queen.queues q WHERE q.name = 'source';
    PERFORM pg_temp.is(pg_temp.calls('topic'), '{"filter": {}} regent-infer-arguments', 'an accepted message is left to the worker');

    PERFORM pg_temp.is((
        SELECT r.status FROM queen.log_produce_v1('{topic}', '{0}', '{1}', '{1}', '{-1}', '{-1}', '{-1}', '{f}', ARRAY[c.payload], NULL,
            ARRAY[c.headers], NULL) r), c.status, c.payload)
    FROM (VALUES ('{"filter": {}, "dry_run": true}', NULL, 'refused'), ('{"state": "old"}', NULL, 'stored'),
        ('{"filter": {}, "dry_run": true}', '{"regent-arguments": "true"}', 'stored')) c (payload, headers, status);

    PERFORM queen.define_job_queue_v1('matched', pg_temp.definition('sync', false));
    PERFORM queen.enqueue_many_v2('matched', ARRAY['70', '{"account": 70, "full": true}', '80']::json[]);
    PERFORM pg_temp.is(pg_temp.found(jsonb_build_object('task', 'matched', 'match', c.match::jsonb))::text, c.jobs::text, c.match)
    FROM (VALUES ('{"account": 70}', 2), ('70', 2), ('{"full": false}', 2), ('{"full": true}', 1), ('{"full": null}', 0),
        ('{"account": 80, "full": false}', 1), ('{"other": 70}', 0)) c (match, jobs);
    ASSERT pg_temp.found('{"match": {"account": 80}}') = 1, 'among all tasks';

    ASSERT bool_and(pg_temp.refusal(format('SELECT queen.define_job_queue_v1(''invalid'', %L)',
        jsonb_build_object('jobs', jsonb_build_object('parameters', p::jsonb)))) LIKE 'QN400 jobs.parameters%')
    FROM unnest(ARRAY['true', '{}', '{"names": [1]}', '{"names": [], "bare": true}', '{"names": ["a"], "defaults": {"a": 1}}']) p;
END $$;
ROLLBACK;
