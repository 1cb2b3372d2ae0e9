-- Runs only on release 9, just before the upgrade, and checks that before.sql has left the data in the intended form.
DO $$
BEGIN
    ASSERT (SELECT max(version_id) FROM queen.schema_migrations) = 122 AND (SELECT max(release) FROM queen.schema_functions) = 9;

    ASSERT ARRAY(SELECT kind FROM queen.queues) @> '{task,log,undecided}', 'the kinds of queues';
    ASSERT ARRAY(SELECT key_role FROM queen.log_timers) @> '{follows,awaits,repeats_waiting,repeats_running}', 'timers for unique keys';
    ASSERT EXISTS (SELECT FROM queen.unique_keys WHERE taken_by IS NOT NULL), 'the transaction that has taken a key';
    ASSERT EXISTS (SELECT FROM queen.job_ids WHERE keyed_at IS NOT NULL), 'the id of a job with a key';

    ASSERT ARRAY(SELECT concat_ws(' ', state, errors, error_type) FROM queen.job_journal WHERE kind = 'step')
        @> '{completed,started,retrying 1 KeyError,failed 2 KeyError}', 'the states of steps';
    ASSERT EXISTS (SELECT FROM queen.job_child_counts WHERE ended_at IS NOT NULL), 'the end of children';
    ASSERT EXISTS (SELECT FROM queen.log_redrives WHERE rewound), 'a rewind';
    ASSERT EXISTS (SELECT FROM queen.log_dlq WHERE caught), 'a caught child';
    ASSERT EXISTS (SELECT FROM queen.job_checks WHERE redrives), 'a child that is to be redriven';
    ASSERT EXISTS (SELECT FROM queen.job_checks WHERE needs_key), 'an output that is to be encrypted';
    ASSERT EXISTS (SELECT FROM queen.job_checks WHERE deadlocked_queue_id IS NOT NULL), 'a deadlock';
    ASSERT EXISTS (SELECT FROM queen.job_checks WHERE name = 'on_cancel')
        AND NOT EXISTS (SELECT FROM queen.job_journal WHERE kind = 'hook'), 'a hook that waits for a handler';

    ASSERT ARRAY(SELECT queue::text FROM queen.encrypted_names) @> '{formerly encrypted}', 'an encrypted name';
    ASSERT EXISTS (SELECT FROM queen.console_receipts WHERE state = 'done'), 'a receipt';
    IF 'lz4' = ANY (SELECT unnest(enumvals) FROM pg_settings WHERE name = 'default_toast_compression') THEN
        ASSERT EXISTS (SELECT FROM queen.log_timers WHERE pg_column_compression(payload) = 'lz4'), 'a compressed timer';
        ASSERT EXISTS (SELECT FROM queen.log_dlq WHERE pg_column_compression(payload) = 'lz4'), 'a compressed dead letter';
        ASSERT EXISTS (SELECT FROM queen.job_journal WHERE pg_column_compression(value) = 'lz4'), 'a compressed result';
        ASSERT EXISTS (SELECT FROM queen.job_children WHERE pg_column_compression(output) = 'lz4'), 'a compressed output';
    END IF;
END
$$;
