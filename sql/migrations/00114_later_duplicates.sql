-- +goose Up
ALTER TABLE queen.log_timers
    ADD COLUMN key_role text,
    ADD COLUMN unique_key text COLLATE "C",
    ADD COLUMN repeated_job text COLLATE "C";
COMMENT ON COLUMN queen.log_timers.key_role IS
'If the job is a timer because another job had its unique key: follows, awaits, repeats_waiting or repeats_running.';
COMMENT ON COLUMN queen.log_timers.unique_key IS 'The unique key of a timer that has a key_role.';
COMMENT ON COLUMN queen.log_timers.repeated_job IS 'The reference that the enqueue of a duplicate has returned.';

ALTER TABLE queen.unique_keys ADD COLUMN taken_at timestamptz, ADD COLUMN taken_by xid8;
COMMENT ON COLUMN queen.unique_keys.taken_by IS 'The transaction that gave the key to its job, at taken_at.';

ALTER TABLE queen.job_ids ADD COLUMN keyed_at timestamptz;
COMMENT ON COLUMN queen.job_ids.keyed_at IS 'In the scope 0: when a job with this id and a partition key last wrote the row.';
