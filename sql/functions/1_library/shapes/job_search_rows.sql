-- Row types of 3_jobs/job_search, whose README.md defines budget, run, position and mark.

CREATE OR REPLACE VIEW queen.job_wait_row AS
SELECT
    ''::text AS cause,
    ''::text AS explanation,
    NULL::timestamptz AS waits_until,
    NULL::text AS blocked_by
WHERE false;
COMMENT ON VIEW queen.job_wait_row IS
'Why a job does not run. cause is scheduled, paused, no_worker, no_key, backoff, behind, hold, limit, delay, sleep, signal, '
'mailbox, children, running, hook or ready, and explanation is a sentence. blocked_by is the reference of the job that must finish first.';

-- Which jobs _select_jobs returns, and how many; see _parse_job_filter. NULL matches everything.
CREATE OR REPLACE VIEW queen._job_filter AS
SELECT
    NULL::uuid AS tenant_id,
    NULL::text AS queue,
    NULL::text AS django_task, -- the dotted path that the payload must name
    NULL::text AS consumer_group,
    NULL::text AS partition,
    NULL::text[] AS states,
    NULL::text AS error, -- a part of the last error
    NULL::text AS payload_text, -- a part of the payload's text
    NULL::jsonb AS payload_match, -- JSON that the payload contains
    NULL::timestamptz AS from_at, -- with to_at, which is excluded, bounds the time of a job's enqueue, or of its end if it has finished
    NULL::timestamptz AS to_at,
    NULL::timestamptz AS arrived_before, -- when a bulk action began; it leaves later jobs alone
    NULL::text AS purpose, -- list, count (the dry run of an action), change (its step) or export
    NULL::boolean AS reads_payloads, -- the filter or the caller does, so their size counts against the budget
    NULL::integer AS max_jobs, -- how many more the search may return
    NULL::integer AS budget, -- examining one job costs about 1
    NULL::timestamptz AS as_of, -- the time at which leases and back-offs are judged
    NULL::boolean AS follows_timers, -- a job whose timer has fired since arrived_before still counts as scheduled
    NULL::boolean AS only_tasks, -- leaves out the queues that are no tasks
    NULL::boolean AS postponed, -- in states, retrying includes the postponed jobs; true keeps only those, and false only the others
    NULL::boolean AS is_strict, -- see _parse_job_filter
    NULL::jsonb AS parameters, -- see payload_filter.sql
    NULL::boolean AS returns_payloads, -- the listed jobs include their whole payloads and headers
    NULL::boolean AS includes_caught, -- in a redrive; see caught_children.sql
    NULL::text AS last_partition, -- ends the walk through the partitions of a queue
    NULL::text AS from_step, -- to which a redrive rewinds each job
    NULL::boolean AS spares_hooks, -- see spared_jobs.sql
    NULL::text AS signature -- of the error; error is then not NULL either
WHERE false;

-- Jobs of one partition that have the same state, or one timer. The columns up to at are a position, from which
-- _select_jobs would find them again. A row without a state is only a position.
CREATE OR REPLACE VIEW queen._job_run AS
SELECT
    NULL::integer AS phase, -- 1 for scheduled, 2 for unfinished and 3 for finished jobs
    NULL::text AS queue,
    NULL::text AS consumer_group, -- NULL if nobody reads the queue
    NULL::text AS name, -- of the partition, or the key of the timer
    NULL::bigint AS at, -- the offset at which to continue, or NULL for the whole partition
    NULL::uuid AS queue_id,
    NULL::uuid AS partition_id,
    NULL::text AS state,
    NULL::int8multirange AS offsets,
    NULL::integer AS jobs, -- their number
    NULL::integer AS budget -- what is left of the filter's budget
WHERE false;

-- What a step of a bulk action has done. It has dealt with the first runs, and leaves the others to the next step.
CREATE OR REPLACE VIEW queen._job_changes AS
SELECT
    NULL::integer AS runs, -- how many it has dealt with
    NULL::bigint AS changed, -- jobs
    NULL::bigint AS canceling, -- those of the changed jobs that have not ended yet
    NULL::bigint AS kept, -- jobs that it could not change
    NULL::text AS reason -- for one of those
WHERE false;

-- A job, or the rest of a sequence of jobs; see newest_marks.sql. Marks compare by their first five columns, the position.
CREATE OR REPLACE VIEW queen._job_mark AS
SELECT
    NULL::boolean AS is_stored, -- false for a dead letter whose message is deleted
    NULL::timestamptz AS stamp, -- the time by which the list is sorted
    NULL::uuid AS id, -- of the partition, the timer's message or the dead letter
    NULL::bigint AS at, -- the offset, or the position of an arrival
    NULL::text AS consumer_group,
    NULL::text AS kind, -- job, or the kind of sequence
    NULL::text AS queue,
    NULL::uuid AS queue_id,
    NULL::uuid AS partition_id,
    NULL::text AS timer_key, -- only for a scheduled job
    NULL::text AS state, -- only for a job
    NULL::integer AS batch -- how many rows its last expansion could read; see expand_marks.sql
WHERE false;

-- What takes the place of a mark, and the part of the budget that finding it has used.
CREATE OR REPLACE VIEW queen._expansion AS
SELECT NULL::queen._job_mark[] AS marks, NULL::integer AS cost
WHERE false;
