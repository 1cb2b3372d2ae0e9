-- No message is delivered while one of a higher priority is ready, and a priority that would have no effect is refused.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/jobs.sql
-- Pops one message at a time until none is left, and returns the payloads.
CREATE FUNCTION pg_temp.order_of(p_queue text, p_way text DEFAULT 'search') RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_all text := '';
    v_got text;
BEGIN
    LOOP
        v_got := CASE p_way
            WHEN 'search' THEN (SELECT m.payload #>> '{}' FROM queen.pop_v1(p_queue, 1, 'g', p_auto_ack => true) m)
            WHEN 'labels' THEN (SELECT m.payload #>> '{}' FROM queen.pop_discovery_v1(p_queue, NULL, 1, 'g') m)
            -- A server offers whichever partitions have waited longest.
            ELSE (SELECT s.payloads[1]::json #>> '{}' FROM queen.log_claim_v1(p_queue, 'g', ARRAY(
                SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id
                WHERE q.name = p_queue AND p.name LIKE 'Default-low-%' LIMIT 1), '{0}', 1, 1) s) END;
        EXIT WHEN v_got IS NULL;
        v_all := v_all || v_got;
    END LOOP;
    RETURN v_all;
END $$;
DO $$
DECLARE
    q text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{search,labels,list}'::text[] LOOP
        PERFORM queen.configure_queue_v1(q, jsonb_build_object('ordered', false, 'namespace', q));
        PERFORM queen.log_subscribe_v1(q, 'g', 'all');
        PERFORM queen.enqueue_v1(q, '"l"', p_priority => 'low'), queen.enqueue_v1(q, '"n"', 'a customer', p_priority => 'normal'),
            queen.enqueue_v1(q, '"h"', p_priority => 'high'), queen.enqueue_v1(q, '"h"', p_priority => 'high', p_deliver_at => now());
        PERFORM queen.push_many_v2(q, ARRAY['"l"', '"n"', '"h"', '"l"', '"h"', '"n"']::json[], p_transaction_ids => '{NULL,NULL,NULL,a,b,c}',
            p_headers => ARRAY(SELECT jsonb_build_object('regent-priority', p) FROM unnest('{low,normal,high,low,high,normal}'::text[]) p));
        PERFORM queen.log_fire_timers_step_v1();
        PERFORM pg_temp.is(pg_temp.order_of(q, q), 'hhhhnnnlll', q);
    END LOOP;

    q := 'retries';
    PERFORM queen.configure_queue_v1(q, '{"ordered": false, "retryLimit": 1, "retryBackoffMs": 3600000}');
    v_ref := queen.enqueue_v1(q, '"h"', p_priority => 'high');
    FOR i IN 1..2 LOOP
        PERFORM queen.push_v1(q, '"n"'), queen.retry_job_v1(v_ref);
        PERFORM pg_temp.is(m.payload::text, '"h"', 'a retry keeps its priority'),
            queen.log_ack_v2(ARRAY[m.partition_id], '{g}', ARRAY[m.lease_id], '{1}', ARRAY[m.transaction_id], '{failed}')
        FROM queen.pop_v1(q, 1, 'g') m;
        PERFORM pg_temp.is(pg_temp.order_of(q), 'n', 'a back-off delays no lower priority');
    END LOOP;
    PERFORM queen.push_v1(q, '"n"'), queen.replay_dead_letter_v1(j.dead_letter_id) FROM queen.get_job_v1(v_ref) j;
    PERFORM pg_temp.is(pg_temp.order_of(q), 'hn', 'a redrive keeps its priority');
    PERFORM pg_temp.is(string_agg(p.status, ' '), 'queued duplicate', 'an id is deduplicated within its priority')
    FROM generate_series(1, 2) i, queen.push_v2(q, to_json(i), p_transaction_id => 'x', p_headers => '{"regent-priority": "low"}') p;

    PERFORM queen.configure_queue_v1('ordered', '{}');
    FOREACH q IN ARRAY ARRAY[
        $q$queen.enqueue_v1('retries', '1', p_priority => 'urgent')$q$,
        $q$queen.enqueue_v1('retries', '1', 'a customer', p_priority => 'high')$q$,
        $q$queen.enqueue_v1('ordered', '1', p_priority => 'high')$q$,
        $q$queen.enqueue_v1('missing', '1', p_priority => 'low', p_deliver_at => now())$q$,
        $q$queen.push_many_v2('retries', ARRAY['1', '2']::json[], '{Default,a}', p_headers => ARRAY[NULL, '{"regent-priority": "low"}']::jsonb[])$q$,
        $q$queen.set_schedule_v1('ordered', 's', '* * * * *', '1', p_headers => '{"regent-priority": "high"}')$q$,
        $q$queen.log_push_v1('{retries,ordered}', '{Default,Default}', '{1,1}', '{1,2}', p_headers => ARRAY[NULL, '{"regent-priority":"high"}'])$q$
    ] LOOP
        ASSERT pg_temp.refusal('SELECT ' || q) LIKE 'QN400 %priority %', q || ': ' || pg_temp.refusal('SELECT ' || q);
    END LOOP;
END $$;
ROLLBACK;
