-- +goose Up

ALTER TABLE queen.log_consumers ALTER COLUMN first_received SET DEFAULT 0;
COMMENT ON COLUMN queen.log_consumers.first_received IS 'Messages below this offset are older than the group. It is never null.';
COMMENT ON COLUMN queen.log_dlq.queue_id IS 'The queue of the partition. It is never null.';
