-- Helpers of the tests of redrives and hooks of jobs with steps, which include this file after journal.sql.

-- Records an error of a step, which is final unless it may be retried.
CREATE FUNCTION pg_temp.fail_step(p_queue text, p_name text, p_may_retry boolean DEFAULT false, p_n integer DEFAULT 0) RETURNS json
LANGUAGE sql AS $$
    SELECT queen.log_record_result_v1(h.partition_id, h.at, h.lease_id, p_name, 'null', 'declined', p_may_retry => p_may_retry, p_retry_limit => 1)
    FROM held h WHERE h.queue = p_queue AND h.n = p_n
$$;
CREATE FUNCTION pg_temp.mark(p_queue text, p_kind text, p_name text, p_number integer DEFAULT 0, p_n integer DEFAULT 0) RETURNS void
LANGUAGE sql AS $$
    SELECT queen.log_reopen_entry_v1(h.partition_id, h.at, h.lease_id, p_kind, p_name, p_number) FROM held h WHERE h.queue = p_queue AND h.n = p_n
$$;
-- Lets a job find its failed children and become a dead letter, after it has caught their failure or not.
CREATE FUNCTION pg_temp.fail_parent(p_queue text, p_catches boolean DEFAULT false, p_n integer DEFAULT 0) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.run_checks(), pg_temp.is(left(pg_temp.await(p_queue, 'child_wait', 'parts', p_n => p_n), 9), 'completed', p_queue);
    IF p_catches THEN
        PERFORM pg_temp.step(p_queue, 'refund', p_n => p_n);
    ELSE
        PERFORM pg_temp.mark(p_queue, 'child_wait', 'parts', p_n => p_n);
    END IF;
    PERFORM pg_temp.end_job(p_queue, p_n, 'dlq'), pg_temp.run_checks();
END $$;
CREATE FUNCTION pg_temp.names(p_entries json) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(CASE WHEN e ->> 'kind' = 'signal' THEN '!' ELSE '' END || (e ->> 'name'), ' '), '') FROM json_array_elements(p_entries) e
$$;
-- Returns the names in a job's journal, with ! before that of a signal.
CREATE FUNCTION pg_temp.journal(p_reference text) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.names(queen.get_journal_v1(p_reference) -> 'entries')
$$;
-- Returns the names that a redrive keeps, a bar, and those that it forgets.
CREATE FUNCTION pg_temp.rewind(p_reference text, p_from_step text, p_dry_run boolean DEFAULT false) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.names(r -> 'kept') || '|' || pg_temp.names(r -> 'forgotten') FROM queen.redrive_job_v1(p_reference, p_from_step, p_dry_run) r
$$;
