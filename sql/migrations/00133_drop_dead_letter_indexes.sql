-- +goose NO TRANSACTION
-- +goose Up

-- The partial indexes replace these.
DROP INDEX CONCURRENTLY IF EXISTS queen.log_dlq_partition_id_failed_at_idx;
DROP INDEX CONCURRENTLY IF EXISTS queen.log_dlq_partition_id_transaction_id_idx;
