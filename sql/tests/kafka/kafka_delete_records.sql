-- DeleteRecords within a segment: the remaining messages are the same for every reader.
BEGIN;
\ir ../lib/compaction.sql
CREATE FUNCTION pg_temp.topic(p_queue text, p_options jsonb DEFAULT '{}') RETURNS void LANGUAGE sql AS $$
    SELECT queen.configure_queue_v1(p_queue, p_options || '{"numberedPartitions": 1}')
$$;
CREATE OR REPLACE FUNCTION pg_temp.partition_id(p_queue text) RETURNS uuid LANGUAGE sql AS $$
    SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue
$$;
-- One segment. Every third message has its own transaction id.
CREATE FUNCTION pg_temp.push(p_queue text, p_first integer, p_last integer) RETURNS void LANGUAGE sql AS $$
    SELECT queen.push_many_v2(p_queue, array_agg(to_json(i)), NULL, array_agg(CASE WHEN i % 3 = 0 THEN 'id' || i END),
        array_agg('k' || i % 40), array_agg(jsonb_build_object('h', i::text)))
    FROM generate_series(p_first, p_last) i
$$;
CREATE FUNCTION pg_temp.messages(p_queue text, p_from bigint) RETURNS text[] LANGUAGE sql AS $$
    SELECT array_agg(m::text) FROM queen.read_v2(p_queue, 'Default-0', p_from, 1000) m
$$;
CREATE FUNCTION pg_temp.delete(p_queue text, p_before bigint) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_kept text[] := pg_temp.messages(p_queue, p_before);
BEGIN
    ASSERT (SELECT d."offset" FROM queen.log_delete_records_v1(p_queue, 0, p_before) d) = p_before;
    ASSERT pg_temp.messages(p_queue, 0) IS NOT DISTINCT FROM v_kept, 'the messages keep their ids, times, keys and headers';
    ASSERT (SELECT (s.log_start, s.messages) = (p_before, coalesce(cardinality(v_kept), 0)::bigint) FROM queen.partition_status s WHERE s.queue = p_queue);
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1()), (SELECT string_agg(v::text, ' ') FROM queen.verify_v1() v);
END $$;

DO $$
DECLARE
    v_ids text[];
    v_lease text;
BEGIN
    PERFORM pg_temp.topic('t'), pg_temp.push('t', 0, 99);
    SELECT array_agg(m.transaction_id ORDER BY m."offset"), max(m.lease_id) INTO v_ids, v_lease FROM queen.pop_v2('t', 70) m;
    PERFORM pg_temp.delete('t', 50);
    ASSERT (SELECT sum(h.messages_deleted) FROM queen.retention_history h) = 50;
    ASSERT (SELECT count(*) FROM queen.list_messages_v1('t')) = 50;
    ASSERT (SELECT count(*) FROM queen.get_message_v1(pg_temp.partition_id('t'), v_ids[50])) = 0;
    ASSERT (SELECT count(*) FROM unnest(v_ids[51:]) id, queen.get_message_v1(pg_temp.partition_id('t'), id)) = 20;
    ASSERT (SELECT array_agg(r.base_offset || ' ' || cardinality(r.payloads)) FROM queen.log_sink_read_v2('t', 'epoch', 'infinity') r
        WHERE cardinality(r.payloads) > 0) = '{50 50}', 'the archive reads what remains';
    ASSERT (SELECT bool_and(a.success) FROM queen.ack_v1(pg_temp.partition_id('t'), v_ids, v_lease) a), 'a lease survives the cut';
    ASSERT (SELECT array_agg(p.status || p."offset") FROM queen.push_many_v2('t', '{1,1}', NULL, '{id3,id99}') p) = '{duplicate3,duplicate99}';
    PERFORM pg_temp.push('t', 100, 199);
    PERFORM pg_temp.delete('t', 80);
    ASSERT (SELECT min(m."offset") || ' ' || count(*) FROM queen.pop_v2('t', 1000, p_auto_ack => true) m) = '80 120';
    PERFORM queen._retention_step(pg_temp.partition_id('t'), queen._retention_rules(NULL, NULL, 0, 100));
    ASSERT cardinality(pg_temp.messages('t', 0)) = 100, 'retention deletes the rest of the segment';

    -- Its row in the deduplication index has expired, but is still there.
    PERFORM queen.log_purge_hashes_step_v1(pg_temp.partition_id('t'), 'infinity');
    PERFORM pg_temp.delete('t', 150);
    PERFORM pg_temp.delete('t', 199);
    PERFORM pg_temp.delete('t', 200);
END $$;

-- Compaction goes on, whether it had not seen the segment, had marked messages in it, or had removed some.
DO $$
DECLARE
    v_queue text;
BEGIN
    FOREACH v_queue IN ARRAY '{unseen,marked,rewritten}'::text[] LOOP
        PERFORM pg_temp.topic(v_queue, '{"cleanupPolicy": "compact,delete"}');
        PERFORM pg_temp.push(v_queue, 0, 99);
        PERFORM pg_temp.push(v_queue, 100, 109);
        IF v_queue = 'marked' THEN
            PERFORM queen.log_compact_step_v1(pg_temp.partition_id(v_queue));
        ELSIF v_queue = 'rewritten' THEN
            PERFORM pg_temp.compact(v_queue);
        END IF;
        PERFORM pg_temp.delete(v_queue, 50);
        PERFORM pg_temp.compact(v_queue);
        ASSERT cardinality(pg_temp.messages(v_queue, 0)) = 40, v_queue;
        PERFORM pg_temp.delete(v_queue, 75);
        PERFORM pg_temp.push(v_queue, 110, 129);
        PERFORM pg_temp.compact(v_queue);
        ASSERT ARRAY(SELECT m."offset" FROM queen.read_v2(v_queue, 'Default-0', 0) m) = ARRAY(SELECT generate_series(90::bigint, 129)), v_queue;
        ASSERT NOT EXISTS (SELECT FROM queen.verify_v1()), v_queue;
    END LOOP;
END $$;

-- A full segment grows by its ids.
SELECT pg_temp.topic('full');
SELECT count(*) FROM queen.push_many_v2('full', array_fill(to_json(repeat('x', 1040)), '{1000}'));
SELECT pg_temp.delete('full', 1);
ROLLBACK;
