-- Each delayed job of a batch repeats the stored job that has its id, wherever it is in the batch.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('q', '{}');
    -- Their priority puts these into other partitions than their repetitions, so that only job_ids leads to them.
    PERFORM pg_temp.enqueue('q', 1, (
        SELECT jsonb_agg(jsonb_build_object('transactionId', id, 'priority', 'high')) FROM unnest('{a,b,c}'::text[]) id));
    PERFORM pg_temp.is(pg_temp.enqueue('q', 4, (
        SELECT jsonb_agg(jsonb_build_object('transactionId', id, 'delayMs', 60000)) FROM unnest('{c,a,new,b,last}'::text[]) id)),
        '4=3 5=1 6 7=2 8', 'repetitions among new jobs');
END $$;
ROLLBACK;
