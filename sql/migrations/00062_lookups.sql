-- +goose Up

-- Many lookups know the queue and the group, but not the tenant.
DROP INDEX queen.consumer_groups_metadata_queue_id_idx;
CREATE INDEX consumer_groups_metadata_queue_id_consumer_group_idx
    ON queen.consumer_groups_metadata (queue_id, consumer_group);

-- For pops by labels. The predicates keep lookups by name from choosing these indexes.
CREATE INDEX queues_namespace_idx ON queen.queues (tenant_id, namespace) WHERE namespace <> '';
CREATE INDEX queues_task_idx ON queen.queues (tenant_id, task) WHERE task <> '';
