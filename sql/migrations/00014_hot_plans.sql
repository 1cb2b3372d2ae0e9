-- +goose Up

-- Every push, pop and ack uses these tables, and would wait behind a change that waits for an open transaction. So each try is
-- short, and gives back all that it got before a deadlock is looked for.
-- +goose StatementBegin
DO $$
DECLARE
    v_before text := current_setting('lock_timeout');
BEGIN
    FOR v_try IN 1..120 LOOP
        BEGIN
            PERFORM set_config('lock_timeout', '100ms', true);
            LOCK TABLE queen.queues, queen.consumer_groups_metadata, queen.log_consumers;
            PERFORM set_config('lock_timeout', v_before, true);
            RETURN;
        EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
            PERFORM pg_sleep(0.4);
        END;
    END LOOP;
    RAISE lock_not_available USING MESSAGE = 'open transactions kept the queues or their cursors in use for a minute; migrate again when they have ended';
END $$;
-- +goose StatementEnd

-- Each begins as a unique key of its table does, which serves what it was made for. While the table is small the planner takes it
-- for as good as that key, and a connection keeps its plans: every push and pop then read all queues of the tenant.
DROP INDEX queen.queues_namespace_task_idx;
DROP INDEX queen.consumer_groups_metadata_consumer_group_idx;

-- A check is parsed and planned anew by every statement that writes its table, so by each pop and ack, though none changes the name.
-- The functions that make cursors refuse a name that is too long.
ALTER TABLE queen.log_consumers DROP CONSTRAINT log_consumers_group_length;
