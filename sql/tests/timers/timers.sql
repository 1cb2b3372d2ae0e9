-- Scheduling, inspecting and firing timers.
BEGIN;

-- Fires at a time relative to now, and returns 'queue/partition result timers' for each partition. After a failure,
-- partitions that are not reached within a second are reported as busy, so such a step is undone and repeated.
CREATE FUNCTION pg_temp.fire(p_after interval DEFAULT '0') RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_start timestamptz := clock_timestamp();
    v_fired text;
BEGIN
    SELECT coalesce(string_agg(format('%s/%s %s %s', queue, partition, result, timers), ', '
        ORDER BY queue, partition, result), '')
    INTO v_fired
    FROM queen._fire_timers(queen._current_tenant(), 1000, now() + p_after, 5, 1000, 60000);
    IF v_fired LIKE '% busy %' AND clock_timestamp() > v_start + interval '1 s' THEN
        RAISE 'too slow';
    END IF;
    RETURN v_fired;
EXCEPTION WHEN raise_exception THEN
    RETURN pg_temp.fire(p_after);
END $$;
CREATE FUNCTION pg_temp.stored(p_queue text, p_partition text DEFAULT 'Default') RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(payload::text, ' ' ORDER BY "offset") FROM queen.read_v1(p_queue, p_partition, 0, 1000)
$$;

DO $$
DECLARE
    r_first queen.timer_result_row := queen.schedule_v1('life', '1', now() + '1 hour', 'k');
    r queen.timer_result_row := queen.schedule_v1('life', '{"b": 1.0,  "a": 2}', now() + '2 hours', 'k', 'p', 'txn');
BEGIN
    ASSERT (r_first.status, r_first.transaction_id) = ('scheduled', r_first.message_id::text);
    ASSERT r.status = 'rescheduled' AND r.message_id <> r_first.message_id;
    ASSERT NOT EXISTS (SELECT FROM queen.queues), 'scheduling creates no queue';
    ASSERT (SELECT (partition, message_id) = ('p', r.message_id) AND created_at < updated_at
        FROM queen.get_timer_v1('life', 'k'));
    ASSERT pg_temp.fire('1:59:59.999999') = '', 'never early';
    ASSERT pg_temp.fire('2 hours') = 'life/p fired 1';
    ASSERT pg_temp.fire('3 hours') = '', 'only once';
    ASSERT (SELECT (id, transaction_id, payload::text) = (r.message_id, 'txn', '{"b": 1.0,  "a": 2}')
        FROM queen.pop_v1('life'));
    ASSERT (SELECT status = 'absent' FROM queen.cancel_timer_v1('life', 'k'));
    PERFORM queen.schedule_v1('life', '1', now(), 'k', p_transaction_id => 'again');
    ASSERT (SELECT (status, transaction_id) = ('cancelled', 'again') FROM queen.cancel_timer_v1('life', 'k'));
    ASSERT pg_temp.fire() = '';
END $$;

-- Every reader returns the ids that scheduling returned, for one partition and for several at once.
DO $$
DECLARE
    v_ids uuid[];
    v_queue text;
    r queen.popped_message;
BEGIN
    FOREACH v_queue IN ARRAY '{narrow,wide}'::text[] LOOP
        v_ids := ARRAY(SELECT message_id FROM queen.push_v1(v_queue, '0', p_transaction_id => 't0'))
            || ARRAY(SELECT s.message_id FROM generate_series(1, 4) i,
                queen.schedule_v1(v_queue, to_json(i), now(), p_transaction_id => 't' || i) s);
        PERFORM queen.schedule_v1(v_queue, '9', now(), p_partition => 'other') WHERE v_queue = 'wide';
        PERFORM pg_temp.fire();
        ASSERT ARRAY(SELECT id FROM queen.read_v1(v_queue, 'Default', 0)) = v_ids, 'read';
        ASSERT ARRAY(SELECT queen._frame_id(id_base, first_offset - segment_base)
            FROM queen.log_fetch_v2(ARRAY[v_queue], '{Default}', '{2}', '{NULL}') WHERE payloads <> '{}') = v_ids[3:];
        ASSERT ARRAY(SELECT id FROM queen.pop_v1(v_queue, 3, NULL, 'Default', p_auto_ack => true)) = v_ids[:3], 'pop';
        SELECT * INTO r FROM queen.pop_v1(v_queue, 1, NULL, 'Default');
        ASSERT (r.id, r."offset") = (v_ids[4], 3::bigint), 'a pop within the segment';
        ASSERT (SELECT id = v_ids[4] FROM queen.get_message_v1(r.partition_id, 't3')), 'lookup';
        PERFORM queen._file_dead_letter(r.partition_id, 'g', 3, 't3', NULL, 0);
        ASSERT (SELECT message_id = v_ids[4] FROM queen.log_dlq WHERE partition_id = r.partition_id), 'dead letter';
        ASSERT (SELECT (status, message_id) = ('duplicate', v_ids[3])
            FROM queen.push_v1(v_queue, '2', p_transaction_id => 't2')), 'a later push is deduplicated';
    END LOOP;
