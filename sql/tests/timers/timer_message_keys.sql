-- The message of a timer or schedule can have a key, which selects its partition and lets compaction match it.
BEGIN;
SELECT count(*) FROM queen.configure_queue_v1('numbered', '{"numberedPartitions": 8}');
SELECT count(*) FROM queen.configure_queue_v1('spread', '{"spreadPartitions": 8}');
DO $$
DECLARE
    v_queue text;
    v_detail text;
BEGIN
    FOREACH v_queue IN ARRAY '{numbered,spread}'::text[] LOOP
        PERFORM FROM generate_series(1, 10) i,
            queen.push_v1(v_queue, '1', p_key => 'é' || i),
            queen.schedule_v2(v_queue, 'null', now(), 't' || i, p_message_key => 'é' || i);
        PERFORM queen.set_schedule_v1(v_queue, 's', '@yearly', '2', p_headers => '{"a": "b"}', p_message_key => 'é1');
        PERFORM queen.fire_schedule_v1(v_queue, 's'), queen.schedule_v2(v_queue, '3', now());
        PERFORM FROM queen.log_fire_timers_step_v1();
        CREATE TEMP TABLE got AS SELECT * FROM queen.pop_v2(v_queue, 100, p_max_partitions => 8);
        ASSERT (SELECT count(*) FROM got p JOIN got t USING (key, partition)
            WHERE p.payload::text = '1' AND t.payload::text = 'null' AND t.headers IS NULL AND t."offset" > p."offset") = 10,
            'each tombstone follows the value of its key in ' || v_queue;
        ASSERT (SELECT ARRAY(SELECT jsonb_object_keys(s.headers::jsonb)) FROM got p JOIN got s USING (key, partition)
            WHERE p.payload::text = '1' AND s.payload::text = '2') = '{a,regent-schedule,regent-scheduled-at}';
        ASSERT (SELECT count(*) FROM got WHERE payload::text = '3' AND key IS NULL) = 1;
        DROP TABLE got;
    END LOOP;

    ASSERT (SELECT status FROM queen.set_schedule_v1('spread', 's', '@yearly', '2', p_headers => '{"a": "b"}',
        p_message_key => 'other')) = 'updated';
    FOREACH v_queue IN ARRAY ARRAY['', repeat('é', 513), E'a\nb'] LOOP
        BEGIN
            PERFORM queen.schedule_v2('q', '1', now(), p_message_key => v_queue);
            ASSERT false, 'accepted ' || v_queue;
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
            GET STACKED DIAGNOSTICS v_detail = PG_EXCEPTION_DETAIL;
            ASSERT v_detail = 'message_key';
        END;
    END LOOP;
END $$;

-- A timer that cannot fire keeps its key as a dead letter.
CREATE FUNCTION pg_temp.refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'refused'; END $$;
CREATE TRIGGER refuse BEFORE INSERT ON queen.log_segments EXECUTE FUNCTION pg_temp.refuse();
SELECT count(*) FROM queen.configure_queue_v1('dead', '{"numberedPartitions": 8}'), generate_series(1, 10) i,
    queen.schedule_v2('dead', 'null', now(), p_message_key => 'k' || i);
SELECT count(*) FROM queen.log_fire_timers_step_v1(p_max_attempts => 1);
DROP TRIGGER refuse ON queen.log_segments;
DO $$
BEGIN
    PERFORM FROM queen.redrive_dead_letters_step_v1('dead');
    ASSERT (SELECT count(*) FROM queen.pop_v2('dead', 100, p_max_partitions => 8) m,
        queen.push_v1('dead', '1', p_key => m.key) p
        WHERE m.key LIKE 'k%' AND m.partition = p.partition AND m.headers ->> 'regent-message-key' IS NULL) = 10;
END $$;
ROLLBACK;
