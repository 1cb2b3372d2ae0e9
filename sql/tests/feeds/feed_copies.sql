-- A feed copies each message once and in order, and holds back only what it cannot copy.
BEGIN;
-- Runs the feed of a queue until it is done, as if all retries were due, and returns its warnings.
CREATE FUNCTION pg_temp.feed(p_queue text) RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
    r queen.feed_step_row;
    v_warnings text[] := '{}';
BEGIN
    UPDATE queen.log_consumers SET retry_at = NULL;
    LOOP
        SELECT s.* INTO r FROM queen.log_list_feeds_v1() f, queen.log_feed_step_v1(f.queue_id) s WHERE f.queue = p_queue;
        v_warnings := v_warnings || r.warnings;
        UPDATE queen.log_consumers SET retry_at = CASE WHEN last_error_offset > committed THEN now() + interval '1 day' END;
        EXIT WHEN r.done;
    END LOOP;
    RETURN v_warnings;
END $$;
-- Returns the copies that have arrived since the previous call.
CREATE FUNCTION pg_temp.copies(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(m.key || m.payload, ' ' ORDER BY m.key COLLATE "C", m."offset"), '')
    FROM queen.pop_v2(p_queue || '-topic', 5000, p_auto_ack => true, p_max_partitions => 0) m
$$;
CREATE FUNCTION pg_temp.connect(p_queue text, p_options jsonb DEFAULT '{}') RETURNS void LANGUAGE sql AS $$
    SELECT queen.configure_queue_v1(p_queue || '-topic', p_options || '{"numberedPartitions": 12}');
    SELECT queen.configure_queue_v1(p_queue, p_options || jsonb_build_object('feedQueue', p_queue || '-topic'));
$$;

-- What a copy consists of.
DO $$
DECLARE
    v_full jsonb := (SELECT jsonb_object_agg(lpad(i::text, 3, '0'), repeat('v', 125)) FROM generate_series(1, 128) i);
    r record;
BEGIN
    PERFORM queen.log_push_v1('{q}', '{customer-17}', '{4}', ARRAY['{ "a":  1.0 }', 'null', '3', '4'], '{t,NULL,NULL,NULL}',
        ARRAY['é"', NULL, 'k', 'sha256:0'], p_trace_ids => '{00000000-0000-0000-0000-000000000007,NULL,NULL,NULL}',
        p_producer_subs => '{anna,NULL,NULL,NULL}',
        p_headers => ARRAY['{"zz":"1","regent-key":"old","a":"2"}', NULL, v_full::text, '{"regent-kafka-key":"AA=="}']);
    PERFORM pg_temp.connect('q');
    ASSERT pg_temp.feed('q') = '{}';
    SELECT s.*, p.name INTO STRICT r FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id
    WHERE p.name <> 'customer-17';
    ASSERT r.name = 'Default-4', 'the partition that Kafka selects for the key customer-17';
    ASSERT r.payloads = ARRAY['{ "a":  1.0 }', 'null', '3', '4'] AND r.keys = array_fill('customer-17'::text, '{4}');
    ASSERT r.transaction_ids IS NULL AND r.producer_subs[1] = 'anna' AND r.trace_ids[1]::text LIKE '%7';
    ASSERT r.headers[1] = E'{"zz":"1","a":"2","regent-key":"é\\""}' AND r.headers[2] IS NULL, r.headers[1];
    ASSERT r.headers[3]::jsonb = v_full || '{"regent-key": "k"}', 'headers at their limit do not block the feed';
    ASSERT r.headers[4]::jsonb = '{"regent-original-kafka-key": "AA==", "regent-key": "sha256:0"}';
    ASSERT (SELECT count(*) FROM queen.pop_v1('q', 9) m WHERE m.delivery_attempt = 1) = 4, 'workers are unaffected';
END $$;

