-- +goose Up

-- The latest lease whose consumer has reported that it is stopping; see _expire_lease.
ALTER TABLE queen.log_consumers ADD COLUMN stopping_lease_id text COLLATE "C";
ALTER TABLE queen.log_open_messages ADD COLUMN stopping_lease_id text COLLATE "C";
