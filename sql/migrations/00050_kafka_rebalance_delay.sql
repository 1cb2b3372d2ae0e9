-- +goose Up
ALTER TABLE queen.kafka_groups ADD COLUMN delayed_until timestamptz;
COMMENT ON COLUMN queen.kafka_groups.delayed_until IS 'Until when the first rebalance of an empty group waits for more members.';
