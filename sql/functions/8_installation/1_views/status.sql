/*
 * Status views for operators, limited to the session's tenant. They call SECURITY DEFINER functions, so queen_reader
 * needs no table privileges.
 *
 * Isolation: any; read one view in one statement.
 * Bounds:    as the function that each view calls.
 */
CREATE OR REPLACE VIEW queen.queue_status AS
SELECT s.* FROM queen.list_queue_status_v1() s;
COMMENT ON VIEW queen.queue_status IS
'The current counts of each queue. The rates and retained_bytes are refreshed periodically.';
COMMENT ON COLUMN queen.queue_status.queue IS 'Name of the queue.';
COMMENT ON COLUMN queen.queue_status.namespace IS 'Namespace label for discovery; empty if not set.';
COMMENT ON COLUMN queen.queue_status.task IS 'Task label for discovery; empty if not set.';
COMMENT ON COLUMN queen.queue_status.partitions IS 'Number of partitions.';
COMMENT ON COLUMN queen.queue_status.messages IS 'Number of retained messages.';
COMMENT ON COLUMN queen.queue_status.pending IS
'Messages not yet consumed by every named group, including those being processed. Consumers without a group '
'count only in partitions that no named group reads.';
COMMENT ON COLUMN queen.queue_status.processing IS
'Messages under an active lease, counted once for each group; at most pending.';
COMMENT ON COLUMN queen.queue_status.ready IS 'pending minus processing.';
COMMENT ON COLUMN queen.queue_status.completed IS
'messages minus pending and dead_letters, at least 0. This is not a count of acks.';
COMMENT ON COLUMN queen.queue_status.dead_letters IS 'Number of dead letters.';
COMMENT ON COLUMN queen.queue_status.oldest_pending_at IS
'Time when the oldest pending message was stored; null if there is none.';
COMMENT ON COLUMN queen.queue_status.lag_seconds IS 'Whole seconds since oldest_pending_at; 0 if nothing is pending.';
COMMENT ON COLUMN queen.queue_status.newest_message_at IS
'Time when the newest retained message was stored; null if there is none.';
COMMENT ON COLUMN queen.queue_status.size_bytes IS
'Size of the retained messages as pushed: payloads, headers, transaction ids and keys.';
COMMENT ON COLUMN queen.queue_status.retained_bytes IS
'Stored size: the space that payloads and headers take, after compression and with an overhead per segment. As last '
'measured; 0 before the first measurement.';
COMMENT ON COLUMN queen.queue_status.ingested_per_second IS
'Increase in messages per second between the last two statistics refreshes.';
COMMENT ON COLUMN queen.queue_status.processed_per_second IS
'Increase in completed per second between the last two statistics refreshes.';
COMMENT ON COLUMN queen.queue_status.rates_at IS 'Time of the last statistics refresh; null before the first.';
COMMENT ON COLUMN queen.queue_status.created_at IS 'When the queue was created.';
COMMENT ON COLUMN queen.queue_status.queue_id IS 'Id of the queue.';
COMMENT ON COLUMN queen.queue_status.held_by IS
'The group whose oldest pending message keeps completedRetentionSeconds from deleting; null if there is none. It can '
'be __QUEUE_MODE__, which pending leaves out beside named groups.';
COMMENT ON COLUMN queen.queue_status.held_messages IS 'Messages pending for the group in held_by.';

