-- +goose Up
ALTER TABLE queen.log_cancellations ADD COLUMN mode text COLLATE "C" NOT NULL DEFAULT 'final';
COMMENT ON COLUMN queen.log_cancellations.mode IS
'final, or in the group of a task deferred (the job ends after its children and its hook) or forced (their hooks are skipped).';
COMMENT ON COLUMN queen.job_checks.deadlocked_queue_id IS
'The queue of the job, if it waits for children that in turn wait for it, or for a hook that is a dead letter.';
