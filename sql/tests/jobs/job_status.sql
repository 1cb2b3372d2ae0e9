-- A reference tells what has become of a job: through timers, failures, redrives, seeks and retention.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/jobs.sql
CREATE FUNCTION pg_temp.job(p_reference text) RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(' ', j.state, j.attempts, j.last_error, CASE WHEN j.run_at > now() THEN 'later' END, j.output)
    FROM queen.get_job_v1(p_reference) j
$$;
DO $$
DECLARE
    q text;
    o jsonb;
    v_ref text;
    v_other text;
BEGIN
    PERFORM pg_temp.is(queen.reference_v1('é?', 'p>>', 'id', 7), 'w6k_H3A-Ph9pZB83', 'the text of a reference');
    PERFORM pg_temp.is(queen.reference_v1('q', NULL, 'id', p_deliver_at => '2030-01-01Z'), 'cR9EZWZhdWx0H2lkH0AxODkzNDU2MDAwMDAw', 'of a timer');
    FOREACH v_ref IN ARRAY ARRAY['', 'a', '!!!!', '_____w', 'cR9wH2lk', 'cR9wH2lkHy0x', NULL] LOOP
        ASSERT pg_temp.refusal(format('SELECT queen.get_job_v1(%L)', v_ref)) LIKE 'QN400 reference %', v_ref;
    END LOOP;

    FOREACH o IN ARRAY '{"{\"ordered\": true}", "{\"ordered\": false}"}'::jsonb[] LOOP
        q := 'life ' || o::text;
        PERFORM pg_temp.jobs(q, 1, o || '{"retryLimit": 1, "retryBackoffMs": 3600000}');
        v_ref := pg_temp.ref(q, 0);
        PERFORM pg_temp.is(pg_temp.job(v_ref), 'pending 0', q);
        PERFORM pg_temp.pop(q, 1);
        PERFORM pg_temp.is(pg_temp.job(v_ref), 'running 1', q);
        ASSERT (SELECT j.worker LIKE '%backend%' AND j.consumer_group = 'g' FROM queen.get_job_v1(v_ref) j);
        PERFORM pg_temp.finish(q, '0f');
        PERFORM pg_temp.is(pg_temp.job(v_ref), 'retrying 1 why 0f later', q);
        PERFORM pg_temp.is(pg_temp.pop(q, 1), '', q);
        PERFORM queen.retry_job_v1(v_ref);
        PERFORM pg_temp.is(pg_temp.pop(q, 1), '0#2', q || ': retry now');
        PERFORM pg_temp.finish(q, '0f');
        PERFORM pg_temp.is(pg_temp.job(v_ref), 'dead_letter 2 why 0f', q);
        PERFORM pg_temp.is(pg_temp.job(queen.reference_v1(q, 'p', '0')), 'dead_letter 2 why 0f', q || ': by id');
        PERFORM queen.replay_dead_letter_v1(j.dead_letter_id) FROM queen.get_job_v1(v_ref) j;
        PERFORM pg_temp.is(pg_temp.job(v_ref), 'pending 0', q || ': redriven');
        PERFORM pg_temp.pop(q, 1);
        PERFORM queen.set_output_v1(pg_temp.partition_id(q), 1, pg_temp.lease_of(q, 1), '{"b": 1.0, "a": "\u0000"}', 'g');
        PERFORM queen.ack_lease_v1(pg_temp.lease_of(q, 1), 'g');
        PERFORM pg_temp.is(pg_temp.job(v_ref), 'completed 1 {"b": 1.0, "a": "\u0000"}', q);
        ASSERT pg_temp.refusal(format($q$SELECT queen.set_output_v1(%L, 1, %L, '2', 'g')$q$, pg_temp.partition_id(q),
            pg_temp.lease_of(q, 1))) LIKE 'QN409 leaseId %', 'an output needs the lease';
        UPDATE queen.kv SET expires_at = now() - interval '1 second';
        PERFORM pg_temp.is(pg_temp.job(v_ref), 'completed', q || ': the output has expired');

        q := 'not completed ' || o::text;
        PERFORM pg_temp.jobs(q, 4, o || '{"retryLimit": 0}');
        PERFORM pg_temp.pop(q, 1), pg_temp.finish(q, '0f');
        DELETE FROM queen.log_dlq;
        PERFORM queen.configure_queue_v1(q, '{"deadLetterQueue": false, "dlqAfterMaxRetries": false}');
        PERFORM pg_temp.pop(q, 1), pg_temp.finish(q, '1f'), pg_temp.pop(q, 1), pg_temp.elapse(q, '1 hour');
        PERFORM pg_temp.is(pg_temp.job(pg_temp.ref(q, 2)), 'retrying 1 the lease expired', q);
        PERFORM queen.seek_consumer_group_v1(q, 'g', p_to_end => true);
        PERFORM queen.log_subscribe_v1(q, 'late', 'new');
        PERFORM pg_temp.is(pg_temp.states(q, 4), 'dead_letter dead_letter canceled canceled', q);
        PERFORM pg_temp.is(pg_temp.states(q, 1, 'late'), 'unknown', q || ': from before the group');
        PERFORM pg_temp.is(pg_temp.job(queen.reference_v1(q, 'p', 'another id', 0)), 'unknown', q);
        PERFORM queen._retention_step(pg_temp.partition_id(q), queen._retention_rules('infinity')) FROM generate_series(1, 3);
        PERFORM pg_temp.is(pg_temp.states(q, 2), 'unknown unknown', q || ': deleted');
        PERFORM pg_temp.is(count(*), 0, q || ': nothing stays') FROM queen.log_outcomes x WHERE x.partition_id = pg_temp.partition_id(q);

        -- Without a deduplication index, and behind more segments than a search by id reads.
        q := 'timer ' || o::text;
        PERFORM queen.configure_queue_v1(q, o || '{"dedupWindowSeconds": 0, "spreadPartitions": 1}');
        v_ref := queen.enqueue_v1(q, '1', p_transaction_id => 'mine', p_deliver_at => clock_timestamp());
        v_other := queen.enqueue_v1(q, '2', p_deliver_at => now() + interval '1 day');
        PERFORM pg_temp.is(pg_temp.job(v_other), 'scheduled 0 later', q);
        PERFORM pg_temp.is(j.state, 'canceled', q) FROM queen.cancel_job_v1(v_other, 'any group') j;
        PERFORM queen.log_fire_timers_step_v1();
        PERFORM queen.push_v1(q, '3', p_transaction_id => i::text) FROM generate_series(1, 5010) i WHERE NOT (o -> 'ordered')::boolean;
        DELETE FROM queen.log_txns;
        PERFORM pg_temp.is(pg_temp.job(v_ref), 'pending 0', q || ': fired');
        PERFORM pg_temp.is(pg_temp.job(v_other), 'canceled 0', q);
        PERFORM pg_temp.is(count(*), 0, q) FROM queen.log_timers;
        PERFORM pg_temp.is(j.state, 'canceled', q) FROM queen.cancel_job_v1(v_ref) j;
        PERFORM pg_temp.is(count(*), 0, q) FROM queen.pop_v1(q, 1) m WHERE m.transaction_id = 'mine';
    END LOOP;

    PERFORM pg_temp.jobs('batch', 3, '{"ordered": true}');
    PERFORM queen.log_subscribe_v1('batch', 'idle', 'all');
    PERFORM pg_temp.pop('batch', 3), pg_temp.finish('batch', '0c');
    PERFORM pg_temp.is(pg_temp.states('batch', 3), 'completed running pending', 'only the next message of a batch runs');
    PERFORM pg_temp.is(pg_temp.states('batch', 3, NULL), 'pending running pending', 'the group that is behind');
    ASSERT pg_temp.refusal(format($q$SELECT queen.set_output_v1(%L, 1, %L, to_json(repeat('x', 65535)), 'g')$q$,
        pg_temp.partition_id('batch'), pg_temp.lease_of('batch', 1))) LIKE 'QN413 output %';
    UPDATE queen.queues SET encryption_enabled = true WHERE name = 'batch';
    ASSERT pg_temp.refusal(format($q$SELECT queen.set_output_v1(%L, 1, %L, '1', 'g')$q$,
        pg_temp.partition_id('batch'), pg_temp.lease_of('batch', 1))) LIKE 'QN409 output %encrypted%';
END $$;
ROLLBACK;
