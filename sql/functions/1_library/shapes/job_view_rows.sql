-- The row types of the functions behind the views jobs, task_status and worker_status. All of them may gain columns.

-- The queue of a task, and the time at which the view jobs judges its leases and back-offs.
CREATE OR REPLACE VIEW queen._task_queue AS
SELECT
    NULL::text AS queue,
    NULL::timestamptz AS as_of
WHERE false;

-- A state, and a range of a task's partitions by name. NULL leaves that end open.
CREATE OR REPLACE VIEW queen._job_slice AS
SELECT
    NULL::text AS state,
    NULL::text AS first_partition,
    NULL::text AS last_partition,
    NULL::text AS next_partition, -- where the following slice begins; only in the last row of a slice
    NULL::integer AS partitions -- the size of the slice, from which that of the next is computed
WHERE false;

-- Some jobs of a task that have one state. They are numbered from 1, in order of run and offset.
CREATE OR REPLACE VIEW queen._job_page AS
SELECT
    NULL::queen._job_run[] AS runs,
    NULL::integer AS jobs,
    NULL::text AS next -- the cursor of the following page, or NULL
WHERE false;

-- Columns of a page of jobs, each with one element for each job.
CREATE OR REPLACE VIEW queen._job_columns AS
SELECT
    NULL::text[] AS names, -- the dotted paths of Django tasks
    NULL::jsonb[] AS payloads,
    NULL::jsonb[] AS outputs,
    NULL::text[] AS ids,
    NULL::text[] AS keys,
    NULL::text[] AS priorities,
    NULL::timestamptz[] AS enqueued_at,
    NULL::text[] AS refs, -- references
    NULL::integer[] AS attempts,
    NULL::text[] AS last_errors,
    NULL::timestamptz[] AS run_at,
    NULL::timestamptz[] AS started_at,
    NULL::timestamptz[] AS finished_at,
    NULL::text[] AS workers,
    NULL::text[] AS parents,
    NULL::jsonb[] AS progress
WHERE false;

-- A row of the view task_status.
CREATE OR REPLACE VIEW queen._task_status_row AS
SELECT
    NULL::text AS task,
    NULL::text AS health,
    NULL::bigint AS scheduled,
    NULL::bigint AS pending,
    NULL::bigint AS running,
    NULL::bigint AS retrying,
    NULL::bigint AS postponed,
    NULL::bigint AS dead_letter,
    NULL::bigint AS canceled,
    NULL::bigint AS completed,
    NULL::bigint AS workers,
    NULL::text AS reason,
    NULL::bigint AS delay_seconds,
    NULL::integer AS max_concurrency,
    NULL::integer AS rate_jobs,
    NULL::integer AS rate_seconds,
    NULL::integer AS partition_concurrency,
    NULL::integer AS partition_rate_jobs,
    NULL::integer AS partition_rate_seconds,
    NULL::timestamptz AS next_periodic_at,
    NULL::boolean AS approximate,
    NULL::timestamptz AS counted_at
WHERE false;

-- A row of the view worker_status.
CREATE OR REPLACE VIEW queen._worker_status_row AS
SELECT
    NULL::text AS worker,
    NULL::bigint AS running,
    NULL::timestamptz AS started_at,
    NULL::timestamptz AS last_seen_at,
    NULL::text[] AS tasks,
    NULL::uuid AS worker_id
WHERE false;
