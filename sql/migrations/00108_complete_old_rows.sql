-- +goose NO TRANSACTION
-- +goose Up

-- Each loop commits after every row. It therefore waits for a lock only while it holds none, and delays a call by no more
-- than one row. The rows that running servers write meanwhile are complete.

-- Migration 73 has left it to maintenance to copy the hashes of existing ids to log_hashes. This finishes the copy.
-- +goose StatementBegin
DO $$
DECLARE
    r_copy queen.log_hashes_upgrade;
    r record;
BEGIN
    SELECT * INTO r_copy FROM queen.log_hashes_upgrade;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    FOR r IN
        SELECT t.partition_id, t.base_offset FROM queen.log_txns t
        WHERE r_copy.state = 'copying' AND t.out_of_order
          AND (t.partition_id, t.base_offset) > (r_copy.partition_id, r_copy.base_offset)
    LOOP
        -- The row is locked, because a concurrent deletion would not see the copies.
        INSERT INTO queen.log_hashes (partition_id, hash, "offset")
        SELECT t.partition_id, unnest(t.hashes), generate_series(t.base_offset, t.end_offset)
        FROM (SELECT * FROM queen.log_txns x WHERE x.partition_id = r.partition_id AND x.base_offset = r.base_offset FOR SHARE) t
        ON CONFLICT DO NOTHING;
        COMMIT;
    END LOOP;
    -- A transaction with an older snapshot cannot see the copies, and would store duplicates. A new version of the
    -- partition's row makes its push fail with a serialization error instead.
    FOR r IN SELECT DISTINCT t.partition_id FROM queen.log_txns t WHERE t.out_of_order LOOP
        UPDATE queen.log_partitions p SET txns_start = p.txns_start WHERE p.id = r.partition_id;
        COMMIT;
    END LOOP;
    -- The installed functions stop reading the index, and leave it to the next migration.
    UPDATE queen.log_hashes_upgrade SET state = 'dropping', due_at = 'infinity';
END $$;
-- +goose StatementEnd

-- Dead letters from before migration 65 have no queue_id. If the partition was deleted by hand, its id stands in.
-- +goose StatementBegin
DO $$
DECLARE
    v_id uuid;
BEGIN
    FOR v_id IN SELECT d.id FROM queen.log_dlq d WHERE d.queue_id IS NULL LOOP
        UPDATE queen.log_dlq d
        SET queue_id = coalesce((SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = d.partition_id), d.partition_id)
        WHERE d.id = v_id;
        COMMIT;
    END LOOP;
END $$;
-- +goose StatementEnd

-- Cursors from before migration 80 have no first_received. A group that did not subscribe to all messages began after
-- the last segment that is older than its subscription, and no later than its count of consumed messages allows. After
-- a seek, nothing tells where it began.
-- +goose StatementBegin
DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT c.partition_id, c.consumer_group FROM queen.log_consumers c WHERE c.first_received IS NULL LOOP
        UPDATE queen.log_consumers c
        SET first_received = coalesce((
            SELECT least(older.end_offset, c.committed - c.total_consumed) + 1
            FROM queen.log_partitions p
            JOIN queen.consumer_groups_metadata m ON m.queue_id = p.queue_id AND m.consumer_group = c.consumer_group
            CROSS JOIN LATERAL (
                SELECT s.end_offset FROM queen.log_segments s
                WHERE s.partition_id = p.id AND s.base_offset BETWEEN p.log_start AND c.committed - c.total_consumed
                  AND s.created_at < m.subscription_timestamp
                ORDER BY s.base_offset DESC LIMIT 1
            ) older
            WHERE p.id = c.partition_id AND c.sought_past IS NULL AND m.subscription_mode <> 'all' AND NOT m.kafka_only
            LIMIT 1), 0)
        WHERE c.partition_id = r.partition_id AND c.consumer_group = r.consumer_group AND c.first_received IS NULL;
        COMMIT;
    END LOOP;
END $$;
-- +goose StatementEnd
