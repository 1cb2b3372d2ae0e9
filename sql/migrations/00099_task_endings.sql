-- +goose Up
ALTER TABLE queen.ended_attempts ADD COLUMN queue_id uuid, ADD COLUMN event text, ADD COLUMN jobs bigint;
COMMENT ON TABLE queen.ended_attempts IS
'What one statement has done to jobs: either outcomes that have the same state, or an event of a task. The statistics refresh '
'moves it to task_history.';
COMMENT ON COLUMN queen.ended_attempts.event IS
'How jobs of the queue have ended without an outcome: canceled, expired, deleted or dead_letter. changed only asks for a new count.';

ALTER TABLE queen.task_history
    ADD COLUMN canceled bigint DEFAULT 0 NOT NULL,
    ADD COLUMN expired bigint DEFAULT 0 NOT NULL,
    ADD COLUMN deleted bigint DEFAULT 0 NOT NULL,
    ADD COLUMN completed_at timestamptz,
    ADD COLUMN failed_since bigint DEFAULT 0 NOT NULL,
    ADD COLUMN attempts_since bigint DEFAULT 0 NOT NULL;
COMMENT ON COLUMN queen.task_history.completed_at IS
'In the totals, when a job last completed. failed_since counts the jobs that have failed for good after that, and attempts_since their attempts.';

ALTER TABLE queen.task_counts
    ADD COLUMN unpassed_canceled bigint,
    ADD COLUMN unpassed_expired bigint,
    ADD COLUMN changes_at timestamptz;
COMMENT ON COLUMN queen.task_counts.unpassed_canceled IS
'The canceled jobs that no pop has passed yet, without the expired ones, which are in unpassed_expired. Both are lower bounds.';
COMMENT ON COLUMN queen.task_counts.changes_at IS 'When the next job falls due or expires, so that the task must be counted again.';

CREATE TABLE queen.task_endings (
    queue_id uuid NOT NULL,
    passed bigint DEFAULT 0 NOT NULL,
    unpassed bigint DEFAULT 0 NOT NULL,
    counted_early bigint DEFAULT 0 NOT NULL,
    ending text NOT NULL,
    CONSTRAINT task_endings_pkey PRIMARY KEY (queue_id, ending)
) WITH (fillfactor = 50, vacuum_truncate = off);
COMMENT ON TABLE queen.task_endings IS
'The canceled or expired jobs of a task: those that pops have passed and task_history may still lack, those that the last count '
'found unpassed, and those that task_history has although their outcomes have not arrived.';

CREATE TABLE queen.task_postponements (
    partition_id uuid NOT NULL,
    first_offset bigint NOT NULL,
    last_offset bigint NOT NULL,
    due_at timestamptz NOT NULL,
    CONSTRAINT task_postponements_pkey PRIMARY KEY (partition_id, first_offset)
) WITH (vacuum_truncate = off);
CREATE INDEX task_postponements_due_at_idx ON queen.task_postponements (due_at);
COMMENT ON TABLE queen.task_postponements IS
'The jobs that were postponed before their first attempt, whose waiting time counts from due_at. Only the statistics refresh uses it.';

CREATE TABLE queen.group_totals (
    queue_id uuid NOT NULL,
    consumed bigint NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    CONSTRAINT group_totals_pkey PRIMARY KEY (queue_id, consumer_group)
) WITH (fillfactor = 50, vacuum_truncate = off);
COMMENT ON TABLE queen.group_totals IS
'The messages that each group has consumed. Unlike the sum in group_stats, it does not fall when a partition is deleted.';
