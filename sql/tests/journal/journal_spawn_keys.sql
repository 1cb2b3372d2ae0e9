-- An interrupted spawn gives each item one child, whatever a deployment does to the keys of the children's task.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
-- Sends items such as "1 2@key" in a pass of their own, as a current server or one of release 9 does.
CREATE FUNCTION pg_temp.send(p_queue text, p_items text, p_computes_keys boolean, p_is_current boolean DEFAULT true) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.define_job_queue_v1(p_queue || ' child', jsonb_build_object('jobs',
        CASE WHEN p_computes_keys THEN '{"needsPartition": true}' ELSE '{}' END::jsonb));
    UPDATE queen.job_spawns SET lease_id = 'earlier';
    PERFORM queen.log_spawn_jobs_v1(h.partition_id, h.at, h.lease_id, 'parts', 0, false, p_queue || ' child', i.payloads, i.options, i.items,
        p_keyless_items => CASE WHEN p_is_current THEN i.payloads END)
    FROM held h, (
        SELECT array_agg(split_part(x, '@', 1)) AS payloads, array_agg(x) AS items,
            jsonb_agg(jsonb_build_object('partition', nullif(split_part(x, '@', 2), ''))) AS options
        FROM string_to_table(p_items, ' ') x) i
    WHERE h.queue = p_queue;
END $$;
DO $$
DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT * FROM (VALUES
            ('added', '1 2 2', false, true, '3@c 2@b 1@a 2@b 2@b', true, '1 2 2 2@b 3@c'),
            ('added before its definition', '1 2', false, true, '3@c 2@b 1@a', false, '1 2 3@c'),
            ('removed', '1@a 2@b', true, true, '2 1 3', false, '1@a 2@b 3'),
            ('changed', '1@a 2@b', true, true, '2@y 1@x 3@z', true, '1@a 2@b 3@z'),
            ('begun by release 9', '1@a 2@b', true, false, '3@c 2@b 1@a 1@a', true, '1@a 1@a 2@b 3@c'),
            ('given by the caller', '1@a 1', false, true, '1@b 1@a 1', false, '1 1@a 1@b')
        ) c (name, first, computed_first, is_current, second, computed_second, children)
    LOOP
        PERFORM pg_temp.start(r.name), pg_temp.send(r.name, r.first, r.computed_first, r.is_current);
        PERFORM pg_temp.send(r.name, r.second, r.computed_second), pg_temp.send(r.name, r.second, r.computed_second);
        PERFORM pg_temp.is((
            SELECT string_agg(concat_ws('@', j.payload, j.key), ' ' ORDER BY j.payload, j.key NULLS FIRST) FROM queen.jobs j
            WHERE j.queue = r.name || ' child'), r.children, r.name);
    END LOOP;
    PERFORM pg_temp.is(left(pg_temp.refusal($q$SELECT pg_temp.send('changed', '1@a', true, p_is_current => false)$q$), 5), 'QN503',
        'a server of release 9 would repeat the children');
END $$;
ROLLBACK;
