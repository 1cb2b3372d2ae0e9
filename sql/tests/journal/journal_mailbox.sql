-- Each value that a mailbox accepts is received once, returned when it is closed, or kept in a job that has not completed.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql

CREATE FUNCTION pg_temp.start_chat(p_queue text, p_is_ordered boolean DEFAULT false) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.start(p_queue, jsonb_build_object('ordered', p_is_ordered, 'jobs', '{"mailbox": true}'::jsonb))
$$;
CREATE FUNCTION pg_temp.send(p_reference text, p_value json, p_id text DEFAULT NULL) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.refusal(format('SELECT queen.send_to_job_v1(%L, %L, %L)', p_reference, p_value, p_id))
$$;
CREATE FUNCTION pg_temp.receive(p_queue text, p_name text, p_ms bigint DEFAULT NULL, p_number integer DEFAULT 0, p_n integer DEFAULT 0)
RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.await(p_queue, 'mailbox_wait', p_name, p_ms, p_number, p_n)
$$;
CREATE FUNCTION pg_temp.returned(p_entry json) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(v ->> 'value', ' '), '') FROM json_array_elements(p_entry -> 'returned') v
$$;
CREATE FUNCTION pg_temp.close(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.returned(queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'mailbox_close', 'close_mailbox') -> 'entry')
    FROM held h WHERE h.queue = p_queue
$$;
CREATE FUNCTION pg_temp.end_mailbox(p_queue text) RETURNS integer LANGUAGE sql AS $$
    SELECT (queen.log_end_mailbox_v1(h.partition_id, h.at, h.lease_id) ->> 'unread')::integer FROM held h WHERE h.queue = p_queue
$$;
-- Returns the values of a job as value:state.
CREATE FUNCTION pg_temp.mailbox(p_reference text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(concat(e ->> 'value', ':', e ->> 'state'), ' ')
    FROM json_array_elements(queen.get_journal_v1(p_reference) -> 'entries') e WHERE e ->> 'kind' = 'mailbox_value'
$$;

-- Order, duplicates, waking, timeouts, closing and retention.
DO $$
DECLARE
    q text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{unordered,ordered}'::text[] LOOP
        v_ref := pg_temp.start_chat(q, q = 'ordered');
        ASSERT queen.describe_job_v1(v_ref) ->> 'acceptsValues' = 'true';
        PERFORM pg_temp.is(ARRAY[queen.send_to_job_v1(v_ref, '1', 'z'), queen.send_to_job_v1(v_ref, '9', 'z'),
            queen.send_to_job_v1(v_ref, '2', 'a'), queen.send_to_job_v1(v_ref, '2')], '{f,t,f,f}', q);
        PERFORM pg_temp.is(pg_temp.receive(q, 'first'), 'completed 1', q), pg_temp.is(pg_temp.receive(q, 'first'), 'completed 1', 'repeated');
        PERFORM pg_temp.is(pg_temp.receive(q, 'next', p_number => n), 'completed 2', q) FROM generate_series(0, 1) n;
        PERFORM pg_temp.is(pg_temp.receive(q, 'last'), 'waiting', q);
        PERFORM pg_temp.is((SELECT e.explanation FROM queen.explain_job_v1(v_ref) e), 'It waits in "last" for a value in its mailbox.', q);
        PERFORM queen.signal_job_v1(v_ref, 'last'), queen.send_to_job_v1(v_ref, '9', 'z'), pg_temp.run_checks();
        PERFORM pg_temp.is(pg_temp.take(q), '', 'neither a signal nor a duplicate wakes it');
        PERFORM queen.send_to_job_v1(v_ref, 'null'), pg_temp.run_checks(), pg_temp.is(pg_temp.take(q), '0', q);
        PERFORM pg_temp.is(pg_temp.receive(q, 'last'), 'completed null', q);

        -- A replay of a timeout takes no value, and neither does a wait whose deadline the value has missed.
        PERFORM pg_temp.is(pg_temp.receive(q, 'poll', 0), 'timed_out', q), pg_temp.is(pg_temp.receive(q, 'missed', 60000), 'waiting', q);
        UPDATE queen.job_journal SET created_at = clock_timestamp(), until = clock_timestamp() WHERE name = 'missed' AND state = 'waiting';
        PERFORM queen.send_to_job_v1(v_ref, '3'), queen.send_to_job_v1(v_ref, '4', 'four'), pg_temp.retry_job(v_ref);
        PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.take(q), '0', q);
        PERFORM pg_temp.is(pg_temp.receive(q, 'poll', 0), 'timed_out', q), pg_temp.is(pg_temp.receive(q, 'missed', 60000), 'timed_out', q);

        PERFORM pg_temp.is(pg_temp.close(q), '3 4', q), pg_temp.is(pg_temp.close(q), '3 4', 'repeated');
        PERFORM pg_temp.is(string_agg(pg_temp.returned(e), ''), '3 4', 'replayed') FROM json_array_elements(pg_temp.open(q) -> 'entries') e;
        PERFORM pg_temp.is(pg_temp.send(v_ref, '5'), 'QN409 reference the job has closed its mailbox', q);
        ASSERT queen.describe_job_v1(v_ref) -> 'acceptsValues' IS NULL;
        PERFORM pg_temp.is(pg_temp.receive(q, 'first'), 'completed 1', 'repeated after closing');
        PERFORM pg_temp.is(pg_temp.refusal(format('SELECT pg_temp.receive(%L, ''more'')', q)),
            'QN400 name the job cannot receive "more", because it has closed its mailbox', q);
        PERFORM pg_temp.end_job(q, 0), pg_temp.is(queen.send_to_job_v1(v_ref, '4', 'four'), true, 'a duplicate after the end');
        PERFORM pg_temp.is(pg_temp.send(v_ref, '5'), 'QN409 reference the job is completed, so it takes no further value', q);
        PERFORM pg_temp.is(pg_temp.mailbox(v_ref), '1:received 2:received 2:received :received 3:returned 4:returned', q);
        PERFORM pg_temp.run_checks(), pg_temp.retain(q), pg_temp.run_checks(), pg_temp.is(left(pg_temp.send(v_ref, '5'), 5), 'QN404', q);
        PERFORM pg_temp.is(pg_temp.journal_rows(), 0::bigint, 'rows after retention');
    END LOOP;
