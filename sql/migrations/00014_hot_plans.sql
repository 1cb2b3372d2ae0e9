-- +goose Up

-- Each begins as a unique key of its table does, which serves what it was made for. While the table is small the planner takes it
-- for as good as that key, and a connection keeps its plans: every push and pop then read all queues of the tenant.
DROP INDEX queen.queues_namespace_task_idx;
DROP INDEX queen.consumer_groups_metadata_consumer_group_idx;

-- A check is parsed and planned anew by every statement that writes its table, so by each pop and ack, though none changes the name.
-- The functions that make cursors refuse a name that is too long.
ALTER TABLE queen.log_consumers DROP CONSTRAINT log_consumers_group_length;
