-- +goose NO TRANSACTION
-- +goose Up

CREATE INDEX CONCURRENTLY IF NOT EXISTS log_txns_xid_idx ON queen.log_txns (xid) WHERE xid IS NOT NULL;
