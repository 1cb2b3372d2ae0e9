-- An unordered queue spreads its default partition without any other option.
BEGIN;
CREATE FUNCTION pg_temp.names(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(s.partition, ' ' ORDER BY s.partition COLLATE "C") FROM queen.list_partition_status_v1(p_queue) s
$$;

DO $$
DECLARE
    v_payloads json[] := ARRAY(SELECT i::text::json FROM generate_series(0, 39) i);
    v_ids text[] := ARRAY(SELECT 'id' || i FROM generate_series(0, 39) i);
    v_message text;
BEGIN
    PERFORM queen.configure_queue_v1(q, '{"ordered": false}') FROM unnest('{ids,mixed,timed,lost,target}'::text[]) q;
    PERFORM queen.push_many_v1('ids', v_payloads, NULL, v_ids);
    ASSERT pg_temp.names('ids') = 'Default-0 Default-1 Default-2 Default-3', pg_temp.names('ids');
    ASSERT (SELECT bool_and(m.status = 'duplicate') FROM unnest(v_ids) i, queen.push_v1('ids', '1', 'Default', i) m);

    -- spreadPartitions sets the number for ids and keys. A partition with a similar name is not taken for a pooled one.
    PERFORM queen.configure_queue_v1('two', '{"ordered": false, "spreadPartitions": 2}');
    PERFORM queen.push_v1('two', '1', n) FROM unnest('{Default-201,Default-200x,Default-20001}'::text[]) n;
    ASSERT (SELECT m.partition FROM queen.push_v1('two', '1') m) = 'Default-2000';
    ASSERT (SELECT array_agg(DISTINCT m.partition) FROM queen.push_many_v1('two', v_payloads, NULL, NULL, v_ids) m)
        = '{Default-0,Default-1}';

    -- Each result of a mixed push names its own message.
    CREATE TEMP TABLE pushed AS SELECT * FROM queen.push_many_v1('mixed', '{0,1,2,3,4,5}',
        '{Default,a,Default,Default,Default,Default}', '{NULL,NULL,x,NULL,x,y}');
    ASSERT (SELECT array_agg(p.item ORDER BY p.item) FROM pushed p WHERE p.partition = 'Default-2000') = '{0,3}';
    ASSERT (SELECT string_agg(m.payload::text, '' ORDER BY p.item) FROM pushed p,
        queen.read_v2('mixed', p.partition, p."offset", 1) m WHERE m.id = p.message_id) = '012325';

    -- A timer goes where a push with its transaction id would.
    PERFORM queen.schedule_v1('timed', '1', now(), p_transaction_id => i) FROM unnest(v_ids) i;
    PERFORM queen.log_fire_timers_step_v1();
    ASSERT (SELECT bool_and(m.status = 'duplicate') FROM queen.push_many_v1('timed', v_payloads, NULL, v_ids) m);

    -- A push whose response was lost is found, even after the queue has become ordered.
    PERFORM queen.log_push_v1('{lost}', '{Default}', '{3}', '{1,2,3}', '{NULL,a,NULL}', p_nonces => '{4398046511102}');
    PERFORM queen.log_push_v1('{lost}', '{Default}', '{1}', '{1}', p_nonces => '{4398046511100}');
    PERFORM queen.configure_queue_v1('lost', '{"ordered": true}');
    ASSERT (SELECT array_agg(g.frames ORDER BY g.grp) FROM (
        SELECT f.grp, sum(f.frames) AS frames
        FROM queen.log_find_pushes_v2('{lost,lost}', '{Default,Default}', '{4398046511102,4398046511100}', 60) f
        GROUP BY 1) g) = '{3,1}';

    -- A dead letter returns to its pooled partition if that is free. In another queue it counts as one for Default.
    FOR i IN 1..2 LOOP
        PERFORM queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'g', 'dlq')
        FROM queen.pop_v1('mixed', 1, 'g', 'Default-2000') m;
    END LOOP;
    ASSERT (SELECT r.partition FROM queen.redrive_dead_letters_step_v1('mixed', p_max_rows => 1) r) = 'Default-2000';
    ASSERT (SELECT r.partition ~ '^Default-[0-3]$' FROM queen.log_dlq d, queen.replay_dead_letter_v1(d.id, 'target') r);

    -- A read must name its partition.
    FOREACH v_message IN ARRAY ARRAY['read_v2(''ids'')', 'log_fetch_v2(''{ids}'', ''{NULL}'', ''{0}'')'] LOOP
        BEGIN
            EXECUTE 'SELECT queen.' || v_message;
            ASSERT false, v_message;
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
            ASSERT sqlerrm = 'partition is required: queue "ids" is unordered, so new messages are in Default-0 to '
                'Default-3 or from Default-1996 on, not in Default', sqlerrm;
        END;
    END LOOP;

    -- Changing the option warns if, and only if, a repeated id could then be stored again.
    PERFORM queen.push_v1(q, '1', p, 'x') FROM (VALUES ('default', 'Default'), ('named', 'p')) v (q, p);
    FOR v_message IN SELECT queen.configure_queue_v1(c.queue, c.options::jsonb) ->> 'warnings'
        FROM (VALUES ('default', '{"ordered": false}'), ('ids', '{"ordered": true}')) c (queue, options)
    LOOP
        ASSERT v_message LIKE '%a transactionId from the last % seconds can be stored once more%', v_message;
    END LOOP;
    ASSERT NOT queen.configure_queue_v1('named', '{"ordered": false}') ? 'warnings';
    ASSERT NOT queen.configure_queue_v1('default', '{"ordered": false}') ? 'warnings';
    ASSERT NOT queen.configure_queue_v1('two', '{"ordered": true}') ? 'warnings';
    PERFORM queen.configure_queue_v1('ids', '{"spreadPartitions": 4}');
    ASSERT (SELECT bool_and(m.status = 'duplicate') FROM queen.push_many_v1('ids', v_payloads, NULL, v_ids) m);
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1());
END $$;
ROLLBACK;
