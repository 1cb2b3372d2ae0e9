-- A task's job shows the id that it was enqueued with, however often it has been redriven.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql

CREATE FUNCTION pg_temp.require_id(p_state text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_filter jsonb := jsonb_build_object('task', 'q', 'state', p_state);
    v_listed json := queen.list_jobs_v1('q', p_state) #> '{jobs,0}';
BEGIN
    PERFORM pg_temp.is(concat_ws(' ', v_listed ->> 'transactionId', queen.search_jobs_v1(v_filter) #>> '{jobs,0,transactionId}',
        queen.list_newest_jobs_v1(v_filter) #>> '{jobs,0,transactionId}', (SELECT j.id FROM queen.jobs j WHERE j.task = 'q' AND j.state = p_state),
        (pg_temp.job('q', 0)).transaction_id, (queen.get_job_v2(v_listed ->> 'reference')).transaction_id), 'a a a a a a', p_state);
    PERFORM pg_temp.is((queen.get_job_v2((queen.get_job_v2(v_listed ->> 'reference')).reference)).state, p_state, 'the reference');
END $$;

DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('q', '{"retryLimit": 0}'), pg_temp.enqueue('q', 0, '[{"transactionId": "a"}]');
    FOR i IN 1..2 LOOP
        PERFORM pg_temp.take('q'), pg_temp.end_job('q', 0, 'failed'), pg_temp.require_id('dead_letter');
        ASSERT (SELECT count(*) FROM queen.search_dead_letters_v1('q', p_transaction_id => 'a')) = 1, 'its dead letter';
        ASSERT NOT EXISTS (SELECT FROM queen.search_dead_letters_v1('q', p_transaction_id => 'b'));
        PERFORM queen.redrive_jobs_step_v1('{"task": "q"}'), pg_temp.require_id('pending');
    END LOOP;
    PERFORM pg_temp.take('q'), pg_temp.require_id('running'), pg_temp.end_job('q', 0), pg_temp.require_id('completed');
END $$;
ROLLBACK;
