-- A patch is false for a job that had already passed its point, and otherwise true.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql

-- Returns the answer for a run that has reached the calls up to p_reached.
CREATE FUNCTION pg_temp.patched(p_queue text, p_name text, p_reached integer, p_n integer DEFAULT 0) RETURNS boolean LANGUAGE sql AS $$
    SELECT (queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'patch', p_name, p_call => p_reached + 1) #>> '{entry,value}')::boolean
    FROM held h WHERE h.queue = p_queue AND h.n = p_n
$$;

-- Each kind of call counts, whether or not it has ended. Signals and other patches do not.
DO $$
DECLARE
    r record;
    v_ref text;
BEGIN
    PERFORM queen.define_job_queue_v1('leaf');
    FOR r IN
        SELECT * FROM (VALUES
            ('nothing', true, 'SELECT 1'),
            ('signal', true, 'SELECT queen.signal_job_v1($1, ''go'')'),
            ('patch', true, 'SELECT pg_temp.patched($2, ''other'', 2)'),
            ('step', false, 'SELECT pg_temp.step($2, ''charge'')'),
            ('retrying', false, 'SELECT pg_temp.fail_step($2, ''charge'', p_may_retry => true)'),
            ('failed', false, 'SELECT pg_temp.fail_step($2, ''charge'')'),
            ('committed', false, 'SELECT queen.begin_step_v1(h.partition_id, h.at, h.lease_id, ''charge'') FROM held h WHERE h.queue = $2'),
            ('slept', false, 'SELECT pg_temp.await($2, ''sleep'', ''nap'', 0)'),
            ('waiting', false, 'SELECT queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, ''signal_wait'', ''go'') FROM held h WHERE h.queue = $2'),
            ('spawned', false, 'SELECT pg_temp.spawn($2, ''leaf'', ''{1}'')'),
            ('spawning', false, 'SELECT pg_temp.spawn($2, ''leaf'', ''{1}'', p_last => false)')) cases (queue, answer, later)
    LOOP
        v_ref := pg_temp.start(r.queue);
        PERFORM pg_temp.step(r.queue, 'reserve');
        EXECUTE r.later USING v_ref, r.queue;
        PERFORM pg_temp.is(pg_temp.patched(r.queue, 'fraud', 1), r.answer, r.queue);
        PERFORM pg_temp.is(pg_temp.patched(r.queue, 'second', 1), r.answer, r.queue || ', next patch');
        PERFORM pg_temp.is(pg_temp.patched(r.queue, 'last', 2), r.queue <> 'committed', r.queue || ', after that call');
    END LOOP;
END $$;

-- The first answer counts, and is listed at its point. A rewind to an earlier entry or to the patch forgets it.
DO $$
DECLARE
    v_ref text := pg_temp.start('rewound');
BEGIN
    PERFORM pg_temp.step('rewound', 'reserve'), pg_temp.step('rewound', 'charge');
    ASSERT NOT pg_temp.patched('rewound', 'fraud', 1) AND NOT pg_temp.patched('rewound', 'fraud', 2) AND NOT pg_temp.patched('rewound', 'first', 0);
    ASSERT pg_temp.patched('rewound', 'mail', 2);
    PERFORM pg_temp.step('rewound', 'ship'), pg_temp.is(pg_temp.patched('rewound', 'mail', 2), true, 'again');
    PERFORM pg_temp.is(pg_temp.journal(v_ref), 'first reserve fraud charge mail ship', 'list');
    ASSERT pg_temp.entries(pg_temp.open('rewound')) LIKE '%fraud:completed=false%';
    PERFORM pg_temp.end_job('rewound', 0, 'dlq');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, r.step, p_dry_run => true), r.entries, 'from ' || r.step) FROM (VALUES
        (NULL, 'first reserve fraud charge mail ship|'), ('first', '|first reserve fraud charge mail ship'),
        ('reserve', 'first|reserve fraud charge mail ship'), ('fraud', 'first reserve|fraud charge mail ship'),
        ('charge', 'first reserve fraud|charge mail ship')) r (step, entries);
    PERFORM pg_temp.rewind(v_ref, 'charge'), pg_temp.take('rewound'), pg_temp.is(pg_temp.patched('rewound', 'fraud', 1), false, 'kept');
    PERFORM pg_temp.end_job('rewound', 0, 'dlq'), pg_temp.rewind(v_ref, 'fraud'), pg_temp.take('rewound');
    PERFORM pg_temp.is(pg_temp.patched('rewound', 'fraud', 1), true, 'forgotten');
END $$;

-- The steps in the generator of a completed spawn precede the point, although a replay skips them.
DO $$
BEGIN
    PERFORM pg_temp.start('generator'), pg_temp.spawn('generator', 'leaf', '{1}', p_last => false), pg_temp.step('generator', 'page-2');
    PERFORM pg_temp.spawn('generator', 'leaf', '{2}', p_position => 1), pg_temp.is(pg_temp.patched('generator', 'after', 1), true, 'after the spawn');
    PERFORM pg_temp.is(pg_temp.patched('generator', 'before', 0), false, 'before the spawn');
    PERFORM pg_temp.step('generator', 'charge'), pg_temp.is(pg_temp.patched('generator', 'late', 1), false, 'before a later step');

    PERFORM pg_temp.start('inserted'), pg_temp.step('inserted', 'reserve'), pg_temp.step('inserted', 'charge');
    PERFORM queen.log_spawn_jobs_v1(h.partition_id, h.at, h.lease_id, 'parts', 0, true, 'leaf', '{1}', '[{}]', '{1}', p_call => 1)
    FROM held h WHERE h.queue = 'inserted';
    PERFORM pg_temp.is(pg_temp.patched('inserted', 'fraud', 1), false, 'after a spawn of newer code');
