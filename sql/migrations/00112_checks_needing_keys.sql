-- +goose NO TRANSACTION
-- +goose Up

CREATE INDEX CONCURRENTLY IF NOT EXISTS job_checks_needs_key_idx ON queen.job_checks (since) WHERE needs_key;
