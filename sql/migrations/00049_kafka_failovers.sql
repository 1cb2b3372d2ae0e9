-- +goose Up
ALTER TABLE queen.kafka_transactions ADD COLUMN synchronous boolean DEFAULT false NOT NULL,
    ADD COLUMN failed_over boolean DEFAULT false NOT NULL,
    ADD COLUMN failure_error text;
COMMENT ON COLUMN queen.kafka_transactions.synchronous IS 'Whether the latest request waited for a standby.';
COMMENT ON COLUMN queen.kafka_transactions.failed_over IS
'Whether a failover may have lost requests of the producer. No commit succeeds until it has aborted or restarted.';
COMMENT ON COLUMN queen.kafka_transactions.failure_error IS 'The Kafka error for failure; null is UNKNOWN_PRODUCER_ID.';
