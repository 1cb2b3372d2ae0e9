-- Every rule of retention waits for the archive, without an option, for up to retentionSinkHoldMaxSeconds.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
CREATE FUNCTION pg_temp.arrange(p_queue text, p_options jsonb) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.configure_queue_v1(p_queue, p_options || '{"retentionEnabled": true}');
    PERFORM queen.push_v1(p_queue, n::text::json, 'p', p_key => 'k') FROM generate_series(1, 5) n;
    PERFORM queen.pop_v1(p_queue, 5, 'g', p_auto_ack => true);
END $$;
-- Runs retention and compaction as if p_later had passed, and returns the messages that remain in a queue.
CREATE FUNCTION pg_temp.kept(p_queue text, p_later interval DEFAULT '1 hour') RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_now timestamptz := clock_timestamp() + p_later;
    v_id uuid := pg_temp.partition_id(p_queue);
BEGIN
    FOR i IN 1..3 LOOP
        PERFORM queen.log_sweep_step_v1(d.phase, v_id, p_now => v_now) FROM queen.log_retention_due_v1(p_now => v_now, p_resume => true) d
        WHERE d.partition_id = v_id AND d.phase <> 2;
        PERFORM queen.log_compact_step_v1(v_id, p_now => v_now);
    END LOOP;
    RETURN (SELECT coalesce(string_agg(m.payload::text, ' '), '') FROM queen.read_v2(p_queue, 'p', p_from_offset => 0) m);
END $$;
-- Lets the archive reach the time of the message at an offset, which it has then not copied yet.
CREATE FUNCTION pg_temp.archive_before(p_queue text, p_offset bigint) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.sink_queues a SET archived_until = (SELECT s.created_at FROM queen._segment_at(pg_temp.partition_id(p_queue), p_offset) s)
    WHERE a.queue = p_queue
$$;

DO $$
DECLARE
    c_all CONSTANT text := '1 2 3 4 5';
    q text;
    v_options jsonb;
    v_rest text;
BEGIN
    FOR q, v_options, v_rest IN VALUES
        ('completed', '{"completedRetentionSeconds": 1}'::jsonb, ''), ('age', '{"retentionSeconds": 1}', ''),
        ('wait', '{"maxWaitTimeSeconds": 1}', ''), ('count', '{"retentionMessages": 1}', '5'), ('size', '{"retentionBytes": 1}', '5'),
        ('compacted', '{"cleanupPolicy": "compact"}', '5'), ('mixed', '{"retentionMessages": 1, "retentionSinkHold": "lake"}', '5')
    LOOP
        PERFORM pg_temp.arrange(q, v_options), queen.log_sink_due_v1('default', 'server', ARRAY[q]);
        PERFORM pg_temp.is(pg_temp.kept(q), c_all, q || ' before the first commit');
        PERFORM pg_temp.is(queen.get_retention_preview_v1(q) #>> '{totals,messages}', '0', q);
        PERFORM pg_temp.archive_before(q, 2);
        PERFORM pg_temp.is(pg_temp.kept(q), '3 4 5', q || ' with two archived');
        ASSERT (SELECT s.hold AND s.records_lost = 0 FROM queen.sink_status s WHERE s.queue = q), q;
        ASSERT NOT EXISTS (SELECT FROM queen.log_retention_due_v1(p_resume => true) d WHERE d.queue = q), 'a held partition is not due';
        UPDATE queen.maintenance_leases SET next_due_at = now() + interval '8 days' WHERE task = queen._sink_lease_name('default', q);
        PERFORM pg_temp.is(pg_temp.kept(q, '6 days'), '3 4 5', q || ' within the cap');
        PERFORM pg_temp.is(pg_temp.kept(q, '8 days'), v_rest, q || ' beyond the cap');
    END LOOP;

    PERFORM pg_temp.arrange('two', '{"retentionSeconds": 1}'), queen.log_sink_due_v1('default', 'server', '{two}');
    PERFORM pg_temp.archive_before('two', 2), queen.log_sink_due_v1('second', 'server', '{two}');
    PERFORM pg_temp.is(pg_temp.kept('two'), c_all, 'the slower of two archives decides');
    PERFORM queen.delete_sink_v1('second', 'two');
    PERFORM pg_temp.is(pg_temp.kept('two'), '3 4 5', 'a deleted archive');

    PERFORM pg_temp.arrange('off', '{"retentionSeconds": 1}'), queen.log_sink_due_v1('default', 'server', '{off}');
    UPDATE queen.queues SET created_at = now() - interval '1 year' WHERE name = 'off';
    UPDATE queen.maintenance_leases SET next_due_at = now() - interval '6 days' WHERE task = queen._sink_lease_name('default', 'off');
    PERFORM pg_temp.is(pg_temp.kept('off'), c_all, 'an archive that has stopped');
    UPDATE queen.maintenance_leases SET next_due_at = now() - interval '8 days', enabled = false WHERE task = queen._sink_lease_name('default', 'off');
    PERFORM pg_temp.is(pg_temp.kept('off'), c_all, 'a paused archive');
    UPDATE queen.maintenance_leases SET enabled = true WHERE task = queen._sink_lease_name('default', 'off');
    PERFORM pg_temp.is(pg_temp.kept('off'), '', 'an archive that no server has run for longer than the cap');
    ASSERT (SELECT NOT s.hold FROM queen.sink_status s WHERE s.queue = 'off');

    PERFORM queen.log_sink_due_v1('all', 'server');
    PERFORM pg_temp.arrange('new', '{"retentionMessages": 1}'), pg_temp.arrange('ended', '{"retentionMessages": 1}');
    PERFORM pg_temp.is(pg_temp.kept('new'), c_all, 'a queue that an archive of all queues has yet to find');
    PERFORM queen.log_sink_due_v1('all', 'server', '{ended}');
    PERFORM pg_temp.is(pg_temp.kept('new'), '5', 'the archive has changed to a list of queues');
    PERFORM queen.log_sink_due_v1('all', 'server');
    PERFORM queen.delete_sink_v1('all', 'ended');
    PERFORM pg_temp.is(pg_temp.kept('ended'), '5', 'an archive of all queues has been deleted');

    PERFORM queen.log_sink_due_v1('all', 'server');
    UPDATE queen.system_state SET updated_at = now() - interval '8 days' WHERE key = queen._all_queues_key('all');
    PERFORM pg_temp.arrange('abandoned', '{"retentionMessages": 1}');
    PERFORM pg_temp.is(pg_temp.kept('abandoned'), '5', 'an archive of all queues that no server has run for longer than the cap');
    PERFORM queen.log_sink_due_v1('all', 'server');
    PERFORM pg_temp.arrange('later', '{"retentionMessages": 1}');
    PERFORM pg_temp.is(pg_temp.kept('later'), c_all, 'an archive of all queues that has run for longer than the cap');

    PERFORM queen.configure_queue_v1('age', '{"retentionEnabled": true, "retentionSeconds": 1}', p_tenant_id => gen_random_uuid());
    ASSERT (SELECT c.hold_before IS NULL FROM queen.log_retention_cutoffs_v1() c WHERE c.tenant_id <> queen._sink_tenant()), 'another tenant';
END $$;
ROLLBACK;
