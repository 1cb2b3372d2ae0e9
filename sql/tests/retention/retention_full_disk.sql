-- Only a full disk lets retention delete without its history, and the counts then still follow.
BEGIN;
SET LOCAL client_min_messages = error;

CREATE FUNCTION pg_temp.fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE USING ERRCODE = TG_ARGV[0]; END $$;

DO $$
DECLARE
    v_id uuid;
    v_failed boolean := false;
BEGIN
    PERFORM queen.log_register_task_v1('stats_refresh', 3600000);
    PERFORM queen.configure_queue_v1('q', '{"retentionEnabled": true, "retentionSeconds": 60}'), queen.push_many_v1('q', '{1,2,3}', '{p}');
    -- With so many partitions the queue has ranges, and is not counted again without a reason.
    INSERT INTO queen.log_partitions (queue_id, name) SELECT id, generate_series(1, 2100) FROM queen.queues;
    ANALYZE queen.log_partitions;
    SELECT p.id INTO v_id FROM queen.log_partitions p WHERE p.name = 'p';
    UPDATE queen.log_partitions SET last_write_at = now() - interval '30 minutes';
    DELETE FROM queen.queue_changes;
    PERFORM queen.log_refresh_all_stats_v1(), queen.log_refresh_all_stats_v1(), queen.log_refresh_retained_bytes_v1(true);
    UPDATE queen.counted_ranges SET counted_at = 'epoch' WHERE counts -> 'total' = '0'; -- the rotation takes another range

    CREATE TRIGGER fail BEFORE INSERT ON queen.retention_history EXECUTE FUNCTION pg_temp.fail('io_error');
    BEGIN
        PERFORM queen.log_sweep_step_v1(1, v_id, p_now => now() + '1 hour');
    EXCEPTION WHEN io_error THEN
        v_failed := true;
    END;
    ASSERT v_failed AND (SELECT count(*) FROM queen.read_v1('q', 'p')) = 3, 'another error deletes nothing';

    CREATE OR REPLACE TRIGGER fail BEFORE INSERT ON queen.retention_history EXECUTE FUNCTION pg_temp.fail('disk_full');
    ASSERT (SELECT s.frames = 3 AND s.unrecorded FROM queen.log_sweep_step_v1(1, v_id, p_now => now() + '1 hour') s);
    ASSERT (SELECT s.messages FROM queen.queue_status s) = 0, 'the live counts';
    PERFORM queen.log_refresh_all_stats_v1(p_due_only => true), queen.log_refresh_retained_bytes_v1(true);
    ASSERT (SELECT (s.total_messages, s.segment_count) = (0, 0) FROM queen.stats s WHERE s.stat_type = 'queue'), 'the stored counts';
    PERFORM setval('queen.unrecorded_deletion_at', 0); -- the rollback would not undo it
END $$;
ROLLBACK;
