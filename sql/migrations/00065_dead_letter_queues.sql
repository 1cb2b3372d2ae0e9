-- +goose Up

ALTER TABLE queen.log_dlq ADD COLUMN queue_id uuid;
COMMENT ON COLUMN queen.log_dlq.queue_id IS
'The queue of the partition. It is null in rows of earlier releases until maintenance has set it.';
