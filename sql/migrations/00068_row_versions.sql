-- +goose Up

-- Beside an old snapshot, lookups in these indexes run backward to meet the current version of a row first. PostgreSQL
-- returns deduplicated entries in forward order even then.
ALTER INDEX queen.log_consumers_pkey SET (deduplicate_items = off);
ALTER INDEX queen.group_activity_pkey SET (deduplicate_items = off);
ALTER INDEX queen.log_partitions_queue_id_name_key SET (deduplicate_items = off);
