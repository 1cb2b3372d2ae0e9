-- +goose Up
ALTER TABLE queen.queues ADD COLUMN awaits_task boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN queen.queues.awaits_task IS
'Whether the first messages of the queue were enqueued or restored as jobs, before any task had defined it.';

ALTER TABLE queen.unique_keys ADD COLUMN predecessor text;
COMMENT ON COLUMN queen.unique_keys.predecessor IS
'The job that was running when a debounced job took the key. It holds the key too, and the debounced job waits for its end.';

ALTER TABLE queen.group_resets ADD COLUMN keeps_started boolean NOT NULL DEFAULT false, ADD COLUMN skipped bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN queen.group_resets.keeps_started IS 'Whether the seek repeats jobs of a task, and so leaves the earlier started ones alone.';
COMMENT ON COLUMN queen.group_resets.skipped IS 'The number of unfinished messages that the steps of a seek have passed so far.';
