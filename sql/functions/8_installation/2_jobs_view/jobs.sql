/*
 * The view jobs runs the search of 3_jobs/job_search once for each task, slice and state, page by page. A slice is a range
 * of the task's partitions. A page has a number of jobs, their places (runs), and the position of the next page. Each of its columns
 * is read as an array, and the last join takes element n of every array for job n.
 *
 * The view's shape lets PostgreSQL leave out work:
 *
 * - A condition on queue or state applies to the rows that start a search.
 * - A recursive query produces a slice or a page only when it is read, so LIMIT ends the search.
 * - PostgreSQL removes the unused columns of a subquery, and with them the calls that read those parts of a page. OFFSET 0
 *   keeps each call from being repeated for each job.
 *
 * The estimates of rows are chosen so that the plan is too cheap for JIT, which would take longer than most queries, but has
 * enough rows for a join with an application's table to be hashed. The view reads no table itself, because its
 * functions decide what a tenant sees.
 */
CREATE OR REPLACE VIEW queen._queue_jobs AS
SELECT q.queue, s.state, j.name, j.payload, j.id, j.key, j.priority, j.attempts, j.last_error, j.enqueued_at, j.run_at, j.started_at,
    j.finished_at, j.worker, j.output, j.reference, j.parent, j.progress
FROM queen.log_list_task_queues_v1() q
CROSS JOIN LATERAL (
    WITH RECURSIVE slice AS (
        SELECT f.* FROM queen.log_slice_task_v1(q.queue) f
        UNION ALL
        SELECT f.* FROM slice p, queen.log_slice_task_v1(q.queue, p.next_partition, p.partitions) f
        -- A slice has a row for each state. running is the last, and only it names the next slice.
        WHERE p.state = 'running' AND p.next_partition IS NOT NULL
    )
    SELECT * FROM slice
) s
CROSS JOIN LATERAL (
    WITH RECURSIVE page AS (
        SELECT f.runs, f.jobs, f.next
        FROM queen.log_next_job_page_v1(q.queue, s.state, s.first_partition, s.last_partition, q.as_of, p_after => NULL) f
        UNION ALL
        SELECT f.runs, f.jobs, f.next
        FROM page p, queen.log_next_job_page_v1(q.queue, s.state, s.first_partition, s.last_partition, q.as_of, p.next) f
        WHERE p.next IS NOT NULL
    )
    SELECT (c.names).names[n.n] AS name, (c.payloads).payloads[n.n] AS payload, (c.messages).ids[n.n] AS id, (c.messages).keys[n.n] AS key,
        (c.messages).priorities[n.n] AS priority, (c.statuses).attempts[n.n] AS attempts, (c.statuses).last_errors[n.n] AS last_error,
        (c.messages).enqueued_at[n.n] AS enqueued_at, (c.statuses).run_at[n.n] AS run_at, (c.statuses).started_at[n.n] AS started_at,
        (c.statuses).finished_at[n.n] AS finished_at, (c.statuses).workers[n.n] AS worker, (c.outputs).outputs[n.n] AS output,
        (c.messages).refs[n.n] AS reference, (c.parents).parents[n.n] AS parent, (c.progress).progress[n.n] AS progress
    FROM (
        SELECT p.jobs, queen.log_read_job_page_v1('names', p.runs, q.as_of) AS names,
            queen.log_read_job_page_v1('payloads', p.runs, q.as_of) AS payloads,
            queen.log_read_job_page_v1('messages', p.runs, q.as_of) AS messages,
            queen.log_read_job_page_v1('statuses', p.runs, q.as_of) AS statuses,
            queen.log_read_job_page_v1('outputs', p.runs, q.as_of) AS outputs,
            queen.log_read_job_page_v1('parents', p.runs, q.as_of) AS parents,
            queen.log_read_job_page_v1('progress', p.runs, q.as_of) AS progress
        FROM page p WHERE p.jobs <> 0
        OFFSET 0
    ) c
    CROSS JOIN LATERAL unnest(array_fill(0, ARRAY[c.jobs])) WITH ORDINALITY n (zero, n) -- estimated at 10 rows; generate_series at 1,000
    OFFSET 0
) j;

