-- +goose Up

CREATE SEQUENCE queen.unrecorded_deletion_at MINVALUE 0;
COMMENT ON SEQUENCE queen.unrecorded_deletion_at IS
'When a step last deleted messages without writing retention_history, because the disk was full, in microseconds since the epoch. '
'Unlike a row, a sequence needs no space.';

-- These tables must keep their last page, so that messages can be deleted when the disk is full.
ALTER TABLE queen.queue_changes SET (vacuum_truncate = off);
ALTER TABLE queen.former_subscriptions SET (vacuum_truncate = off);
ALTER TABLE queen.dead_letter_changes SET (vacuum_truncate = off);
ALTER TABLE queen.dead_letter_removals SET (vacuum_truncate = off);
ALTER TABLE queen.system_state SET (vacuum_truncate = off);

-- The table has no index or TOAST table, for which TRUNCATE would need new pages.
CREATE TABLE queen.disk_reserve (
    filler character(160) NOT NULL
) WITH (fillfactor = 10, vacuum_truncate = off);
ALTER TABLE queen.disk_reserve REPLICA IDENTITY FULL;
COMMENT ON TABLE queen.disk_reserve IS
'Has no rows, but occupies 1 MB. On a full disk, TRUNCATE releases that for VACUUM, which needs a few pages. Maintenance takes '
'the space again within a day.';
