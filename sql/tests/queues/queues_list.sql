-- The queue list has consistent counts between statistics refreshes, and reports their age.
BEGIN;

CREATE FUNCTION pg_temp.listed() RETURNS jsonb LANGUAGE sql AS $$
    SELECT queen.list_queues_v1()::jsonb #> '{queues,0}'
$$;

DO $$
BEGIN
    PERFORM queen.push_v1('q', '1') FROM generate_series(1, 5);
    PERFORM queen.pop_v1('q', 4);
    PERFORM queen.log_refresh_all_stats_v1();
    ASSERT pg_temp.listed() -> 'messages' = '{"total": 5, "pending": 5, "processing": 4}', pg_temp.listed()::text;

    PERFORM queen._retention_step(p.id, queen._retention_rules(p_max_messages => 2)) FROM queen.log_partitions p;
    ASSERT pg_temp.listed() -> 'messages' = '{"total": 2, "pending": 2, "processing": 2}', pg_temp.listed()::text;

    UPDATE queen.stats SET last_computed_at = last_computed_at - interval '1 day';
    ASSERT (pg_temp.listed() ->> 'statsAge')::bigint / 86400 = 1, 'a stalled refresh shows as age';

    PERFORM queen.push_v1('new', '1');
    ASSERT queen.list_queues_v1()::jsonb -> 'queues' @> '[{"name": "new", "statsAge": -1}]', 'never counted';
END $$;

ROLLBACK;
