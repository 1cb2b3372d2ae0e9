-- +goose NO TRANSACTION
-- +goose Up

-- log_timers_due_by_queue_idx replaces it.
DROP INDEX CONCURRENTLY IF EXISTS queen.log_timers_queue_due_idx;