END $$;

DO $$
DECLARE
    r queen.popped_message;
BEGIN
    PERFORM queen.push_v1('same', '0', p, 'txn') FROM unnest('{a,b}'::text[]) p;
    PERFORM queen.schedule_v1('same', to_json(i), now() - i / 2 * interval '1 s', NULL, 'a', 'txn')
    FROM generate_series(1, 3) i;
    PERFORM queen.schedule_v1('same', '4', now(), NULL, 'b', 'txn');
    ASSERT pg_temp.fire() = 'same/a fired 3, same/b fired 1';
    ASSERT pg_temp.stored('same', 'a') = '0 2 3 1', 'in due order, then in scheduling order';
    ASSERT pg_temp.stored('same', 'b') = '0 4', 'a timer is not deduplicated';
    SELECT * INTO r FROM queen.pop_v1('same', 4, NULL, 'a');
    ASSERT (SELECT bool_and(success) AND bool_or(lease_released)
        FROM queen.ack_v1(r.partition_id, '{txn,txn,txn,txn}', p_lease_id => r.lease_id));
END $$;

DO $$
DECLARE
    v_ids uuid[] := ARRAY(SELECT s.message_id FROM generate_series(1, 22) i,
        queen.schedule_v1('large', to_json(repeat('x', 400000) || i), now()) s);
BEGIN
    ASSERT pg_temp.fire() = 'large/Default fired 20', 'a step is limited in bytes';
    ASSERT pg_temp.fire() = 'large/Default fired 2';
    ASSERT ARRAY(SELECT id FROM queen.read_v1('large', 'Default', 0, 100)) = v_ids, 'ids across segments';
END $$;

-- A failing partition delays only its own timers, which end as dead letters that can be replayed.
ALTER TABLE queen.log_segments ADD CONSTRAINT damaged CHECK (payloads[1] <> '"bad"') NOT VALID;
DO $$
DECLARE
    r queen.timer_result_row := queen.schedule_v1('fail', '"bad"', now(), 'k', 'a');
    v_after interval;
BEGIN
    PERFORM queen.ensure_job_queue_v1(q) FROM unnest('{fail,fail.on_failure}'::text[]) q;
    PERFORM queen.schedule_v1('fail', '1', now(), NULL, 'b');
    ASSERT pg_temp.fire() = 'fail/a failed 1, fail/b fired 1';
    ASSERT (SELECT attempts = 1 AND last_error LIKE '%damaged%' FROM queen.get_timer_v1('fail', 'k'));
    r := queen.schedule_v1('fail', '"bad"', now(), 'k', 'a');
    FOREACH v_after IN ARRAY '{0, 1 s, 3 s, 7 s, 15 s}'::interval[] LOOP
        ASSERT pg_temp.fire(v_after - '1 ms') = '', 'the back-off doubles';
        ASSERT pg_temp.fire(v_after) = 'fail/a failed 1', 'rescheduling resets the attempts';
    END LOOP;
    ASSERT queen.count_timers_v1('fail') = 0;
    ASSERT (SELECT (consumer_group, "offset", retry_count) = ('__timer__', -1::bigint, 5)
        FROM queen.log_dlq WHERE message_id = r.message_id);
    ALTER TABLE queen.log_segments DROP CONSTRAINT damaged;
    ASSERT pg_temp.fire('1 hour') LIKE 'fail.on_failure/% fired 1', 'the hook of a task learns of them';
    PERFORM queen.replay_dead_letter_v1(id) FROM queen.log_dlq WHERE message_id = r.message_id;
    ASSERT pg_temp.stored('fail', 'a') = '"bad"';
END $$;

DO $$
DECLARE
    v_envelope text := '{"encrypted":"","iv":"","authTag":"","kid":"k"}';
