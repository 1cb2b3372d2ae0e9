-- +goose Up
ALTER TABLE queen.queues ADD COLUMN ever_spread boolean DEFAULT false NOT NULL;
COMMENT ON COLUMN queen.queues.ever_spread IS
'Whether spreadPartitions has ever been set. If not, a partition named like Default-1 is unrelated to Default.';
UPDATE queen.queues SET ever_spread = true WHERE spread_partitions > 0;
