-- With the same filter, a list, its pages, its count, its export and its bulk actions select the same jobs, dead letters or
-- messages. The expected ones come from applying the filter to each element of the whole list, and that of a task is compared
-- with the status of each job. Hashes choose the operations and filters, so every run is the same;
-- PGOPTIONS='-c test.seed=x' gives others.
BEGIN;
SET LOCAL jit = off;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql
\ir ../lib/job_operations.sql
\ir ../lib/job_search.sql
\ir ../lib/jobs_view.sql
\ir ../lib/export.sql

CREATE TEMP TABLE whole (job jsonb);
CREATE TEMP TABLE seen (state text);

CREATE FUNCTION pg_temp.draw(p_seed text, p_choices integer) RETURNS integer LANGUAGE sql AS $$
    SELECT abs(hashtext(p_seed) % p_choices)
$$;
-- Like operate, for a log with the groups g and h.
CREATE FUNCTION pg_temp.operate_log(q text, i integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_draw integer := pg_temp.draw(q || i, 1000);
    v_group text := ('{g,h}'::text[])[v_draw % 2 + 1];
BEGIN
    PERFORM queen.push_v2(q, to_json(i), 'p' || v_draw % 3, i::text);
    IF v_draw < 800 THEN
        PERFORM queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, v_group,
            ('{completed,dlq,completed,dlq,completed,dlq,failed}'::text[])[(i + p."offset") % 7 + 1], p_error => 'error ' || i % 2)
        FROM queen.pop_v2(q, 1, v_group, p_max_partitions => 3) p;
    ELSIF v_draw < 900 THEN
        PERFORM queen.redrive_dead_letters_step_v1(q, p_max_rows => 2, p_only_group => i % 3 > 0);
    ELSE
        PERFORM queen.cancel_jobs_step_v1(jsonb_build_object('queue', q, 'consumerGroup', v_group), p_limit => 1);
    END IF;
END $$;
CREATE FUNCTION pg_temp.state_of(j jsonb) RETURNS text LANGUAGE sql AS $$
    SELECT CASE WHEN j ? 'postponed' OR j ->> 'state' = 'postponed' THEN 'retrying' ELSE replace(j ->> 'state', 'canceling', 'running') END
$$;
CREATE FUNCTION pg_temp.name_of(j jsonb) RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws('/', j ->> 'consumerGroup', j ->> 'partition', coalesce(j ->> 'offset', j ->> 'transactionId'), pg_temp.state_of(j))
$$;
CREATE FUNCTION pg_temp.names(p_jobs jsonb[]) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(n, ' ' ORDER BY n), '') FROM unnest(p_jobs) j, pg_temp.name_of(j) n
$$;
-- Returns the jobs of the whole list that match a filter. Its times have milliseconds, so no job may end in that of the filter.
CREATE FUNCTION pg_temp.expected(f jsonb) RETURNS jsonb[] LANGUAGE sql AS $$
    SELECT coalesce(array_agg(w.job), '{}')
    FROM whole w, LATERAL (SELECT coalesce(w.job ->> 'finishedAt', w.job ->> 'createdAt')::timestamptz) t (at)
    WHERE pg_temp.state_of(w.job) = ANY (string_to_array(f ->> 'state', ','))
      AND NOT (f ? 'excludePostponed' AND w.job ? 'postponed')
      AND (NOT f ? 'error' OR strpos(w.job ->> 'lastError', f ->> 'error') > 0)
      AND (w.job ->> 'partition' <> f ->> 'partition' OR w.job ->> 'consumerGroup' <> f ->> 'consumerGroup'
        OR strpos(w.job ->> 'payloadPreview', f ->> 'text') = 0 OR (w.job ->> 'payloadPreview')::jsonb <> f -> 'match'
        OR t.at < (f ->> 'from')::timestamptz OR t.at >= (f ->> 'to')::timestamptz) IS NOT TRUE
$$;
-- Returns a time that separates the earlier operations from the later ones.
CREATE FUNCTION pg_temp.pause() RETURNS timestamptz LANGUAGE plpgsql AS $$
DECLARE
    v_at timestamptz := date_trunc('milliseconds', clock_timestamp()) + interval '5 ms';
BEGIN
    PERFORM pg_sleep(0.01);
    RETURN v_at;
END $$;

