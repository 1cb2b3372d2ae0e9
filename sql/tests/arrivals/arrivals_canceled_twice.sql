-- A job that is canceled for all groups stays so, whichever group a further call names. That holds before and after its move.
BEGIN;
DO $$
DECLARE
    v_reference text;
BEGIN
    PERFORM queen.define_job_queue_v1('q', '{}');
    PERFORM FROM queen.pop_v2('q');
    v_reference := (SELECT reference FROM queen.enqueue_v2('q', '1'));
    ASSERT EXISTS (SELECT FROM queen.arrivals), 'the job is an arrival';
    PERFORM queen.cancel_job_v2(v_reference);
    ASSERT (SELECT state FROM queen.cancel_job_v2(v_reference, p_group => 'misspelled')) = 'canceled', 'as an arrival';
    PERFORM FROM queen.pop_v2('q');
    ASSERT NOT EXISTS (SELECT FROM queen.arrivals), 'the pop has moved it';
    ASSERT (SELECT state FROM queen.cancel_job_v2(v_reference, p_group => 'misspelled')) = 'canceled', 'in the log';
END $$;
ROLLBACK;
