-- A job that waits keeps only its own segment.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql

-- Enqueues jobs 1 to p_count, each with its own segment, an id and an output. All but those in p_waiting and p_failed complete.
CREATE FUNCTION pg_temp.prepare(p_queue text, p_count integer, p_waiting integer[], p_failed integer[] DEFAULT '{}') RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.define_job_queue_v1(p_queue, '{}');
    PERFORM pg_temp.enqueue(p_queue, i, jsonb_build_array(jsonb_build_object('partition', 'p', 'transactionId', 'job-' || i)))
    FROM generate_series(1, p_count) i;
    PERFORM pg_temp.take(p_queue, p_count);
    PERFORM queen.set_output_v1(h.partition_id, h.at, h.lease_id, '1'),
        pg_temp.end_job(p_queue, h.n, CASE WHEN h.n = ANY (p_failed) THEN 'dlq' ELSE 'completed' END)
    FROM held h WHERE h.queue = p_queue AND h.n <> ALL (p_waiting);
    PERFORM queen.nack_v1(h.partition_id, ARRAY[h.id], h.lease_id, NULL, 'retry', p_retry_after_ms => 86400000)
    FROM held h WHERE h.queue = p_queue AND h.n = ANY (p_waiting);
END $$;

-- Runs the retention of a queue as a server would a day after p_cutoff, and returns the number of listed phases.
CREATE FUNCTION pg_temp.sweep(p_queue text, p_cutoff timestamptz DEFAULT clock_timestamp()) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
    r record;
    v_listed integer := 0;
BEGIN
    FOR i IN 1..2 LOOP
        FOR r IN SELECT * FROM queen.log_retention_due_v1(p_now => p_cutoff + '24 hours', p_resume => true) d WHERE d.queue = p_queue LOOP
            v_listed := v_listed + 1;
            LOOP
                EXIT WHEN CASE r.phase
                    WHEN 1 THEN (SELECT s.done FROM queen._retention_step(r.partition_id, queen._retention_rules(NULL, r.completed_before), p_max_rows => 3) s)
                    ELSE (SELECT s.done FROM queen.log_purge_hashes_step_v1(r.partition_id, r.before) s) END;
            END LOOP;
        END LOOP;
    END LOOP;
    PERFORM pg_temp.is((SELECT string_agg(v::text, ', ') FROM queen.verify_v1() v), NULL, 'verify');
    RETURN v_listed;
END $$;

