-- A workload that uses every feature, with retention set, for TestSteadyState. Each call of pg_temp.cycle makes the
-- same calls with new ids, keys and names. The partitions whose names begin with "kept" stay in use, so that a row which
-- only goes with its partition is noticed too.

CREATE PROCEDURE pg_temp.pass(p_time interval) LANGUAGE sql AS $$
    SELECT setval('public.clock_offset_ms',
        pg_sequence_last_value('public.clock_offset_ms') + (extract(epoch FROM p_time) * 1000)::bigint)
$$;

CREATE FUNCTION pg_temp.new_id() RETURNS text LANGUAGE sql AS $$ SELECT md5(random()::text) $$;

-- Pushes a batch to a partition, with random ids or generated ones.
CREATE PROCEDURE pg_temp.push(p_queue text, p_partition text, p_count integer, p_random boolean) LANGUAGE sql AS $$
    SELECT queen.push_many_v2(p_queue, array_agg(to_json(md5(i::text))), array_agg(p_partition),
        array_agg(CASE WHEN p_random THEN pg_temp.new_id() END))
    FROM generate_series(1, p_count) i
$$;

-- Completes all that a group can receive. One lease may cover several partitions.
CREATE PROCEDURE pg_temp.drain(p_queue text, p_group text, p_conflation boolean DEFAULT false) LANGUAGE plpgsql AS $$
DECLARE
    v_leases text[];
BEGIN
    LOOP
        v_leases := ARRAY(SELECT DISTINCT p.lease_id
            FROM queen.pop_v2(p_queue, 1000, p_group, p_max_partitions => 20, p_conflation => p_conflation) p);
        EXIT WHEN v_leases = '{}';
        PERFORM queen.ack_lease_v1(l, p_group) FROM unnest(v_leases) l;
        COMMIT;
    END LOOP;
END $$;

CREATE PROCEDURE pg_temp.configure() LANGUAGE plpgsql AS $$
DECLARE
    v_completed jsonb := '{"retentionEnabled": true, "completedRetentionSeconds": 3600, "deadLetterRetentionSeconds": 3600}';
    v_aged jsonb := '{"retentionEnabled": true, "retentionSeconds": 3600}';
BEGIN
    PERFORM setseed(0.5);
    PERFORM queen.define_job_queue_v1('task', '{"rateLimit": {"messages": 9999, "perSeconds": 86400}, "maxConcurrency": 500,
            "partitionConcurrency": 200}'),
        queen.define_job_queue_v1('digest', '{"ordered": true, "conflation": true}');
    PERFORM queen.configure_queue_v1(c.name, c.options) FROM (VALUES
        ('task', '{"deadLetterRetentionSeconds": 3600}'::jsonb),
        ('copy', v_aged || '{"numberedPartitions": 2}'),
        ('ordered', v_completed || '{"feedQueue": "copy"}'),
        ('unordered', v_completed || '{"ordered": false}'),
        ('sized', '{"retentionEnabled": true, "retentionMessages": 50}'),
        ('evicted', '{"maxWaitTimeSeconds": 60}'),
        ('state', '{"cleanupPolicy": "compact", "deleteRetentionSeconds": 60}'),
        ('changes', v_aged || '{"cleanupPolicy": "compact,delete"}'),
        ('windows', v_aged),
        ('topic', v_aged || '{"numberedPartitions": 2}')) c (name, options);
    PERFORM queen.set_group_controls_v1('ordered', 'g', '{"maxConcurrency": 50, "rateLimit": {"messages": 99999, "perSeconds": 86400}}'),
        queen.set_schedule_v1('task', 'often', '* * * * *', '1');
END $$;

