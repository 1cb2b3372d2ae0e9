-- +goose NO TRANSACTION
-- +goose Up

-- The indexes by queue replace these.
DROP INDEX CONCURRENTLY IF EXISTS queen.log_timers_due_idx;
DROP INDEX CONCURRENTLY IF EXISTS queen.schedules_due_idx;
