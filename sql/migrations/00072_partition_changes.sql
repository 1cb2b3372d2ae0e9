-- +goose Up

-- Set if the transaction has only moved cursors of this partition, so that statistics need not count the others again.
ALTER TABLE queen.queue_changes ADD COLUMN partition_id uuid;

-- When partitionRate was added. Tokens that a cursor has counted before then belong to an earlier limit.
ALTER TABLE queen.partition_controls ADD COLUMN rate_added_at timestamptz;
