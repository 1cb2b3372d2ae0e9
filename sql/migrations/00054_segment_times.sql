-- +goose Up
ALTER TABLE queen.log_segments ADD COLUMN max_time bigint;
COMMENT ON COLUMN queen.log_segments.max_time IS
'No message has a higher regent-timestamp, and each has one. Only Produce knows this without reading the headers.';
