-- +goose Up
ALTER TABLE queen.job_journal ADD COLUMN call_number integer;
COMMENT ON COLUMN queen.job_journal.call_number IS
'The place of the entry among the calls of the job''s function. A signal has that of the last entry before it. Without one, position counts.';
