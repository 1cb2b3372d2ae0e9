-- +goose Up
ALTER TABLE queen.consumer_groups_metadata ADD COLUMN has_handler boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN queen.consumer_groups_metadata.has_handler IS
'Whether a handler of events has received messages in the group, which then has the retries of a task by default.';
