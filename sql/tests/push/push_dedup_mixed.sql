-- Every id is found again when ordered, unordered, long and generated ids share a partition, in calls of any shape.
DO $$
DECLARE
    v_missed text;
BEGIN
    CREATE TEMP TABLE sent AS SELECT * FROM queen.push_many_v1('mixed', '{1,2}', '{p,p}', '{0,z}');
    INSERT INTO sent SELECT * FROM queen.push_v1('mixed', '1', 'p');
    PERFORM setseed(0.25);
    FOR i IN 1..300 LOOP
        INSERT INTO sent
        SELECT p.* FROM (
            SELECT array_agg('1'::json) AS payloads, array_agg(((i + n * (i % 3 / 2)) % 40)::text) AS partitions,
                array_agg((ARRAY[NULL, NULL, md5(i || '-' || n), '00' || 10000 + i * 10 + n, 'y' || 10000 + i * 10 + n,
                    repeat('a', 70) || i || '-' || n])[1 + floor(random() * 6)]) AS ids
            FROM generate_series(0, floor(random() * 4)::integer) n
        ) b, queen.push_many_v1('mixed', b.payloads, b.partitions, b.ids) p;
    END LOOP;
    SELECT string_agg(s.transaction_id, ' ') INTO v_missed
    FROM sent s, LATERAL queen.push_v1('mixed', '0', s.partition, s.transaction_id) p
    WHERE p.status <> 'duplicate' OR p."offset" <> s."offset";
    ASSERT v_missed IS NULL, left(v_missed, 500);
END $$;