CREATE OR REPLACE VIEW queen.group_status AS
SELECT s.* FROM queen.list_group_status_v1() s;
COMMENT ON VIEW queen.group_status IS 'The current state of each consumer group, one row per group and queue.';
COMMENT ON COLUMN queen.group_status.queue IS 'Name of the queue.';
COMMENT ON COLUMN queen.group_status.consumer_group IS
'Name of the group, or __QUEUE_MODE__ for consumers without a group.';
COMMENT ON COLUMN queen.group_status.partitions IS 'Partitions in which the group has a cursor.';
COMMENT ON COLUMN queen.group_status.partitions_behind IS 'Partitions with messages pending for the group.';
COMMENT ON COLUMN queen.group_status.behind IS 'The same as pending.';
COMMENT ON COLUMN queen.group_status.oldest_pending_at IS
'Time when the oldest pending message was stored; null if there is none.';
COMMENT ON COLUMN queen.group_status.lag_seconds IS 'Whole seconds since oldest_pending_at; 0 if nothing is pending.';
COMMENT ON COLUMN queen.group_status.leases IS 'Active leases. A partition of an unordered queue can have several.';
COMMENT ON COLUMN queen.group_status.consumed IS 'Total number of messages that the group has consumed.';
COMMENT ON COLUMN queen.group_status.last_active_at IS
'Time of the group''s last activity on the queue; null if none is recorded.';
COMMENT ON COLUMN queen.group_status.subscription_mode IS
'Subscription mode: all, new or timestamp; null if the group is not registered.';
COMMENT ON COLUMN queen.group_status.queue_id IS 'Id of the queue.';
COMMENT ON COLUMN queen.group_status.group_state IS 'paused, stuck, limited, lagging, behind or up_to_date.';
COMMENT ON COLUMN queen.group_status.pending IS
'Messages that the group has not completed, including those in partitions that it has not read yet.';

CREATE OR REPLACE VIEW queen.partition_status AS
SELECT s.* FROM queen.list_partition_status_v1() s;
COMMENT ON VIEW queen.partition_status IS
'The current state of each partition. To read only one queue, use list_partition_status_v1(queue).';
COMMENT ON COLUMN queen.partition_status.queue IS 'Name of the queue.';
COMMENT ON COLUMN queen.partition_status.partition IS 'Name of the partition.';
COMMENT ON COLUMN queen.partition_status.log_start IS 'First retained offset.';
COMMENT ON COLUMN queen.partition_status.head_offset IS 'Last assigned offset; -1 before the first push.';
COMMENT ON COLUMN queen.partition_status.messages IS 'Number of retained messages.';
COMMENT ON COLUMN queen.partition_status.pending IS
'Messages not yet consumed by every named group, including those being processed.';
COMMENT ON COLUMN queen.partition_status.processing IS
'Messages under an active lease, counted once for each group; at most pending.';
COMMENT ON COLUMN queen.partition_status.ready IS 'pending minus processing.';
COMMENT ON COLUMN queen.partition_status.completed IS
'messages minus pending and dead_letters, at least 0. This is not a count of acks.';
COMMENT ON COLUMN queen.partition_status.dead_letters IS 'Number of dead letters.';
COMMENT ON COLUMN queen.partition_status.oldest_pending_at IS
'Time when the oldest pending message was stored; null if there is none.';
COMMENT ON COLUMN queen.partition_status.lag_seconds IS
'Whole seconds since oldest_pending_at; 0 if nothing is pending.';
COMMENT ON COLUMN queen.partition_status.newest_message_at IS
'Time when the newest retained message was stored; null if there is none.';
COMMENT ON COLUMN queen.partition_status.size_bytes IS
'Size of the retained messages as pushed: payloads, headers, transaction ids and keys.';
COMMENT ON COLUMN queen.partition_status.last_write_at IS
'Time of the last push in whole seconds; can lag by up to one second.';
COMMENT ON COLUMN queen.partition_status.settled IS
'Whether the partition row holds the current head. If not, the head is read from the last segment.';
COMMENT ON COLUMN queen.partition_status.created_at IS 'When the partition was created.';
COMMENT ON COLUMN queen.partition_status.queue_id IS 'Id of the queue.';
COMMENT ON COLUMN queen.partition_status.partition_id IS 'Id of the partition.';

