-- A step for many partitions leaves exactly what the steps of single partitions leave, under every rule.
BEGIN;

-- Fills a queue with partitions of all sizes and ages. Queues with the same seed get the same contents.
CREATE FUNCTION pg_temp.fill(p_queue text, p_options jsonb, p_seed float8) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM setseed(p_seed);
    PERFORM queen.define_job_queue_v1(p_queue, '{"ordered": true}') WHERE p_options ? 'leaseTime';
    PERFORM queen.configure_queue_v1(p_queue, p_options || '{"retentionEnabled": true}', 'merge');
    FOR p IN 1..12 LOOP
        FOR s IN 1..(random() * 5)::integer LOOP
            PERFORM queen.push_many_v1(p_queue, array_fill('12345'::json, ARRAY[(1 + random() ^ 4 * 60)::integer]), ARRAY['p' || p]);
        END LOOP;
        PERFORM queen.ack_lease_v1(l.lease_id)
        FROM (SELECT DISTINCT m.lease_id FROM queen.pop_v1(p_queue, (1 + random() ^ 2 * 100)::integer, NULL, 'p' || p) m WHERE (SELECT random() < 0.9)) l;
    END LOOP;
    UPDATE queen.log_segments s SET created_at = '2020-01-01'::timestamptz + s.base_offset * interval '1 s'
    FROM queen.log_partitions p, queen.queues q WHERE p.id = s.partition_id AND q.id = p.queue_id AND q.name = p_queue;
    UPDATE queen.log_txns t SET created_at = '2020-01-01'::timestamptz + t.base_offset * interval '1 s'
    FROM queen.log_partitions p, queen.queues q WHERE p.id = t.partition_id AND q.id = p.queue_id AND q.name = p_queue;
    UPDATE queen.log_outcomes o SET finished_at = '2020-01-01'::timestamptz + o."offset" * interval '1.5 s'
    FROM queen.log_partitions p, queen.queues q WHERE p.id = o.partition_id AND q.id = p.queue_id AND q.name = p_queue;
    UPDATE queen.log_partitions p SET oldest_live_at = '2020-01-01', oldest_txn_at = '2020-01-01'
    FROM queen.queues q WHERE q.id = p.queue_id AND q.name = p_queue AND p.oldest_live_at IS NOT NULL;
END $$;

-- Returns the number of partitions that the steps for many have finished.
CREATE FUNCTION pg_temp.sweep(p_queue text, p_together boolean) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
    c_now CONSTANT timestamptz := '2020-01-01'::timestamptz + interval '1000 s';
    v_queue uuid := (SELECT q.id FROM queen.queues q WHERE q.name = p_queue);
    v_all uuid[] := ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = v_queue);
    v_ids uuid[];
    v_id uuid;
    v_finished integer := 0;
BEGIN
    FOR v_phase IN 1..3 LOOP
        v_ids := CASE WHEN NOT p_together THEN v_all ELSE ARRAY(
            SELECT s.partition_id FROM queen.log_sweep_many_step_v1(v_phase, v_queue, v_all, p_now => c_now) s WHERE s.state <> 'done') END;
        v_finished := v_finished + cardinality(v_all) - cardinality(v_ids);
        FOREACH v_id IN ARRAY v_ids LOOP
            WHILE (SELECT state FROM queen.log_sweep_step_v1(v_phase, v_id, p_now => c_now)) <> 'done' LOOP END LOOP;
        END LOOP;
    END LOOP;
    RETURN v_finished;
END $$;

