-- +goose Up

ALTER TABLE queen.consumer_groups_metadata ADD COLUMN passed_before timestamptz;
COMMENT ON COLUMN queen.consumer_groups_metadata.passed_before IS
'If set, the group starts at this time in the older partitions in which it has no cursor.';
CREATE INDEX consumer_groups_metadata_passed_idx ON queen.consumer_groups_metadata (queue_id)
    WHERE passed_before IS NOT NULL;
