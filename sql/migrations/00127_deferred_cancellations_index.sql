-- +goose NO TRANSACTION
-- +goose Up
CREATE INDEX CONCURRENTLY IF NOT EXISTS log_cancellations_deferred_idx
    ON queen.log_cancellations (queue_id, partition_id, "offset") WHERE mode = 'deferred';
