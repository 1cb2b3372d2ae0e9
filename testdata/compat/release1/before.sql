-- Runs on the schema of release 1 or later and stores the data that after.sql checks, in the same session.
SELECT queen.configure_queue_v1('orders', '{"leaseTime": 3600, "dedupWindowSeconds": 3600, "deadLetterQueue": true}');
SELECT queen.configure_queue_v1('rates', '{"cleanupPolicy": "compact"}');
SELECT queen.configure_queue_v1('vault', '{"encryptionEnabled": true}');

-- Ten messages in each of four partitions, with ascending ids in p0 and unordered ids in the others.
CREATE TEMP TABLE sent AS
SELECT m.*, p."offset"
FROM (
    SELECT 'p' || i % 4 AS partition, CASE WHEN i % 4 = 0 THEN 'id-' || 100 + i ELSE md5(i::text) END AS id,
        format('{"n": %s.0, "text": "\u0000 é"}', i) AS payload
    FROM generate_series(0, 39) i
) m, LATERAL queen.push_v1('orders', m.payload::json, m.partition, m.id) p;

-- Group billing has a cursor in p0, a dead letter in p1, a live lease in p2, and has not read p3.
SELECT count(*) FROM queen.pop_v1('orders', 4, 'billing', 'p0') m,
    LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'billing');
SELECT count(*) FROM queen.pop_v1('orders', 1, 'billing', 'p1') m,
    LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'billing', 'dlq', 'card declined');
CREATE TEMP TABLE leased AS SELECT * FROM queen.pop_v1('orders', 3, 'billing', 'p2');

-- Group courier holds a lease on two partitions, and has finished enough newer ones to get a scan watermark. The test
-- then pops until the watermark has passed both leases, and releases the one on 'returned'.
SELECT count(*) FROM unnest('{held,returned}'::text[]) n, LATERAL queen.push_v1('parcels', to_json(n), n);
SELECT count(*) FROM generate_series(1, 70) i, LATERAL queen.push_v1('parcels', '0', 'done-' || i);
SELECT count(*) FROM generate_series(1, 70) i,
    LATERAL queen.pop_v1('parcels', 1, 'courier', 'done-' || i, p_auto_ack => true);
CREATE TEMP TABLE parcels AS
SELECT m.* FROM unnest('{held,returned}'::text[]) n, LATERAL queen.pop_v1('parcels', 1, 'courier', n, 3600) m;

SELECT count(*) FROM generate_series(1, 6) i, LATERAL queen.push_v1('rates', to_json(i), p_key => 'k' || i % 2);

CREATE TEMP TABLE stored_keys AS
SELECT * FROM queen.kv_put_v1('app', 'count', '41.50', 3600)
UNION ALL SELECT * FROM queen.kv_put_v1('app', repeat('é', 1024), 'null');

CREATE FUNCTION pg_temp.snapshot1() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT (q.name, p.id, p.name, m."offset", m.id, m.transaction_id, m.key, m.payload, m.created_at)::text
    FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id, LATERAL queen.read_v1(q.name, p.name) m
    UNION ALL
    SELECT (partition_id, consumer_group, committed, batch_end, lease_expires_at)::text FROM queen.log_consumers
    UNION ALL
    SELECT (id, consumer_group, transaction_id, payload, error)::text FROM queen.log_dlq
    UNION ALL
    SELECT g::text FROM stored_keys s, LATERAL queen.kv_get_v1(s.namespace, s.key) g
$$;
