-- +goose Up
CREATE TABLE queen.task_counts (
    queue_id uuid NOT NULL,
    pending bigint NOT NULL,
    running bigint NOT NULL,
    retrying bigint NOT NULL,
    postponed bigint NOT NULL,
    canceled bigint NOT NULL,
    completed bigint NOT NULL,
    failing bigint NOT NULL,
    failures bigint NOT NULL,
    stuck bigint NOT NULL,
    due bigint NOT NULL,
    due_at timestamptz,
    approximate boolean NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    functions jsonb,
    CONSTRAINT task_counts_pkey PRIMARY KEY (queue_id)
) WITH (fillfactor = 50, vacuum_truncate = off);
COMMENT ON TABLE queen.task_counts IS
'The jobs of each task at the last statistics refresh. retrying excludes postponed. failing counts the jobs that wait after a '
'failure and those behind them, and failures their failed attempts. due_at is the earliest time at which a waiting job was or '
'will be due. functions has counts for the Django tasks that share the queue.';

ALTER TABLE queen.task_history ADD COLUMN queue_id uuid, ADD COLUMN function_name text COLLATE "C";
COMMENT ON COLUMN queen.task_history.function_name IS 'Set, with queue_id, in the totals of a Django task that shares its queue.';
