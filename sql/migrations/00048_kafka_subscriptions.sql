-- +goose Up
ALTER TABLE queen.consumer_groups_metadata ADD COLUMN kafka_only boolean DEFAULT false NOT NULL;
COMMENT ON COLUMN queen.consumer_groups_metadata.kafka_only IS
'Whether a Kafka commit made the subscription. It then holds messages, but does not decide where a consumer starts.';
