-- Runs after the upgrade and checks the data that before.sql stored. What needs a server and pushes is in the procedure resume9.

CREATE FUNCTION pg_temp.journal(p_task text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(concat(e ->> 'name', ':', e ->> 'state'), ' ' ORDER BY n)
    FROM json_array_elements(queen.get_journal_v1((pg_temp.job(p_task)).reference) -> 'entries') WITH ORDINALITY u (e, n)
$$;

CREATE FUNCTION pg_temp.states(p_task text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(state, ' ' ORDER BY state) FROM queen.jobs WHERE task = p_task
$$;

DO $$
DECLARE
    j taken := pg_temp.take('erring');
BEGIN
    ASSERT queen.get_journal_v1(j.reference)::jsonb -> 'entries' @> jsonb_build_array(jsonb_build_object('value', pg_temp.large())), 'a large result';
    ASSERT NOT pg_temp.fail_step(j, 'once'), 'the earlier error of a step counts';
    BEGIN
        PERFORM queen.begin_step_v1(j.partition_id, j."offset", j.lease_id, 'committed');
        ASSERT false, 'a step that has committed by itself must not run again';
    EXCEPTION WHEN SQLSTATE 'QN400' THEN
    END;
END
$$;

DO $$
BEGIN
    ASSERT (queen.list_children_v1((pg_temp.job('collecting')).reference, 'parts') #> '{children,0,output}')::text = pg_temp.large()::text,
        'a large output';
    ASSERT (SELECT payload::text FROM queen.jobs WHERE task = 'keyed id' AND state = 'scheduled') = pg_temp.large()::text, 'a large timer';
    ASSERT (SELECT payload FROM queen.list_dead_letters_v1('rewound child')) = pg_temp.large()::text, 'a large dead letter';
    ASSERT (SELECT duplicate FROM queen.enqueue_v2('keyed id', '2', '{"transactionId": "order-7"}')), 'an id counts without its key';
    ASSERT pg_temp.journal('rewound') = 'first:completed', 'a rewind';

    PERFORM queen.configure_queue_v1('formerly encrypted', '{}');
    ASSERT (SELECT encryption_enabled FROM queen.queues WHERE name = 'formerly encrypted' AND deleted_at IS NULL), 'an encrypted name';
    ASSERT queen.log_claim_receipt_v1('d1a10900-0000-4000-8000-000000000009', 0, NULL)::jsonb @> '{"state": "done", "outcome": {"changed": 3}}',
        'a dialog is not applied again';
END
$$;

-- Waits until maintenance has brought the jobs of a task into some states.
CREATE PROCEDURE pg_temp.await_states(p_task text, p_states text) LANGUAGE plpgsql AS $$
BEGIN
    FOR i IN 1..600 LOOP
        COMMIT;
        EXIT WHEN pg_temp.states(p_task) = p_states;
        PERFORM pg_sleep(0.1);
    END LOOP;
    ASSERT pg_temp.states(p_task) = p_states, format('the jobs of %s are %s instead of %s', p_task, pg_temp.states(p_task), p_states);
END
$$;

CREATE PROCEDURE pg_temp.resume9() LANGUAGE plpgsql AS $$
BEGIN
    ASSERT pg_temp.states('canceling.on_cancel') IS NULL, 'a hook waits for the handler of its job';
    ASSERT pg_temp.run_jobs('followed') = '{}', 'a job waits for the canceled holder of its key';
    PERFORM pg_temp.step(pg_temp.job('canceling'), 'flight');
    PERFORM pg_temp.end_job(pg_temp.job(task), 'failed') FROM unnest('{canceling,followed}'::text[]) task;
    PERFORM pg_temp.end_job(pg_temp.job('started'), 'completed');
    PERFORM FROM queen.cancel_job_v1((pg_temp.job('chicken')).reference);

    CALL pg_temp.await_states('canceling.on_cancel', 'pending');
    ASSERT pg_temp.journal('canceling') = 'hotel:completed flight:completed', 'the hook sees the step that was running';
    ASSERT pg_temp.run_jobs('canceling.on_cancel') = '{canceling}', 'the hook runs once';
    CALL pg_temp.await_states('canceling', 'canceled');

    CALL pg_temp.await_states('followed', 'canceled pending');
    CALL pg_temp.await_states('chicken', 'canceled pending'); -- the child of egg has got its key
    CALL pg_temp.await_states('idle', 'pending');
    CALL pg_temp.await_states('redriven child', 'pending');

    PERFORM queen.redrive_dead_letters_step_v1('rewound child');
    ASSERT pg_temp.states('rewound child') = 'dead_letter', 'a redrive by filters leaves out a caught child';
    ASSERT pg_temp.run_jobs('rewound') = '{rewound}' AND pg_temp.run_jobs('redriven') = '{redriven}', 'the parents run again';
END
$$;
