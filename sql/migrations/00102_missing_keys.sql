-- +goose Up
ALTER TABLE queen.queues ADD COLUMN was_encrypted boolean;
COMMENT ON COLUMN queen.queues.was_encrypted IS
'Whether the queue can hold envelopes without being encrypted, because that was turned off or an encrypted archive was restored.';

ALTER TABLE queen.queue_definitions ADD COLUMN withheld_at timestamptz;
COMMENT ON COLUMN queen.queue_definitions.withheld_at IS 'About when a server last could not decrypt a job of the task.';

ALTER TABLE queen.system_metrics ADD COLUMN spools_ordered boolean;
COMMENT ON COLUMN queen.system_metrics.spools_ordered IS
'Whether the spool of the server takes messages with a partition or a key; null without a spool, and before release 8.';
