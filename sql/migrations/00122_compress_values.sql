-- +goose Up
-- Storing a large value with pglz takes several times as long as with LZ4. Existing rows are not rewritten. Stored keys
-- stay with pglz, because their quotas count compressed bytes.
-- +goose StatementBegin
DO $$
BEGIN
    EXECUTE 'ALTER TABLE queen.log_timers ALTER COLUMN payload SET COMPRESSION lz4';
    EXECUTE 'ALTER TABLE queen.log_dlq ALTER COLUMN payload SET COMPRESSION lz4';
    EXECUTE 'ALTER TABLE queen.job_journal ALTER COLUMN value SET COMPRESSION lz4';
    EXECUTE 'ALTER TABLE queen.job_children ALTER COLUMN output SET COMPRESSION lz4';
EXCEPTION WHEN feature_not_supported OR invalid_parameter_value THEN
    NULL; -- the server was built without LZ4 and uses pglz
END $$;
-- +goose StatementEnd
