-- The deduplication index finds every id, whichever way it has stored it, and stores no hash that it does not need.
BEGIN;

CREATE FUNCTION pg_temp.part(p_queue text) RETURNS queen.log_partitions LANGUAGE sql AS $$
    SELECT p FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue AND p.name = 'p'
$$;
CREATE FUNCTION pg_temp.push(p_queue text, p_ids text[]) RETURNS SETOF queen.pushed_message LANGUAGE sql AS $$
    SELECT * FROM queen.push_v1(p_queue, '1', 'p', p_ids[1]) WHERE cardinality(p_ids) = 1
    UNION ALL
    SELECT * FROM queen.push_many_v1(p_queue, array_fill('1'::json, ARRAY[cardinality(p_ids)]), '{p}', p_ids) WHERE cardinality(p_ids) > 1
$$;
CREATE FUNCTION pg_temp.hashes(p_queue text) RETURNS bigint LANGUAGE sql AS $$
    SELECT count(*) FROM queen.log_hashes h WHERE h.partition_id = (pg_temp.part(p_queue)).id
$$;
CREATE FUNCTION pg_temp.find(p_queue text, p_id text) RETURNS bigint LANGUAGE sql AS $$
    SELECT queen._find_hashed(p.id, p.log_start, p_id) FROM pg_temp.part(p_queue) p
$$;

-- Random pushes and purges, compared with a table of the ids that have not been purged.
CREATE TEMP TABLE known (id text COLLATE "C" PRIMARY KEY, at bigint NOT NULL);
DO $$
DECLARE
    v_now text := left(queen._draw_id_base(now())::text, 6);
    v_prefixes text[] := ARRAY['00', v_now || '0', v_now || '0', v_now || '0', 'invoice-', repeat('0', 64)];
    v_ids text[];
    v_kind integer;
    v_first integer;
    r record;
BEGIN
    PERFORM setseed(0.62);
    FOR v_step IN 1..150 LOOP
        v_kind := floor(random() * 7);
        v_first := floor(random() * 300);
        -- Neighboring ids of one kind, which may fit between others, or any ids including generated ones.
        v_ids := ARRAY(
            SELECT CASE WHEN v_kind > 0 THEN v_prefixes[v_kind] || lpad((v_first + i)::text, 4, '0')
                ELSE v_prefixes[floor(random() * 7)] || lpad(floor(random() * 300)::text, 4, '0') END
            FROM generate_series(1, CASE WHEN v_step % 75 = 0 THEN 1100 ELSE 1 + floor(random() ^ 2 * 8)::integer END) i);
        FOR r IN SELECT * FROM pg_temp.push('model', v_ids) ORDER BY 1 LOOP
            INSERT INTO known VALUES (r.transaction_id, r."offset") ON CONFLICT DO NOTHING;
            ASSERT r.status = CASE WHEN FOUND THEN 'queued' ELSE 'duplicate' END
                AND r."offset" = (SELECT k.at FROM known k WHERE k.id = r.transaction_id), format('step %s: %s', v_step, r);
        END LOOP;
        -- One step hides rows, and the next deletes them.
        IF random() < 0.1 THEN
            PERFORM queen.log_purge_hashes_step_v1((pg_temp.part('model')).id, 'infinity', 1 + floor(random() * 12)::integer);
            DELETE FROM known WHERE at < (SELECT txns_start FROM pg_temp.part('model'));
        END IF;
        ASSERT NOT EXISTS (
            SELECT FROM (SELECT * FROM known ORDER BY random() LIMIT 5) k WHERE pg_temp.find('model', k.id) IS DISTINCT FROM k.at),
            format('step %s: an id is not found', v_step);
    END LOOP;
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1('model')), (SELECT min(v::text) FROM queen.verify_v1('model') v);
    PERFORM queen.log_purge_hashes_step_v1((pg_temp.part('model')).id, 'infinity') FROM generate_series(1, 2);
    ASSERT pg_temp.hashes('model') = 0, 'the hashes go with their rows';
END $$;

-- Generated ids need no hashes after a higher id, even one that came in a batch with them.
DO $$
DECLARE
    v_ids text[];
BEGIN
    PERFORM pg_temp.push('invoices', ARRAY[NULL, 'invoice-7']);
    v_ids := ARRAY(SELECT m.transaction_id FROM unnest('{1,3,1001}'::integer[]) n, pg_temp.push('invoices', array_fill(NULL::text, ARRAY[n])) m);
    ASSERT pg_temp.hashes('invoices') = 2, format('%s hashes', pg_temp.hashes('invoices'));
    ASSERT (SELECT count(*) = 1005 FROM pg_temp.push('invoices', v_ids) m WHERE m.status = 'duplicate');
END $$;

-- An expired row that has not been deleted hides no newer one, and its own messages are still found in the segments.
DO $$
BEGIN
    PERFORM pg_temp.push('hidden', '{b,m}');
    PERFORM queen.log_purge_hashes_step_v1((pg_temp.part('hidden')).id, 'infinity');
    PERFORM pg_temp.push('hidden', '{c,z}');
    ASSERT pg_temp.find('hidden', 'c') = 2;
    ASSERT (SELECT m."offset" = 0 FROM queen.get_message_v1((pg_temp.part('hidden')).id, 'b') m);
END $$;

-- Without deduplication, the newest message with an id is found.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('repeats', '{"dedupWindowSeconds": 0}');
    PERFORM pg_temp.push('repeats', '{a,b}'), pg_temp.push('repeats', '{a}'), pg_temp.push('repeats', '{b,a}');
    ASSERT (pg_temp.find('repeats', 'a'), pg_temp.find('repeats', 'b')) = (4::bigint, 3::bigint);
END $$;

-- A step deletes a bounded number of hashes, and the one that holds many partitions leaves large batches alone.
DO $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM pg_temp.push('large', '{z}'), pg_temp.push('large', ARRAY(SELECT md5(i::text) FROM generate_series(1, 6000) i));
    PERFORM pg_temp.push('large', ARRAY(SELECT md5(i::text) FROM generate_series(6001, 12000) i));
    v_id := (pg_temp.part('large')).id;
    ASSERT NOT EXISTS (SELECT FROM queen._purge_few_hashes(ARRAY[v_id], '{infinity}') h WHERE h.hash_rows > 0);
    PERFORM queen.log_purge_hashes_step_v1(v_id, 'infinity', 20) FROM generate_series(1, 2);
    ASSERT pg_temp.hashes('large') = 2000, pg_temp.hashes('large');
    PERFORM queen.delete_queue_v1('large');
    PERFORM queen.log_reclaim_step_v1(20); -- of which 13 go to the segments
    ASSERT (SELECT count(*) = 1000 FROM queen.log_hashes WHERE partition_id = v_id), 'so does that of a deleted queue';
END $$;

ROLLBACK;
