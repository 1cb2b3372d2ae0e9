-- +goose NO TRANSACTION
-- +goose Up

-- These find the oldest timers and schedules of one queue, so that queues can take turns. The predicates keep lookups by
-- key off them, whatever the statistics.
CREATE INDEX CONCURRENTLY IF NOT EXISTS log_timers_queue_due_idx
ON queen.log_timers (tenant_id, queue, fire_at, message_id) WHERE fire_at IS NOT NULL;
CREATE INDEX CONCURRENTLY IF NOT EXISTS schedules_queue_due_idx
ON queen.schedules (tenant_id, queue, fire_at) WHERE fire_at IS NOT NULL;
