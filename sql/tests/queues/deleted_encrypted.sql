-- The name of a deleted encrypted queue stays encrypted, whatever creates the queue again, until someone turns that off.
BEGIN;
CREATE FUNCTION pg_temp.attempt(p_call text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE p_call;
    RETURN 'ok';
EXCEPTION WHEN OTHERS THEN
    RETURN sqlerrm;
END $$;
CREATE FUNCTION pg_temp.delete_encrypted(p_queue text, p_is_task boolean) RETURNS void LANGUAGE sql AS $$
    SELECT queen.define_job_queue_v1(p_queue, '{"jobs": {"unique": true}}') WHERE p_is_task;
    SELECT queen.configure_queue_v1(p_queue, '{"encryptionEnabled": true}');
    SELECT queen.delete_queue_v1(p_queue);
$$;

DO $$
DECLARE
    v_tenant uuid := queen._current_tenant();
    v_call text;
    v_is_task boolean;
    v_queue text;
    v_outcome text;
BEGIN
    FOREACH v_is_task IN ARRAY '{false,true}'::boolean[] LOOP
        FOREACH v_call IN ARRAY ARRAY[
            $c$SELECT queen.push_v2(%L, '"secret"')$c$,
            $c$SELECT queen.enqueue_v2(%L, '"secret"')$c$,
            $c$SELECT queen.enqueue_v2(%L, '"secret"', '{"delayMs": 1000}')$c$,
            $c$SELECT queen.schedule_v2(%L, '"secret"', now() + interval '1 hour')$c$,
            $c$SELECT queen.set_schedule_v1(p_queue => %L, p_name => 's', p_cron => '0 0 * * *', p_payload => '"secret"')$c$,
            $c$SELECT queen.check_unencrypted_v1('message', %L)$c$]
        LOOP
            v_queue := md5(v_call || v_is_task);
            PERFORM pg_temp.delete_encrypted(v_queue, v_is_task);
            v_outcome := pg_temp.attempt(format(v_call, v_queue));
            ASSERT v_outcome LIKE '%encrypted%', v_call || ': ' || v_outcome;
            ASSERT EXISTS (SELECT FROM queen.log_encrypted_queues_v1() e (tenant, queue) WHERE e.queue = v_queue), 'it could be spooled';
        END LOOP;
        FOREACH v_call IN ARRAY ARRAY[
            $c$SELECT queen.pop_v2(%L)$c$,
            $c$SELECT queen.define_job_queue_v1(%L)$c$,
            $c$SELECT queen.configure_queue_v1(%L, '{"retryLimit": 1}')$c$]
        LOOP
            v_queue := md5(v_call || v_is_task);
            PERFORM pg_temp.delete_encrypted(v_queue, v_is_task);
            EXECUTE format(v_call, v_queue);
            ASSERT EXISTS (SELECT FROM queen.log_find_encrypted_v1(ARRAY[v_queue], NULL, v_tenant)), v_call;
        END LOOP;

        v_queue := 'sealed-' || v_is_task;
        PERFORM pg_temp.delete_encrypted(v_queue, v_is_task);
        PERFORM queen.log_enqueue_v2(v_queue, ARRAY['{"encrypted":"","iv":"","authTag":"","kid":""}'],
            '[{}]', true, NULL, -1, v_tenant, false);
        ASSERT (SELECT q.encryption_enabled FROM queen._named_queue(v_tenant, v_queue) q), 'a server creates it encrypted';

        v_queue := 'plain-' || v_is_task;
        PERFORM pg_temp.delete_encrypted(v_queue, v_is_task);
        PERFORM queen.configure_queue_v1(v_queue, '{"encryptionEnabled": false}');
        PERFORM queen.push_v2(v_queue, '1'), queen.delete_queue_v1(v_queue);
        ASSERT (queen.push_v2(v_queue, '2')).status = 'queued';
    END LOOP;
END $$;
ROLLBACK;
