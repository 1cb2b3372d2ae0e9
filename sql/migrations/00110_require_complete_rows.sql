-- +goose Up

-- A restore creates the extension in its newest version, so the rows of an older dump pass through no migration.
ALTER TABLE queen.log_consumers ALTER COLUMN first_received SET DEFAULT 0;
COMMENT ON COLUMN queen.log_consumers.first_received IS
'Messages below this offset are older than the group. Null counts as 0, and occurs only after the restore of an older extension.';

-- No list would show a dead letter without its queue, so such a restore must fail. The stored rows need no check.
ALTER TABLE queen.log_dlq ADD CONSTRAINT log_dlq_queue_id_check CHECK (queue_id IS NOT NULL) NOT VALID;
COMMENT ON COLUMN queen.log_dlq.queue_id IS 'The queue of the partition.';
