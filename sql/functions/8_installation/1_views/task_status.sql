CREATE OR REPLACE VIEW queen.task_status AS
SELECT s.* FROM queen.log_list_task_status_v1() s;
COMMENT ON VIEW queen.task_status IS
'One row for each task. The health and the counts from pending to completed are those of the statistics refresh at counted_at, '
'and null before the first. Django tasks that share a queue have one row. This view may gain columns.';
COMMENT ON COLUMN queen.task_status.task IS 'Name of the task.';
COMMENT ON COLUMN queen.task_status.health IS 'paused, no_worker, failing, stuck, late, expiring, held, limited, active or idle.';
COMMENT ON COLUMN queen.task_status.scheduled IS 'Delayed jobs that are not due yet.';
COMMENT ON COLUMN queen.task_status.pending IS 'Jobs that wait to be started.';
COMMENT ON COLUMN queen.task_status.running IS 'Jobs that a worker is running.';
COMMENT ON COLUMN queen.task_status.retrying IS 'Jobs that have failed and will run again.';
COMMENT ON COLUMN queen.task_status.postponed IS 'Jobs that their handler has postponed.';
COMMENT ON COLUMN queen.task_status.dead_letter IS 'Jobs that have failed for good and can be redriven.';
COMMENT ON COLUMN queen.task_status.canceled IS 'Stored jobs that were canceled or have expired.';
COMMENT ON COLUMN queen.task_status.completed IS 'Stored jobs that have completed.';
COMMENT ON COLUMN queen.task_status.workers IS 'Workers that have reported the task within the last minute.';
COMMENT ON COLUMN queen.task_status.reason IS 'Describes the problem; null if the health is not one.';
COMMENT ON COLUMN queen.task_status.delay_seconds IS 'The longest time for which a job has been due without starting.';
COMMENT ON COLUMN queen.task_status.max_concurrency IS 'How many jobs may run at once; null for no limit.';
COMMENT ON COLUMN queen.task_status.rate_jobs IS 'How many jobs may start in rate_seconds; null for no limit.';
COMMENT ON COLUMN queen.task_status.rate_seconds IS 'The period of rate_jobs.';
COMMENT ON COLUMN queen.task_status.partition_concurrency IS 'How many jobs of one key may run at once; null for no limit.';
COMMENT ON COLUMN queen.task_status.partition_rate_jobs IS 'How many jobs of one key may start in partition_rate_seconds; null for no limit.';
COMMENT ON COLUMN queen.task_status.partition_rate_seconds IS 'The period of partition_rate_jobs.';
COMMENT ON COLUMN queen.task_status.next_periodic_at IS 'The next time of the task''s schedules that are not paused; null if there is none.';
COMMENT ON COLUMN queen.task_status.approximate IS 'Whether the counts are estimates, because the task has very many keys or failed jobs.';
COMMENT ON COLUMN queen.task_status.counted_at IS 'Time of the counts. If it is old, no server is running.';

CREATE OR REPLACE VIEW queen.worker_status AS
SELECT s.* FROM queen.log_list_worker_status_v1() s;
COMMENT ON VIEW queen.worker_status IS 'One row for each worker that has reported within the last minute. This view may gain columns.';
COMMENT ON COLUMN queen.worker_status.worker IS 'Name of the worker, as in the view jobs.';
COMMENT ON COLUMN queen.worker_status.running IS 'Jobs that it was running at its last report.';
COMMENT ON COLUMN queen.worker_status.started_at IS 'Time of its first report.';
COMMENT ON COLUMN queen.worker_status.last_seen_at IS 'Time of its last report. It sends one every 15 seconds.';
COMMENT ON COLUMN queen.worker_status.tasks IS 'Its tasks, as task_status names them.';
COMMENT ON COLUMN queen.worker_status.worker_id IS 'Tells workers with the same name apart.';
