-- A step is recorded once, follows its job through redrives, and goes with it.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
DO $$
DECLARE
    q text;
    v_ref text;
    v_id text;
    v_old held;
BEGIN
    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}'] LOOP
        v_ref := pg_temp.start(q, q::jsonb || '{"retryLimit": 1}', '{"partition": "p", "expiresMs": 60000}');
        v_id := pg_temp.open(q) ->> 'journalId';
        PERFORM pg_temp.is((pg_temp.job(q, 0)).expires_at, NULL, 'a job with a journal cannot expire');
        PERFORM pg_temp.is(pg_temp.step(q, 'a', '{"x": null,  "n": 1.10}'), 'accepted', q);
        PERFORM pg_temp.is(pg_temp.step(q, 'a', '2'), 'QN409 name step "a" has already been recorded', q);
        SELECT * INTO v_old FROM held h WHERE h.queue = q;
        PERFORM pg_temp.is(queen.log_record_result_v1(v_old.partition_id, v_old.at, v_old.lease_id, 'a', '2') #>> '{earlier,value,n}', '1.10', q);
        PERFORM queen.log_record_result_v1(v_old.partition_id, v_old.at, v_old.lease_id, 'b', NULL, 'declined');

        -- Each new wait gives the job its one retry back.
        FOR i IN 1..3 LOOP
            PERFORM pg_temp.end_job(q, 0, 'failed'), pg_temp.pass('1 hour'), pg_temp.is(pg_temp.take(q), '0', q || ' retry ' || i);
            PERFORM pg_temp.is(pg_temp.await(q, 'sleep', 'nap' || i, 60000), 'waiting', q);
            PERFORM pg_temp.is((SELECT e.cause FROM queen.explain_job_v1(v_ref) e), 'sleep', q);
            PERFORM pg_temp.is((SELECT j.state FROM queen.jobs j WHERE j.task = q), 'postponed', q);
            PERFORM pg_temp.retry_job(v_ref), pg_temp.run_checks(), pg_temp.is(pg_temp.take(q), '0', q);
            PERFORM pg_temp.is(pg_temp.await(q, 'sleep', 'nap' || i, 0), 'waiting', 'retry does not end a sleep');
            UPDATE queen.job_journal SET until = until - interval '1 hour';
            PERFORM pg_temp.pass('1 hour'), pg_temp.take(q), pg_temp.is(pg_temp.await(q, 'sleep', 'nap' || i, 60000), 'completed', q);
        END LOOP;
        PERFORM pg_temp.is(pg_temp.refusal(format('SELECT queen.record_result_v1(%L, %s, %L, ''late'', ''1'')', v_old.partition_id, v_old.at, v_old.lease_id)),
            'QN409 leaseId invalid or expired lease', q);

        FOR i IN 1..2 LOOP
            PERFORM pg_temp.end_job(q, 0, 'dlq'), pg_temp.retain(q), pg_temp.redrive(v_ref);
            UPDATE held h SET (partition_id, at, lease_id, id) = (
                SELECT s.partition_id, s.first_offset, s.lease_id, s.transaction_ids[1] FROM queen.log_claim_v1(q, '__QUEUE_MODE__') s
                WHERE s.journaled = ARRAY[s.first_offset])
            WHERE h.queue = q;
            PERFORM pg_temp.is(pg_temp.open(q) ->> 'journalId', v_id, 'the key survives a redrive');
        END LOOP;
        PERFORM pg_temp.is(pg_temp.entries(queen.get_journal_v1(v_ref)),
            'a:completed={"x": null,  "n": 1.10} b:failed nap1:completed nap2:completed nap3:completed', q);
        PERFORM pg_temp.is(pg_temp.entries(queen.get_journal_v1(v_ref, queen.get_journal_v1(v_ref, p_limit => 3) ->> 'next', 1)), 'nap2:completed', q);
        PERFORM pg_temp.is(json_array_length(pg_temp.open(q) -> 'entries'), 5, q);
        PERFORM pg_temp.end_job(q, 0), pg_temp.retain(q), pg_temp.run_checks(), pg_temp.is(pg_temp.journal_rows(), 0::bigint, q || ' deleted');
        PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.get_journal_v1(%L)', v_ref)), 15), 'QN404 reference', q);

        -- A signal alone does not mark a job.
        PERFORM pg_temp.enqueue(q, 1, '[{"partition": "p"}]'), queen.signal_job_v1((pg_temp.job(q, 1)).reference, 'go');
        PERFORM pg_temp.is((SELECT count(*) FROM queen.log_pop_v2(q, p_consumer_group => '__QUEUE_MODE__') s WHERE s.payloads = '{1}' AND s.journaled IS NULL), 1::bigint, q);
        PERFORM queen.delete_queue_v1(q);
        PERFORM queen.log_reclaim_step_v1() FROM generate_series(1, 5);
        PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.journal_rows(), 0::bigint, q || ' with the queue');
    END LOOP;
