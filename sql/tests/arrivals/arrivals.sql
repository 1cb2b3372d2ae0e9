-- Which jobs become arrivals, how long their references work, and what lists show while they move.
BEGIN;
\ir ../lib/refusal.sql
CREATE FUNCTION pg_temp.arrives(p_queue text, p_payload json, p_options jsonb DEFAULT NULL) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_id text := (SELECT j.transaction_id FROM queen.enqueue_v2(p_queue, p_payload, p_options) j);
BEGIN
    RETURN EXISTS (SELECT FROM queen.arrivals a WHERE a.id::text = v_id);
END $$;
CREATE FUNCTION pg_temp.state(p_reference text) RETURNS text RETURN (SELECT j.state FROM queen.get_job_v2(p_reference) j);

DO $$
DECLARE
    v_options jsonb;
BEGIN
    PERFORM queen.define_job_queue_v1('plain', '{}'), queen.define_job_queue_v1('ordered', '{"ordered": true}'),
        queen.define_job_queue_v1('latest', '{"conflation": true}');
    FOREACH v_options IN ARRAY ARRAY[NULL, '{"priority": "high"}', '{"headers": {"a": "b"}}', '{"partition": "k"}',
        '{"partition": "Default"}']::jsonb[] LOOP
        ASSERT pg_temp.arrives('plain', '1', v_options), v_options;
        ASSERT NOT pg_temp.arrives('plain', to_json(repeat('x', 5000)), v_options), v_options;
    END LOOP;
    FOREACH v_options IN ARRAY ARRAY['{"transactionId": "x"}', '{"unique": true}', '{"delayMs": 5}', '{"expiresMs": 5000}',
        '{"partition": "Default-2000"}', jsonb_build_object('headers', jsonb_build_object('a', repeat('x', 5000)))::text]::jsonb[] LOOP
        ASSERT NOT pg_temp.arrives('plain', '1', v_options), v_options;
    END LOOP;
    ASSERT NOT pg_temp.arrives('ordered', '1') AND NOT pg_temp.arrives('ordered', '1', '{"partition": "k"}');
    ASSERT NOT pg_temp.arrives('latest', '1', '{"partition": "k"}');
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_v2('plain', '"\ud800"')$q$) LIKE 'QN400 %';
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_v2('plain', '1', '{"partition": "a\nb"}')$q$) LIKE 'QN400 %partition%';
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_v2('plain', '1', '{"headers": {"a": 1}}')$q$) LIKE 'QN400 headers %';

    -- A transaction that has used up its positions goes on without arrivals.
    PERFORM set_config('regent.arrivals', '65535', true);
    ASSERT pg_temp.arrives('plain', '1') AND NOT pg_temp.arrives('plain', '1') AND NOT pg_temp.arrives('plain', '1', '{"partition": "k"}');
    PERFORM set_config('regent.arrivals', '100', true);
END $$;

-- A reference works after the deduplication index has expired, however many segments lie between its time and its job.
DO $$
DECLARE
    v_prompt text;
    v_late queen.arrivals;
    v_late_reference text;
    v_partition uuid;
BEGIN
    PERFORM queen.define_job_queue_v1('old', '{}');
    v_prompt := (SELECT j.reference FROM queen.enqueue_v2('old', '1', '{"partition": "k"}') j);
    ASSERT pg_temp.state(v_prompt) = 'pending';
    PERFORM queen.log_move_arrivals_step_v1();
    v_partition := (SELECT j.partition_id FROM queen.get_job_v2(v_prompt) j);

    PERFORM queen.enqueue_v2('old', '2', '{"partition": "k"}');
    UPDATE queen.arrivals a SET enqueued_at = a.enqueued_at - interval '1 hour', id = queen._arrival_id(a.enqueued_at - interval '1 hour', a.position)
    RETURNING * INTO v_late;
    v_late_reference := queen._arrival_reference('old', v_late);
    PERFORM queen.push_v1('old', to_json(n), 'k') FROM generate_series(1, 5100) n;
    PERFORM queen.log_move_arrivals_step_v1();
    PERFORM queen.push_v1('old', to_json(n), 'k') FROM generate_series(1, 5100) n;

    UPDATE queen.log_partitions p SET txns_start = 20000 WHERE p.id = v_partition;
    ASSERT (SELECT j."offset" FROM queen.get_job_v2(v_prompt) j) = 0;
    ASSERT (SELECT j."offset" FROM queen.get_job_v2(v_late_reference) j) = 5101;
    UPDATE queen.log_partitions p SET txns_start = 0 WHERE p.id = v_partition;