END $$;

-- Redrives and rewinds.
DO $$
DECLARE
    q text := 'rewound';
    v_ref text := pg_temp.start_chat(q);
BEGIN
    PERFORM queen.send_to_job_v1(v_ref, '1', 'second'), pg_temp.receive(q, 'first'), pg_temp.step(q, 'answer');
    PERFORM queen.send_to_job_v1(v_ref, '2'), pg_temp.receive(q, 'second'), pg_temp.receive(q, 'poll', 0), pg_temp.mark(q, 'mailbox_wait', 'poll');
    PERFORM pg_temp.end_job(q, 0, 'dlq'), pg_temp.retain(q), pg_temp.is(pg_temp.send(v_ref, '3', 'three'), 'accepted', 'a dead letter');
    PERFORM pg_temp.redrive(v_ref), pg_temp.take(q), pg_temp.is(pg_temp.receive(q, 'poll', 0), 'completed 3', 'the timeout is forgotten');

    -- The function returns without closing the mailbox.
    PERFORM queen.send_to_job_v1(v_ref, '4'), pg_temp.is(pg_temp.end_mailbox(q), 1, q), pg_temp.is(pg_temp.end_mailbox(q), 1, 'repeated');
    ASSERT pg_temp.open(q)::text NOT LIKE '%mailbox_end%';
    PERFORM pg_temp.end_job(q, 0, 'dlq'), pg_temp.is(pg_temp.send(v_ref, '9'), 'QN409 reference the job has closed its mailbox', q);
    PERFORM pg_temp.is(pg_temp.mailbox(v_ref), '1:received 2:received 3:received 4:unread', q);
    PERFORM pg_temp.redrive(v_ref), pg_temp.is(pg_temp.send(v_ref, '5'), 'accepted', 'redriven'), pg_temp.take(q);
    PERFORM pg_temp.is(pg_temp.close(q), '4 5', q), pg_temp.step(q, 'hand-over'), pg_temp.end_job(q, 0, 'dlq');

    PERFORM pg_temp.rewind(v_ref, 'hand-over'), pg_temp.is(left(pg_temp.send(v_ref, '9'), 5), 'QN409', 'the closing is kept');
    PERFORM pg_temp.take(q), pg_temp.is(pg_temp.close(q), '4 5', q), pg_temp.end_job(q, 0, 'dlq');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT pg_temp.rewind(%L, ''three'')', v_ref)), 14), 'QN400 fromStep', 'an id is no call');
    PERFORM pg_temp.rewind(v_ref, 'first', p_dry_run => true), pg_temp.rewind(v_ref, 'second'), queen.send_to_job_v1(v_ref, '6');
    PERFORM pg_temp.is(pg_temp.mailbox(v_ref), '1:received 2:unread 3:unread 4:unread 5:unread 6:unread', q);
    PERFORM pg_temp.take(q), pg_temp.is(pg_temp.receive(q, 'second'), 'completed 2', q), pg_temp.is(pg_temp.close(q), '3 4 5 6', q);

    -- A run that follows a lost completion can receive again.
    v_ref := pg_temp.start_chat('repeated');
    PERFORM pg_temp.is(pg_temp.end_mailbox('repeated'), 0, 'empty');
    PERFORM pg_temp.is(queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'patch', 'new', p_call => 1) #>> '{entry,value}', 'true',
        'the worker''s closing is no call of the function') FROM held h WHERE h.queue = 'repeated';
    PERFORM pg_temp.is(pg_temp.receive('repeated', 'new'), 'waiting', 'new code');
    PERFORM pg_temp.is(pg_temp.send(v_ref, '1'), 'accepted', 'new code');

    v_ref := pg_temp.start_chat('deleted');
    PERFORM pg_temp.end_job('deleted', 0, 'dlq'), queen.delete_dead_letter_v1((pg_temp.job('deleted', 0)).dead_letter_id);
    PERFORM pg_temp.is(left(pg_temp.send(v_ref, '1'), 5), 'QN409', 'a deleted dead letter');