END $$;

-- A run learns the numbers of the waits and spawns that it will repeat.
DO $$
BEGIN
    PERFORM pg_temp.is(concat_ws(' ', o #>> '{retrying,0,name}', o #>> '{retrying,0,call}'), r.entry, r.queue)
    FROM (VALUES ('waiting', 'go 2'), ('spawning', 'parts 2'), ('committed', ''), ('spawned', '')) r (queue, entry), pg_temp.open(r.queue) o;
END $$;

-- Release 9 has stored no numbers.
DO $$
DECLARE
    v_ref text := pg_temp.start('stored');
BEGIN
    PERFORM pg_temp.step('stored', 'reserve'), queen.signal_job_v1(v_ref, 'x'), pg_temp.step('stored', 'charge'), queen.signal_job_v1(v_ref, 'y');
    UPDATE queen.job_journal e SET call_number = NULL FROM held h WHERE h.queue = 'stored' AND e.partition_id = h.partition_id;
    ASSERT NOT pg_temp.patched('stored', 'fraud', 1) AND pg_temp.patched('stored', 'mail', 3);
    PERFORM pg_temp.step('stored', 'ship');
    PERFORM pg_temp.is(pg_temp.journal(v_ref), 'reserve fraud !x charge mail !y ship', 'list');
END $$;

-- A refused call stores nothing.
DO $$
DECLARE
    v_ref text := pg_temp.start('refused');
BEGIN
    PERFORM pg_temp.is(substring(pg_temp.refusal(format('SELECT queen.log_await_entry_v1(%L, %s, %L, ''patch'', %s)',
        h.partition_id, h.at, coalesce(r.lease_id, h.lease_id), r.arguments)) FROM '^\S+ \S+'), r.error, r.arguments)
    FROM held h, (VALUES
        (NULL, '''a''', 'QN400 call'), (NULL, '''a'', p_call => NULL', 'QN400 call'), (NULL, '''a'', p_call => 1000001', 'QN400 call'),
        (NULL, ''''', p_call => 1', 'QN400 name'), (NULL, 'NULL, p_call => 1', 'QN400 name'),
        (NULL, 'repeat(''x'', 256), p_call => 1', 'QN400 name'), (NULL, 'chr(10), p_call => 1', 'QN400 name'),
        (NULL, '''a'', p_number => 1, p_call => 1', 'QN400 kind'), (NULL, '''a'', p_timeout_ms => 1, p_call => 1', 'QN400 kind'),
        ('lost', '''a'', p_call => 1', 'QN409 leaseId')) r (lease_id, arguments, error)
    WHERE h.queue = 'refused';
    PERFORM pg_temp.is(pg_temp.journal(v_ref), '', 'journal');
END $$;

-- This query is in docs/jobs/steps.md.
CREATE TEMPORARY VIEW on_old_branch (id, state) AS
SELECT id, state FROM queen.jobs
WHERE task = 'payments' AND state NOT IN ('completed', 'canceled') AND (
    SELECT coalesce(bool_or(e ->> 'value' = 'false') FILTER (WHERE e ->> 'kind' = 'patch' AND e ->> 'name' = 'fraud-check'),
                    bool_or(e ->> 'kind' = 'step' AND e ->> 'name' = 'charge'))
    FROM json_array_elements(queen.get_journal_v1(reference) -> 'entries') e);

DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('payments'), pg_temp.enqueue('payments', 0, '[{}, {}, {}, {}, {}, {}, {}]'), pg_temp.take('payments');
    -- 0 has not begun, 1 takes the new branch, 2 has not asked yet, 3 keeps the old branch, and 4 has completed on it.
    PERFORM pg_temp.patched('payments', 'fraud-check', 0, p_n => 1), pg_temp.step('payments', 'charge', p_n => n) FROM generate_series(1, 6) n;
    PERFORM pg_temp.patched('payments', 'fraud-check', 0, p_n => n) FROM generate_series(3, 6) n;
    -- 5 is a dead letter, and 6 has been rewound to the charge. 7 is delayed, and 8 is pending.
    PERFORM pg_temp.end_job('payments', 4), pg_temp.end_job('payments', 5, 'dlq'), pg_temp.end_job('payments', 6, 'dlq');
    PERFORM pg_temp.rewind((pg_temp.job('payments', 6)).reference, 'charge'), pg_temp.enqueue('payments', 7, '[{"delayMs": 3600000}, {}]');
    PERFORM pg_temp.is((
        SELECT string_agg(j.payload::text, ' ' ORDER BY j.payload) FROM on_old_branch o JOIN queen.jobs j USING (id) WHERE j.task = 'payments'),
        '2 3 5 6', 'the jobs that need the old branch');
END $$;
ROLLBACK;
