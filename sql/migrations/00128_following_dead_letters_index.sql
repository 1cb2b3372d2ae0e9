-- +goose NO TRANSACTION
-- +goose Up
CREATE INDEX CONCURRENTLY IF NOT EXISTS job_children_following_dead_idx
    ON queen.job_children (partition_id, "offset") WHERE follows AND state = 'dead_letter';
