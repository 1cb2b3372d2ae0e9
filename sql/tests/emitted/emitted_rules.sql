-- Leases, limits, pages, encryption, tenants and retention of emitted values.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/emitted.sql

-- Only the live lease of a task's worker can emit, and invalid input is named.
DO $$
DECLARE
    v_ref text := pg_temp.start('leases');
    r_other record;
BEGIN
    PERFORM pg_temp.is(pg_temp.emit('leases', '[1]', E'a\n'), 'QN400 step must have at most 255 characters and no control character', 'step');
    PERFORM pg_temp.is(pg_temp.emit('leases', to_json(array_fill(1, '{1001}'))), 'QN400 values has more than 1000 elements', 'many');
    PERFORM pg_temp.is(pg_temp.emit('leases', json_build_array(repeat('x', 1048575))), 'QN413 an element of values is larger than 1 MiB', 'large');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.emit_v1(%L, %s, %L, ARRAY[NULL::json])', h.partition_id, h.at, h.lease_id)), 12),
        'QN400 values', 'NULL') FROM held h WHERE h.queue = 'leases';
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.read_emitted_v1(%L, ''x'')', v_ref)), 11), 'QN400 after', 'cursor');
    SELECT * INTO r_other FROM queen.pop_v2('leases', p_group => 'audit');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.emit_v1(%L, %s, %L, ''{1}'', p_group => ''audit'')',
        r_other.partition_id, r_other."offset", r_other.lease_id)), 19), 'QN400 consumerGroup', 'another group');

    UPDATE queen.log_open_messages SET due_at = now() - interval '1 second';
    PERFORM pg_temp.is(pg_temp.emit('leases', '[1]'), 'QN409 invalid or expired lease', 'expired');
    PERFORM pg_temp.is(pg_temp.batch('leases', 0, 0, '[1]'), 'lease_lost', 'expired, from a server');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), '', 'nothing is stored');
END $$;

-- A job keeps 16 MiB. A reader gets them in pages, and one truncation. A retraction makes room again.
DO $$
DECLARE
    v_ref text := pg_temp.start('large');
    v_mebibyte text := repeat('x', 1048574);
    v_page json;
    v_items json[] := '{}';
BEGIN
    PERFORM pg_temp.is(pg_temp.emit('large', json_build_array(v_mebibyte)), 'true', 'value ' || n) FROM generate_series(1, 15) n;
    PERFORM pg_temp.is(pg_temp.emit('large', json_build_array(v_mebibyte, 1, 2)), 'false', 'across the limit');
    PERFORM pg_temp.is(pg_temp.emit('large', '[3]'), 'false', 'beyond the limit');
    LOOP
        v_page := queen.read_emitted_v1(v_ref, v_page ->> 'cursor');
        v_items := v_items || ARRAY(SELECT json_array_elements(v_page -> 'items'));
        ASSERT json_array_length(v_page -> 'items') < 3, 'a page is limited by its size';
        EXIT WHEN v_page ->> 'more' = 'false';
    END LOOP;
    PERFORM pg_temp.is(cardinality(v_items), 17, 'items'), pg_temp.is(v_items[16] ->> 'value' = v_mebibyte, true, 'the last value');
    PERFORM pg_temp.is(v_items[17] ->> 'truncated', 'true', 'the last item');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_follow_jobs_v1(
        to_json(array_fill(json_build_object('reference', v_ref, 'wants_values', true, 'is_due', true), '{9}')))), 8::bigint, 'pages in one statement');
    PERFORM pg_temp.run_again('large');
    PERFORM pg_temp.is(pg_temp.emit('large', '[4]'), 'true', 'the next run');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_page ->> 'cursor'), '- 4', 'the next run');
END $$;

-- A reader does not end before it has read everything, and can begin before a delayed job.
DO $$
DECLARE
    v_ref text := pg_temp.start('pages');
    v_page json;
