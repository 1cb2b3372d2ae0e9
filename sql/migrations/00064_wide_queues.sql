-- +goose Up

ALTER TABLE queen.consumer_groups_metadata ADD COLUMN replay_from timestamptz;
COMMENT ON COLUMN queen.consumer_groups_metadata.replay_from IS
'If set, the group starts at this time in the partitions that are older than the subscription and in which it has no cursor.';
CREATE INDEX group_activity_consumer_group_idx ON queen.group_activity (consumer_group, queue_id);
