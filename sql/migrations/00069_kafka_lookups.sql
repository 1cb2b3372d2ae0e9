-- +goose NO TRANSACTION
-- +goose Up

CREATE INDEX CONCURRENTLY IF NOT EXISTS kafka_transactions_producer_id_idx ON queen.kafka_transactions (producer_id);
