-- +goose Up
ALTER TABLE queen.job_journal ADD COLUMN call_number integer;
COMMENT ON COLUMN queen.job_journal.call_number IS
'The place of the entry among the calls of the job''s function. A signal has that of the last entry before it. Without one, position counts.';

ALTER TABLE queen.job_children ADD COLUMN shared boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN queen.job_children.shared IS 'An enqueue has been a duplicate of the child, so its parent does not cancel it.';
COMMENT ON COLUMN queen.log_timers.key_role IS
'If the job is a timer because another job had its unique key: follows, awaits, repeats_waiting, repeats_running or repeats_child.';