BEGIN
    PERFORM queen.schedule_v1('secret', '"plain"', now(), 'plain');
    PERFORM queen.configure_queue_v1('secret');
    UPDATE queen.queues SET encryption_enabled = true WHERE name = 'secret'; -- as if the timer had committed during the change
    PERFORM queen.log_apply_timers_v1(json_build_array(json_build_object('queue', 'secret', 'timer_key', 'sealed',
        'partition', 'Default', 'payload', v_envelope, 'delay_ms', 0, 'sealed', true)));
    ASSERT pg_temp.fire('1 hour') = 'secret/Default failed 1, secret/Default fired 1';
    ASSERT pg_temp.stored('secret') = v_envelope, 'no plaintext enters an encrypted queue';
    PERFORM queen.cancel_timer_v1('secret', 'plain');
END $$;

DO $$
DECLARE
    r record;
    v_field text;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ($a$'', '1', now()$a$, 'QN400 queue'), ($a$NULL, '1', now()$a$, 'QN400 queue'),
        ($a$'q', NULL, now()$a$, 'QN400 payload'), ($a$'q', '"\ud800"', now()$a$, 'QN400 payload'),
        ($a$'q', '1', NULL$a$, 'QN400 deliver_at'), ($a$'q', '1', 'infinity'$a$, 'QN400 deliver_at'),
        ($a$'q', '1', now(), ''$a$, 'QN400 timer_key'), ($a$'q', '1', now(), repeat('k', 1025)$a$, 'QN400 timer_key'),
        ($a$'q', '1', now(), 'k', NULL$a$, 'QN400 partition'),
        ($a$'q', '1', now(), 'k', 'p', E'\n'$a$, 'QN400 transaction_id'),
        ($a$'secret', '1', now()$a$, 'QN409 ')) v (arguments, want)
    LOOP
        BEGIN
            EXECUTE format('SELECT queen.schedule_v1(%s)', r.arguments);
            ASSERT false, 'accepted: ' || r.arguments;
        EXCEPTION WHEN OTHERS THEN
            GET STACKED DIAGNOSTICS v_field = COLUMN_NAME;
            ASSERT SQLSTATE || ' ' || v_field = r.want, r.arguments || ': ' || SQLERRM;
        END;
    END LOOP;
END $$;

DO $$
BEGIN
    PERFORM queen.schedule_v1('list', '1', now() + '1 day', k) FROM unnest('{a_1,a_2,ab,B}'::text[]) k;
    ASSERT ARRAY(SELECT timer_key FROM queen.list_timers_v1('list', p_limit => 3)) = '{B,a_1,a_2}';
    ASSERT ARRAY(SELECT timer_key FROM queen.list_timers_v1('list', 'a_', 'a_1')) = '{a_2}';
    ASSERT queen.count_timers_v1('list', 'a_') = 2, 'a prefix is literal';
    ASSERT queen.count_timers_v1('list', NULL, gen_random_uuid()) = 0, 'another tenant';
END $$;

-- The switch, the doctor, and the shares of tenants.
DO $$
DECLARE
    r queen.doctor_row;
BEGIN
    PERFORM queen.schedule_v1('crowd', '1', now() - interval '1 hour') FROM generate_series(1, 300);
    ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1(p_late_seconds => 1800) WHERE check_name = 'timers'),
        'a timer scheduled for the past is not overdue';
    UPDATE queen.log_timers SET updated_at = deliver_at WHERE queue = 'crowd';
    ASSERT (SELECT due = 100 AND capped AND late_seconds >= 3600 FROM queen.get_timer_backlog_v1(100));
    INSERT INTO queen.system_state (key, value) VALUES ('timers_fire_enabled', '{"enabled": false}');
    ASSERT NOT EXISTS (SELECT FROM queen.log_fire_timers_step_v1());
    SELECT * INTO STRICT r FROM queen.doctor_v1() WHERE check_name = 'timers';
    ASSERT r.object = 'queue crowd' AND r.finding LIKE '300 timers overdue%switched off', r.finding;
    EXECUTE r.statement;
    PERFORM queen.log_apply_timers_v1('[{"queue":"few","timer_key":"k","partition":"p","payload":"1","delay_ms":0}]',
        p_tenant_id => gen_random_uuid());
    ASSERT ARRAY(SELECT format('%s %s %s', queue, timers, more) FROM queen.log_fire_timers_step_v1(100) ORDER BY 1)
        = '{crowd 50 t, few 1 f}', 'one tenant''s backlog does not delay another';
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1()), 'the stored data is consistent';
END $$;

ROLLBACK;
