-- +goose Up

-- Pops visit the partitions of a queue in the order in which they were written.
CREATE INDEX log_partitions_scan_idx ON queen.log_partitions (queue_id, last_write_at, last_stamp);
