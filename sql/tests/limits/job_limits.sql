-- partitionConcurrency and partitionRate limit each partition by itself, and a partition at its limit delays no other.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/jobs.sql
CREATE FUNCTION pg_temp.limit(p_queue text, p_controls jsonb) RETURNS void LANGUAGE sql AS $$
    SELECT queen.set_group_controls_v1(p_queue, 'g', p_controls)
$$;
-- Returns what a server is told about partition p.
CREATE FUNCTION pg_temp.wait(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT CASE WHEN s.leased THEN 'leased' WHEN s.ready_in_seconds > 0 THEN round(s.ready_in_seconds / 60) || ' min' ELSE 'ready' END
    FROM queen.log_check_partitions_v1(ARRAY[pg_temp.partition_id(p_queue)], '{g}') s
$$;
CREATE FUNCTION pg_temp.listed(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(concat_ws(' ', p ->> 'partition', p ->> 'limit', p ->> 'waiting'), ', ')
    FROM json_array_elements(queen.list_limited_partitions_v1(p_queue, 'g') -> 'partitions') p
$$;
DO $$
DECLARE
    q text := 'concurrency';
    o jsonb;
BEGIN
    PERFORM pg_temp.jobs(q, 20, '{"retryBackoffMs": 7200000}');
    PERFORM pg_temp.is(pg_temp.claim(q, 1), '0', q);
    PERFORM pg_temp.limit(q, '{"partitionConcurrency": 3}');
    PERFORM pg_temp.is(pg_temp.claim(q, 10), '1|2', 'a running lease counts');
    PERFORM pg_temp.is(pg_temp.claim(q, 10) || pg_temp.pop(q, 10), '', 'full');
    PERFORM pg_temp.is(pg_temp.wait(q), 'leased', q);
    ASSERT (SELECT j.limited AND j.state = 'pending' FROM queen.get_job_v1(pg_temp.ref(q, 3)) j);
    PERFORM pg_temp.is(queen._restriction((SELECT id FROM queen.queues WHERE name = q), 'g'), 'limited', q);
    DELETE FROM queen.consumer_watermarks w USING queen.queues x WHERE x.name = q AND w.queue_id = x.id;
    INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at, held)
    SELECT p.queue_id, 'g', 'infinity', ARRAY[p.id] FROM queen.log_partitions p JOIN queen.queues x ON x.id = p.queue_id WHERE x.name = q;
    PERFORM pg_temp.is(queen._restriction((SELECT id FROM queen.queues WHERE name = q), 'g'), 'limited', 'below the watermark');
    DELETE FROM queen.consumer_watermarks w WHERE w.last_empty_scan_at = 'infinity';
    PERFORM pg_temp.is(pg_temp.listed(q), 'p partitionConcurrency 17', q);
    PERFORM queen.push_v1(q, '1', 'another');
    PERFORM pg_temp.is(m.partition, 'another', 'another customer') FROM queen.pop_v1(q, 10, 'g', p_auto_ack => true) m;
    PERFORM pg_temp.finish(q, '0c'), pg_temp.finish(q, '1f');
    PERFORM pg_temp.is(pg_temp.wait(q), 'ready', q);
    PERFORM pg_temp.is(pg_temp.claim(q, 10, 2), '3 4|5 6', 'a back-off takes no slot, and a batch takes one');
    PERFORM pg_temp.limit(q, '{"partitionConcurrency": 1}'), pg_temp.finish(q, '2c'), pg_temp.finish(q, '3c 4c');
    PERFORM pg_temp.is(pg_temp.claim(q, 10), '', 'a lower limit');
    PERFORM pg_temp.elapse(q, '1 hour');
    ASSERT pg_temp.claim(q, 10) IN ('5#2', '7'), 'an expired lease frees its slot';
    PERFORM pg_temp.limit(q, '{"partitionConcurrency": null}');
    PERFORM pg_temp.is(cardinality(string_to_array(pg_temp.claim(q, 10), '|')), 10, 'no limit');

    FOREACH o IN ARRAY '{"{\"ordered\": true}", "{\"ordered\": false}"}'::jsonb[] LOOP
        q := 'rate ' || o::text;
        PERFORM pg_temp.jobs(q, 20, o), pg_temp.limit(q, '{"partitionRate": {"messages": 3, "perSeconds": 3600}}');
        PERFORM pg_temp.is(pg_temp.pop(q, 10), '0 1 2', q);
        PERFORM queen.log_ack_v2(ARRAY[pg_temp.partition_id(q)], '{g}', ARRAY[pg_temp.lease_of(q, 0)], '{3}', '{0,1,2}',
            '{completed,unstarted,unstarted}');
        PERFORM pg_temp.is(cardinality(string_to_array(pg_temp.drain(q), ' ')), 2, q || ': unstarted messages return their tokens');
        PERFORM pg_temp.is(pg_temp.wait(q), '20 min', q);
        PERFORM pg_temp.is(pg_temp.listed(q), 'p partitionRate 17', q);
        ASSERT (SELECT j.limited AND j.state = 'pending' FROM queen.get_job_v1(pg_temp.ref(q, 9)) j), q;
        PERFORM queen.push_v1(q, '1', 'another');
        PERFORM pg_temp.is(string_agg(m.partition, ' '), 'another', q) FROM queen.pop_v1(q, 10, 'g', p_auto_ack => true) m;
        UPDATE queen.partition_controls SET rate_added_at = rate_added_at - interval '41 minutes';
        UPDATE queen.log_consumers SET rate_counted_at = rate_counted_at - interval '41 minutes' WHERE partition_id = pg_temp.partition_id(q);
        PERFORM pg_temp.is(cardinality(string_to_array(pg_temp.drain(q), ' ')), 2, q || ': the refill');
        PERFORM pg_temp.limit(q, '{"partitionRate": {"messages": 10, "perSeconds": 36000}, "paused": false}');
        PERFORM pg_temp.is(pg_temp.drain(q), '', q || ': a change keeps the tokens');
        PERFORM pg_temp.limit(q, '{"partitionRate": null}');
        PERFORM pg_temp.is(cardinality(string_to_array(pg_temp.drain(q), ' ')), 15, q);
        ASSERT NOT (SELECT has_controls FROM queen.queues WHERE name = q), q;
    END LOOP;

    ASSERT pg_temp.refusal(format($q$SELECT pg_temp.limit(%L, '{"partitionConcurrency": 0}')$q$, q)) LIKE 'QN400 partitionConcurrency %';
    ASSERT pg_temp.refusal(format($q$SELECT pg_temp.limit(%L, '{"partitionRate": {"messages": 1}}')$q$, q)) LIKE 'QN400 partitionRate.perSeconds %';
    PERFORM pg_temp.limit(q, '{"partitionConcurrency": 2}'), queen.delete_consumer_group_v1('g', q);
    PERFORM pg_temp.is(queen.get_group_controls_v1(q, 'g') ->> 'partitionConcurrency', NULL, 'deleted with the group');
END $$;
ROLLBACK;