-- Returns the payloads of each segment.
CREATE FUNCTION pg_temp.stored(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(s.payloads::text, '' ORDER BY s.base_offset) FROM queen.log_segments s WHERE s.partition_id = pg_temp.partition_id(p_queue)
$$;

CREATE FUNCTION pg_temp.counts(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(c.key || '=' || c.value, ' ') FROM json_each_text(queen.count_jobs_v1(p_queue)) c WHERE c.value <> '0'
$$;

DO $$
DECLARE
    v_cutoff timestamptz;
BEGIN
    PERFORM pg_temp.prepare('q', 9, '{1,6}', '{3}');
    PERFORM pg_temp.is(pg_temp.sweep('q', now() - interval '1 minute'), 0, 'work before the retention period has passed');
    v_cutoff := clock_timestamp();
    PERFORM pg_temp.sweep('q', v_cutoff);
    PERFORM pg_temp.is(pg_temp.stored('q'), '{1}{}{6}{}{9}', 'the waiting jobs and the newest segment stay');
    PERFORM pg_temp.is(pg_temp.sweep('q', v_cutoff), 0, 'work in the next run');
    PERFORM pg_temp.is(pg_temp.job_states('q'), 'retrying unknown dead_letter unknown unknown retrying unknown unknown completed', 'states');
    PERFORM pg_temp.is(pg_temp.counts('q'), 'retrying=2 dead_letter=1 completed=1', 'counts');
    PERFORM pg_temp.is(jsonb_path_query_array(queen.list_jobs_v1('q', 'completed')::jsonb, '$.jobs[*].transactionId'), '["job-9"]', 'the list');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_outcomes o WHERE o.state = 'completed'), 1, 'outcomes');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.kv k WHERE k.namespace = 'regent.jobs'), 1, 'outputs');
    PERFORM pg_temp.is((SELECT sum(h.messages_deleted) FROM queen.retention_history h), 6, 'the history');

    PERFORM queen.retry_job_v1(e.reference) FROM enqueued e WHERE e.queue = 'q' AND e.n = 6;
    PERFORM queen.redrive_dead_letters_step_v1('q');
    v_cutoff := clock_timestamp();
    PERFORM pg_temp.is(pg_temp.run_all('q'), '3 6', 'a waiting job, and a dead letter whose message is gone');
    PERFORM pg_temp.is((pg_temp.job('q', 3)).state, 'completed', 'the redriven job');
    PERFORM pg_temp.sweep('q', v_cutoff);
    PERFORM pg_temp.is(pg_temp.stored('q'), '{1}{}{6}{}{3}', 'retention counts from the end of a job');
    PERFORM pg_temp.sweep('q', clock_timestamp() + '1 minute');
    PERFORM pg_temp.is(pg_temp.stored('q'), '{1}{}{3}', 'after that');

    PERFORM pg_temp.old_seek('q', '2000-01-01');
    PERFORM pg_temp.is(pg_temp.counts('q'), 'pending=2', 'counts after a seek');
    PERFORM pg_temp.is((SELECT s.pending FROM queen.list_queue_status_v1('q') s), 2, 'pending after a seek');
    PERFORM pg_temp.is(pg_temp.run_all('q'), '1 3', 'a seek repeats what is stored');
    PERFORM pg_temp.sweep('q', clock_timestamp() + '2 minutes');
    PERFORM pg_temp.is(pg_temp.stored('q'), NULL, 'when all have finished');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_kept_segments) + (SELECT count(*) FROM queen.log_outcomes), 0, 'records');
END $$;

-- The list by time and the stored counts of a task leave out what is deleted.
DO $$
BEGIN
    PERFORM pg_temp.prepare('listed', 9, '{1,6}', '{3,4}');
    PERFORM pg_temp.sweep('listed');
    PERFORM pg_temp.is(ARRAY(SELECT j ->> 'payloadPreview' FROM pg_temp.newest('{"task": "listed"}', 1) j), '{9,6,4,3,1}', 'the list by time');
    PERFORM queen.log_refresh_all_stats_v1(true);
    PERFORM pg_temp.is((SELECT sum(c.completed) FROM queen.task_counts c), 1, 'completed jobs');
    PERFORM pg_temp.old_seek('listed', '2000-01-01');
    PERFORM queen.log_refresh_all_stats_v1(true);
    PERFORM pg_temp.is((SELECT sum(c.pending) FROM queen.task_counts c), 3, 'pending jobs after a seek');
END $$;

-- Other groups, sinks and the deduplication window keep what they need.
DO $$
BEGIN
    PERFORM pg_temp.prepare('shared', 6, '{1}');
    PERFORM queen.configure_queue_v1('shared', '{"dedupWindowSeconds": 604800}'), queen.log_subscribe_v1('shared', 'g', 'all');
    PERFORM pg_temp.sweep('shared');
    PERFORM pg_temp.is(pg_temp.stored('shared'), '{1}{2}{3}{4}{5}{6}', 'a group has not started');
    PERFORM pg_temp.pop('shared', 3, true), pg_temp.pop('shared', 1);
    PERFORM queen.configure_queue_v1('shared', '{"retentionSinkHold": "archive", "retentionSinkHoldMaxSeconds": 604800}');
    PERFORM pg_temp.sweep('shared');
    PERFORM pg_temp.is(pg_temp.stored('shared'), '{1}{2}{3}{4}{5}{6}', 'a sink holds them');
    PERFORM queen.configure_queue_v1('shared', '{"retentionSinkHold": ""}');
    PERFORM pg_temp.sweep('shared');
    PERFORM pg_temp.is(pg_temp.stored('shared'), '{1}{}{}{4}{5}{6}', 'the group has finished three');
    PERFORM pg_temp.is((queen.push_v1('shared', '0', 'p', 'job-2')).status, 'duplicate', 'the id of a deleted job');
    PERFORM pg_temp.is((SELECT string_agg(r.payload::text, ' ') FROM queen.read_v1('shared', 'p', 0) r), '1 4 5 6', 'a read by offset');
    PERFORM queen.seek_consumer_group_v1('shared', 'g', p_partition => 'p', p_offset => 1);
    PERFORM pg_temp.is(pg_temp.claim('shared', 1), '3', 'a claim from within a gap');