END $$;

-- A canceled job takes no value from its mailbox, and gets no further one. A value alone does not make a job one that has started.
DO $$
DECLARE
    q text := 'canceled';
    v_ref text := pg_temp.start(q, jsonb_set(pg_temp.with_hook(q, '{}'), '{jobs,mailbox}', 'true'));
    h held := (SELECT x FROM held x WHERE x.queue = q);
BEGIN
    PERFORM queen.send_to_job_v1(v_ref, to_json(n)) FROM generate_series(1, 3) n;
    PERFORM pg_temp.receive(q, 'first'), pg_temp.is(pg_temp.cancel_job(v_ref), 'canceling', q);
    PERFORM pg_temp.is(pg_temp.send(v_ref, '4'), 'QN409 reference the job is canceling, so it takes no further value', q);
    ASSERT queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'mailbox_wait', 'second') ->> 'canceled' = 'true';
    PERFORM pg_temp.is(pg_temp.close(q), '', q), pg_temp.postpone(q), pg_temp.is(pg_temp.hooks(q), '0', q);
    PERFORM pg_temp.is(pg_temp.mailbox(v_ref), '1:received 2:unread 3:unread', q), pg_temp.end_hook(q);
    PERFORM pg_temp.enqueue(q, 1, '[{}]');
    PERFORM queen.log_move_arrivals_step_v1();
    v_ref := (pg_temp.job(q, 1)).reference;
    PERFORM queen.send_to_job_v1(v_ref, '1'), pg_temp.is(pg_temp.cancel_job(v_ref), 'canceled', 'not started');
    PERFORM pg_temp.is(pg_temp.mailbox(v_ref), '1:unread', 'not started');
END $$;

-- The values of a timer, of its dead letter and of an arrival follow the job into the log.
DO $$
DECLARE
    q text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{timer,failed,arrival}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(q, '{"jobs": {"mailbox": true}}');
        v_ref := queen.enqueue_v1(q, '0', p_deliver_at => CASE WHEN q <> 'arrival' THEN now() + interval '1 minute' END);
        INSERT INTO enqueued VALUES (q, 0, v_ref);
        ASSERT (pg_temp.job(q, 0))."offset" IS NULL;
        PERFORM queen.send_to_job_v1(v_ref, '1', 'z');
        IF q = 'failed' THEN
            ALTER TABLE queen.log_segments ADD CONSTRAINT refuses CHECK (false) NOT VALID;
            UPDATE queen.log_timers SET fire_at = now();
            PERFORM queen.log_fire_timers_step_v1(p_max_attempts => 1);
            ALTER TABLE queen.log_segments DROP CONSTRAINT refuses;
        END IF;
        PERFORM pg_temp.is(ARRAY[queen.send_to_job_v1(v_ref, '9', 'z'), queen.send_to_job_v1(v_ref, '2', 'a')], '{t,f}', q);
        PERFORM pg_temp.redrive(v_ref) WHERE q = 'failed';
        PERFORM pg_temp.pass('1 hour');
        PERFORM queen.log_move_arrivals_step_v1();
        PERFORM pg_temp.is(ARRAY[queen.send_to_job_v1(v_ref, '9', 'z'), queen.send_to_job_v1(v_ref, '3')], '{t,f}', q);
        PERFORM pg_temp.is(pg_temp.take(q), '0', q), pg_temp.is(pg_temp.receive(q, 'first'), 'completed 1', q);
        PERFORM pg_temp.is(pg_temp.close(q), '2 3', q);
    END LOOP;
END $$;

-- A worker from before the task had steps learns that a job has a value, even if no job has run a step yet.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('upgraded'), queen.define_job_queue_v1('upgraded', '{"jobs": {"mailbox": true}}');
    PERFORM queen.send_to_job_v1(queen.enqueue_v1('upgraded', '0'), '1');
    PERFORM pg_temp.is((SELECT cardinality(s.journaled) FROM queen.log_claim_v1('upgraded', '__QUEUE_MODE__') s), 1, 'hasJournal');
