-- The contents and lifetime of dead letters.
BEGIN;

\ir ../lib/ack.sql
CREATE FUNCTION pg_temp.letter(p_queue text, p_offset bigint) RETURNS queen.log_dlq LANGUAGE sql AS $$
    SELECT * FROM queen.log_dlq d WHERE d.partition_id = pg_temp.partition_id(p_queue) AND d."offset" = p_offset
$$;
-- Dead-letters one id through log_ack_v2.
CREATE FUNCTION pg_temp.file(p_queue text, p_id text, p_reason text) RETURNS boolean LANGUAGE sql AS $$
    SELECT a.dlq AND a.success FROM queen.log_ack_v2(ARRAY[pg_temp.partition_id(p_queue)], '{g}', ARRAY[pg_temp.lease(p_queue, 1)], '{1}', ARRAY[p_id], '{dlq}', ARRAY[p_reason]) a
$$;

-- A dead letter records the payload, ids, retry count, group and time, with or without a client transaction id.
DO $$
DECLARE
    d queen.log_dlq;
    v text;
    v_base uuid;
    v_payloads text[] := ARRAY[E'{"a":"x\\u0000y", "n":1e200000}', '{"b":1,"b":2}', '"é"'];
BEGIN
    SELECT x.id_base INTO v_base FROM queen.log_push_v1('{snap}', '{p}', '{3}', v_payloads, '{first,NULL,third}', '{k1,k2,k3}') x;
    PERFORM queen.configure_queue_v1('snap', '{"retryLimit": 2}');
    FOR i IN 1..2 LOOP
        v := pg_temp.lease('snap', 3);
        PERFORM pg_temp.ack('snap', v, 'firstf');
    END LOOP;
    v := pg_temp.lease('snap', 3);
    ASSERT pg_temp.ack('snap', v, 'firstf') = '+RD', 'filed';
    d := pg_temp.letter('snap', 0);
    ASSERT (d.payload, d.message_id, d.transaction_id, d.error, d.retry_count, d.consumer_group) = (v_payloads[1], queen._frame_id(v_base, 0), 'first', 'why firstf', 2, 'g')
        AND d.failed_at BETWEEN now() AND clock_timestamp(), 'got ' || d::text;
    ASSERT pg_temp.file('snap', queen._frame_id(v_base, 1)::text, E'a reason with \\u0000 in it'), 'a reason with an escaped NUL';
    d := pg_temp.letter('snap', 1);
    ASSERT (d.payload, d.message_id, d.transaction_id, d.error, d.retry_count) = (v_payloads[2], queen._frame_id(v_base, 1), queen._frame_id(v_base, 1)::text, E'a reason with \\u0000 in it', 0), 'got ' || d::text;
    ASSERT pg_temp.file('snap', 'third', NULL), 'no reason';
    d := pg_temp.letter('snap', 2);
    ASSERT (d.payload, d.error) = (v_payloads[3], 'Retries exhausted'), 'the default text: ' || d::text;
    -- Each group files its own copy.
    PERFORM pg_temp.lease('snap', 1, 'h');
    ASSERT (SELECT a.dlq FROM queen.ack_v1(pg_temp.partition_id('snap'), '{first}', (SELECT c.worker_id FROM queen.log_consumers c WHERE c.consumer_group = 'h'), 'h', 'dlq') a), 'another group';
    ASSERT (SELECT count(*) = 2 FROM queen.log_dlq x WHERE x.partition_id = pg_temp.partition_id('snap') AND x."offset" = 0), 'one row a group';
END $$;

-- The reason is the failing message's, otherwise the first one given, otherwise the default.
DO $$
DECLARE
    r record;
    v text;
BEGIN
    PERFORM pg_temp.push('why', 6);
    UPDATE queen.queues SET retry_limit = 0 WHERE name = 'why';
    FOR r IN SELECT * FROM (VALUES (0, '{about 0,about 1}', 'about 0'), (1, '{NULL,about the other}', 'about the other'), (2, '{"",second}', 'second'), (3, '{"",""}', 'Retries exhausted'), (4, NULL, 'Retries exhausted')) v (n, reasons, want) LOOP
        v := pg_temp.lease('why', 2);
        PERFORM queen.log_ack_v2(ARRAY[pg_temp.partition_id('why')], '{g}', ARRAY[v], '{2}', ARRAY[r.n, r.n + 1]::text[], '{failed,failed}', r.reasons::text[]);
        ASSERT (pg_temp.letter('why', r.n)).error = r.want, format('%s wants %s, got %s', r.reasons, r.want, (pg_temp.letter('why', r.n)).error);
    END LOOP;
END $$;

-- The ack of a message below the log start succeeds, whether or not its row still exists.
DO $$
DECLARE
    d queen.log_dlq;
    v text;
    v_id uuid;
BEGIN
    PERFORM pg_temp.push('below', 8, 4);
    v_id := pg_temp.partition_id('below');
    v := pg_temp.lease('below', 8);
    PERFORM queen._move_log_start(v_id, 4);
    ASSERT pg_temp.ack('below', v, '0c 1d') = '+R +RD', 'below the start';
    d := pg_temp.letter('below', 1);
    ASSERT (d.payload, d.error, d.transaction_id) = ('{"n": 1}', 'why 1d', '1'), 'a row that is still there is read: ' || d::text;
    v := pg_temp.lease('below', 8);
    ASSERT (SELECT c.committed = 1 AND c.attempt_offset = 4 FROM queen.log_consumers c WHERE c.partition_id = v_id), 'though not delivered any more';
    PERFORM queen._reclaim_prefix(v_id, 10);
    ASSERT pg_temp.ack('below', v, '3d') = '+RD', 'the frame is gone, its hash is not';
    d := pg_temp.letter('below', 3);
    ASSERT d.payload IS NULL AND d.error LIKE 'why 3d%' AND length(d.error) > length('why 3d') AND (d.transaction_id, d.message_id) = ('3', '00000000-0000-0000-0000-000000000000'::uuid), 'payload null, and the error says so: ' || d::text;
    ASSERT split_part(pg_temp.row('below'), ' ', 1) = '3', 'the cursor passed it: ' || pg_temp.row('below');
    -- Nothing left of the partition at all.
    v := pg_temp.lease('below', 8);
    PERFORM queen._move_log_start(v_id, 100);
    PERFORM queen._reclaim_prefix(v_id, 10);
    ASSERT pg_temp.ack('below', v, '5d') = '+RD' AND (pg_temp.letter('below', 5)).payload IS NULL AND (pg_temp.letter('below', 5)).message_id = '00000000-0000-0000-0000-000000000000', 'an empty log';
    ASSERT pg_temp.row('below') = '5 - - 0 - 0 6', 'got ' || pg_temp.row('below');
END $$;

-- Dead letters are deleted only with their partition.
DO $$
DECLARE
    v_id uuid := pg_temp.partition_id('below');
BEGIN
    DELETE FROM queen.log_partitions WHERE id = v_id;
    ASSERT NOT EXISTS (SELECT FROM queen.log_dlq WHERE partition_id = v_id) AND EXISTS (SELECT FROM queen.log_dlq), 'no orphan by hand either';
END $$;

ROLLBACK;