END $$;

-- Neither list misses a job that is moved between two of its pages.
DO $$
DECLARE
    v_list text;
    v_page jsonb;
    v_seen integer[];
    v_queue text;
BEGIN
    FOREACH v_list IN ARRAY ARRAY['search_jobs_v1', 'list_newest_jobs_v1'] LOOP
        FOR v_moved_after IN 1..3 LOOP
            v_queue := v_list || v_moved_after;
            PERFORM queen.define_job_queue_v1(v_queue, '{}');
            PERFORM queen.enqueue_many_v2(v_queue, '{1,2,3}', '{"partition": "z"}');
            PERFORM queen.enqueue_v2(v_queue, to_json(n), jsonb_build_object('partition', 'k' || n % 2)) FROM generate_series(4, 8) n;
            v_page := NULL;
            v_seen := NULL;
            FOR i IN 1..20 LOOP
                EXECUTE format('SELECT queen.%I($1, 2, $2)', v_list) INTO v_page USING jsonb_build_object('queue', v_queue), v_page ->> 'next';
                v_seen := v_seen || ARRAY(SELECT (j ->> 'payloadPreview')::integer FROM jsonb_array_elements(v_page -> 'jobs') j);
                EXIT WHEN v_page ->> 'next' IS NULL;
                PERFORM queen.log_move_arrivals_step_v1() WHERE i = v_moved_after;
            END LOOP;
            ASSERT v_seen @> '{1,2,3,4,5,6,7,8}', format('%s: %s', v_queue, v_seen);
        END LOOP;
    END LOOP;
END $$;

-- The newest job comes first before and after the move, and the filters on time apply.
DO $$
DECLARE
    v_between timestamptz;
    v_newest text := $q$SELECT string_agg(j ->> 'payloadPreview', '') FROM jsonb_array_elements(queen.list_newest_jobs_v1($1)::jsonb -> 'jobs') j$q$;
    v_listed text;
BEGIN
    PERFORM queen.define_job_queue_v1('times', '{}');
    PERFORM queen.enqueue_v2('times', '1', '{"partition": "z"}');
    v_between := clock_timestamp();
    PERFORM queen.enqueue_v2('times', '2', '{"partition": "a"}');
    PERFORM queen.enqueue_v2('times', '3');
    EXECUTE v_newest INTO v_listed USING jsonb_build_object('queue', 'times', 'to', v_between);
    ASSERT v_listed = '1', v_listed;
    EXECUTE v_newest INTO v_listed USING jsonb_build_object('queue', 'times', 'from', v_between);
    ASSERT v_listed = '32', v_listed;
    FOR i IN 1..2 LOOP
        EXECUTE v_newest INTO v_listed USING jsonb_build_object('queue', 'times');
        ASSERT v_listed = '321', v_listed;
        PERFORM queen.log_move_arrivals_step_v1();
    END LOOP;
END $$;

-- A job keeps the time of its enqueue, however late it is moved, and also if other jobs have entered the log meanwhile.
DO $$
DECLARE
    v_times text := $q$SELECT array_agg(j.enqueued_at ORDER BY j.payload::integer) FROM queen.jobs j WHERE j.task = 'outage'$q$;
    v_before timestamptz[];
    v_after timestamptz[];
    v_between timestamptz;
