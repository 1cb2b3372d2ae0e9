-- What an operator can see of messages, leases, timers and stream state.
BEGIN;

CREATE FUNCTION pg_temp.states(p_group text, p_field text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(o::text, ' ' ORDER BY o)
    FROM queen.partition_head h
    CROSS JOIN generate_series(0, h.head_offset) o
    CROSS JOIN json_array_elements(queen.get_message_state_v1(h.id, o) -> 'groups') g
    WHERE h.name = 'p' AND g ->> 'consumerGroup' = p_group AND g ->> p_field <> 'false'
$$;
CREATE FUNCTION pg_temp.seek(p_offset bigint) RETURNS json LANGUAGE sql AS $$
    SELECT queen.seek_consumer_group_v1('q', 'g', p_partition => 'p', p_offset => p_offset)
$$;

DO $$
DECLARE
    r record;
BEGIN
    PERFORM queen.push_v1('q', '1', 'p') FROM generate_series(1, 8);
    PERFORM queen.pop_v1('q', 8, 'other', p_auto_ack => true, p_subscription_mode => 'all');
    PERFORM queen.pop_v1('q', 1, 'g', p_auto_ack => true, p_subscription_mode => 'all');
    PERFORM pg_temp.seek(2);
    PERFORM queen.pop_v1('q', 1, 'g', p_auto_ack => true);
    PERFORM pg_temp.seek(6);
    ASSERT pg_temp.states('g', 'skipped') = '1 3 4 5', 'each seek is remembered';
    ASSERT pg_temp.states('other', 'skipped') IS NULL, 'other groups are not affected';
    PERFORM pg_temp.seek(4);
    PERFORM queen.pop_v1('q', 2, 'g', p_auto_ack => true);
    ASSERT pg_temp.states('g', 'skipped') = '1 3', 'a message that is consumed after all is no longer skipped';

    SELECT * INTO r FROM queen.pop_v1('q', 1, 'g');
    PERFORM queen.nack_v1(r.partition_id, ARRAY[r.transaction_id], r.lease_id, 'g', p_error => 'declined');
    ASSERT pg_temp.states('g', 'lastError') = '6', 'only the message that failed has the error';
    PERFORM queen.dead_letter_message_v1('q', 'g', 'p', 6);
    ASSERT pg_temp.states('g', 'lastError') IS NULL AND pg_temp.states('g', 'skipped') = '1 3';
    PERFORM queen.replay_dead_letter_v1((SELECT id FROM queen.log_dlq), p_only_group => true);
    ASSERT pg_temp.states('other', 'forOtherGroup') = '8' AND pg_temp.states('g', 'forOtherGroup') IS NULL;
END $$;

-- Leases are listed oldest first, without those that have expired or belong to another group.
DO $$
DECLARE
    v_name text;
    v_page json;
BEGIN
    FOREACH v_name IN ARRAY '{c,expired,a}'::text[] LOOP
        PERFORM queen.push_v1('leases', '1', v_name) FROM generate_series(1, 5);
        PERFORM queen.pop_v1('leases', 3, 'g', p_subscription_mode => 'all');
    END LOOP;
    PERFORM queen.push_v1('leases', '1', 'waiting');
    PERFORM queen.pop_v1('leases', 1, 'other', p_subscription_mode => 'all');
    UPDATE queen.log_consumers SET lease_expires_at = 'epoch'
    WHERE partition_id = (SELECT id FROM queen.log_partitions WHERE name = 'expired');
    v_page := queen.list_partitions_v1('leases', 'g', p_sort => 'leased', p_limit => 1);
    ASSERT v_page #>> '{partitions,0,name}' = 'c' AND v_page #>> '{partitions,0,processing}' = '3'
        AND v_page #>> '{partitions,0,leasedAt}' IS NOT NULL, v_page::text;
    v_page := queen.list_partitions_v1('leases', 'g', p_sort => 'leased', p_after => v_page ->> 'next');
    ASSERT v_page #>> '{partitions,0,name}' = 'a' AND json_array_length(v_page -> 'partitions') = 1, v_page::text;
    ASSERT queen.list_partitions_v1('leases', 'g', 'expired') #>> '{partitions,0,processing}' = '0';
END $$;

DO $$
DECLARE
    v_page jsonb;
BEGIN
    ASSERT queen.list_timer_queues_v1()::jsonb = '{"queues": []}';
    PERFORM queen.schedule_v1('few', '1', '2100-01-02Z'), queen.schedule_v1('few', '1', '2100-01-01Z', 'failing');
    UPDATE queen.log_timers SET attempts = 1 WHERE timer_key = 'failing';
    INSERT INTO queen.log_timers (tenant_id, message_id, deliver_at, fire_at, created_at, updated_at, queue, timer_key,
        partition, transaction_id, payload)
    SELECT tenant_id, message_id, deliver_at, fire_at, created_at, updated_at, 'many', i, partition, i, payload
    FROM queen.log_timers, generate_series(1, 10001) i WHERE timer_key = 'failing';
    v_page := queen.list_timer_queues_v1(1);
    ASSERT v_page -> 'queues' = '[{"queue": "few", "timers": 2, "capped": false, "failing": 1,
        "nextDeliverAt": "2100-01-01T00:00:00.000Z"}]', v_page::text;
    v_page := queen.list_timer_queues_v1(1, v_page ->> 'next');
    ASSERT v_page = '{"queues": [{"queue": "many", "timers": 10000, "capped": true, "failing": null,
        "nextDeliverAt": null}]}', v_page::text;
END $$;

DO $$
DECLARE
    v_query uuid := (SELECT query_id FROM queen.register_stream_query_v1('totals', 'q', 'v1'));
    v_partition uuid := (SELECT id FROM queen.log_partitions WHERE name = 'p');
    v_page json;
BEGIN
    PERFORM queen.put_stream_state_v1(v_query, v_partition, k, '{"n":  1.50}') FROM unnest('{"",B,z}'::text[]) k;
    PERFORM queen.put_stream_state_v1(v_query, v_partition, k, to_json(repeat('x', 2200000)))
    FROM unnest('{a,b}'::text[]) k;
    v_page := queen.list_stream_state_v1('totals', v_partition, p_limit => 1);
    ASSERT v_page #>> '{rows,0,key}' = '' AND v_page #>> '{rows,0,value}' = '{"n":  1.50}'
        AND v_page ->> 'nextStart' = 'B' AND v_page ->> 'partition' = 'p', v_page::text;
    v_page := queen.list_stream_state_v1('totals', v_partition, 'B');
    ASSERT json_array_length(v_page -> 'rows') = 3 AND v_page ->> 'nextStart' = 'z', 'large values end the page';
    v_page := queen.list_stream_state_v1('totals', v_partition, 'z');
    ASSERT json_array_length(v_page -> 'rows') = 1 AND v_page ->> 'nextStart' IS NULL;
END $$;

ROLLBACK;
