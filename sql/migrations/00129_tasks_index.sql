-- +goose NO TRANSACTION
-- +goose Up
CREATE INDEX CONCURRENTLY IF NOT EXISTS queues_of_tasks_idx ON queen.queues (tenant_id) WHERE kind = 'task' AND deleted_at IS NULL;
