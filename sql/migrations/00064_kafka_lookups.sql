-- +goose NO TRANSACTION
-- +goose Up

CREATE INDEX CONCURRENTLY IF NOT EXISTS kafka_transactions_producer_id_idx ON queen.kafka_transactions (producer_id);

CREATE INDEX CONCURRENTLY IF NOT EXISTS queues_topics_idx ON queen.queues (tenant_id, name)
WHERE numbered_partitions > 0 AND deleted_at IS NULL;
