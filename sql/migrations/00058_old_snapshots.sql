-- +goose Up

CREATE SEQUENCE queen.rare_updates_until MINVALUE 0;
COMMENT ON SEQUENCE queen.rare_updates_until IS
'The time, in seconds since the epoch, until which the row of a busy partition need not be updated again. It lies ahead '
'only while an old snapshot keeps PostgreSQL from removing old row versions.';
