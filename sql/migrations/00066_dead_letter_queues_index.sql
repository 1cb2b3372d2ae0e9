-- +goose NO TRANSACTION
-- +goose Up

CREATE INDEX CONCURRENTLY IF NOT EXISTS log_dlq_queue_id_failed_at_id_idx ON queen.log_dlq (queue_id, failed_at, id);