CREATE FUNCTION pg_temp.check_reads(f jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_jobs jsonb[] := pg_temp.expected(f);
    v_exported jsonb[] := ARRAY(SELECT pg_temp.exported('jobs', f));
    v_counts jsonb := queen.log_count_matching_jobs_v1(CASE WHEN f ? 'excludePostponed' THEN f
        ELSE f || jsonb_build_object('state', replace(f ->> 'state', 'retrying', 'retrying,postponed')) END);
BEGIN
    PERFORM pg_temp.is(pg_temp.names(ARRAY(SELECT pg_temp.found(f, 2 + pg_temp.draw(f ->> 'state', 40)))), pg_temp.names(v_jobs), 'list ' || f::text);
    PERFORM pg_temp.is(pg_temp.names(v_exported), pg_temp.names(v_jobs), 'export ' || f::text);
    PERFORM pg_temp.is(v_exported, ARRAY(
        SELECT u.j FROM unnest(v_exported) WITH ORDINALITY u (j, n)
        ORDER BY CASE WHEN u.j ->> 'state' = 'scheduled' THEN u.n END, u.j ->> 'consumerGroup' COLLATE "C",
            u.j ->> 'partition' COLLATE "C", u.j -> 'offset'), 'order of the export ' || f::text);
    PERFORM pg_temp.is(
        (SELECT jsonb_object_agg(c.state, c.jobs) FROM (
            SELECT replace(e.key, 'postponed', 'retrying'), sum(e.value::integer) FROM jsonb_each(v_counts -> 'counts') e
            WHERE e.value <> '0' GROUP BY 1) c (state, jobs)),
        (SELECT jsonb_object_agg(c.state, c.jobs) FROM (SELECT pg_temp.state_of(j), count(*) FROM unnest(v_jobs) j GROUP BY 1) c (state, jobs)),
        'count ' || f::text);
END $$;
-- Previews and performs an action, and then undoes it. A job that another has replaced has no dead letter to act on.
CREATE FUNCTION pg_temp.check_action(p_action text, f jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_jobs jsonb[] := ARRAY(SELECT j FROM unnest(pg_temp.expected(f)) j
        WHERE j ->> 'state' <> 'dead_letter' OR (j ->> 'replacedBy' <> j ->> 'offset') IS NOT TRUE);
    v_before uuid[] := ARRAY(SELECT id FROM queen.log_dlq);
    v_moved uuid[];
    v_totals integer[]; -- matched, changed, canceling and kept
    v_what text := p_action || ' ' || f::text;
BEGIN
    PERFORM pg_temp.is(split_part(pg_temp.bulk(p_action, f, p_dry_run => true), ' ', 1)::integer, cardinality(v_jobs), 'preview of ' || v_what);
    v_totals := string_to_array(pg_temp.bulk(p_action, f, 3), ' ');
    PERFORM pg_temp.is(v_totals[1], cardinality(v_jobs), v_what);
    IF p_action = 'redrive' THEN
        v_moved := ARRAY(SELECT unnest(v_before) EXCEPT SELECT id FROM queen.log_dlq);
        ASSERT v_moved <@ ARRAY(SELECT (j ->> 'deadLetterId')::uuid FROM unnest(v_jobs) j), 'the effect of ' || v_what;
        PERFORM pg_temp.is(cardinality(v_moved) + v_totals[4], cardinality(v_jobs), 'moved and kept by ' || v_what);
    ELSIF p_action = 'cancel' AND f ->> 'state' NOT LIKE '%dead_letter%' THEN
        PERFORM pg_temp.is(pg_temp.names(ARRAY(
                SELECT w.job FROM whole w, queen.get_job_v2(w.job ->> 'reference', w.job ->> 'consumerGroup') j
                WHERE w.job ->> 'state' NOT LIKE 'cancel%' AND j.state LIKE 'cancel%')),
            pg_temp.names(ARRAY(SELECT j FROM unnest(v_jobs) j WHERE j ->> 'state' <> 'canceling')), 'the effect of ' || v_what);
    END IF;
    RAISE SQLSTATE 'UNDO0';
EXCEPTION WHEN SQLSTATE 'UNDO0' THEN
END $$;
CREATE FUNCTION pg_temp.check_dead_letters(f jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_all uuid[] := ARRAY(SELECT id FROM queen.log_dlq);
    v_arguments text := format('p_queue => %L, p_consumer_group => %L, p_partition => %L, p_error => %L, p_from => %L, p_to => %L',
        f ->> 'queue', f ->> 'consumerGroup', f ->> 'partition', f ->> 'error', f ->> 'from', f ->> 'to');
    v_want uuid[] := ARRAY(
        SELECT d.id FROM queen.log_dlq d JOIN queen.log_partitions p ON p.id = d.partition_id JOIN queen.queues q ON q.id = p.queue_id
        WHERE (q.name <> f ->> 'queue' OR d.consumer_group <> f ->> 'consumerGroup' OR p.name <> f ->> 'partition'
            OR strpos(coalesce(d.error, ''), f ->> 'error') = 0
            OR d.failed_at < (f ->> 'from')::timestamptz OR d.failed_at >= (f ->> 'to')::timestamptz) IS NOT TRUE
        ORDER BY d.failed_at, d.id);
    v_got uuid[] := '{}';
    v_page uuid[];
    v_total integer;
BEGIN
    LOOP
        EXECUTE format('SELECT array_agg(id ORDER BY failed_at, id) FROM queen.search_dead_letters_v1(%s, p_max_rows => 3,
            p_after_failed_at => (SELECT failed_at FROM queen.log_dlq WHERE id = $1), p_after_id => $1)', v_arguments) INTO v_page USING v_got[1];
        EXIT WHEN v_page IS NULL;
        v_got := v_page || v_got;
    END LOOP;
    PERFORM pg_temp.is(v_got, v_want, 'dead letters ' || f::text);
    PERFORM pg_temp.is(ARRAY(SELECT (d ->> 'deadLetterId')::uuid FROM pg_temp.exported('dlq', f) d), v_want, 'export of dead letters ' || f::text);
    EXECUTE format($q$SELECT queen.summarize_dead_letters_v1(%s) ->> 'total'$q$, v_arguments) INTO v_total;
    PERFORM pg_temp.is(v_total, cardinality(v_want), 'summary ' || f::text);
    EXECUTE format('SELECT ARRAY(SELECT dlq_id FROM queen.redrive_dead_letters_step_v1(%s, p_dry_run => true))', v_arguments) INTO v_got;
    PERFORM pg_temp.is(v_got, v_want, 'redrive of dead letters ' || f::text);
    EXECUTE format('SELECT queen.delete_dead_letters_step_v1(%s)', v_arguments);
    PERFORM pg_temp.is(ARRAY(SELECT unnest(v_all) EXCEPT SELECT id FROM queen.log_dlq ORDER BY 1), ARRAY(SELECT unnest(v_want) ORDER BY 1), 'purge ' || f::text);
    RAISE SQLSTATE 'UNDO0';
EXCEPTION WHEN SQLSTATE 'UNDO0' THEN
END $$;
CREATE FUNCTION pg_temp.check_messages(f jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_want jsonb[] := ARRAY(
        SELECT m FROM pg_temp.exported('messages', jsonb_build_object('queue', f -> 'queue')) m
        WHERE (m ->> 'partition' <> f ->> 'partition' OR strpos(m ->> 'payload', f ->> 'text') = 0 OR (m ->> 'payload')::jsonb <> f -> 'match'
            OR (m ->> 'createdAt')::timestamptz < (f ->> 'from')::timestamptz
            OR (m ->> 'createdAt')::timestamptz >= (f ->> 'to')::timestamptz) IS NOT TRUE);
    v_page jsonb;
    v_got jsonb[] := '{}';
BEGIN
    LOOP
        v_page := queen.log_search_messages_v1(f ->> 'queue', f ->> 'partition', p_text => f ->> 'text', p_match => (f ->> 'match')::json,
            p_from => (f ->> 'from')::timestamptz, p_to => (f ->> 'to')::timestamptz, p_limit => 7, p_after => v_page ->> 'next');
        v_got := v_got || ARRAY(SELECT jsonb_array_elements(v_page -> 'messages'));
        EXIT WHEN v_page ->> 'next' IS NULL;
    END LOOP;
    PERFORM pg_temp.is(ARRAY(SELECT m FROM unnest(v_got) m ORDER BY m ->> 'partition' COLLATE "C", m -> 'offset'), v_want, 'messages ' || f::text);
    PERFORM pg_temp.is(ARRAY(SELECT pg_temp.exported('messages', f)), v_want, 'export of messages ' || f::text);
END $$;

-- Fills a queue, and returns a time at which it had half of its jobs.
CREATE FUNCTION pg_temp.fill(q text, p_definition jsonb) RETURNS timestamptz LANGUAGE plpgsql AS $$
DECLARE
    v_middle timestamptz;
BEGIN
    IF p_definition IS NULL THEN
        PERFORM queen.configure_queue_v1(q, '{"retryBackoffMs": 3600000}');
        PERFORM queen.log_subscribe_v1(q, 'g', 'all'), queen.log_subscribe_v1(q, 'h', 'all');
    ELSIF p_definition ? 'jobs' THEN
        PERFORM pg_temp.with_hook(q, p_definition);
    ELSE
        PERFORM queen.define_job_queue_v1(q, p_definition);
    END IF;
    FOR i IN 1..30 LOOP
        v_middle := CASE WHEN i = 15 THEN pg_temp.pause() ELSE v_middle END;
        IF p_definition IS NULL THEN
            PERFORM pg_temp.operate_log(q, i);
            CONTINUE;
        END IF;
        PERFORM pg_temp.operate(q, i);
        PERFORM pg_temp.enqueue(q, 100 + i, '[{"partition": "p1", "delayMs": 3600000}]') WHERE i % 12 = 0;
        PERFORM pg_temp.enqueue(q, 200 + i, '[{"partition": "p1"}, {"partition": "p1"}]') WHERE i % 9 = 0;
        PERFORM pg_temp.take(q, 1), pg_temp.postpone(q) WHERE i = 25;
    END LOOP;
    -- No lease may end between two checks.
    UPDATE queen.log_consumers SET lease_expires_at = lease_expires_at + interval '1 hour' WHERE lease_expires_at > now();
    UPDATE queen.log_open_messages SET due_at = due_at + interval '1 hour' WHERE lease_id IS NOT NULL;
    RETURN v_middle;
END $$;

DO $$
DECLARE
    c_states CONSTANT text[] := '{scheduled,pending,running,retrying,dead_letter,canceled,completed}';
    c_seed CONSTANT text := coalesce(current_setting('test.seed', true), '');
    r record;
    q text;
    v_middle timestamptz;
    v_filters jsonb[];
    v_states text[];
    f jsonb;
BEGIN
    FOR r IN
        SELECT u.n::integer, u.definition || '{"retryBackoffMs": 3600000}' AS definition
        FROM unnest(ARRAY['{}', '{"ordered": true}', '{"ordered": true, "conflation": true}', '{"jobs": {}}', NULL]::jsonb[])
            WITH ORDINALITY u (definition, n)
    LOOP
        q := c_seed || 'q' || r.n;
        v_middle := pg_temp.fill(q, r.definition);
        TRUNCATE whole;
        INSERT INTO whole SELECT pg_temp.found(jsonb_build_object('queue', q), 1000);
        INSERT INTO seen SELECT CASE WHEN job ? 'postponed' THEN 'postponed' ELSE job ->> 'state' END FROM whole;
        PERFORM pg_temp.check_view(q) WHERE r.definition IS NOT NULL;
        v_filters := ARRAY['{}', '{"text": "1"}', '{"match": 12}', '{"error": "r 1"}', '{"partition": "p1"}', '{"excludePostponed": true}',
            jsonb_build_object('from', v_middle), jsonb_build_object('to', v_middle), jsonb_build_object('to', clock_timestamp() + '1 hour'),
            CASE WHEN r.definition IS NULL THEN '{"consumerGroup": "h"}' ELSE '{}' END::jsonb];
        -- Each set of states is tried with one of the queues, and each filter with two or three.
        FOR v_set IN 1..127 LOOP
            CONTINUE WHEN v_set % 5 <> r.n % 5;
            v_states := ARRAY(SELECT c_states[i] FROM generate_series(1, 7) i WHERE v_set >> (i - 1) & 1 = 1);
            PERFORM pg_temp.check_reads(jsonb_build_object('queue', q, 'state', array_to_string(v_states, ','))
                || v_filters[1 + pg_temp.draw(q || v_set, 10)]);
        END LOOP;
        FOR i IN 1..cardinality(v_filters) LOOP
            CONTINUE WHEN (i + r.n + pg_temp.draw(c_seed, 2)) % 2 = 0;
            f := v_filters[i] || jsonb_build_object('queue', q);
            PERFORM pg_temp.check_reads(f || jsonb_build_object('state', array_to_string(c_states, ',')));
            PERFORM pg_temp.check_dead_letters(f), pg_temp.check_messages(f);
            PERFORM pg_temp.check_action('retry', f || '{"state": "retrying"}'), pg_temp.check_action('redrive', f || '{"state": "dead_letter"}');
            PERFORM pg_temp.check_action('rerun', f || '{"state": "completed"}') WHERE r.definition IS NOT NULL;
            PERFORM pg_temp.check_action('cancel', f || jsonb_build_object('state', string_agg(c_states[s], ',')))
            FROM generate_series(1, 5) s WHERE (1 + pg_temp.draw(q || i, 31)) >> (s - 1) & 1 = 1;
        END LOOP;
    END LOOP;
    PERFORM pg_temp.check_dead_letters(u) FROM unnest(v_filters) u;
    PERFORM pg_temp.is(ARRAY(SELECT unnest(c_states || '{canceling,postponed}') EXCEPT SELECT state FROM seen), '{}', 'states without a job')
    WHERE c_seed = '';
END $$;
ROLLBACK;
