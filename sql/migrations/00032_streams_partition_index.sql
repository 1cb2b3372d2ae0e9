-- +goose NO TRANSACTION
-- +goose Up

-- Like the migration that creates the table, this one is repeated if schema queen_streams is lost. The condition is
-- always true, and keeps lookups in one partition from using the index.
CREATE INDEX CONCURRENTLY IF NOT EXISTS state_query_id_partition_id_idx ON queen_streams.state (query_id, partition_id)
WHERE indexed_at > '-infinity';