END $$;

-- Limits and misuse.
DO $$
DECLARE
    v_ref text := pg_temp.start('limits');
    v_mebibyte json := to_json(repeat('x', 1048574));
    h held := (SELECT x FROM held x WHERE x.queue = 'limits');
BEGIN
    PERFORM pg_temp.is(pg_temp.step('limits', n), 'QN400 name name must have 1 to 255 characters and no control character', n)
    FROM unnest(ARRAY['', E'a\nb', repeat('é', 256), NULL]) n;
    PERFORM pg_temp.is(pg_temp.step('limits', 'big', to_json(repeat('x', 1048575))), 'QN413 value the value of step "big" is larger than 1 MiB', 'value');
    PERFORM pg_temp.is(pg_temp.step('limits', 'big' || i, v_mebibyte), 'accepted', 'within 16 MiB') FROM generate_series(1, 16) i;
    PERFORM pg_temp.is(left(pg_temp.step('limits', 'more', '1'), 11), 'QN413 value', 'beyond 16 MiB');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.signal_job_v1(%L, ''go'', ''1'')', v_ref)), 11), 'QN413 value', 'an excess signal');

    PERFORM pg_temp.start('many');
    SELECT * INTO h FROM held x WHERE x.queue = 'many';
    PERFORM queen.record_result_v1(h.partition_id, h.at, h.lease_id, i::text, '1') FROM generate_series(1, 10000) i;
    PERFORM pg_temp.is(left(pg_temp.step('many', 'more'), 40), 'QN413 name the job has more than 10000 s', 'entries');
    PERFORM pg_temp.is(left(pg_temp.step('many', '1'), 5), 'QN409', 'a repetition is not an excess');

    PERFORM pg_temp.start('one', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.is(left(pg_temp.refusal('SELECT pg_temp.await(''one'', ''sleep'', ''nap'', 1)'), 10), 'QN400 kind', 'one run for each key');
    PERFORM pg_temp.is(left(pg_temp.refusal('SELECT pg_temp.await(''limits'', ''child_wait'', ''none'')'), 10), 'QN400 name', 'no spawn');
    PERFORM pg_temp.is(left(pg_temp.refusal('SELECT pg_temp.await(''limits'', ''sleep'', ''nap'', 9223372036854775807)'), 15), 'QN400 timeoutMs', 'too long');

    v_ref := pg_temp.start('secret');
    PERFORM queen.configure_queue_v1('secret', '{"encryptionEnabled": true}');
    PERFORM pg_temp.is(pg_temp.step('secret', 'a', '1'), 'QN400 value the queue is encrypted, so a step in a transaction must have the value null', 'step');
    PERFORM pg_temp.is(pg_temp.step('secret', 'a'), 'accepted', 'null');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.signal_job_v1(%L, ''go'', ''1'')', v_ref)), 11), 'QN409 value', 'signal');
    PERFORM pg_temp.is(queen.signal_job_v1(v_ref, 'go'), false, 'null');
END $$;
ROLLBACK;