CREATE PROCEDURE pg_temp.messages(n integer) LANGUAGE plpgsql AS $$
BEGIN
    FOR i IN 1..5 LOOP
        CALL pg_temp.push('ordered', 'kept', 300, true);
        CALL pg_temp.push('ordered', 'kept-generated', 100, false);
        CALL pg_temp.push('ordered', format('gone-%s-%s', n, i), 20, true);
        CALL pg_temp.push('unordered', 'Default', 40, i > 2);
        CALL pg_temp.push('sized', 'kept', 40, true);
        CALL pg_temp.push('evicted', format('gone-%s', n), 10, false);
        CALL pg_temp.push(format('gone-%s', n), 'p', 20, true);
        PERFORM queen.push_v2('ordered', '1', 'kept', pg_temp.new_id()), queen.push_v2('ordered', '1', 'kept')
        FROM generate_series(1, 10);
        -- Keys that are overwritten, keys that are deleted, and keys that expire.
        PERFORM queen.push_v2('state', '1', 'kept', p_key => 'k' || k), queen.push_v2('state', '1', 'kept', p_key => id),
            queen.push_v2('state', 'null', 'kept', p_key => id), queen.push_v2('changes', '1', 'kept', p_key => id)
        FROM (SELECT k, pg_temp.new_id() AS id FROM generate_series(1, 5) k) x;
        COMMIT;
    END LOOP;
    -- This payload is stored out of line.
    PERFORM queen.push_v2('ordered', to_json(string_agg(pg_temp.new_id(), '')), 'kept') FROM generate_series(1, 1000);
    PERFORM queen.pop_v2('evicted', 1, 'g', p_auto_ack => true), queen.pop_v2(format('gone-%s', n), 1, 'g');
    PERFORM queen.record_trace_v1(p.partition_id, p.transaction_id, '1', 'g', NULL, ARRAY[pg_temp.new_id()]),
        queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, 'g', 'dlq')
    FROM (VALUES ('ordered'), ('unordered')) q (name), generate_series(1, 10) i, queen.pop_v2(q.name, sign(i)::integer, 'g') p;
    COMMIT;
    PERFORM queen.redrive_dead_letters_step_v1('ordered', p_max_rows => 5, p_only_group => false),
        queen.redrive_dead_letters_step_v1('unordered', p_max_rows => 5);
    COMMIT;
    CALL pg_temp.drain('ordered', 'g');
    CALL pg_temp.drain('unordered', 'g');
    PERFORM queen.seek_consumer_group_v1('ordered', 'g', p_timestamp => '2000-01-01T00:00:00Z', p_partition => 'kept-generated');
    PERFORM queen.pop_v2('ordered', 1, format('gone-%s', n));
    COMMIT;
    PERFORM queen.delete_consumer_group_v1(format('gone-%s', n), 'ordered'), queen.delete_queue_v1(format('gone-%s', n));
END $$;

CREATE PROCEDURE pg_temp.jobs(n integer) LANGUAGE plpgsql AS $$
DECLARE
    v_reference text;
    v_count integer := 0;
    r record;
BEGIN
    FOR i IN 1..60 LOOP
        v_reference := queen.enqueue_v1('task', '1', p_transaction_id => CASE WHEN i % 2 = 0 THEN pg_temp.new_id() END,
            p_priority => CASE WHEN i % 5 = 0 THEN 'high' END,
            p_deliver_at => CASE WHEN i % 3 = 0 THEN now() + interval '1 minute' END,
            p_unique_key => CASE WHEN i % 4 = 0 THEN pg_temp.new_id() END,
            p_expires_at => CASE WHEN i % 11 = 0 THEN now() + (i % 2) * interval '1 day' END);
        PERFORM queen.cancel_job_v1(v_reference) WHERE i % 7 = 0;
        v_reference := queen.enqueue_v1('digest', '1', CASE WHEN i % 2 = 0 THEN 'kept' ELSE format('gone-%s-%s', n, i % 6) END);
        PERFORM queen.cancel_job_v1(v_reference, 'tasks') WHERE i % 20 = 0;
        COMMIT;
    END LOOP;
    PERFORM queen.schedule_v2('ordered', '1', now() + interval '1 minute', pg_temp.new_id(), 'kept') FROM generate_series(1, 20);
    COMMIT;
    CALL pg_temp.pass('2 minutes');
    CALL queen.run_maintenance_v1();
    FOR r IN SELECT p.* FROM generate_series(1, 40) i, queen.pop_v2('task', sign(i)::integer) p LOOP
        v_count := v_count + 1;
        PERFORM queen.set_output_v1(r.partition_id, r."offset", r.lease_id, '{"done": true}'),
            queen.set_progress_v1(r.partition_id, r."offset", r.lease_id, '100'),
            queen.emit_v1(r.partition_id, r."offset", r.lease_id, '{1,2}');
        PERFORM queen.nack_v1(r.partition_id, ARRAY[r.transaction_id], r.lease_id, NULL,
            CASE v_count % 5 WHEN 0 THEN 'dlq' WHEN 1 THEN 'failed' ELSE 'retry' END, 'an error')
        WHERE v_count % 5 < 3;
        PERFORM queen.ack_lease_v1(r.lease_id, NULL) WHERE v_count % 5 = 3; -- the remaining leases expire
        PERFORM queen.retry_job_v1(queen.reference_v1('task', r.partition, r.transaction_id, r."offset")) WHERE v_count % 10 = 0;
        COMMIT;
    END LOOP;
    ASSERT v_count = 40, format('%s jobs were delivered', v_count);
    CALL pg_temp.pass('10 minutes');
    CALL pg_temp.drain('task', NULL);
    CALL pg_temp.drain('digest', 'tasks', true);
    CALL pg_temp.drain('ordered', 'g');
