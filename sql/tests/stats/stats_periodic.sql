-- The periodic refresh counts large queues less often, and says how old their counts are.
BEGIN;

SELECT queen.log_register_task_v1('stats_refresh', 10000);

CREATE FUNCTION pg_temp.of(p_queue text) RETURNS queen.stats LANGUAGE sql AS $$
    SELECT s FROM queen.stats s JOIN queen.queues q ON q.id = s.queue_id WHERE q.name = p_queue
$$;
-- Moves the stored statistics into the past, and then runs the periodic refresh. Returns the queues counted.
CREATE FUNCTION pg_temp.refresh_after(p_seconds integer) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
    v_by interval := p_seconds * interval '1 s';
    r_steps queen.stats_history[];
BEGIN
    UPDATE queen.stats SET counted_at = counted_at - v_by, last_computed_at = last_computed_at - v_by,
        prev_snapshot_at = prev_snapshot_at - v_by, oldest_pending_at = oldest_pending_at - v_by;
    UPDATE queen.log_segments SET created_at = created_at - v_by;
    UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - v_by;
    r_steps := ARRAY(SELECT h FROM queen.stats_history h WHERE h.step_seconds = 10);
    DELETE FROM queen.stats_history;
    INSERT INTO queen.stats_history
    SELECT stat_type, stat_key, step_seconds, step_at - v_by, counted_at - v_by, expires_at, seconds, pushed, consumed,
        pending_before, dead_letters_before, oldest_pending_before - v_by
    FROM unnest(r_steps);
    RETURN queen.log_refresh_all_stats_v1(p_due_only => true) ->> 'queuesUpdated';
END $$;
-- Gives a queue the stored size of one with so many rows.
CREATE FUNCTION pg_temp.enlarge(p_queue text, p_rows bigint) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.stats SET open_messages = 10 * p_rows WHERE queue_id = (pg_temp.of(p_queue)).queue_id
$$;
CREATE FUNCTION pg_temp.age_of(p_at text) RETURNS numeric LANGUAGE sql AS $$
    SELECT extract(epoch FROM clock_timestamp() - p_at::timestamptz)
$$;

-- A queue of 10 million rows waits 100 intervals, and a small one beside it does not wait.
DO $$
DECLARE
    v_points jsonb;
    v_queue text;
BEGIN
    PERFORM queen.push_v1('large', '1'), queen.push_v1('small', '1');
    PERFORM queen.pop_v1('large', 1, 'g', p_auto_ack => true, p_subscription_mode => 'all');
    ASSERT pg_temp.refresh_after(0) = 2, 'new queues are counted at once';
    PERFORM pg_temp.enlarge('large', 10000000);
    PERFORM queen.push_many_v1('large', array_fill('1'::json, ARRAY[1000])), queen.push_v1('small', '1');
    PERFORM queen.pop_v1('large', 500, 'g', p_auto_ack => true);
    FOR i IN 1 .. 3 LOOP
        ASSERT pg_temp.refresh_after(260) = 1, 'only the small queue';
    END LOOP;
    ASSERT (pg_temp.of('small')).total_messages = 2 AND (pg_temp.of('large')).total_messages = 1;
    ASSERT pg_temp.age_of(queen.list_queue_stats_v1('large') #>> '{queues,0,countedAt}') >= 780, 'the age of the queue';
    ASSERT pg_temp.age_of(queen.list_queue_stats_v1('small') #>> '{queues,0,countedAt}') < 260, 'and of the other';
    ASSERT pg_temp.age_of(queen.list_group_stats_v1('large') #>> '{groups,0,countedAt}') >= 780, 'of its groups';
    ASSERT (queen.get_overview_v1() ->> 'statsAge')::integer >= 780, 'totals are as old as their oldest queue';
    ASSERT (queen.get_status_v1() ->> 'statsAge')::integer >= 780;
    ASSERT json_array_length(queen.get_stats_history_v1('large', 1200) -> 'points') = 1, 'no points after the count';

    ASSERT pg_temp.refresh_after(260) = 2, 'the large queue is due after 1000 seconds';
    ASSERT (pg_temp.of('large')).pending_messages = 500 AND (queen.get_overview_v1() ->> 'statsAge')::integer < 260;
    ASSERT (pg_temp.of('large')).pushed_per_second BETWEEN 0.8 AND 1000 / 1040.0, 'the rate since its previous count';
    FOREACH v_queue IN ARRAY ARRAY['large', NULL] LOOP
        v_points := (queen.get_stats_history_v1(v_queue, 1200)::jsonb -> 'points') - 0;
        ASSERT jsonb_array_length(v_points) = 4 AND (
            SELECT bool_and((p ->> 'pushedPerSecond')::numeric BETWEEN 0.8 AND 1
                AND (p ->> 'consumedPerSecond')::numeric BETWEEN 0.4 AND 0.5)
            FROM jsonb_array_elements(v_points) p), 'traffic is spread over the steps, got ' || v_points::text;
    END LOOP;
    v_points := queen.get_stats_history_v1('large', 1200)::jsonb -> 'points';
    ASSERT (v_points #>> '{2,pending}')::integer BETWEEN 220 AND 280 AND v_points #>> '{4,pending}' = '500',
        'the backlog is interpolated, got ' || v_points::text;
    ASSERT (SELECT sum(h.pushed) FROM queen.stats_history h WHERE h.step_seconds = 10
        AND h.stat_key = (pg_temp.of('large')).stat_key) = 1000, 'every message counts once';

    PERFORM pg_temp.enlarge('large', 10000000), queen.push_v1('large', '1');
    PERFORM pg_temp.refresh_after(10);
    ASSERT (pg_temp.of('large')).pending_messages = 500;
    PERFORM queen.log_refresh_all_stats_v1();
    ASSERT (pg_temp.of('large')).pending_messages = 501, 'an explicit refresh counts everything';
    DELETE FROM queen.queues;
    PERFORM queen.log_refresh_all_stats_v1();
END $$;

-- The backlog of an unchanged queue grows older without a count. A manual edit is corrected eventually.
DO $$
BEGIN
    PERFORM queen.push_v1('idle', '1');
    UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 hour';
    PERFORM queen.log_refresh_all_stats_v1(), queen.log_refresh_all_stats_v1(), pg_temp.enlarge('idle', 100000);
    ASSERT pg_temp.refresh_after(500) = 0;
    ASSERT (SELECT l.lag_seconds FROM queen.list_lag_v1(10, true) l) >= 500, 'the lag grows';
    ASSERT (queen.get_overview_v1() #>> '{lag,time,max}')::numeric >= 500, 'also in the overview';
    ASSERT (queen.list_queues_v1() #>> '{queues,0,statsAge}')::integer < 500, 'the counts are current';
    ASSERT pg_temp.refresh_after(510) = 1 AND (pg_temp.of('idle')).open_messages = 0, 'after a hundred times the wait';
    DELETE FROM queen.queues;
END $$;

-- With 3,000 queues, every third refresh runs.
DO $$
BEGIN
    INSERT INTO queen.queues (name) SELECT 'q' || i FROM generate_series(1, 3000) i;
    PERFORM queen.log_register_task_v1('stats_refresh', 1000000), queen.log_refresh_all_stats_v1();
    PERFORM queen.push_v1('q1', '1');
    ASSERT pg_temp.refresh_after(1000) = 0 AND pg_temp.refresh_after(1000) = 0;
    ASSERT (queen.get_overview_v1() ->> 'statsAge')::integer >= 2000;
    ASSERT pg_temp.refresh_after(1000) = 1 AND (pg_temp.of('q1')).total_messages = 1;
END $$;

ROLLBACK;