BEGIN
    PERFORM queen.define_job_queue_v1('outage', '{}');
    PERFORM queen.enqueue_v2('outage', '1'), queen.enqueue_v2('outage', '2', '{"partition": "k"}'), queen.enqueue_v2('outage', '3', '{"priority": "low"}');
    UPDATE queen.arrivals SET began_at = began_at - interval '1 hour', enqueued_at = enqueued_at - interval '1 hour';
    PERFORM queen.enqueue_v2('outage', '4');
    v_between := clock_timestamp();
    PERFORM queen.enqueue_v2('outage', '5'), queen.enqueue_v2('outage', '6', '{"partition": "k"}'), queen.enqueue_many_v2('outage', '{7}');
    EXECUTE v_times INTO v_before;
    ASSERT (SELECT s.safe_time <= v_before[1] AND s.held_by LIKE 'jobs that have not entered the log, %' FROM queen._safe_time('epoch') s),
        'the archive could pass an arrival';

    ASSERT queen.cancel_jobs_step_v1(jsonb_build_object('task', 'outage', 'to', v_between)) ->> 'changed' = '4';
    ASSERT NOT EXISTS (SELECT FROM queen.arrivals);
    ASSERT ARRAY(SELECT j.payload::integer FROM queen.jobs j WHERE j.task = 'outage' AND j.state = 'pending' ORDER BY 1) = '{5,6,7}';
    EXECUTE v_times INTO v_after;
    ASSERT v_after = v_before, format('%s became %s', v_before, v_after);
END $$;

-- A pop finds the most urgent job, or those of its key, behind more arrivals than one move takes.
DO $$
DECLARE
    r_case record;
BEGIN
    FOR r_case IN
        SELECT * FROM (VALUES ('high', NULL, '{"priority": "high"}', NULL), ('normal', '{"priority": "low"}', NULL, NULL),
            ('key', NULL, '{"partition": "k"}', 'k')) c (task, earlier, wanted, key)
    LOOP
        PERFORM queen.define_job_queue_v1(r_case.task, '{}');
        PERFORM queen.enqueue_v2(r_case.task, '0', r_case.earlier::jsonb) FROM generate_series(0, 2 * queen._max_moved());
        PERFORM queen.enqueue_v2(r_case.task, '1', r_case.wanted::jsonb);
        ASSERT (SELECT m.payload::text FROM queen.pop_v2(r_case.task, 1, NULL, r_case.key) m) = '1', r_case.task;
        PERFORM queen.delete_queue_v1(r_case.task), queen.log_move_arrivals_step_v1();
    END LOOP;
END $$;

-- The view has each of more arrivals than fit into a page once, beside the stored jobs.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('many', '{}');
    PERFORM queen.enqueue_many_v2('many', '{0}', jsonb_build_object('partition', 'k' || n)) FROM generate_series(1, 20) n;
    PERFORM queen.enqueue_v2('many', to_json(n)) FROM generate_series(1, 600) n;
    ASSERT (SELECT (count(*), count(DISTINCT j.id), sum(j.payload::integer)) FROM queen.jobs j WHERE j.task = 'many') = (620::bigint, 620::bigint, 180300::bigint);
END $$;

-- The signals of a deleted task's arrival are deleted with it, and the doctor reports arrivals that nothing moves.
DO $$
DECLARE
    v_reference text;
BEGIN
    PERFORM queen.log_move_arrivals_step_v1();
    PERFORM queen.define_job_queue_v1('gone', '{}');
    v_reference := (SELECT j.reference FROM queen.enqueue_v2('gone', '1') j);
    PERFORM queen.signal_job_v1(v_reference, 'go');
    ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1() d WHERE d.check_name = 'arrivals');
    UPDATE queen.arrivals SET enqueued_at = enqueued_at - interval '1 hour';
    ASSERT (SELECT d.object || ': ' || d.finding FROM queen.doctor_v1() d WHERE d.check_name = 'arrivals') LIKE 'queue gone: 1 job has not entered %';
    ASSERT NOT EXISTS (SELECT FROM queen._doctor_arrivals(gen_random_uuid(), '1 minute')), 'another tenant learns of the queue';
    PERFORM queen.delete_queue_v1('gone');
    ASSERT pg_temp.state(v_reference) = 'unknown';
    PERFORM queen.log_move_arrivals_step_v1();
    ASSERT NOT EXISTS (SELECT FROM queen.arrivals) AND NOT EXISTS (SELECT FROM queen.job_journal);
