-- +goose Up

ALTER TABLE queen.group_activity ADD COLUMN worked_at timestamptz;
COMMENT ON COLUMN queen.group_activity.worked_at IS
'When the group last did more than wait, so that its cursors may have changed. NULL means at last_active_at.';

ALTER TABLE queen.counted_ranges ADD COLUMN row_versions bigint, ADD COLUMN jobs jsonb;
COMMENT ON COLUMN queen.counted_ranges.row_versions IS
'A hash of the cursors and open messages of an unfinished range at its count, or NULL if it must be counted again in any case.';
COMMENT ON COLUMN queen.counted_ranges.jobs IS 'For the queue of a task, its jobs in this range by state, once they have been counted.';
