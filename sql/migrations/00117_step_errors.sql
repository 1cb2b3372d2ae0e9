-- +goose Up
ALTER TABLE queen.job_journal
    ADD COLUMN errors integer,
    ADD COLUMN error_type text,
    ADD COLUMN failed_lease_id text COLLATE "C",
    ADD COLUMN begun_xid bigint;
COMMENT ON COLUMN queen.job_journal.errors IS 'How often the step has failed, if its state is retrying or failed.';
COMMENT ON COLUMN queen.job_journal.failed_lease_id IS 'The lease of the latest error, so that a repeated request is counted once.';
COMMENT ON COLUMN queen.job_journal.begun_xid IS 'The transaction in which the function of the step runs.';

ALTER TABLE queen.job_child_counts ADD COLUMN ended_at timestamptz;
COMMENT ON COLUMN queen.job_child_counts.ended_at IS 'When the latest of these children has ended, if that is known.';

ALTER TABLE queen.job_checks ADD COLUMN deadlocked_queue_id uuid;
COMMENT ON COLUMN queen.job_checks.deadlocked_queue_id IS 'The queue of the job, if it waits for children that in turn wait for it.';
