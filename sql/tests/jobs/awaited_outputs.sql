-- A job that is completed by another ack than its worker's has its result, or says why not.
BEGIN;
SET LOCAL client_min_messages = error;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
-- Creates a task with p_count jobs, and leases them as a server does for a worker.
CREATE FUNCTION pg_temp.start(p_queue text, p_ordered boolean, p_count integer, p_definition jsonb DEFAULT '{"jobs": {}}')
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.define_job_queue_v1(p_queue, p_definition || jsonb_build_object('ordered', p_ordered));
    PERFORM pg_temp.enqueue(p_queue, 1, to_jsonb(array_fill('{"partition": "p"}'::jsonb, ARRAY[p_count])));
    PERFORM pg_temp.take(p_queue);
    UPDATE queen.log_consumers SET worker_name = 'host:1';
    UPDATE queen.log_open_messages SET worker_name = 'host:1';
END $$;
-- Sends the worker's completion of the jobs up to p_last. Those in p_values have returned their number.
CREATE FUNCTION pg_temp.report(p_queue text, p_last integer, p_values integer[]) RETURNS void LANGUAGE sql AS $$
    SELECT count(*) FROM held h, queen.log_complete_with_outputs_v1(to_jsonb(ARRAY(
        SELECT jsonb_build_object('item', 0, 'partition_id', h.partition_id, 'consumer_group', '__QUEUE_MODE__', 'lease_id', h.lease_id,
            'offset', v - 1, 'output', v::text) FROM unnest(p_values) v)),
        ARRAY[h.partition_id], '{__QUEUE_MODE__}', ARRAY[h.lease_id], ARRAY[h.at])
    WHERE h.queue = p_queue AND h.n = p_last
$$;
CREATE FUNCTION pg_temp.call(p_queue text, p_n integer, p_call text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('SELECT count(*) FROM (SELECT * FROM held WHERE queue = $1 AND n = $2 OFFSET 0) h, queen.%s', p_call) USING p_queue, p_n;
END $$;
CREATE FUNCTION pg_temp.results(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(CASE WHEN j.state <> 'completed' THEN '-' WHEN j.output_pending THEN 'pending' WHEN j.output_error IS NOT NULL THEN 'error'
        ELSE coalesce(j.output::text, 'none') END, ' ' ORDER BY e.n)
    FROM enqueued e, queen.get_job_v2(e.reference) j WHERE e.queue = p_queue
$$;

DO $$
DECLARE
    c_ack CONSTANT text := 'ack_offset_v1(partition_id, at, lease_id)';
    r record;
BEGIN
    FOR r IN
        SELECT *, 'q' || row_number() OVER () AS q
        FROM unnest(ARRAY[c_ack, 'ack_v1(partition_id, ARRAY[id], lease_id)', 'ack_lease_v1(lease_id)']) ack,
            unnest('{t,f}'::boolean[]) ordered, unnest(ARRAY[1, NULL]) value
    LOOP
        PERFORM pg_temp.start(r.q, r.ordered, 1), pg_temp.call(r.q, 1, r.ack);
        PERFORM pg_temp.is(pg_temp.results(r.q), 'pending', r::text);
        PERFORM pg_temp.report(r.q, 1, array_remove(ARRAY[r.value], NULL));
        PERFORM pg_temp.is(pg_temp.results(r.q), coalesce(r.value::text, 'none'), r::text);
    END LOOP;

    PERFORM pg_temp.start('earlier', true, 5), pg_temp.call('earlier', 3, c_ack), pg_temp.call('earlier', 4, c_ack);
    PERFORM pg_temp.report('earlier', 1, '{1}');
    PERFORM pg_temp.is(pg_temp.results('earlier'), '1 pending pending pending -', 'an ack completes the jobs before it');
    PERFORM pg_temp.report('earlier', 5, '{3,5}');
    PERFORM pg_temp.is(pg_temp.results('earlier'), '1 none 3 none 5', 'the worker completes a later job');

    PERFORM pg_temp.start('id', true, 3), pg_temp.call('id', 3, $q$log_ack_v2(ARRAY[partition_id], '{__QUEUE_MODE__}', ARRAY[lease_id], '{1}', ARRAY[id], '{completed}')$q$);
    PERFORM pg_temp.call('id', 1, $q$set_output_v1(partition_id, at, lease_id, '1')$q$);
    PERFORM pg_temp.is(pg_temp.results('id'), '1 pending none', 'an ack over HTTP, and an output in a request of its own');

    PERFORM pg_temp.start('fails', true, 2), pg_temp.call('fails', 1, c_ack);
    PERFORM pg_temp.call('fails', 2, $q$log_ack_v2(ARRAY[partition_id], '{__QUEUE_MODE__}', ARRAY[lease_id], '{2}', '{a,b}', '{completed,failed}', p_offsets => '{0,1}')$q$);
    PERFORM pg_temp.is(pg_temp.results('fails'), 'none -', 'the next job fails');

    PERFORM pg_temp.start('set', false, 1), pg_temp.call('set', 1, $q$set_output_v1(partition_id, at, lease_id, '7')$q$),
        pg_temp.call('set', 1, c_ack), pg_temp.report('set', 1, '{1}');
    PERFORM pg_temp.is(pg_temp.results('set'), '7', 'the output of the transaction stays');

    PERFORM pg_temp.start('crash', false, 1), pg_temp.call('crash', 1, c_ack);
    UPDATE held SET lease_id = 'another' WHERE queue = 'crash';
    PERFORM pg_temp.report('crash', 1, '{1}');
    UPDATE queen.kv SET value = jsonb_set(value, '{pending_until}', to_jsonb(now() - interval '1 hour'), false);
    PERFORM pg_temp.is(pg_temp.results('crash'), 'error', 'nothing has followed from its lease');

    PERFORM pg_temp.start('released', false, 1, '{}'), pg_temp.call('released', 1, c_ack);
    PERFORM pg_temp.is(pg_temp.results('released'), 'none', 'a task whose definition lacks the member jobs');
    PERFORM pg_temp.enqueue('set', 2, '[{}]'), pg_temp.run_all('set');
    PERFORM pg_temp.is(pg_temp.results('set'), '7 none', 'a consumer in SQL');
END $$;
ROLLBACK;
