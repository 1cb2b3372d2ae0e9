-- The partitions of a numbered queue exist at once and stay, and no others can be added.
BEGIN;
\ir ../lib/refusal.sql
CREATE FUNCTION pg_temp.partitions(p_queue text) RETURNS text[] LANGUAGE sql AS $$
    SELECT ARRAY(SELECT p.name FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id
        WHERE q.name = p_queue ORDER BY 1)
$$;

DO $$
DECLARE
    v_name text;
    v_call text;
BEGIN
    PERFORM queen.configure_queue_v1('q', '{"numberedPartitions": 2}');
    PERFORM queen.configure_queue_v1('q', '{"numberedPartitions": 9}', p_dry_run => true);
    ASSERT pg_temp.partitions('q') = '{Default-0,Default-1}';
    ASSERT pg_temp.refusal($c$SELECT queen.configure_queue_v1('q', '{"numberedPartitions": 1}', p_dry_run => true)$c$)
        LIKE 'QN400 numberedPartitions %can only grow%', 'a dry run is refused as the change would be';
    ASSERT pg_temp.configure('q', '{"numberedPartitions": 3}') = 'accepted';
    ASSERT pg_temp.configure('q', '{"numberedPartitions": 3, "leaseTime": 5}', 'replace') = 'accepted';
    ASSERT pg_temp.configure('q', '{"numberedPartitions": 2}') LIKE 'QN400 numberedPartitions %can only grow%';
    ASSERT pg_temp.configure('q', '{"numberedPartitions": null}') LIKE 'QN400 numberedPartitions %can only grow%';
    ASSERT pg_temp.configure('q', '{}', 'replace') LIKE 'QN400 numberedPartitions %can only grow%';
    ASSERT pg_temp.configure('q', '{"numberedPartitions": 1025}') LIKE 'QN400 numberedPartitions %0 to 1024';
    ASSERT pg_temp.configure('q', '{"spreadPartitions": 3}') LIKE 'QN400 spreadPartitions %exclude each other%';

    PERFORM queen.push_v1('failing', '1');
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_status => 'dlq') FROM queen.pop_v1('failing') m;
    FOREACH v_call IN ARRAY ARRAY[
        $c$queen.push_v1('q', '1', %L)$c$,
        $c$queen.push_many_v1('q', '{1,2}', ARRAY['Default', %L])$c$,
        $c$queen.log_push_v1('{q}', ARRAY[%L], '{1}', '{1}', p_skip_locked => true)$c$,
        $c$queen.log_transaction_v2('{q}', ARRAY[%L], '{1}', '{1}', NULL, '{}', '{}', '{}', '{}', '{}', '{}')$c$,
        $c$queen.schedule_v2('q', '1', now(), p_partition => %L)$c$,
        $c$queen.set_schedule_v1('q', 's', '@daily', '1', p_partition => %L)$c$,
        $c$queen.replay_dead_letter_v1(d.id, 'q', %L) FROM queen.list_dead_letters_v1('failing') d$c$]
    LOOP
        FOREACH v_name IN ARRAY '{anna,Default-3,Default-01,default}'::text[] LOOP
            ASSERT pg_temp.refusal('SELECT ' || format(v_call, v_name)) LIKE 'QN400 partition %as the key', v_call || v_name;
        END LOOP;
        ASSERT pg_temp.refusal('SELECT ' || format(v_call, 'Default-2')) = 'accepted', v_call;
    END LOOP;
    ASSERT pg_temp.refusal($c$SELECT queen.log_restore_v1('q', 'o', 0, 1, '{anna}', '{1}', '{1}', '{t}', NULL, NULL, NULL)$c$)
        LIKE 'QN400 partition %';
    ASSERT (SELECT p.partition FROM queen.push_v1('q', '1', 'Default-0', p_key => 'a') p) = 'Default-0',
        'a named partition overrides the key';
    ASSERT NOT EXISTS (SELECT FROM queen.log_push_v1('{q}', '{Default}', '{0}', '{}')), 'an empty group is no error';
    ASSERT pg_temp.refusal($c$SELECT queen.read_v2('q')$c$) LIKE 'QN400 partition %numberedPartitions%Default-2%';
    ASSERT pg_temp.refusal($c$SELECT queen.log_fetch_v2('{q}', '{NULL}', '{0}')$c$) LIKE 'QN400 partition %';

    PERFORM queen.log_push_v1('{plain}', '{unused}', '{0}', '{}');
    PERFORM queen.log_cleanup_partitions_step_v1(p_now => now() + interval '1 year', p_resume => r)
    FROM unnest('{true,false}'::boolean[]) r;
    ASSERT pg_temp.partitions('plain') = '{}';
    ASSERT pg_temp.partitions('q') = '{Default-0,Default-1,Default-2}';
END $$;

-- An existing queue takes the option.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('single', '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_many_v1('single', '{1,2}', p_keys => '{x,abc}');
    PERFORM queen.pop_v1('single', 1, p_auto_ack => true);
    PERFORM queen.schedule_v2('single', '3', now(), p_partition => 'anna');
    ASSERT pg_temp.configure('single', '{"numberedPartitions": 4}') = 'accepted';
    ASSERT pg_temp.partitions('single') = '{Default-0,Default-1,Default-2,Default-3}';
    ASSERT NOT EXISTS (SELECT FROM queen.log_sink_read_v2('single', 'epoch', now() + interval '1 day', 'Default', 2)),
        'an archive that was reading Default continues at its offset';
    ASSERT (SELECT (m.partition, m."offset") = ('Default-0', 1::bigint) FROM queen.pop_v1('single', 9) m), 'the cursor is kept';
    ASSERT (SELECT l.payload::text FROM queen.get_latest_v1('single', 'abc') l) = '2';
    PERFORM queen.push_v1('single', '4', p_key => 'abc');
    ASSERT (SELECT (l.payload::text, l.partition) = ('4', 'Default-3') FROM queen.get_latest_v1('single', 'abc') l);
    PERFORM queen.log_fire_timers_step_v1(p_max_attempts => 1);
    ASSERT (SELECT d.error LIKE '%numberedPartitions%' FROM queen.list_dead_letters_v1('single') d),
        'a timer for another partition becomes a dead letter';

    PERFORM queen.configure_queue_v1('spread', '{"spreadPartitions": 3}'), queen.push_many_v1('spread', '{1,2,3}');
    ASSERT pg_temp.configure('spread', '{"numberedPartitions": 3}') LIKE 'QN400 numberedPartitions %exclude each other%';
    ASSERT pg_temp.configure('spread', '{"numberedPartitions": 2}', 'replace') LIKE 'QN400 numberedPartitions %"Default-2"%';
    ASSERT pg_temp.configure('spread', '{"numberedPartitions": 4, "spreadPartitions": 0}') = 'accepted';
    ASSERT cardinality(pg_temp.partitions('spread')) = 4;

    PERFORM queen.push_many_v1('named', '{1,2}', '{Default,anna}'), queen.push_many_v1('both', '{1,2}', '{Default,Default-1}');
    ASSERT pg_temp.configure('named', '{"numberedPartitions": 1}') LIKE 'QN400 numberedPartitions %"anna"%';
    ASSERT pg_temp.configure('both', '{"numberedPartitions": 4}') LIKE 'QN400 numberedPartitions %"Default"%';
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1());
END $$;
ROLLBACK;
