-- +goose Up
ALTER TABLE queen.queues
    ADD COLUMN kind text NOT NULL DEFAULT 'log' CONSTRAINT queues_kind_check CHECK (kind IN ('task', 'log', 'undecided'));
ALTER TABLE queen.queues ALTER COLUMN kind SET DEFAULT 'undecided';
COMMENT ON COLUMN queen.queues.kind IS
'task once a definition or an enqueue has used the queue; log once a push, numbering or compaction has; until then undecided.';
COMMENT ON COLUMN queen.queues.awaits_task IS 'Only the functions of release 8 use it.';

-- A restore has also set awaits_task, although an archive does not say whether its messages were jobs.
UPDATE queen.queues q SET kind = k.kind
FROM (
    SELECT x.id, CASE
        WHEN x.records_completions OR x.id IN (SELECT d.queue_id FROM queen.queue_definitions d) THEN 'task'
        WHEN x.numbered_partitions > 0 OR x.cleanup_policy <> 'delete' THEN 'log'
        WHEN x.awaits_task AND x.id IN (SELECT r.queue_id FROM queen.sink_restores r) THEN 'undecided'
        WHEN x.awaits_task THEN 'task'
        WHEN (SELECT true FROM queen.log_partitions p WHERE p.queue_id = x.id ORDER BY p.name LIMIT 1) THEN 'log'
        ELSE 'undecided' END AS kind
    FROM queen.queues x
) k
WHERE q.id = k.id AND k.kind <> 'log';

-- The rules of a deleted task must not apply to a log that has taken its name.
DELETE FROM queen.queue_definitions d USING queen.queues q
WHERE q.tenant_id = d.tenant_id AND q.name = d.queue AND q.deleted_at IS NULL AND q.kind <> 'task';

-- Subscribes the tasks that have jobs but no definition yet.
INSERT INTO queen.consumer_groups_metadata (tenant_id, consumer_group, queue_id, subscription_mode, subscription_timestamp,
    conflation, cursors_deleted_at)
SELECT q.tenant_id, '__QUEUE_MODE__', q.id, 'all', 'epoch', false, clock_timestamp()
FROM queen.queues q
WHERE q.kind = 'task' AND q.deleted_at IS NULL AND NOT q.records_completions
  AND q.id NOT IN (SELECT d.queue_id FROM queen.queue_definitions d)
  AND NOT EXISTS (SELECT FROM queen.consumer_groups_metadata m WHERE m.queue_id = q.id AND m.consumer_group = '__QUEUE_MODE__')
  AND NOT EXISTS (SELECT FROM queen.group_resets r WHERE r.queue_id = q.id AND r.consumer_group = '__QUEUE_MODE__')
ON CONFLICT DO NOTHING;

-- The first push changes nothing that servers or the statistics remember about a queue.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION queen._queue_changed() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    IF OLD.deleted_at IS NULL AND OLD IS DISTINCT FROM NEW AND (OLD.kind = 'undecided' AND NEW.kind = 'log') IS NOT TRUE THEN
        INSERT INTO queen.queue_changes (tenant_id, queue) VALUES (OLD.tenant_id, OLD.name) ON CONFLICT DO NOTHING;
    END IF;
    RETURN NULL;
END $$;
-- +goose StatementEnd

-- The functions of release 8 run until the upgrade replaces them. A task that they create must not be left undecided,
-- because its next job over HTTP would make it a log.
-- +goose StatementBegin
CREATE FUNCTION queen._mark_task() RETURNS trigger
LANGUAGE plpgsql AS $$
BEGIN
    NEW.kind := 'task';
    RETURN NEW;
END $$;
-- +goose StatementEnd
REVOKE ALL ON FUNCTION queen._mark_task() FROM PUBLIC;
CREATE TRIGGER queues_mark_task BEFORE UPDATE OF records_completions, awaits_task ON queen.queues
    FOR EACH ROW WHEN (NEW.kind <> 'task' AND (NEW.records_completions OR NEW.awaits_task)) EXECUTE FUNCTION queen._mark_task();

-- +goose StatementBegin
DO $$
DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT q.name, q.tenant_id FROM queen.queue_definitions d JOIN queen.queues q ON q.id = d.queue_id
        WHERE NOT d.created_queue AND q.deleted_at IS NULL ORDER BY 1, 2
    LOOP
        RAISE WARNING 'task % of tenant % runs on the log of another program; it keeps running, and regent doctor shows the choices',
            to_json(r.name), r.tenant_id;
    END LOOP;
END $$;
-- +goose StatementEnd
