-- The functions behind the clients' queries: matches on arguments by name, counts, and searches for an id or a unique key.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
-- Returns the ids of the matching jobs in order, and checks that a count and a preview find as many.
CREATE FUNCTION pg_temp.queried(p_filter jsonb) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_ids text[] := ARRAY(SELECT j ->> 'id' FROM json_array_elements(queen.log_query_jobs_v1(p_filter) -> 'jobs') j ORDER BY 1);
BEGIN
    PERFORM pg_temp.is((SELECT sum(c.value::integer) FROM json_each_text(queen.log_count_matching_jobs_v1(p_filter) -> 'counts') c), cardinality(v_ids), 'count');
    PERFORM pg_temp.is((queen.cancel_jobs_step_v1(p_filter || '{"strict": true}', p_dry_run => true) ->> 'matched')::integer, cardinality(v_ids), 'preview');
    RETURN array_to_string(v_ids, ' ');
END $$;
-- Returns the payload and the state of the newest job with an id or key, and the number of calls.
CREATE FUNCTION pg_temp.sought(p_queue text, p_id text, p_key text DEFAULT NULL, OUT job text, OUT calls integer) LANGUAGE plpgsql AS $$
DECLARE
    v_page jsonb;
    v_jobs jsonb := '[]';
BEGIN
    calls := 0;
    LOOP
        v_page := queen.log_find_jobs_v1(jsonb_build_object('queue', p_queue, 'task', p_queue), p_id, ARRAY[p_key], v_page ->> 'next');
        v_jobs := v_jobs || coalesce(v_page #> '{jobs,0}', '[]');
        calls := calls + 1;
        EXIT WHEN v_page ->> 'next' IS NULL;
    END LOOP;
    job := (SELECT (j ->> 'payloadText') || ' ' || (j ->> 'state') FROM jsonb_array_elements(v_jobs) j ORDER BY j ->> 'enqueuedAt' DESC LIMIT 1);
END $$;

DO $$
DECLARE
    c_parameters CONSTANT jsonb := '{"parameters": {
        "bare": {"names": ["order", "force"], "defaults": {"force": false}, "bare": true},
        "named": {"names": ["order", "force"], "defaults": {"force": false}},
        "shop.ship": {"names": ["order", "count"], "defaults": {"count": 1}, "django": true}}}';
BEGIN
    PERFORM queen.define_job_queue_v1(q, '{}') FROM unnest('{bare,named,default,default.on_failure,other}'::text[]) q;
    PERFORM queen.enqueue_many_v1(j.queue, ARRAY[j.payload::json], jsonb_build_object('transactionId', j.id) || CASE WHEN j.id LIKE '%t' THEN '{"delayMs": 60000}'::jsonb ELSE '{}' END)
    FROM (VALUES
        ('bare', 'b1', '5'), ('bare', 'b2', '{"order": 5, "force": true}'), ('bare', 'b3t', '5'), ('bare', 'b4', '{"account": 7}'),
        ('bare', 'b5', '{"order": {"account": 7}, "force": true}'), ('bare', 'b6', '{"account": 8, "force": true}'),
        ('named', 'n1', '{"order": 5}'), ('named', 'n2', '{"order": 6, "force": true}'),
        ('default', 'd1', '{"task": "shop.ship", "args": [5, 6], "kwargs": {}}'), ('default', 'd2', '{"task": "shop.ship", "args": [6, 5]}'),
        ('default', 'd3t', '{"task": "shop.ship", "kwargs": {"order": 5}}'), ('default', 'd4', '{"task": "shop.other", "args": [5]}'),
        ('default.on_failure', 'h1', '{"task": "shop.other", "args": [5]}'), ('default.on_failure', 'h2t', '{"task": "shop.other", "args": [5]}'),
        ('other', 'o1', '{"order": 5}'), ('other', 'o2', '5')) j (queue, id, payload);
    PERFORM queen.push_v1('events', '{"order": 5}');
    PERFORM pg_temp.is(pg_temp.queried(c_parameters || c.filter::jsonb), c.want, c.filter) FROM (VALUES
        ('{"match": {"order": 5}}', 'b1 b2 b3t d1 d3t n1 o1'),
        ('{"match": {"force": true}}', 'b2 b5 n2'),
        ('{"match": {"order": 5, "force": false}}', 'b1 b3t n1'),
        ('{"task": "bare", "match": {"account": 7}}', 'b4 b5'),
        ('{"task": "bare", "match": {"order": {"account": 8}}}', 'b6'),
        ('{"task": "bare", "match": 5}', 'b1 b2 b3t'),
        ('{"task": "bare"}', 'b1 b2 b3t b4 b5 b6'),
        ('{"task": "shop.ship", "queue": "default", "match": {"count": 1}}', 'd3t'),
        ('{"task": "shop.ship", "queue": "default", "match": {"count": 5}}', 'd2'),
        ('{"task": "shop.other"}', 'd4'),
        ('{"task": "default.on_failure"}', 'h1 h2t'),
        ('{"task": "unused", "queue": "unused"}', '')) c (filter, want);

    -- A filter that cannot be applied is an error, also after encryption has been turned off.
    PERFORM queen.push_v1('other', '{"encrypted": "AA==", "iv": "AAAAAAAAAAAAAAAAAAAAAA==", "authTag": "AAAAAAAAAAAAAAAAAAAAAA==", "kid": "k"}');
    PERFORM queen.configure_queue_v1('named', '{"encryptionEnabled": true}', 'merge');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.%s(%L)', f, c.filter::jsonb || '{"strict": true}')), length(c.want)), c.want, f || c.filter)
    FROM (VALUES
        ('{"task": "named", "match": 5}', 'QN400 match match cannot be applied'),
        ('{"match": 5}', 'QN400 match match cannot be applied'),
        ('{"task": "other", "match": 5}', 'QN400 match match cannot be applied'),
        ('{"task": "shop.ship"}', 'QN400 task task cannot be applied'),
        ('{"task": "bare", "parameters": {"bare": {"names": [1]}}}', 'QN400 parameters'),
        ('{"task": "bare", "match": {}}', 'QN400 match match must not be empty'),
        ('{"task": "bare", "parameters": []}', 'QN400 parameters'),
        ('{"task": "bare", "state": "failed"}', 'QN400 state')) c (filter, want),
        unnest('{log_query_jobs_v1,log_count_matching_jobs_v1,cancel_jobs_step_v1}'::text[]) f;
    ASSERT pg_temp.refusal($q$SELECT queen.log_find_jobs_v1('{"queue": "named"}', NULL, '{k}')$q$) LIKE 'QN400 uniqueKey%';
    ASSERT pg_temp.refusal($q$SELECT queen.log_find_jobs_v1('{"queue": "bare", "state": "pending"}', 'b1')$q$) LIKE 'QN400 queue%';
