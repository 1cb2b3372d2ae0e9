-- +goose Up

ALTER TABLE queen.retention_history ADD COLUMN partition_ids uuid[];
COMMENT ON COLUMN queen.retention_history.partition_ids IS
'The partitions, if one step has deleted completed messages from several. Such a row has the nil UUID as partition_id, and no '
'offsets. After two hours, the deletions of completed messages are summed by the minute, and have no partitions.';
