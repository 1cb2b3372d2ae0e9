-- Every list names the parent of a job, whether the job is scheduled, waiting or a dead letter.
BEGIN;
\ir ../lib/job_search.sql
DO $$
DECLARE
    c_child CONSTANT jsonb := '{"headers": {"regent-parent": "p"}}';
    m record;
BEGIN
    PERFORM queen.define_job_queue_v1('q', '{"ordered": false}');
    PERFORM queen.enqueue_v2('q', '1', c_child);
    SELECT * INTO STRICT m FROM queen.pop_v1('q');
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_status => 'dlq');
    PERFORM queen.enqueue_v2('q', '2', c_child), queen.enqueue_v2('q', '3', c_child || '{"delayMs": 60000}'), queen.enqueue_v2('q', '4');
    ASSERT (SELECT string_agg(j ->> 'state', ' ' ORDER BY j ->> 'state') FROM pg_temp.found('{"task": "q"}') j WHERE j ->> 'parent' = 'p')
        = 'dead_letter pending scheduled';
    ASSERT queen.list_jobs_v1('q', 'dead_letter') #>> '{jobs,0,parent}' = 'p';
    ASSERT (SELECT string_agg(j ->> 'payloadText', ' ' ORDER BY j ->> 'payloadText')
        FROM json_array_elements(queen.log_query_jobs_v1('{"task": "q"}') -> 'jobs') j WHERE j ->> 'parent' = 'p') = '1 2 3';
END $$;
ROLLBACK;
