-- +goose NO TRANSACTION
-- +goose Up
CREATE INDEX CONCURRENTLY IF NOT EXISTS job_journal_call_idx
    ON queen.job_journal (partition_id, "offset", (coalesce(call_number, position)), position) WHERE position > 0;
