-- The migration gives each existing queue its kind. This applies it again to queues as release 8 has left them.
BEGIN;
SELECT queen.define_job_queue_v1('defined'), queen.ensure_job_queue_v1('shared'), queen.configure_queue_v1('configured'),
    queen.configure_queue_v1('topic', '{"numberedPartitions": 1}'), queen.configure_queue_v1('compacted', '{"cleanupPolicy": "compact"}'),
    queen.log_restore_v1('restored', 'file', 0, 1, '{Default}', '{1}', '{1}', '{a}', NULL, NULL, NULL);
SELECT FROM unnest('{pushed,enqueued,shared}'::text[]) q, queen.push_v2(q, '1');
UPDATE queen.queues SET awaits_task = name IN ('enqueued', 'restored'), records_completions = name = 'defined';
UPDATE queen.queue_definitions SET created_queue = false WHERE queue = 'shared';
INSERT INTO queen.queue_definitions (tenant_id, queue, queue_id, definition, created_queue, expires_at)
SELECT tenant_id, name, gen_random_uuid(), '{"jobs": {"unique": true}}', true, now() FROM queen.queues WHERE name = 'pushed';
ALTER TABLE queen.queues DROP COLUMN kind CASCADE;
\ir ../../migrations/00113_queue_kinds.sql
DO $$
DECLARE
    v_kinds jsonb := (SELECT jsonb_object_agg(name, kind) FROM queen.queues WHERE deleted_at IS NULL);
BEGIN
    ASSERT v_kinds = '{"defined": "task", "shared": "task", "enqueued": "task", "pushed": "log", "topic": "log", "compacted": "log",
        "configured": "undecided", "restored": "undecided"}', v_kinds;
    ASSERT ARRAY(SELECT q.name::text FROM queen.consumer_groups_metadata m JOIN queen.queues q ON q.id = m.queue_id ORDER BY 1)
        = '{defined,enqueued,shared}', 'every task is subscribed';
    ASSERT (SELECT bool_and(m.status = 'queued') FROM queen.push_many_v2('pushed', '{2,2}') m), 'a log with the name of a deleted task';
    UPDATE queen.queues SET records_completions = true WHERE name = 'configured';
    ASSERT (SELECT kind = 'task' FROM queen.queues WHERE name = 'configured'), 'release 8 defines a task before its functions are replaced';
END $$;

-- A later migration ends the seeks back that release 8 has begun in tasks, and leaves other seeks alone.
SELECT queen._begin_reset(id, 'audit', 'epoch', now()) FROM queen.queues WHERE name IN ('enqueued', 'pushed');
UPDATE queen.group_resets r SET keeps_started = true FROM queen.queues q WHERE q.id = r.queue_id AND q.name = 'enqueued';
\ir ../../migrations/00142_release8_leftovers.sql
DO $$
BEGIN
    PERFORM queen._continue_reset(r.queue_id, r.consumer_group, 100) FROM queen.group_resets r;
    ASSERT ARRAY(SELECT q.name::text FROM queen.group_resets r JOIN queen.queues q ON q.id = r.queue_id) = '{pushed}', 'the remaining seeks';
END $$;
ROLLBACK;
