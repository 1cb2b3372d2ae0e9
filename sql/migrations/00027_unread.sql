-- +goose Up

ALTER TABLE queen.consumer_groups_metadata ADD COLUMN cursors_deleted_at timestamptz;
COMMENT ON COLUMN queen.consumer_groups_metadata.cursors_deleted_at IS
'When the group''s cursors were last deleted while its subscription was kept.';

-- A subscribed group holds messages even without cursors, and can become idle only if it has an activity row.
INSERT INTO queen.group_activity (queue_id, consumer_group, slot, last_active_at, leased_until)
SELECT DISTINCT m.queue_id, m.consumer_group, 0, now(), now()
FROM queen.consumer_groups_metadata m
WHERE m.queue_id IS NOT NULL AND NOT EXISTS (
    SELECT FROM queen.group_activity a WHERE a.queue_id = m.queue_id AND a.consumer_group = m.consumer_group);

-- A group holds exactly what its lag counts.
ALTER TABLE queen.group_stats DROP COLUMN pinned_partitions, DROP COLUMN pinned_messages, DROP COLUMN pinned_since;

CREATE TABLE queen.unreported_skips (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    partition text COLLATE "C" NOT NULL,
    partition_id uuid NOT NULL,
    skipped bigint NOT NULL,
    removed_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT unreported_skips_pkey PRIMARY KEY (queue_id, consumer_group, partition, partition_id),
    CONSTRAINT unreported_skips_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues (id) ON DELETE CASCADE
);
CREATE INDEX unreported_skips_removed_at_idx ON queen.unreported_skips (removed_at);
COMMENT ON TABLE queen.unreported_skips IS
'Messages that retention deleted unread from a partition that was removed before the group was told. The group''s '
'cursor in the next partition of that name takes over the number.';
