-- A completed wait has the outputs of its children if all have completed, and if they are few and small.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql

-- Lets children return outputs, or fail for NULL, and returns the outputs in the response to the wait.
CREATE FUNCTION pg_temp.turn(p_queue text, p_name text, p_outputs json[]) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_task text := p_queue || ' ' || p_name;
BEGIN
    PERFORM pg_temp.spawn(p_queue, v_task, ARRAY(SELECT generate_subscripts(p_outputs, 1)), p_name => p_name), pg_temp.take(v_task, 1000);
    FOR i IN REVERSE cardinality(p_outputs)..1 LOOP
        PERFORM CASE WHEN p_outputs[i] IS NULL THEN pg_temp.end_job(v_task, i, 'dlq') ELSE pg_temp.return(v_task, i, p_outputs[i]) END;
    END LOOP;
    PERFORM pg_temp.run_checks();
    RETURN (SELECT queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'child_wait', p_name) #>> '{entry,outputs}' FROM held h WHERE h.queue = p_queue);
END $$;

DO $$
BEGIN
    PERFORM pg_temp.start('agent');
    PERFORM pg_temp.is(pg_temp.turn('agent', 'small', ARRAY['{"a": null}', 'null', '1.50']::json[]), '[{"a": null},null,1.50]', 'unchanged');
    PERFORM pg_temp.is(pg_temp.turn('agent', 'failed', ARRAY['1', NULL]::json[]), NULL, 'a failed child');
    PERFORM pg_temp.is(pg_temp.turn('agent', 'many', array_fill('1'::json, '{101}')), NULL, 'too many');
    PERFORM pg_temp.is(pg_temp.turn('agent', 'large', array_fill(to_json(repeat('x', 60000)), '{18}')), NULL, 'too large');
    PERFORM pg_temp.is(string_agg(concat(e ->> 'name', e ->> 'outputs'), ' '), 'small[{"a": null},null,1.50]', 'replay')
    FROM json_array_elements(pg_temp.open('agent') -> 'entries') e WHERE e ->> 'outputs' IS NOT NULL;
END $$;

-- The response of an opening has a limit too.
DO $$
BEGIN
    PERFORM pg_temp.start('long'), pg_temp.turn('long', 'parts', array_fill(to_json(repeat('x', 60000)), '{16}'));
    PERFORM pg_temp.await('long', 'child_wait', 'parts', NULL, n) FROM generate_series(1, 10) n;
    PERFORM pg_temp.is(count(e -> 'outputs'), 8, 'waits with outputs') FROM json_array_elements(pg_temp.open('long') -> 'entries') e;
END $$;
ROLLBACK;
