-- +goose Up
ALTER TABLE queen.queues ADD COLUMN numbered_partitions integer DEFAULT 0 NOT NULL;
COMMENT ON COLUMN queen.queues.ever_spread IS
'Whether spreadPartitions or numberedPartitions has ever been set. If not, a partition named like Default-1 is '
'unrelated to Default.';