END $$;

-- The first job of this queue never ends, and the first of each later cycle waits until the next.
CREATE PROCEDURE pg_temp.postponed(n integer) LANGUAGE plpgsql AS $$
DECLARE
    v_first boolean := queen.ensure_job_queue_v1('postponed');
BEGIN
    CALL pg_temp.drain('postponed', NULL);
    PERFORM queen.enqueue_v1('postponed', to_json(n), 'kept') FROM generate_series(1, 40);
    PERFORM queen.log_ack_v2(ARRAY[p.partition_id], '{__QUEUE_MODE__}', ARRAY[p.lease_id], '{1}', ARRAY[p.transaction_id], '{retry}',
        p_retry_after_seconds => ARRAY[30 * 86400])
    FROM queen.pop_v2('postponed', 1) p;
    UPDATE queen.log_open_messages m SET due_at = '2199-01-01Z' WHERE v_first AND m.due_at > clock_timestamp() + interval '29 days';
    PERFORM queen.log_ack_v2(ARRAY[p.partition_id], '{__QUEUE_MODE__}', ARRAY[p.lease_id], '{1}', ARRAY[p.transaction_id], '{unstarted}',
        p_retry_after_ms => '{0}')
    FROM queen.pop_v2('postponed', 1) p;
    CALL pg_temp.drain('postponed', NULL);
END $$;

-- Parents with a step, a signal and children, of which some are delayed, fail or are canceled.
CREATE PROCEDURE pg_temp.steps() LANGUAGE plpgsql AS $$
DECLARE
    r record;
BEGIN
    PERFORM queen.ensure_job_queue_v1('parent'), queen.signal_job_v1(queen.enqueue_v1('parent', '1', 'kept', p_deliver_at => now()), 'go')
    FROM generate_series(1, 20);
    COMMIT;
    CALL queen.run_maintenance_v1();
    FOR r IN SELECT p.*, i FROM generate_series(1, 20) i, queen.pop_v2('parent', sign(i)::integer) p LOOP
        PERFORM queen.emit_v1(r.partition_id, r."offset", r.lease_id, '{1,2}', 'step');
        PERFORM queen.record_result_v1(r.partition_id, r."offset", r.lease_id, 'step', '1'),
            queen.log_spawn_jobs_v1(r.partition_id, r."offset", r.lease_id, 'parts', 0, true, 'task', '{1,2,3}', '[{}, {}, {"delayMs": 1}]', '{1,2,3}'),
            queen.log_await_entry_v1(r.partition_id, r."offset", r.lease_id, 'child_wait', 'parts');
        PERFORM queen.cancel_job_v1(queen.reference_v1('parent', 'kept', r.transaction_id, r."offset")) WHERE r.i % 4 = 0;
        PERFORM queen.log_ack_v2(ARRAY[r.partition_id], '{__QUEUE_MODE__}', ARRAY[r.lease_id], '{1}', ARRAY[r.transaction_id], '{unstarted}',
            p_retry_after_ms => '{60000}');
        COMMIT;
    END LOOP;
    CALL pg_temp.pass('2 minutes');
    CALL queen.run_maintenance_v1();
    PERFORM queen.nack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, 'dlq') FROM queen.pop_v2('task', 1) p;
    COMMIT;
    CALL pg_temp.drain('task', NULL);
    CALL queen.run_maintenance_v1();
    CALL pg_temp.drain('parent', NULL);
END $$;

CREATE PROCEDURE pg_temp.kafka(n integer) LANGUAGE plpgsql AS $$
DECLARE
    v_name text;
    v_end bigint;
    r_member queen.kafka_join_row := queen.log_kafka_join_group_v1('k', '', NULL, 'consumer', '{range}', '{m}', '{topic}', 60000, 60000);
    r_producer queen.kafka_producer_row;
