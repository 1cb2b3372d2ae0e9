-- +goose NO TRANSACTION
-- +goose Up

-- Every row meets these conditions. They keep a lookup by offset from choosing an index that would read the whole partition, which
-- looks as cheap if the statistics expect one dead letter there. A comparison of the hash implies the second condition.
CREATE INDEX CONCURRENTLY IF NOT EXISTS log_dlq_partition_order_idx
    ON queen.log_dlq (partition_id, failed_at, id) WHERE failed_at > '-infinity';
CREATE INDEX CONCURRENTLY IF NOT EXISTS log_dlq_id_hash_idx
    ON queen.log_dlq (partition_id, hashtextextended(transaction_id, 0)) WHERE hashtextextended(transaction_id, 0) IS NOT NULL;
