-- Runs on the jobs of the programs steps, after their server has stopped. In the unencrypted queues it leaves checks that are
-- due: for a signal, for a completed child and for redriven children. It redrives the failed parent there too, and then checks
-- that the data has the intended form.
DO $$
DECLARE
    v_prefix text;
    m record;
BEGIN
    FOREACH v_prefix IN ARRAY '{go-steps,typescript-steps,python-steps}'::text[] LOOP
        ASSERT (SELECT NOT queen.signal_job_v1(reference, 'approved', '"Ada"') FROM queen.jobs WHERE task = v_prefix || '-order' AND id = 'signaled');

        PERFORM queen.retry_job_v1(reference) FROM queen.jobs WHERE task = v_prefix || '-part' AND payload::text = '101';
        SELECT * INTO STRICT m FROM queen.pop_v2(v_prefix || '-part', 1);
        PERFORM queen.set_output_v1(m.partition_id, m."offset", m.lease_id, '202');
        ASSERT (SELECT success FROM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id));

        PERFORM queen.replay_dead_letter_v1(j.dead_letter_id)
        FROM queen.jobs x, LATERAL queen.get_job_v2(x.reference) j WHERE x.task = v_prefix || '-part' AND x.payload::text = '-2';

        -- The wait of this parent stays marked until a worker reaches it.
        PERFORM queen.replay_dead_letter_v1(j.dead_letter_id)
        FROM queen.jobs x, LATERAL queen.get_job_v2(x.reference) j WHERE x.task = v_prefix || '-assemble' AND x.state = 'dead_letter';
        ASSERT FOUND, 'a failed parent';
    END LOOP;

    ASSERT ARRAY(SELECT DISTINCT concat_ws(' ', kind, state, CASE WHEN reopened THEN 'reopened' END) FROM queen.job_journal) @> '{
        step completed, step failed, sleep waiting, sleep completed, signal completed, signal_wait waiting,
        spawn started, spawn completed, child_wait waiting, child_wait completed reopened}', 'the kinds of entries';
    ASSERT ARRAY(SELECT kind FROM queen.job_journal WHERE encrypted) @> '{step,signal}', 'encrypted entries';
    ASSERT ARRAY(SELECT state FROM queen.job_children) @> '{completed,dead_letter,unfinished}', 'the states of children';
    ASSERT EXISTS (SELECT FROM queen.job_children WHERE encrypted) AND EXISTS (SELECT FROM queen.job_spawns WHERE keyed), 'encrypted children';
    ASSERT (SELECT count(*) FROM queen.job_children WHERE NOT follows AND state = 'unfinished') = 6, 'shared children';
    ASSERT (SELECT count(*) FILTER (WHERE item = 0) >= 3 AND count(*) FILTER (WHERE item > 0) >= 6 AND bool_or(redriven)
        FROM queen.job_checks WHERE due_at <= clock_timestamp()), 'due checks';
END
$$;
