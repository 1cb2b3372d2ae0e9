-- +goose NO TRANSACTION
-- +goose Up

-- Every row meets the predicate, which keeps lookups by key off this index. PostgreSQL 19 ignores that of the replaced index,
-- because fire_at cannot be NULL.
CREATE INDEX CONCURRENTLY IF NOT EXISTS log_timers_due_by_queue_idx
    ON queen.log_timers (tenant_id, queue, fire_at, message_id) WHERE fire_at <= 'infinity';
