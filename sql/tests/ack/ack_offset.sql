-- Acks that name a message by its offset.
BEGIN;
\ir ../lib/ack.sql

-- Returns whether the lease ended, or the error.
CREATE FUNCTION pg_temp.ack_offset(p_queue text, p_offset bigint, p_lease text, p_group text DEFAULT 'g') RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    RETURN queen.ack_offset_v1(pg_temp.partition_id(p_queue), p_offset, p_lease, p_group)::text;
EXCEPTION WHEN OTHERS THEN
    RETURN SQLSTATE || ' ' || SQLERRM;
END $$;

-- Each message can be acknowledged once, and only by the active lease.
DO $$
DECLARE
    v_lost constant text := 'QN409 invalid or expired lease';
    v_expired text;
    v text;
BEGIN
    PERFORM pg_temp.push('q', 4);
    v_expired := pg_temp.lease('q', 3);
    PERFORM pg_temp.expire('q');
    ASSERT pg_temp.ack_offset('q', 0, v_expired) = v_lost, 'expired';
    v := pg_temp.lease('q', 3);
    ASSERT pg_temp.ack_offset('q', 0, v_expired) = v_lost, 'taken over';
    ASSERT pg_temp.ack_offset('q', 0, '') = v_lost;
    ASSERT pg_temp.ack_offset('q', 0, v, 'other') = v_lost;
    ASSERT pg_temp.ack_offset('q', 0, NULL) = 'QN400 p_lease_id must not be null';
    ASSERT pg_temp.ack_offset('q', NULL, v) = 'QN400 p_offset must not be null';
    ASSERT pg_temp.ack_offset('q', 3, v) = 'QN409 offset 3 is beyond the leased batch';
    UPDATE queen.queues SET tenant_id = gen_random_uuid() WHERE name = 'q';
    ASSERT pg_temp.ack_offset('q', 0, v) = v_lost, 'another tenant';
    UPDATE queen.queues SET tenant_id = DEFAULT WHERE name = 'q';
    ASSERT pg_temp.row('q') LIKE '-1 2 L%';

    ASSERT pg_temp.ack_offset('q', 1, v) = 'false' AND pg_temp.row('q') LIKE '1 2 L%';
    ASSERT pg_temp.ack_offset('q', 1, v) = 'QN409 the message at offset 1 is already acknowledged';
    ASSERT pg_temp.ack_offset('q', 0, v) = 'QN409 the message at offset 0 is already acknowledged';
    ASSERT pg_temp.ack_offset('q', 2, v) = 'true' AND pg_temp.row('q') LIKE '2 - -%';
    ASSERT pg_temp.ack_offset('q', 2, v) = 'QN409 the message at offset 2 is already acknowledged';

    SELECT lease_id INTO v FROM queen.pop_v1('q', 1);
    ASSERT pg_temp.ack_offset('q', 0, v, NULL) = 'true', 'queue mode';
END $$;

-- When an id occurs twice in a batch, a late failure of the first message must not affect the second.
DO $$
DECLARE
    v_id uuid;
    v text;
BEGIN
    PERFORM queen.configure_queue_v1('twins', '{"dedupWindowSeconds": 0}');
    PERFORM queen.push_v1('twins', n::text::json, 'p', t) FROM unnest('{a,b,a}'::text[]) WITH ORDINALITY u (t, n);
    v_id := pg_temp.partition_id('twins');
    v := pg_temp.lease('twins', 3);
    ASSERT pg_temp.ack_offset('twins', 0, v) = 'false' AND pg_temp.row('twins') LIKE '0 2 L%';
    ASSERT ARRAY(
        SELECT success FROM queen.log_ack_v2(ARRAY[v_id], '{g}', ARRAY[v], '{1}', '{a}', '{dlq}', p_offsets => '{0}')) = '{f}';
    ASSERT pg_temp.row('twins') LIKE '0 2 L%';
    ASSERT ARRAY(
        SELECT success FROM queen.log_ack_v2(ARRAY[v_id], '{g}', ARRAY[v], '{2}', '{a,b}', '{completed,retry}', p_offsets => '{0,-1}')) = '{t,t}';
    ASSERT ARRAY(SELECT payload::text FROM queen.pop_v1('twins', 9, 'g')) = '{2,3}';
    ASSERT NOT EXISTS (SELECT FROM queen.list_dead_letters_v1('twins'));
END $$;
ROLLBACK;