-- Only in the first branch does a condition on task select the queues. The second must read the name of each job.
CREATE OR REPLACE VIEW queen.jobs AS
SELECT j.queue AS task, j.state, j.payload, j.id, j.key, j.priority, j.attempts, j.last_error, j.enqueued_at, j.run_at, j.started_at,
    j.finished_at, j.worker, j.output, j.reference, j.queue, j.parent, j.progress
FROM queen._queue_jobs j WHERE NOT queen.log_is_shared_queue_v1(j.queue)
UNION ALL
SELECT coalesce(j.name, j.queue), j.state, j.payload, j.id, j.key, j.priority, j.attempts, j.last_error, j.enqueued_at, j.run_at,
    j.started_at, j.finished_at, j.worker, j.output, j.reference, j.queue, j.parent, j.progress
FROM queen._queue_jobs j WHERE queen.log_is_shared_queue_v1(j.queue);
COMMENT ON VIEW queen.jobs IS
'One row for each stored job of a task. A condition on task, queue or state limits the work, and other conditions read all '
'of those jobs; find_job_v1 looks up an id. This view may gain columns.';
COMMENT ON COLUMN queen.jobs.task IS
'Name of the task. In a queue that Django tasks share, it is the dotted path, unless the payload is encrypted.';
COMMENT ON COLUMN queen.jobs.state IS
'scheduled, pending, running (also while it is being canceled), retrying (after a failure), postponed, dead_letter, '
'canceled (also if it has expired) or completed.';
COMMENT ON COLUMN queen.jobs.payload IS 'The arguments. Null if they are encrypted, have more than 16 MiB, or cannot be held by jsonb.';
COMMENT ON COLUMN queen.jobs.id IS 'The id that the job was enqueued with, or a generated one. A redrive keeps it.';
COMMENT ON COLUMN queen.jobs.key IS 'The partition key, as from order_by, partition_by or one_run_per; null if there is none.';
COMMENT ON COLUMN queen.jobs.priority IS 'high, normal or low.';
COMMENT ON COLUMN queen.jobs.attempts IS
'The number of attempts. A run that ends with a postponement or a wait does not count. A redrive begins again at 0.';
COMMENT ON COLUMN queen.jobs.last_error IS 'The error of the last attempt that failed.';
COMMENT ON COLUMN queen.jobs.enqueued_at IS
'When the job was enqueued, or later when its delay ended or it was redriven. '
'Null for a dead letter that has outlived the retention of its job.';
COMMENT ON COLUMN queen.jobs.run_at IS 'When a scheduled job is due, or when a back-off or postponement ends.';
COMMENT ON COLUMN queen.jobs.started_at IS 'When the last attempt began.';
COMMENT ON COLUMN queen.jobs.finished_at IS 'When the job was completed or canceled, or failed for good.';
COMMENT ON COLUMN queen.jobs.worker IS 'Name of the worker of the last attempt.';
COMMENT ON COLUMN queen.jobs.output IS 'What a completed job has returned. Null if there is nothing, and in the same cases as payload.';
COMMENT ON COLUMN queen.jobs.reference IS
'Names the job for get_job_v2, explain_job_v1, cancel_job_v2, retry_job_v1 and the client libraries. '
'A job can have other references too, so compare ids instead.';
COMMENT ON COLUMN queen.jobs.queue IS 'The task in task_status. It differs from task only in a queue that Django tasks share.';
COMMENT ON COLUMN queen.jobs.parent IS 'A reference to the job that has spawned this one, or null.';
COMMENT ON COLUMN queen.jobs.progress IS 'What the job has last reported. Null if there is nothing, and in the same cases as payload.';