END $$;

-- They are also deleted if the queue's row has been reclaimed before the move.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('reclaimed', '{}');
    PERFORM queen.signal_job_v1(j.reference, 'go') FROM queen.enqueue_v2('reclaimed', '1') j;
    PERFORM queen.delete_queue_v1('reclaimed');
    PERFORM queen.log_reclaim_step_v1(10000);
    ASSERT NOT EXISTS (SELECT FROM queen.queues q WHERE q.name = 'reclaimed');
    PERFORM queen.log_move_arrivals_step_v1();
    ASSERT NOT EXISTS (SELECT FROM queen.job_journal), 'a signal has outlived its queue';
END $$;

-- A group that asks for new messages gets none of the earlier jobs, even if they need several moves.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('backlog', '{}');
    PERFORM queen.enqueue_v2('backlog', to_json(n)) FROM generate_series(0, queen._max_moved()) n;
    FOR i IN 1..2 LOOP
        ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('backlog', 1, 'audit', p_subscription_mode => 'new')), 'an earlier job counts as new';
    END LOOP;
END $$;

-- A worker that keeps up with its task does not receive a canceled arrival.
DO $$
DECLARE
    v_claim text := $q$SELECT count(*) FROM queen._named_queue(queen._tenant(NULL), 'claimed') q,
        queen.log_claim_v1('claimed', '__QUEUE_MODE__', ARRAY[q.id], '{0}', 1, 10, 'separate', p_unordered_batch => 1)$q$;
    v_slices integer;
BEGIN
    PERFORM queen.define_job_queue_v1('claimed', '{}'), queen.log_subscribe_v1('claimed', '__QUEUE_MODE__');
    PERFORM queen.enqueue_v2('claimed', '1');
    EXECUTE v_claim INTO v_slices;
    ASSERT v_slices = 1;
    PERFORM queen.cancel_job_v2(j.reference) FROM queen.enqueue_v2('claimed', '2') j;
    EXECUTE v_claim INTO v_slices;
    ASSERT v_slices = 0, 'a canceled job was delivered';
END $$;

-- The doctor finds arrivals outside the bounds, as after a restore of data into a database whose maintenance has already run.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('restored', '{}'), queen._narrow_positions(true);
    PERFORM queen.enqueue_v2('restored', '1');
    UPDATE queen.arrivals SET xid = '3', position = queen._first_position('3'), enqueued_at = enqueued_at - interval '1 hour';
    ASSERT (SELECT d.statement FROM queen.doctor_v1() d WHERE d.check_name = 'arrivals') = 'SELECT queen.repair_sequences_v1();', 'the job is hidden';
END $$;
-- The status of an arrival shows its priority, and its signals follow it into the log.
DO $$
DECLARE
    v_reference text;
    r_job queen.job_row_v2;
BEGIN
    PERFORM queen.define_job_queue_v1('urgent', '{}');
    v_reference := queen.enqueue_v1('urgent', '1', p_priority => 'high');
    SELECT * INTO r_job FROM queen.get_job_v2(v_reference);
    ASSERT r_job.partition LIKE 'Default-high-%' AND r_job."offset" IS NULL, r_job;
    PERFORM queen.signal_job_v1(v_reference, 'go'), queen.log_move_arrivals_step_v1();
    ASSERT (SELECT count(*) = 1 FROM queen.get_job_v2(v_reference) j JOIN queen.job_journal e USING (partition_id, "offset") WHERE e.name = 'go');
END $$;
ROLLBACK;