-- Controls, seeks and redrives.
DO $$
BEGIN
    PERFORM pg_temp.connect('c');
    PERFORM queen.push_many_v1('c', '{1,2,3}', '{a,b,a}', '{t,t,u}');
    PERFORM queen.pause_queue_v1('c');
    PERFORM pg_temp.feed('c');
    PERFORM queen.resume_queue_v1('c');
    PERFORM queen.set_maintenance_v1(true);
    PERFORM pg_temp.feed('c');
    PERFORM queen.set_maintenance_v1(false);
    PERFORM queen.configure_queue_v1('c', '{"delayedProcessing": 86400}');
    PERFORM pg_temp.feed('c');
    ASSERT pg_temp.copies('c') = '', 'pauses and delays apply';
    PERFORM queen.configure_queue_v1('c', '{"delayedProcessing": 0}');
    PERFORM queen.pause_queue_v1('c-topic');
    PERFORM pg_temp.feed('c');
    PERFORM queen.resume_queue_v1('c-topic');
    PERFORM pg_temp.feed('c');
    ASSERT pg_temp.copies('c') = 'a1 a3 b2';

    PERFORM queen.configure_queue_v1('c', '{"feedQueue": null}');
    PERFORM queen.push_v1('c', '4', 'b');
    PERFORM pg_temp.connect('c');
    PERFORM pg_temp.feed('c');
    ASSERT pg_temp.copies('c') = 'b4', 'a feed that is set again continues';
    PERFORM queen.seek_consumer_group_v1('c', 'feed:c-topic', p_partition => 'a', p_offset => 1);
    PERFORM pg_temp.feed('c');
    ASSERT pg_temp.copies('c') = 'a3';

    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'g', 'dlq') FROM queen.pop_v1('c', 1, 'g', 'a') m;
    PERFORM queen.redrive_dead_letters_step_v1('c', p_only_group => true);
    PERFORM queen.push_v1('c', '5', 'a');
    PERFORM pg_temp.feed('c');
    ASSERT pg_temp.copies('c') = 'a5', 'a redrive for another group is not copied';

    PERFORM queen.push_many_v1('n', '{1,2}', '{a}'), queen.log_subscribe_v1('n', 'feed:n-topic', p_conflation => true);
    PERFORM pg_temp.connect('n');
    PERFORM pg_temp.feed('n');
    ASSERT pg_temp.copies('n') = 'a1 a2', 'a feed never conflates';
END $$;

-- Retention waits for a feed from its configuration on, and a loss is reported.
DO $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM queen.push_v1('r', to_json(i), 'a') FROM generate_series(1, 3) i;
    SELECT m.partition_id INTO v_id FROM queen.pop_v1('r', 9, p_auto_ack => true) m;
    PERFORM pg_temp.connect('r');
    PERFORM queen._retention_step(v_id, queen._retention_rules(NULL, 'infinity'));
    ASSERT (SELECT count(*) FROM queen.read_v2('r', 'a')) = 3;
    PERFORM queen._retention_step(v_id, queen._retention_rules(NULL, NULL, NULL, 1));
    ASSERT pg_temp.feed('r')::text LIKE '%retention deleted 2 messages of partition%';
    ASSERT pg_temp.copies('r') = 'a3' AND pg_temp.feed('r') = '{}';
END $$;

-- An encrypted target rejects the plaintext that was stored before its source was encrypted.
DO $$
DECLARE
    v_envelope json := '{"encrypted":"","iv":"","authTag":"","kid":""}';
    v_warnings text;
BEGIN
    PERFORM queen.push_many_v1('e', ARRAY[v_envelope, v_envelope, '1', v_envelope, v_envelope], '{a,a,a,a,b}');
    PERFORM pg_temp.connect('e', '{"encryptionEnabled": true}');
    v_warnings := pg_temp.feed('e');
    ASSERT v_warnings LIKE '%offset 2 of partition%encrypted%', v_warnings;
    ASSERT replace(pg_temp.copies('e'), v_envelope::text, '') = 'a a b';
    PERFORM pg_temp.feed('e') FROM generate_series(1, 4);
    ASSERT (SELECT d.finding LIKE '%offset 2 %encrypted%' FROM queen.doctor_v1() d WHERE d.check_name = 'stuck partition');
    PERFORM queen.dead_letter_message_v1('e', 'feed:e-topic', 'a', 2);
    PERFORM pg_temp.feed('e');
    ASSERT replace(pg_temp.copies('e'), v_envelope::text, '') = 'a';
END $$;

-- More blocked partitions than a step takes do not hold back another one.
CREATE FUNCTION pg_temp.refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'refused'; END $$;
SELECT pg_temp.connect('p');
SELECT queen.push_v1('p', '0', 'bad' || i) FROM generate_series(1, 6) i;
SELECT queen.push_v1('p', '1', 'good');
CREATE TRIGGER refuse BEFORE INSERT ON queen.log_segments FOR EACH ROW WHEN ('0' = ANY (NEW.payloads))
EXECUTE FUNCTION pg_temp.refuse();
DO $$
BEGIN
    FOR i IN 1..8 LOOP
        UPDATE queen.log_consumers SET retry_at = NULL;
        PERFORM FROM queen.log_list_feeds_v1() f, queen.log_feed_step_v1(f.queue_id, 2) WHERE f.queue = 'p';
    END LOOP;
    ASSERT pg_temp.copies('p') = 'good1';
    DROP TRIGGER refuse ON queen.log_segments;
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'feed:p-topic', 'dlq')
    FROM queen.pop_v1('p', 1, 'feed:p-topic', 'bad1') m;
    PERFORM queen.redrive_dead_letters_step_v1('p', p_only_group => true);
    PERFORM pg_temp.feed('p');
    ASSERT (SELECT count(*) = 6 AND bool_and(m.headers -> 'regent-only-group' IS NULL)
        FROM queen.pop_v2('p-topic', 99, p_max_partitions => 0) m), 'a redrive for the feed is copied for all groups';
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1());
END $$;
ROLLBACK;
