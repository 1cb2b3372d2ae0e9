-- +goose NO TRANSACTION
-- +goose Up

-- Finds the timer of a job's reference. The id is hashed, because it may be longer than an index entry.
CREATE INDEX CONCURRENTLY IF NOT EXISTS log_timers_transaction_id_idx
ON queen.log_timers (hashtextextended(transaction_id, 0));
