-- +goose Up
DROP TRIGGER queues_mark_task ON queen.queues;
DROP FUNCTION queen._mark_task();

-- Release 8 could seek back in a task. Such a seek ends where it is, so only its last step remains.
UPDATE queen.group_resets SET last_id = 'ffffffff-ffff-ffff-ffff-ffffffffffff', keeps_started = false WHERE keeps_started;

COMMENT ON COLUMN queen.queues.awaits_task IS 'Unused. The functions of release 9 name it until an upgrade has replaced them.';
COMMENT ON COLUMN queen.group_resets.keeps_started IS 'Unused. The functions of release 9 name it until an upgrade has replaced them.';
COMMENT ON TABLE queen.log_hashes_upgrade IS 'Has no rows. A dump of an earlier release''s extension names it, and cannot be restored without it.';
