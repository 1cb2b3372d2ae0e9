-- +goose NO TRANSACTION
-- +goose Up

-- log_partitions_scan_idx begins with the same two columns. Its users sort the partitions of one second by id.
DROP INDEX CONCURRENTLY IF EXISTS queen.log_partitions_queue_id_last_write_at_id_idx;
