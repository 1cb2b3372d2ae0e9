-- A step is retried, and only its final failure is replayed.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
-- Reports an error of a step. Unless that is final, it ends the attempt as a worker does, and takes the job again.
CREATE FUNCTION pg_temp.fail(p_queue text, p_name text, p_limit integer DEFAULT NULL, p_may_retry boolean DEFAULT true) RETURNS text
LANGUAGE plpgsql AS $$
DECLARE
    h held := (SELECT x FROM held x WHERE x.queue = p_queue AND x.n = 0);
    v json;
BEGIN
    FOR i IN 1..2 LOOP -- the request is safe to repeat
        v := queen.log_record_result_v1(h.partition_id, h.at, h.lease_id, p_name, NULL, 'declined', p_error_type => 'Declined',
            p_may_retry => p_may_retry, p_retry_limit => p_limit);
        IF v ->> 'retry' = 'false' THEN
            RETURN concat_ws(' ', v #>> '{failure,errorType}', v #>> '{failure,error}', v #>> '{failure,errors}');
        END IF;
    END LOOP;
    ASSERT (v ->> 'retryAfterMs' IS NULL) = (p_limit IS NULL);
    ASSERT (SELECT a.success FROM queen.log_ack_v2(ARRAY[h.partition_id], '{__QUEUE_MODE__}', ARRAY[h.lease_id], '{1}', ARRAY[h.id],
        ARRAY[CASE WHEN p_limit IS NULL THEN 'failed' ELSE 'retry' END], p_errors => '{declined}', p_stacks => ARRAY['in ' || p_name],
        p_retry_after_ms => '{60000}') a);
    PERFORM pg_temp.is(queen.describe_job_v1((pg_temp.job(p_queue, 0)).reference) ->> 'stack', 'in ' || p_name, 'the stack is the step''s');
    PERFORM pg_temp.is((SELECT j.state FROM queen.jobs j WHERE j.task = p_queue), 'retrying', p_queue);
    PERFORM pg_temp.pass('1 hour'), pg_temp.is(pg_temp.take(p_queue), '0', p_queue || ' is retried');
    RETURN 'retry';
END $$;
CREATE FUNCTION pg_temp.succeed(p_queue text, p_name text) RETURNS text LANGUAGE sql AS $$
    SELECT queen.log_record_result_v1(h.partition_id, h.at, h.lease_id, p_name, '1') ->> 'lastAttempt' FROM held h WHERE h.queue = p_queue
$$;
DO $$
DECLARE
    q text;
    v_ref text;
    h held;
BEGIN
    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}'] LOOP
        v_ref := pg_temp.start(q, q::jsonb || '{"retryLimit": 2}');
        FOR i IN 1..4 LOOP
            PERFORM pg_temp.is(pg_temp.fail(q, 's' || i), 'retry', 'each step has all retries') FROM generate_series(1, 2);
            PERFORM pg_temp.is(pg_temp.open(q) ->> 'lastAttempt', 'true', q);
            PERFORM pg_temp.is(json_array_length(pg_temp.open(q) -> 'entries'), i - 1, 'a step that is being retried is not replayed');
            PERFORM pg_temp.is(queen.get_journal_v1(v_ref) -> 'entries' -> -1 ->> 'state', 'retrying', q);
            PERFORM pg_temp.is(pg_temp.succeed(q, 's' || i), 'false', q);
        END LOOP;
        PERFORM pg_temp.fail(q, 'car'), pg_temp.fail(q, 'car'), pg_temp.is(pg_temp.fail(q, 'car'), 'Declined declined 3', 'used up');
        PERFORM pg_temp.is(pg_temp.fail(q, 'undo'), 'retry', 'the next step has its own retries'), pg_temp.succeed(q, 'undo');

        PERFORM pg_temp.is(pg_temp.fail(q, 'patient', 5), 'retry', 'a limit above the task''s') FROM generate_series(1, 5);
        PERFORM pg_temp.is(pg_temp.open(q) ->> 'lastAttempt', 'false', 'the task''s retries are not used');
        PERFORM pg_temp.is(pg_temp.fail(q, 'patient', 5), 'Declined declined 6', q);
        PERFORM pg_temp.is(pg_temp.fail(q, 'once', 0), 'Declined declined 1', q);
        PERFORM pg_temp.is(pg_temp.fail(q, 'rejected', 5, p_may_retry => false), 'Declined declined 1', q);

        -- Errors outside a step count toward the task's limit, and not toward that of a step.
        FOR i IN 1..2 LOOP
            PERFORM pg_temp.end_job(q, 0, 'failed'), pg_temp.pass('1 hour'), pg_temp.take(q);
        END LOOP;
        PERFORM pg_temp.is(pg_temp.fail(q, 'own', 1), 'retry', q), pg_temp.is(pg_temp.fail(q, 'last'), 'Declined declined 1', q);

        -- A step in a transaction gives back the attempts after its commit.
        PERFORM pg_temp.fail(q, 'pay'), pg_temp.fail(q, 'pay');
        SELECT * INTO h FROM held x WHERE x.queue = q;
        PERFORM pg_temp.is(queen.log_open_journal_v1(h.partition_id, h.at, h.lease_id, p_step => 'pay') ->> 'lastAttempt', 'true', q);
        PERFORM queen.begin_step_v1(h.partition_id, h.at, h.lease_id, 'pay'), queen.finish_step_v1(h.partition_id, h.at, h.lease_id, 'pay', '7');
        PERFORM pg_temp.is(queen.log_open_journal_v1(h.partition_id, h.at, h.lease_id, p_step => 'pay') ->> 'lastAttempt', 'false', q);
        PERFORM pg_temp.is(pg_temp.refusal(format('SELECT queen.begin_step_v1(%L, %s, %L, ''pay'')', h.partition_id, h.at, h.lease_id)),
            'QN409 name step "pay" has already been recorded', q);
        PERFORM pg_temp.is(pg_temp.entries(queen.get_journal_v1(v_ref)), 's1:completed=1 s2:completed=1 s3:completed=1 s4:completed=1 '
            'car:failed undo:completed=1 patient:failed once:failed rejected:failed own:retrying last:failed pay:completed=7', q);
        PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT pg_temp.fail(%L, ''x'', -1)', q)), 16), 'QN400 retryLimit', q);

        -- Concurrent steps reset the job's attempts, but not the count of this one.
        PERFORM pg_temp.is(pg_temp.fail(q, 'slow'), 'retry', q), pg_temp.succeed(q, 'beside' || i) FROM generate_series(1, 2) i;
        PERFORM pg_temp.is(pg_temp.fail(q, 'slow'), 'Declined declined 3', 'beside other steps');
    END LOOP;
END $$;
ROLLBACK;
