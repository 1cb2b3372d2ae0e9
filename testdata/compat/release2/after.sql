-- Runs after the upgrade and checks the data that before.sql stored.
DO $$
BEGIN
    ASSERT ARRAY(SELECT payload #>> '{}' FROM queen.read_v1('reminders')) = '{first,fired 1,fired 2,last}';
    ASSERT (SELECT id FROM queen.pop_v1('reminders', 1, 'mailer'))
        = (SELECT message_id FROM timers WHERE timer_key = 'fired-2'), 'a fired timer has the id that was promised';
    ASSERT (SELECT payload = '"plaintext"' FROM queen.list_dead_letters_v1('sealed', '__timer__')),
        'a failed timer is a dead letter';

    ASSERT (SELECT (p.message_id, p.deliver_at, p.payload::text) = (t.message_id, t.deliver_at, '{"n": 1.50}')
        FROM timers t, queen.get_timer_v1('reminders', 'pending-1') p WHERE t.timer_key = 'pending-1'),
        'a pending timer is kept';
    ASSERT (SELECT status FROM queen.cancel_timer_v1('reminders', 'pending-1')) = 'cancelled';
    ASSERT (SELECT status FROM queen.schedule_v1('reminders', '2', now() + interval '2 days', 'pending-2'))
        = 'rescheduled';
END
$$;

DO $$
BEGIN
    ASSERT (SELECT value FROM queen.kv_incr_v1('counters', 'visits')) = '42', 'the counter continues';
    ASSERT (SELECT expires_at IS NOT NULL FROM queen.kv_get_v1('counters', 'visits')), 'the expiry is kept';
    ASSERT EXISTS (SELECT FROM queen.list_kv_quotas_v1() WHERE max_rows = 1000 AND max_timers = 500),
        'the quota is kept';
END
$$;

DO $$
DECLARE
    r record;
BEGIN
    SELECT * INTO STRICT r FROM cycle;
    ASSERT (SELECT query_id = r.query_id AND NOT fresh FROM queen.register_stream_query_v1('revenue', 'takings', 'v1')),
        'the stream query is still registered';
    ASSERT (SELECT value::text FROM queen.get_stream_state_v1(r.query_id, r.partition_id, '{total}')) = '40.50';
    ASSERT ARRAY(SELECT key FROM queen.get_stream_state_v1(r.query_id, r.partition_id, p_ripe_at_or_before => 15))
        = '{early}', 'windows are selected by their end';
    PERFORM queen.put_stream_state_v1(r.query_id, r.partition_id, 'total', '41.50');
    ASSERT (SELECT success FROM queen.ack_lease_v1(r.lease_id, 'revenue')), 'the open cycle commits';
    ASSERT (SELECT payload::text FROM queen.pop_v1('takings', 1, 'revenue')) = '2', 'the next cycle follows it';
END
$$;

DO $$
DECLARE
    r record;
BEGIN
    ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('invoices', 1, 'retrying', 'waiting')), 'the back-off continues';
    SELECT * INTO STRICT r FROM queen.pop_v1('invoices', 10, 'retrying', p_max_partitions => 10);
    ASSERT (r.partition, r.delivery_attempt) = ('due', 2), 'a message whose back-off has ended is redelivered';
    ASSERT (SELECT dlq FROM queen.nack_v1(r.partition_id, ARRAY[r.transaction_id], r.lease_id, 'retrying')),
        'the earlier failure counts toward retryLimit';
END
$$;