END $$;

-- A new group receives each remaining job once, across a gap that is wider than a lease.
DO $$
BEGIN
    PERFORM pg_temp.prepare('wide', 1, '{1}');
    PERFORM queen.push_many_v1('wide', array_fill('0'::json, '{5000}'), array_fill('p'::text, '{5000}'));
    PERFORM queen.push_v1('wide', '2', 'p');
    FOR i IN 1..6 LOOP
        PERFORM queen.ack_lease_v1(l.lease_id) FROM (SELECT DISTINCT m.lease_id FROM queen.pop_v1('wide', 1000) m) l;
    END LOOP;
    PERFORM pg_temp.sweep('wide');
    PERFORM pg_temp.is(pg_temp.stored('wide'), '{1}{}{2}', 'stored');
    FOR v_size IN 1..2 LOOP
        PERFORM queen.delete_consumer_group_v1('g', 'wide');
        PERFORM queen.log_subscribe_v1('wide', 'g', 'all');
        PERFORM pg_temp.is(concat_ws(',', pg_temp.claim('wide', 5, v_size), pg_temp.claim('wide', 5, v_size), pg_temp.claim('wide', 5, v_size)),
            '0,5001,', 'claims of ' || v_size);
        PERFORM pg_temp.is(c.total_consumed, 2, 'received') FROM queen.log_consumers c
        WHERE c.partition_id = pg_temp.partition_id('wide') AND c.consumer_group = 'g';
    END LOOP;
END $$;

-- A job that failed beside a waiting one is not reported as failed again when its successful redrive is deleted.
DO $$
DECLARE
    q text := 'redriven';
BEGIN
    PERFORM queen.define_job_queue_v1(q, '{}'), pg_temp.enqueue(q, 1, '[{"partition": "p"}, {"partition": "p"}]'), pg_temp.take(q);
    PERFORM pg_temp.end_job(q, 2, 'dlq'), pg_temp.postpone(q);
    PERFORM queen.redrive_dead_letters_step_v1(q);
    PERFORM pg_temp.enqueue(q, 3, '[{"partition": "p"}]'), pg_temp.run_all(q);
    PERFORM pg_temp.sweep(q);
    PERFORM pg_temp.is(pg_temp.stored(q), '{1,2}{}{3}', q), pg_temp.is(pg_temp.job_states(q), 'retrying unknown completed', q);
END $$;

-- The preview agrees, doctor names the job, and the deletion of the group says what it does.
DO $$
BEGIN
    PERFORM pg_temp.prepare('seen', 5, '{2}'), queen.configure_queue_v1('seen', '{"completedRetentionSeconds": 1}');
    PERFORM pg_sleep(1.01);
    PERFORM pg_temp.is(queen.get_retention_preview_v1('seen') #>> '{totals,messages}', '3', 'the preview');
    ASSERT (SELECT d::text LIKE '%job-2%which has 1 job.%' || (pg_temp.job('seen', 2)).reference || '%'
        FROM queen.doctor_v1() d WHERE d::text LIKE '%old job%');
    ASSERT NOT EXISTS (SELECT FROM queen._doctor_groups(NULL, '-1 day') d WHERE d::text LIKE '%delete_consumer_group%seen%');
END $$;

ROLLBACK;
