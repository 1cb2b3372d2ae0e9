-- Runs on the jobs of the programs steps and sagas, after their server has stopped. In the unencrypted queues it leaves checks that
-- are due, and then checks that the data has the intended form.
DO $$
DECLARE
    v_prefix text;
    m record;
BEGIN
    -- The checks are for a signal, for a completed child and for redriven children. The failed parent is redriven too.
    FOREACH v_prefix IN ARRAY '{go-steps,typescript-steps,python-steps}'::text[] LOOP
        ASSERT (SELECT NOT queen.signal_job_v1(reference, 'approved', '"Ada"') FROM queen.jobs WHERE task = v_prefix || '-order' AND id = 'signaled');

        PERFORM queen.retry_job_v1(reference) FROM queen.jobs WHERE task = v_prefix || '-part' AND payload::text = '101';
        SELECT * INTO STRICT m FROM queen.pop_v2(v_prefix || '-part', 1);
        PERFORM queen.set_output_v1(m.partition_id, m."offset", m.lease_id, '202');
        ASSERT (SELECT success FROM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id));

        PERFORM queen.redrive_job_v1(reference) FROM queen.jobs WHERE task = v_prefix || '-part' AND payload::text = '-2';
        PERFORM queen.redrive_job_v1(reference) FROM queen.jobs WHERE task = v_prefix || '-assemble' AND state = 'dead_letter';
        ASSERT FOUND, 'a failed parent';
    END LOOP;

    -- Three jobs are canceled: a trip that waits, a trip whose worker has died, and the parent of a further trip.
    FOREACH v_prefix IN ARRAY '{go-sagas,typescript-sagas,python-sagas}'::text[] LOOP
        PERFORM queen.retry_job_v1(reference) FROM queen.jobs WHERE task = v_prefix || '-trip' AND id = 'running';
        SELECT * INTO STRICT m FROM queen.pop_v2(v_prefix || '-trip', 1, p_lease_seconds => 10);
        ASSERT ARRAY(
            SELECT c.state FROM (
                SELECT reference FROM queen.jobs WHERE task = v_prefix || '-trip' AND id IN ('running', 'unchecked')
                UNION ALL SELECT reference FROM queen.jobs WHERE task = v_prefix || '-tour'
            ) j, LATERAL queen.cancel_job_v1(j.reference) c ORDER BY 1) = '{canceled,canceled,canceling}', 'the cancellations';
        ASSERT ARRAY(SELECT state FROM queen.jobs WHERE task = v_prefix || '-trip.on_cancel' ORDER BY 1) = '{dead_letter,pending,postponed}',
            'the jobs of hooks';
    END LOOP;
    SET CONSTRAINTS ALL IMMEDIATE; -- cancellations take effect at their commit

    ASSERT ARRAY(SELECT DISTINCT concat_ws(' ', kind, state) FROM queen.job_journal) @> '{
        step completed, step retrying, step failed, sleep waiting, sleep completed, signal completed, signal_wait waiting,
        spawn started, spawn completed, child_wait waiting, hook completed}', 'the kinds of entries';
    ASSERT ARRAY(SELECT concat_ws(' ', kind, state) FROM queen.job_journal WHERE encrypted)
        @> '{step completed,step retrying,step failed,signal completed}', 'encrypted entries and errors';
    ASSERT ARRAY(SELECT state FROM queen.job_children) @> '{completed,dead_letter,unfinished}', 'the states of children';
    ASSERT EXISTS (SELECT FROM queen.log_timers WHERE key_role = 'awaits'), 'a child that awaits its key';
    ASSERT EXISTS (SELECT FROM queen.log_redrives WHERE rewound), 'a rewind';
    ASSERT (SELECT count(*) FILTER (WHERE item = 0) >= 3 AND count(*) FILTER (WHERE item > 0) >= 6 AND bool_or(redriven) AND bool_or(redrives)
        FROM queen.job_checks WHERE due_at <= clock_timestamp()), 'due checks';
    ASSERT (
        SELECT count(DISTINCT (k.partition_id, k."offset")) FROM queen.job_checks k
        WHERE k.name = 'on_cancel' AND NOT EXISTS (
            SELECT FROM queen.job_journal e WHERE e.partition_id = k.partition_id AND e."offset" = k."offset" AND e.kind = 'hook')) = 6,
        'hooks of which only the check is stored';
END
$$;