BEGIN
    ASSERT (queen.log_kafka_sync_group_v1('k', r_member.member_id, NULL, r_member.generation)).error = '';
    PERFORM queen.log_kafka_heartbeat_v1('k', r_member.member_id, NULL, r_member.generation, NULL, gen_random_uuid(), 5000);
    -- A member of the consumer protocol joins a new group and never returns.
    ASSERT (SELECT h.error = '' FROM queen.log_kafka_consumer_heartbeat_v1(pg_temp.new_id(), pg_temp.new_id(), 0, '{}', '{}', '{topic}',
        p_rebalance_timeout_ms => 60000, p_session_timeout_ms => 60000) h);
    -- Idempotent producers, and transactions that are committed, aborted and abandoned.
    FOR i IN 1..12 LOOP
        v_name := CASE WHEN i % 4 > 0 THEN pg_temp.new_id() END;
        r_producer := queen.log_kafka_init_producer_v1(v_name);
        PERFORM queen.log_kafka_add_to_transaction_v1(v_name, r_producer.producer_id, 0, '{topic}', '{0}'),
            queen.log_kafka_add_to_transaction_v1(v_name, r_producer.producer_id, 0)
        WHERE v_name IS NOT NULL;
        ASSERT (SELECT p.status IN ('stored', 'staged') FROM queen.log_produce_v1('{topic}', '{0}', '{200}', '{0}',
            ARRAY[r_producer.producer_id], '{0}', '{0}', '{false}', array_fill('1'::text, '{200}'), NULL, NULL, NULL,
            p_transactional_id => v_name) p);
        v_end := (SELECT h.head_offset + 1 FROM queen.partition_head h JOIN queen.queues q ON q.id = h.queue_id
            WHERE q.name = 'topic' AND h.name = 'Default-0');
        ASSERT (SELECT c.error = '' FROM queen.log_kafka_commit_offsets_v1('k', r_member.member_id, NULL, r_member.generation,
            '{topic}', '{0}', ARRAY[v_end], NULL, v_name, CASE WHEN v_name IS NOT NULL THEN r_producer.producer_id END,
            CASE WHEN v_name IS NOT NULL THEN 0 END) c);
        PERFORM queen.log_kafka_end_transaction_v1(v_name, r_producer.producer_id, 0, i % 4 = 1) WHERE i % 4 IN (1, 2);
        COMMIT;
    END LOOP;
    PERFORM queen.log_delete_records_v1('topic', 0, v_end - 1110);
END $$;

-- Keys, stream state, and what servers record about themselves.
CREATE PROCEDURE pg_temp.others(n integer) LANGUAGE plpgsql AS $$
DECLARE
    v_query uuid := (queen.register_stream_query_v1('s', 'windows', 'h', p_state_idle_seconds => 3600)).query_id;
    v_spool uuid := md5('spool')::uuid;
BEGIN
    PERFORM queen.kv_put_v1('cache', pg_temp.new_id(), '1', 60) FROM generate_series(1, 200);
    FOR i IN 1..10 LOOP
        PERFORM queen.push_v2('windows', '1', 'kept');
        PERFORM queen.log_stream_cycle_v1(v_query, p.partition_id, ARRAY[pg_temp.new_id()], ARRAY['1'::json],
            p_consumer_group => 'g', p_lease_id => p.lease_id, p_ack_count => 1)
        FROM queen.pop_v2('windows', 1, 'g', 'kept') p;
        PERFORM queen.log_flush_metrics_v1(gen_random_uuid(), format('host-%s', n), 6632, i, '{"push_messages": 1}', '{"samples": 1}',
            jsonb_build_array(
                jsonb_build_object('tenant_id', queen._tenant(NULL), 'queue', 'ordered', 'push_messages', 1, 'parked', 1),
                jsonb_build_object('tenant_id', queen._tenant(NULL), 'queue', 'sized', 'pop_empty', 1, 'parked', 1)));
        PERFORM queen.log_abandon_push_v1(100 * n + i),
            queen.log_replay_spool_v1(v_spool, 100 * n + i, 0, 1, '{windows}', '{spooled}', '{1}', '{1}', ARRAY[pg_temp.new_id()]),
            queen.log_forget_spool_v1(v_spool, '{}'),
            queen.log_report_worker_v1(gen_random_uuid(), 'crashed', '[{"queue": "task", "definition": {}, "running": 1}]',
                '[{"queue": "task", "name": "often"}]', true, NULL);
        COMMIT;
        CALL pg_temp.pass('1 minute');
    END LOOP;
END $$;

-- A cycle begins after the longest default retention, that of statistics. Until its end, only that and the 30 days of
-- an empty partition have not passed again.
CREATE PROCEDURE pg_temp.cycle(n integer) LANGUAGE plpgsql AS $$
BEGIN
    CALL pg_temp.pass('13 weeks');
    COMMIT;
    CALL pg_temp.messages(n);
    COMMIT;
    CALL pg_temp.kafka(n);
    COMMIT;
    CALL pg_temp.jobs(n);
    COMMIT;
    CALL pg_temp.postponed(n);
    COMMIT;
    CALL pg_temp.steps();
    COMMIT;
    CALL pg_temp.others(n);
    COMMIT;
    FOR i IN 1..2 LOOP
        CALL queen.run_maintenance_v1(p_trace_days => 30);
        CALL pg_temp.pass('1 week');
        COMMIT;
    END LOOP;
    CALL queen.run_maintenance_v1(p_trace_days => 30);
END $$;
