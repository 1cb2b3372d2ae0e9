-- +goose NO TRANSACTION
-- +goose Up

CREATE INDEX CONCURRENTLY IF NOT EXISTS job_checks_deadlocked_idx ON queen.job_checks (deadlocked_queue_id)
WHERE deadlocked_queue_id IS NOT NULL;