CREATE OR REPLACE VIEW queen.retention_status AS
SELECT s.* FROM queen.list_retention_status_v1() s;
COMMENT ON VIEW queen.retention_status IS 'The retention rules and recent deletions of each queue.';
COMMENT ON COLUMN queen.retention_status.queue IS 'Name of the queue.';
COMMENT ON COLUMN queen.retention_status.active IS 'Whether any rule deletes messages from this queue.';
COMMENT ON COLUMN queen.retention_status.inactive_because IS 'Reason why no rule is active; null if one is.';
COMMENT ON COLUMN queen.retention_status.cleanup_policy IS 'delete, compact, or compact,delete.';
COMMENT ON COLUMN queen.retention_status.retention_enabled IS 'Whether the age rules and size limits are enabled.';
COMMENT ON COLUMN queen.retention_status.retention_seconds IS 'Age at which messages are deleted; 0 disables the rule.';
COMMENT ON COLUMN queen.retention_status.completed_retention_seconds IS
'Age at which messages consumed by every group are deleted; 0 disables the rule.';
COMMENT ON COLUMN queen.retention_status.max_wait_time_seconds IS
'Age at which even unconsumed messages are deleted, regardless of retention_enabled; 0 disables the rule.';
COMMENT ON COLUMN queen.retention_status.retention_bytes IS
'Maximum uncompressed bytes per partition; 0 means no limit.';
COMMENT ON COLUMN queen.retention_status.retention_messages IS 'Maximum messages per partition; 0 means no limit.';
COMMENT ON COLUMN queen.retention_status.dead_letter_retention_seconds IS
'Age at which dead letters are deleted; 0 keeps them indefinitely.';
COMMENT ON COLUMN queen.retention_status.messages IS 'Number of retained messages.';
COMMENT ON COLUMN queen.retention_status.size_bytes IS
'Size of the retained messages as pushed: payloads, headers, transaction ids and keys.';
COMMENT ON COLUMN queen.retention_status.oldest_message_at IS
'Time when the oldest retained segment was stored; null if the queue is empty.';
COMMENT ON COLUMN queen.retention_status.oldest_age_seconds IS
'Whole seconds since oldest_message_at; 0 if the queue is empty.';
COMMENT ON COLUMN queen.retention_status.overdue_seconds IS
'Seconds by which the oldest segment exceeds retention_seconds; 0 if it does not or the rule is disabled.';
COMMENT ON COLUMN queen.retention_status.unreclaimed_partitions IS
'Partitions with deleted messages whose rows have not been removed yet.';
COMMENT ON COLUMN queen.retention_status.deleted_last_day IS 'Messages deleted in the last 24 hours.';
COMMENT ON COLUMN queen.retention_status.deleted_bytes_last_day IS 'Uncompressed bytes deleted in the last 24 hours.';
COMMENT ON COLUMN queen.retention_status.last_deleted_at IS
'Time of the latest deletion in the last 24 hours; null if there was none.';
COMMENT ON COLUMN queen.retention_status.queue_id IS 'Id of the queue.';
COMMENT ON COLUMN queen.retention_status.approximate IS
'Whether the queue has millions of unfinished partitions, so that messages and size_bytes are from the last statistics refresh.';

CREATE OR REPLACE VIEW queen.maintenance_status AS
SELECT s.* FROM queen.list_maintenance_status_v1() s;
COMMENT ON VIEW queen.maintenance_status IS
'The state of each maintenance task. The settle task runs on every server; the others run on one at a time.';
COMMENT ON COLUMN queen.maintenance_status.task IS 'Name of the task.';
COMMENT ON COLUMN queen.maintenance_status.enabled IS
'False if the task is paused on all servers. To resume it, run UPDATE queen.maintenance_leases SET enabled = true '
'WHERE task = ...';
COMMENT ON COLUMN queen.maintenance_status.period_seconds IS 'Seconds between runs.';
COMMENT ON COLUMN queen.maintenance_status.next_due_at IS 'When the next run is due.';
COMMENT ON COLUMN queen.maintenance_status.overdue_seconds IS
'Whole seconds since the task became due; 0 if it is not due, is running or is paused.';
COMMENT ON COLUMN queen.maintenance_status.running IS 'Whether an instance currently holds the task''s lease.';
COMMENT ON COLUMN queen.maintenance_status.holder IS 'Instance that holds the lease, or that held it until it expired.';
COMMENT ON COLUMN queen.maintenance_status.last_start_at IS 'When the last run started.';
COMMENT ON COLUMN queen.maintenance_status.last_end_at IS
'When the last successful run ended; for settle, the time of the last clock mark.';
COMMENT ON COLUMN queen.maintenance_status.last_duration_ms IS 'Duration of the last successful run in milliseconds.';
COMMENT ON COLUMN queen.maintenance_status.runs IS 'Number of successful runs.';