BEGIN
    PERFORM pg_temp.emit('pages', to_json(array_fill(1, '{1000}'))), pg_temp.emit('pages', '[2]'), pg_temp.end_job('pages', 0);
    v_page := queen.read_emitted_v1(v_ref);
    PERFORM pg_temp.is(concat_ws(' ', json_array_length(v_page -> 'items'), v_page ->> 'more', v_page ->> 'ended'), '1000 true false', 'first page');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_page ->> 'cursor'), '2 .', 'second page');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, '1001'), '.', 'the last cursor');
    PERFORM pg_temp.is(pg_temp.refusal(format('SELECT queen.read_emitted_v1(%L, ''1002'')', v_ref)),
        'QN400 after after is not the cursor of an item of this job', 'the cursor of a job with more items');
    PERFORM pg_temp.enqueue('pages', 1, '[{"delayMs": 60000}]');
    PERFORM pg_temp.is(pg_temp.emitted((pg_temp.job('pages', 1)).reference), '', 'scheduled');
END $$;

-- One reader's error does not fail the statement that it shares with others.
DO $$
DECLARE
    v_deep text := pg_temp.start('deep');
    v_flat text := pg_temp.start('flat');
BEGIN
    PERFORM pg_temp.emit('deep', (repeat('[', 5000) || repeat(']', 5000))::json), pg_temp.emit('flat', '[1]');
    SET LOCAL max_stack_depth = '200kB'; -- a read is nested more deeply than the call that has stored the value
    PERFORM pg_temp.is(string_agg(coalesce(news.page #>> '{items,0,value}', 'error'), ' '), 'error error error 1', 'answers')
    FROM queen.log_follow_jobs_v1((
        SELECT json_agg(json_build_object('reference', f.reference, 'after', f.after, 'wants_values', true, 'is_due', true))
        FROM (VALUES (v_deep, '0'), ('eA', '0'), (v_flat, '2'), (v_flat, '0')) f (reference, after))) news;
    RESET max_stack_depth;
END $$;

-- Plaintext is refused on an encrypted queue, and another tenant neither reads nor writes.
DO $$
DECLARE
    v_ref text := pg_temp.start('private');
    v_other uuid := gen_random_uuid();
BEGIN
    PERFORM pg_temp.emit('private', '[1]');
    PERFORM pg_temp.is(queen.read_emitted_v1(v_ref, p_tenant_id => v_other)::jsonb - 'cursor',
        '{"items": [], "more": false, "state": "unknown", "ended": true}', 'read');
    PERFORM pg_temp.is((SELECT news.page ->> 'state' FROM queen.log_follow_jobs_v1(json_build_array(json_build_object(
        'tenant_id', v_other, 'reference', v_ref, 'wants_values', true, 'is_due', true))) news), 'unknown', 'follow');
    PERFORM pg_temp.is(queen.log_emit_v1(json_build_array(json_build_object('partition_id', h.partition_id, 'offset', h.at, 'lease_id', h.lease_id,
        'step', '', 'run', 0, 'batch', 1, 'items', '[2]', 'sizes', '{1}')), v_other) -> 0 ->> 'status', 'lease_lost', 'write')
    FROM held h WHERE h.queue = 'private';
    UPDATE queen.queues SET encryption_enabled = true WHERE name = 'private';
    PERFORM pg_temp.is(pg_temp.emit('private', '[3]'), 'QN409 the queue is encrypted: emit the values of its jobs over HTTP', 'encrypted');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), '1', 'stored');
END $$;

-- The values stay as long as their job, also as a dead letter and after a redrive.
DO $$
DECLARE
    v_ref text;
BEGIN
    DELETE FROM queen.job_emitted;
    v_ref := pg_temp.start('retained');
    PERFORM pg_temp.emit('retained', '[1]', 'a'), pg_temp.step('retained', 'a'), pg_temp.end_job('retained', 0, 'dlq');
    PERFORM pg_temp.retain('retained');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), 'a:1 .', 'dead letter');
    PERFORM pg_temp.redrive(v_ref);
    PERFORM pg_temp.take('retained');
    PERFORM pg_temp.end_job('retained', 0);
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), 'a:1 .', 'completed');
    PERFORM pg_temp.retain('retained');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.job_emitted), 0::bigint, 'after retention');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, '1'), '.', 'the reader of a deleted job ends');

    PERFORM pg_temp.start('deleted');
    PERFORM pg_temp.is(pg_temp.emit('deleted', '[1]'), 'true', 'emitted');
    PERFORM queen.delete_queue_v1('deleted');
    PERFORM queen.log_reclaim_step_v1() FROM generate_series(1, 10);
    PERFORM pg_temp.is((SELECT count(*) FROM queen.job_emitted), 0::bigint, 'after the deletion of the queue');
END $$;
ROLLBACK;
