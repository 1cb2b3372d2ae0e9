-- +goose Up
CREATE TABLE queen.job_journal (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    created_at timestamptz NOT NULL,
    ended_at timestamptz,
    until timestamptz,
    number integer NOT NULL,
    position integer NOT NULL, -- the entries so far; concurrent ones can have the same
    total_bytes integer NOT NULL, -- their values so far
    encrypted boolean NOT NULL,
    reopened boolean NOT NULL, -- the wait begins anew when the job reaches it again
    kind text COLLATE "C" NOT NULL,
    name text COLLATE "C" NOT NULL,
    state text COLLATE "C" NOT NULL,
    error text,
    value text,
    CONSTRAINT job_journal_pkey PRIMARY KEY (partition_id, "offset", kind, name, number)
) WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_cost_delay = 0, vacuum_truncate = off);
-- The predicates keep a lookup by the primary key from using these indexes. The first is always true.
CREATE INDEX job_journal_position_idx ON queen.job_journal (partition_id, "offset", position) WHERE position > 0;
CREATE INDEX job_journal_waiting_idx ON queen.job_journal (partition_id, "offset", position) WHERE state = 'waiting';
COMMENT ON TABLE queen.job_journal IS
'The steps, waits, signals and spawns of each job, under the partition and offset of its first message.';

-- The next four tables each have one writer, so that a spawn and the checks of its children never wait for each other.
CREATE TABLE queen.job_spawns (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    pass integer NOT NULL, -- counts the leases that have read the items
    items integer NOT NULL, -- those that the latest has sent
    children integer NOT NULL,
    keyed boolean NOT NULL, -- the items are identified by keyed hashes
    name text COLLATE "C" NOT NULL,
    lease_id text COLLATE "C" NOT NULL,
    queue text NOT NULL,
    CONSTRAINT job_spawns_pkey PRIMARY KEY (partition_id, "offset", name)
) WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_cost_delay = 0, vacuum_truncate = off);
COMMENT ON TABLE queen.job_spawns IS 'How far each spawn of a job has read its items.';

CREATE TABLE queen.job_child_keys (
    key uuid NOT NULL, -- a hash of the spawn and the item
    pass integer NOT NULL,
    seen integer NOT NULL, -- how often that pass has had the item
    children integer NOT NULL, -- how many it had before the latest chunk with the item
    CONSTRAINT job_child_keys_pkey PRIMARY KEY (key)
) WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_cost_delay = 0, vacuum_truncate = off);
COMMENT ON TABLE queen.job_child_keys IS 'The distinct items of each spawn, by which a repeated one recognizes those that have a child.';

CREATE TABLE queen.job_children (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    key uuid NOT NULL,
    item integer NOT NULL, -- from 1
    follows boolean NOT NULL, -- the parent's cancellation has yet to reach it
    encrypted boolean DEFAULT false NOT NULL,
    name text COLLATE "C" NOT NULL,
    state text COLLATE "C" DEFAULT 'unfinished' NOT NULL,
    reference text NOT NULL,
    error text,
    output text, -- NULL for a completed child if it is lost
    CONSTRAINT job_children_pkey PRIMARY KEY (partition_id, "offset", name, item)
) WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_cost_delay = 0, vacuum_truncate = off);
CREATE INDEX job_children_following_idx ON queen.job_children (partition_id, "offset") WHERE follows AND state = 'unfinished';
CREATE INDEX job_children_failed_idx ON queen.job_children (partition_id, "offset", name, item) WHERE state NOT IN ('unfinished', 'completed');
COMMENT ON TABLE queen.job_children IS 'The children of each spawn, with a copy of their results. After the insertion, only maintenance changes a row.';

CREATE TABLE queen.job_child_counts (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    output_bytes bigint NOT NULL,
    completed integer NOT NULL,
    failed integer NOT NULL,
    name text COLLATE "C" NOT NULL,
    CONSTRAINT job_child_counts_pkey PRIMARY KEY (partition_id, "offset", name)
) WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_cost_delay = 0, vacuum_truncate = off);
COMMENT ON TABLE queen.job_child_counts IS 'The number of children of each spawn that have ended.';

CREATE TABLE queen.job_checks (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    name text COLLATE "C" DEFAULT '' NOT NULL,
    item integer DEFAULT 0 NOT NULL, -- a child, or 0 for the job itself
    watched_id uuid,
    watched_offset bigint,
    due_at timestamptz DEFAULT clock_timestamp() NOT NULL, -- infinity while the child is a dead letter
    since timestamptz DEFAULT clock_timestamp() NOT NULL, -- the delay of a repetition is the time since then
    cancels boolean DEFAULT false NOT NULL,
    redriven boolean DEFAULT false NOT NULL,
    timer_reference text -- only for the signals of a delayed job
) WITH (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_cost_delay = 0, vacuum_truncate = off);
ALTER TABLE queen.job_checks REPLICA IDENTITY FULL; -- a publication would otherwise forbid deletions
CREATE INDEX job_checks_job_idx ON queen.job_checks (partition_id, "offset", name, item);
CREATE INDEX job_checks_due_jobs_idx ON queen.job_checks (due_at) WHERE item = 0;
CREATE INDEX job_checks_due_children_idx ON queen.job_checks (due_at) WHERE item > 0;
CREATE INDEX job_checks_redriven_idx ON queen.job_checks (partition_id, "offset", name) WHERE redriven;
CREATE INDEX job_checks_watched_idx ON queen.job_checks (watched_id, watched_offset) WHERE watched_id IS NOT NULL;
CREATE TRIGGER job_checks_announce AFTER INSERT OR UPDATE ON queen.job_checks
    FOR EACH ROW EXECUTE FUNCTION queen._row_changed();
COMMENT ON TABLE queen.job_checks IS
'Requests that maintenance look at a job with steps, or at one of its children. The end of the watched message adds one that is due.';

ALTER TABLE queen.queues ADD COLUMN has_journals boolean DEFAULT false NOT NULL;
COMMENT ON COLUMN queen.queues.has_journals IS 'Whether a job of the queue has ever used its journal. Only then do pops look for entries.';
