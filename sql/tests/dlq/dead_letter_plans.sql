-- A page or an export of dead letters reads about as many rows as it returns, whatever the planner's statistics say.
BEGIN;
\ir ../lib/export.sql
CREATE FUNCTION pg_temp.rows_read() RETURNS numeric LANGUAGE sql AS $$
    SELECT sum(pg_stat_get_xact_tuples_returned(r.id))
    FROM unnest('{queen.log_dlq,queen.log_partitions}'::regclass[]) t (id),
        LATERAL (SELECT t.id::oid UNION ALL SELECT indexrelid FROM pg_index WHERE indrelid = t.id) r (id)
$$;
CREATE FUNCTION pg_temp.check_costs(p_statistics text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    r record;
    v_rows numeric;
BEGIN
    FOR r IN
        SELECT * FROM (VALUES
            ($q$queen.search_jobs_v1('{"task": "t", "state": "dead_letter"}', 20)$q$, 1000),
            ($q$queen.list_newest_jobs_v1('{"task": "t", "state": "dead_letter"}', 20)$q$, 1000),
            ($q$queen.list_jobs_v1('t', 'dead_letter', p_limit => 20)$q$, 1000),
            ($q$queen.jobs WHERE task = 't' AND state = 'dead_letter' AND last_error = 'why'$q$, 10000),
            ($q$queen.list_dead_letters_v1('t', p_limit => 20)$q$, 100),
            ($q$queen.list_dead_letters_v1(p_limit => 20)$q$, 100),
            ($q$queen.search_dead_letters_v1('small', p_max_rows => 20)$q$, 100),
            ($q$queen.search_dead_letters_v1('t', p_partition => 'p', p_max_rows => 20)$q$, 100),
            ($q$queen.search_dead_letters_v1('t', p_signature => 'why', p_max_rows => 20)$q$, 100),
            ($q$queen.redrive_dead_letters_step_v1('t', p_max_rows => 20, p_dry_run => true)$q$, 400),
            ($q$queen.summarize_dead_letters_v1('small')$q$, 100),
            ($q$pg_temp.exported('dlq', '{"queue": "t"}')$q$, 5000),
            ($q$queen.log_export_v1('jobs', '{"task": "t", "state": "dead_letter"}')$q$, 7000)) c (call, most)
    LOOP
        v_rows := pg_temp.rows_read();
        EXECUTE 'SELECT count(*) FROM ' || r.call;
        v_rows := pg_temp.rows_read() - v_rows;
        ASSERT v_rows <= r.most, format('%s has read %s rows with statistics %s', r.call, v_rows, p_statistics);
    END LOOP;
END $$;
CREATE FUNCTION pg_temp.fail_all(p_task text, p_keys text[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.define_job_queue_v1(p_task);
    PERFORM queen.push_many_v2(p_task, array_fill('1'::json, ARRAY[cardinality(p_keys)]), p_keys);
    PERFORM queen.ack_v1(p.partition_id, p.ids, p.lease_id, p_status => 'dlq', p_error => 'why')
    FROM (
        SELECT x.partition_id, x.lease_id, array_agg(x.transaction_id) AS ids
        FROM queen.pop_v2(p_task, cardinality(p_keys), p_max_partitions => 0) x GROUP BY 1, 2) p;
    ASSERT queen.summarize_dead_letters_v1(p_task) ->> 'total' = cardinality(p_keys)::text;
END $$;
DO $$
BEGIN
    PERFORM pg_temp.fail_all('small', '{a,b,c}'), pg_temp.fail_all('t', array_fill('p'::text, '{1000}'));
    PERFORM pg_temp.check_costs('missing');

    -- A vacuum after a purge leaves these.
    UPDATE pg_class SET reltuples = 0, relpages = 100
    WHERE oid IN (SELECT unnest(ARRAY[indrelid, indexrelid]) FROM pg_index WHERE indrelid = 'queen.log_dlq'::regclass);
    PERFORM pg_temp.check_costs('of an empty table');

    -- Beside a task with many keys, a partition seems to have one dead letter.
    PERFORM queen.push_many_v2('keys', array_agg('1'::json), array_agg(i::text)) FROM generate_series(1, 300) i;
    ALTER TABLE queen.log_dlq ALTER partition_id SET (n_distinct = -1), ALTER partition_id SET STATISTICS 1;
    ANALYZE queen.log_dlq, queen.log_partitions;
    PERFORM pg_temp.check_costs('of many keys');
END $$;
ROLLBACK;
