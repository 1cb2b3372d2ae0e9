-- +goose Up
ALTER TABLE queen.workers ADD COLUMN definition_hashes jsonb;
COMMENT ON COLUMN queen.workers.definition_hashes IS 'Maps the name of each task to a hash of the worker''s definition.';

ALTER TABLE queen.task_definitions ADD COLUMN retired_at timestamptz, ADD COLUMN worker_tasks text[];
COMMENT ON COLUMN queen.task_definitions.worker_tasks IS
'If the definition has schedules, up to 100 tasks of the worker that last reported it. They identify its program.';
UPDATE queen.task_definitions SET retired_at = now() WHERE state = 'retired';

ALTER TABLE queen.queue_definitions ADD COLUMN ended_schedules jsonb;
COMMENT ON COLUMN queen.queue_definitions.ended_schedules IS
'The rows of schedules that ended because the task was removed from its program. They are restored if it returns.';

-- Subscribes the tasks that have not had a worker yet. A consumer in queue mode counts as one, even with one_run_per.
INSERT INTO queen.consumer_groups_metadata (tenant_id, consumer_group, queue_id, subscription_mode, subscription_timestamp, conflation)
SELECT d.tenant_id, g.name, q.id, 'all', 'epoch', g.name = 'tasks'
FROM queen.queue_definitions d
JOIN queen.queues q ON q.id = d.queue_id AND q.deleted_at IS NULL
CROSS JOIN LATERAL (SELECT CASE WHEN d.definition -> 'conflation' = 'true' THEN 'tasks' ELSE '__QUEUE_MODE__' END) g (name)
WHERE NOT EXISTS (SELECT FROM queen.group_resets r WHERE r.queue_id = q.id AND r.consumer_group = g.name)
  AND NOT EXISTS (SELECT FROM queen.consumer_groups_metadata m WHERE m.queue_id = q.id AND m.consumer_group = '__QUEUE_MODE__')
ON CONFLICT DO NOTHING;
