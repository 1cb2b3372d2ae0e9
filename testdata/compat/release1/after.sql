-- Runs after the upgrade and checks the data that before.sql stored.
DO $$
DECLARE
    v_got text[];
BEGIN
    ASSERT 40 = (
        SELECT count(*) FROM sent s, LATERAL queen.push_v1('orders', '0', s.partition, s.id) p
        WHERE p.status = 'duplicate' AND p."offset" = s."offset"), 'ids are still deduplicated';

    ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('orders', 1, 'billing', 'p2')), 'the lease is still held';
    ASSERT 3 = (
        SELECT count(*) FROM leased m,
            LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'billing') a
        WHERE a.success), 'the leased messages can be acknowledged';

    FOR i IN 1..8 LOOP
        v_got := v_got || ARRAY(SELECT payload::text FROM queen.pop_v1('orders', 100, 'billing'));
    END LOOP;
    ASSERT ARRAY(SELECT unnest(v_got) ORDER BY 1) = ARRAY(
        SELECT payload FROM sent
        WHERE "offset" >= CASE partition WHEN 'p0' THEN 4 WHEN 'p1' THEN 1 WHEN 'p2' THEN 3 ELSE 0 END
        ORDER BY 1), 'the group receives exactly the unacknowledged messages';

    ASSERT (SELECT "offset" FROM queen.push_v1('orders', '0', 'p0', 'new')) = 10, 'offsets continue';
    ASSERT (SELECT error FROM queen.list_dead_letters_v1('orders')) = 'card declined', 'the dead letter is kept';
    ASSERT ARRAY(SELECT payload::text FROM queen.read_v1('rates')) = '{5,6}', 'the queue is compacted';
    ASSERT (SELECT payload::text FROM queen.get_latest_v1('rates', 'k1')) = '5', 'the key index is kept';
    ASSERT (SELECT payload->>'authTag' IS NOT NULL FROM queen.read_v1('vault')), 'the payload is encrypted';
END
$$;

DO $$
BEGIN
    ASSERT ARRAY(SELECT partition FROM queen.pop_v1('parcels', 10, 'courier', p_max_partitions => 10)) = '{returned}',
        'a partition that was released behind the scan is found';
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'courier', 'retry')
    FROM parcels m WHERE m.partition = 'held';
END
$$;

DO $$
DECLARE
    r_old queen.kv_row := (SELECT ROW(s.*)::queen.kv_row FROM stored_keys s WHERE s.key = 'count');
BEGIN
    ASSERT NOT EXISTS (TABLE stored_keys EXCEPT SELECT * FROM queen.kv_list_v1('app')), 'keys are kept';
    ASSERT (SELECT bool_and(created_at = updated_at) FROM queen.kv WHERE namespace = 'app');
    ASSERT (SELECT applied FROM queen.kv_put_if_v1('app', 'count', '1', r_old.version, 3600)), 'versions still match';
    ASSERT (SELECT value = '2' AND expires_at IS NULL AND version NOT IN (SELECT version FROM stored_keys)
        FROM queen.kv_put_v1('app', 'count', '2')), 'versions are not reused';
END
$$;
