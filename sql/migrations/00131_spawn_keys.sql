-- +goose Up
ALTER TABLE queen.job_spawns ADD COLUMN ignores_keys boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN queen.job_spawns.ignores_keys IS
    'Some items are recorded without the partition key that their task has computed. A server of release 9 would not recognize them.';
