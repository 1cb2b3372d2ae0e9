-- +goose NO TRANSACTION
-- +goose Up
CREATE INDEX CONCURRENTLY IF NOT EXISTS job_journal_unread_idx
    ON queen.job_journal (partition_id, "offset", created_at) WHERE state = 'unread';
