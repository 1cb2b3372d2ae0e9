-- +goose Up
ALTER TABLE queen.kafka_transactions ADD COLUMN database_id text;
ALTER TABLE queen.kafka_groups ADD COLUMN database_id text;
COMMENT ON COLUMN queen.kafka_transactions.database_id IS 'Where the row was last used. It differs in a restored dump.';
COMMENT ON COLUMN queen.kafka_groups.database_id IS 'Where the row was last used. It differs in a restored dump.';

ALTER TABLE queen.group_activity ADD COLUMN kafka_commit_at timestamptz;
COMMENT ON COLUMN queen.group_activity.kafka_commit_at IS
'About when a Kafka client that is no member of the group last committed an offset.';