END $$;

DO $$
DECLARE
    q text;
BEGIN
    FOREACH q IN ARRAY '{"{}", "{\"ordered\": true}", "{\"ordered\": true, \"conflation\": true}"}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb);
        PERFORM pg_temp.enqueue(q, 1, '[{"partition": "a", "transactionId": "x", "uniqueKey": "k"}, {"partition": "b", "transactionId": "y", "uniqueKey": "l"}]');
        PERFORM pg_temp.take(q), pg_temp.end_job(q, 1), pg_temp.end_job(q, 2, 'dlq'), pg_sleep(0.002);
        PERFORM pg_temp.enqueue(q, 3, '[{"partition": "c", "transactionId": "x"}, {"partition": "d", "transactionId": "z", "uniqueKey": "m", "delayMs": 60000}]');
        PERFORM pg_temp.is(queen.log_count_matching_jobs_v1(jsonb_build_object('task', q, 'partition', 'a'))::jsonb -> 'counts', '{"completed": 1, "postponed": 0}', q);
        FOR i IN 1..2 LOOP
            PERFORM pg_temp.is((pg_temp.sought(q, c.id, c.key)).job, c.want, concat_ws(' ', q, i, c.id, c.key)) FROM (VALUES
                ('x', NULL, '3 pending'), ('y', NULL, '2 dead_letter'), ('z', NULL, '4 scheduled'), ('none', NULL, NULL),
                (NULL, 'k', '1 completed'), (NULL, 'l', '2 dead_letter'), (NULL, 'm', '4 scheduled'), (NULL, 'none', NULL)) c (id, key, want);
            -- Ids from before the upgrade have no row, and maintenance deletes the keys of finished jobs.
            DELETE FROM queen.job_ids;
            DELETE FROM queen.unique_keys WHERE key <> 'm';
        END LOOP;
        PERFORM queen.redrive_jobs_step_v1(jsonb_build_object('task', q));
        PERFORM pg_temp.is((pg_temp.sought(q, 'y')).job, '2 pending', q), pg_temp.is((pg_temp.sought(q, NULL, 'l')).job, '2 pending', q);
    END LOOP;

    -- Another group's redrive to all groups gives the task a new job with the same id, to which the task's own job does not lead.
    PERFORM queen.define_job_queue_v1('audited', '{"ordered": true}'), queen.log_subscribe_v1('audited', 'audit', 'all');
    PERFORM pg_temp.enqueue('audited', 1, '[{"partition": "a", "transactionId": "x"}]');
    PERFORM pg_temp.take('audited'), pg_temp.end_job('audited', 1);
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'audit', 'dlq') FROM queen.pop_v1('audited', 1, 'audit') m;
    PERFORM queen.redrive_dead_letters_step_v1('audited', 'audit', p_only_group => false);
    UPDATE queen.log_partitions SET log_start = 1 WHERE queue_id = (SELECT id FROM queen.queues WHERE name = 'audited');
    PERFORM pg_temp.is((pg_temp.sought('audited', 'x')).job, '1 pending', 'after the retention of the first');
    PERFORM pg_temp.take('audited'), pg_temp.end_job('audited', 1, 'dlq');
    UPDATE queen.log_partitions SET log_start = 2 WHERE queue_id = (SELECT id FROM queen.queues WHERE name = 'audited');
    PERFORM pg_temp.is((pg_temp.sought('audited', 'x')).job, '1 dead_letter', 'after the retention of both');

    -- A search goes on through more messages than one call reads, whether or not the deduplication index has them.
    PERFORM queen.define_job_queue_v1('large', '{"ordered": true}');
    PERFORM queen.push_many_v1('large', array_fill('0'::json, ARRAY[10000]), array_fill('a'::text, ARRAY[10000])) FROM generate_series(1, 21);
    PERFORM pg_temp.enqueue('large', 1, '[{"partition": "a", "transactionId": "last", "uniqueKey": "k"}]');
    DELETE FROM queen.job_ids;
    DELETE FROM queen.unique_keys;
    PERFORM pg_temp.is(pg_temp.sought('large', 'last')::text, '("1 pending",1)', 'in the index');
    UPDATE queen.log_partitions SET txns_start = 210001 WHERE name = 'a' AND queue_id = (SELECT id FROM queen.queues WHERE name = 'large');
    PERFORM pg_temp.is(pg_temp.sought('large', 'last')::text, '("1 pending",2)', 'beyond the index');
    PERFORM pg_temp.is(pg_temp.sought('large', NULL, 'k')::text, '("1 pending",2)', 'by key');
    ASSERT queen.locate_jobs_v1('none', 'large') ->> 'next' IS NOT NULL, 'it has not read all ids';
END $$;
ROLLBACK;
