-- +goose Up
ALTER TABLE queen.job_ids ADD COLUMN released_at timestamptz;
COMMENT ON COLUMN queen.job_ids.released_at IS 'The stored_at of the last job that has given up the id because it was canceled.';
