-- +goose NO TRANSACTION
-- +goose Up

-- Finds the newest scheduled jobs. The predicate keeps lookups by key off this index, whatever the statistics.
CREATE INDEX CONCURRENTLY IF NOT EXISTS log_timers_newest_idx
ON queen.log_timers (tenant_id, queue, updated_at, message_id) WHERE attempts >= 0;

CREATE INDEX CONCURRENTLY IF NOT EXISTS task_history_functions_idx
ON queen.task_history (queue_id) WHERE function_name IS NOT NULL;