CREATE FUNCTION pg_temp.contents(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT concat(string_agg(concat_ws(' ', p.name, p.log_start, p.reclaimed_to, p.txns_start, p.txns_reclaimed_to, p.oldest_live_at, p.oldest_txn_at,
        h.head_offset, h.head_cum, ARRAY(SELECT s.base_offset FROM queen.log_segments s WHERE s.partition_id = p.id ORDER BY 1),
        ARRAY(SELECT t.base_offset FROM queen.log_txns t WHERE t.partition_id = p.id ORDER BY 1),
        ARRAY(SELECT o."offset" FROM queen.log_outcomes o WHERE o.partition_id = p.id ORDER BY 1)), E'\n' ORDER BY p.name),
        queen.get_retention_series_v1(p_queue => p_queue) -> 'totals')
    FROM queen.log_partitions p JOIN queen.partition_head h USING (id) JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue
$$;

DO $$
DECLARE
    r record;
    v_finished integer;
BEGIN
    FOR r IN SELECT * FROM unnest(ARRAY[
        '{"retentionSeconds": 990, "dedupWindowSeconds": 995}', '{"completedRetentionSeconds": 970}',
        '{"completedRetentionSeconds": 970, "leaseTime": 60}', '{"retentionMessages": 10}', '{"retentionBytes": 100}',
        '{"retentionSeconds": 998, "completedRetentionSeconds": 990, "retentionMessages": 20, "maxWaitTimeSeconds": 980}']::jsonb[])
        WITH ORDINALITY u (options, n)
    LOOP
        PERFORM pg_temp.fill('together' || r.n, r.options, r.n / 10.0), pg_temp.fill('alone' || r.n, r.options, r.n / 10.0);
        v_finished := pg_temp.sweep('together' || r.n, true) + pg_temp.sweep('alone' || r.n, false);
        ASSERT pg_temp.contents('together' || r.n) = pg_temp.contents('alone' || r.n),
            format(E'%s:\n%s\n%s', r.options, pg_temp.contents('together' || r.n), pg_temp.contents('alone' || r.n));
        ASSERT v_finished > 12 AND pg_temp.contents('alone' || r.n) NOT LIKE '%"totalMsgs": 0%', 'the case deletes too little: ' || r.options;
    END LOOP;
    ASSERT NOT EXISTS (SELECT FROM queen.retention_history WHERE unread_deleted > 0 AND (partition_ids IS NOT NULL OR first_offset IS NULL)),
        'a loss keeps its partition and offsets';
END $$;

-- The rules are those of the moment: a sweep that has listed a partition deletes nothing after retention is turned off.
DO $$
DECLARE
    v_before text;
BEGIN
    PERFORM pg_temp.fill('changed', '{"retentionSeconds": 1, "dedupWindowSeconds": 5000}', 0.5);
    PERFORM queen.configure_queue_v1('changed', '{"retentionEnabled": false}', 'merge');
    v_before := pg_temp.contents('changed');
    PERFORM pg_temp.sweep('changed', true), pg_temp.sweep('changed', false);
    ASSERT pg_temp.contents('changed') = v_before;
    ASSERT NOT EXISTS (
        SELECT FROM queen.queues q, queen.log_sweep_many_step_v1(1, q.id, ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id <> q.id))
        WHERE q.name = 'alone1'), 'the rules of one queue never apply to the partitions of another';
END $$;

-- After two hours, the history of completed messages is summed by the minute, with the same totals.
DO $$
DECLARE
    v_series text := queen.get_retention_series_v1(p_group_by => 'queue')::jsonb - 'timeRange';
BEGIN
    ASSERT EXISTS (SELECT FROM queen.retention_history WHERE partition_ids IS NOT NULL);
    WHILE NOT (SELECT done FROM queen.log_purge_metrics_step_v1(p_now => clock_timestamp() + '119 minutes')) LOOP END LOOP;
    ASSERT EXISTS (SELECT FROM queen.retention_history WHERE partition_ids IS NOT NULL), 'the statistics refresh still needs the partitions';
    WHILE NOT (SELECT done FROM queen.log_purge_metrics_step_v1(p_now => clock_timestamp() + '3 hours')) LOOP END LOOP;
    ASSERT NOT EXISTS (SELECT FROM queen.retention_history WHERE retention_type = 'completed_retention'
        GROUP BY queue_id, date_trunc('minute', executed_at) HAVING count(*) > 1 OR count(partition_ids) > 0);
    ASSERT (queen.get_retention_series_v1(p_group_by => 'queue')::jsonb - 'timeRange')::text = v_series;
END $$;
ROLLBACK;
