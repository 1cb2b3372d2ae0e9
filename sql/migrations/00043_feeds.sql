-- +goose Up
ALTER TABLE queen.queues ADD COLUMN feed_queue text COLLATE "C" DEFAULT '' NOT NULL;
CREATE INDEX queues_tenant_id_feed_queue_idx ON queen.queues (tenant_id, feed_queue)
    WHERE feed_queue <> '' AND deleted_at IS NULL;
