-- A timer that cannot fire becomes a dead letter of the partition that it would have been pushed to.
BEGIN;
CREATE FUNCTION pg_temp.refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'refused'; END $$;
CREATE TRIGGER refuse BEFORE INSERT ON queen.log_segments EXECUTE FUNCTION pg_temp.refuse();
SELECT count(*) FROM queen.configure_queue_v1('q', '{"spreadPartitions": 4}'), generate_series(1, 12) i,
    queen.schedule_v2('q', '1', now(), p_transaction_id => 't' || i, p_headers => '{"trace": "é"}');
SELECT count(*) FROM queen.log_fire_timers_step_v1(p_max_attempts => 1);
DROP TRIGGER refuse ON queen.log_segments;

DO $$
BEGIN
    ASSERT (SELECT count(*) FROM queen.redrive_dead_letters_step_v1('q') r,
        queen.push_v1('q', '2', p_transaction_id => r.transaction_id) p
        WHERE r.result = 'moved' AND r.partition = p.partition) = 12, 'each is redriven to the partition of its id';
    ASSERT (SELECT count(*) FROM queen.pop_v2('q', 100, p_max_partitions => 4) m WHERE m.headers ->> 'trace' = 'é') = 12,
        'with its headers';
END $$;
ROLLBACK;