END $$;

-- A delayed job keeps its values when it is rescheduled or debounced.
DO $$
DECLARE
    v_option text;
    v_options jsonb;
    v_ref text;
BEGIN
    FOREACH v_option IN ARRAY '{transactionId,debounceKey}'::text[] LOOP
        v_options := jsonb_build_object(v_option, 'x', 'delayMs', 60000);
        PERFORM queen.define_job_queue_v1(v_option, '{"jobs": {"mailbox": true}}');
        PERFORM queen.send_to_job_v1(j.reference, '1') FROM queen.enqueue_v2(v_option, '1', v_options) j;
        v_ref := (SELECT j.reference FROM queen.enqueue_v2(v_option, '2', v_options || '{"delayMs": 90000}') j);
        UPDATE queen.job_checks SET due_at = now();
        PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.mailbox(v_ref), '1:unread', v_option);
    END LOOP;
END $$;

-- Refusals, limits, patches and the clock.
DO $$
DECLARE
    v_ref text := pg_temp.start_chat('limits');
    v_large json := to_json(repeat('x', 1048574));
BEGIN
    PERFORM pg_temp.is(pg_temp.send(pg_temp.start('plain'), '1'), 'QN409 reference the task "plain" has no mailbox', 'no mailbox');
    PERFORM pg_temp.is(left(pg_temp.refusal($q$SELECT queen.define_job_queue_v1('latest',
        '{"ordered": true, "conflation": true, "jobs": {"mailbox": true}}')$q$), 18), 'QN400 jobs.mailbox', 'a replaced job would complete');
    PERFORM pg_temp.is(left(pg_temp.send(v_ref, '1', id), 8), 'QN400 id', 'id') FROM unnest(ARRAY['', E'a\n', repeat('x', 256)]) id;
    PERFORM pg_temp.is(left(pg_temp.send(v_ref, NULL), 11), 'QN400 value', 'NULL');
    PERFORM pg_temp.is(left(pg_temp.send(v_ref, to_json(repeat('x', 1048575))), 11), 'QN413 value', 'one value');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.send_to_job_v1(%L, ''1'', p_tenant_id => gen_random_uuid())', v_ref)), 5),
        'QN404', 'another tenant');
    PERFORM pg_temp.is(left(pg_temp.refusal('SELECT pg_temp.await(''limits'', ''mailbox_close'', ''other'')'), 10), 'QN400 name', 'name');
    PERFORM pg_temp.is(pg_temp.send(v_ref, v_large), 'accepted', 'large') FROM generate_series(1, 16);
    PERFORM pg_temp.is(left(pg_temp.send(v_ref, '1'), 11), 'QN413 value', 'all values');
    ASSERT pg_temp.receive('limits', 'first') = 'completed ' || v_large, 'a full journal keeps the job from receiving';

    -- Each accepted value leaves room for its wait, and for closing the mailbox.
    v_ref := pg_temp.start_chat('full');
    PERFORM pg_temp.step('full', 'many');
    UPDATE queen.job_journal SET position = 9995 WHERE name = 'many';
    PERFORM pg_temp.is(string_agg(left(pg_temp.send(v_ref, to_json(n)), 5), ' '), 'accep accep QN413', 'entries') FROM generate_series(1, 3) n;
    PERFORM pg_temp.is(pg_temp.receive('full', 'm' || n), 'completed ' || n, 'full') FROM generate_series(1, 2) n;
    PERFORM pg_temp.is(pg_temp.close('full'), '', 'full');

    v_ref := pg_temp.start_chat('clock');
    PERFORM queen.send_to_job_v1(v_ref, '1', 'before');
    UPDATE queen.job_journal SET created_at = created_at + interval '1 hour' WHERE name = 'before';
    PERFORM queen.send_to_job_v1(v_ref, '2');
    PERFORM pg_temp.is(queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'patch', 'new', p_call => 1) #>> '{entry,value}', 'true',
        'a value is no progress') FROM held h WHERE h.queue = 'clock';
    PERFORM pg_temp.is(pg_temp.close('clock'), '1 2', 'the clock has stepped back');

    v_ref := pg_temp.start_chat('secret');
    UPDATE queen.queues SET encryption_enabled = true WHERE name = 'secret';
    PERFORM pg_temp.is(left(pg_temp.send(v_ref, '1'), 11), 'QN409 value', 'plaintext'), pg_temp.is(pg_temp.send(v_ref, 'null'), 'accepted', 'null');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.check_unencrypted_v1(''mailbox entry'', %L)', v_ref)), 5), 'QN409', 'check');
END $$;
ROLLBACK;
