-- +goose Up
ALTER TABLE queen.log_consumers ADD COLUMN kafka_leader_epoch integer;
COMMENT ON COLUMN queen.log_consumers.kafka_leader_epoch IS 'The leader epoch of the last Kafka commit, if it had one.';
ALTER TABLE queen.kafka_staged_offsets ADD COLUMN leader_epoch integer;
