-- +goose NO TRANSACTION
-- +goose Up

-- Finds the first of the jobs that wait for a unique key.
CREATE INDEX CONCURRENTLY IF NOT EXISTS log_timers_awaited_key_idx
ON queen.log_timers (tenant_id, queue, unique_key, message_id) WHERE key_role = 'awaits';
