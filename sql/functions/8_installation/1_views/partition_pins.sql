/*
 * Shows operators why completedRetentionSeconds is not deleting messages.
 *
 * Bounds:    partitions x groups of the tenant.
 */
CREATE OR REPLACE VIEW queen.partition_pins AS
SELECT s.* FROM queen.list_partition_pins_v1() s;
COMMENT ON VIEW queen.partition_pins IS
'The slowest consumer group of each partition, which completedRetentionSeconds waits for. To read only one queue, use '
'list_partition_pins_v1(queue).';
COMMENT ON COLUMN queen.partition_pins.queue IS 'Name of the queue.';
COMMENT ON COLUMN queen.partition_pins.partition IS 'Name of the partition.';
COMMENT ON COLUMN queen.partition_pins.consumer_group IS
'Name of the group, or __QUEUE_MODE__ for consumers without a group.';
COMMENT ON COLUMN queen.partition_pins.pinned_offset IS
'First offset that the group has not consumed. Messages from here on are not deleted as consumed.';
COMMENT ON COLUMN queen.partition_pins.behind IS 'Messages pending for the group in this partition.';
COMMENT ON COLUMN queen.partition_pins.pinned_since IS 'Time when the first unconsumed message was stored.';
COMMENT ON COLUMN queen.partition_pins.last_active_at IS
'Time of the group''s last activity on the queue; null if none is recorded.';
COMMENT ON COLUMN queen.partition_pins.leased_until IS
'Expiry time of the group''s active lease on the partition; null if there is none.';
COMMENT ON COLUMN queen.partition_pins.holds_back IS
'Whether completedRetentionSeconds is in effect, so that this group delays deletion.';
COMMENT ON COLUMN queen.partition_pins.partition_id IS 'Id of the partition.';
COMMENT ON COLUMN queen.partition_pins.queue_id IS 'Id of the queue.';
