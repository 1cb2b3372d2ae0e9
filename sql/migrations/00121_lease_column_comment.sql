-- +goose Up
COMMENT ON COLUMN queen.log_consumers.worker_id IS 'The id of the lease. The consumer that holds it is worker_name.';
