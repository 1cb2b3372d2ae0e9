-- +goose Up
CREATE TABLE queen.held_groups (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    held_until timestamptz,
    last_set_at timestamptz NOT NULL,
    CONSTRAINT held_groups_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT held_groups_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues (id) ON DELETE CASCADE
);
COMMENT ON TABLE queen.held_groups IS
'The groups that have a hold on all partitions or on some, or have recently had one.';
COMMENT ON COLUMN queen.held_groups.held_until IS 'The end of the hold on all partitions; null if only single ones have been held.';
COMMENT ON COLUMN queen.held_groups.last_set_at IS 'When a hold of either kind was last requested.';

CREATE TABLE queen.held_partitions (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    partition_id uuid NOT NULL,
    held_until timestamptz NOT NULL,
    CONSTRAINT held_partitions_pkey PRIMARY KEY (partition_id, consumer_group),
    CONSTRAINT held_partitions_group_fkey FOREIGN KEY (queue_id, consumer_group)
        REFERENCES queen.held_groups (queue_id, consumer_group) ON DELETE CASCADE
);
CREATE INDEX held_partitions_held_until_idx ON queen.held_partitions (queue_id, consumer_group, held_until);
COMMENT ON TABLE queen.held_partitions IS 'The holds on single partitions, including those that have recently ended.';

ALTER TABLE queen.log_consumers ADD COLUMN may_be_held boolean;
COMMENT ON COLUMN queen.log_consumers.may_be_held IS
'True if the cursor has a row in held_partitions, and otherwise null. It spares the scans of other cursors a lookup.';
