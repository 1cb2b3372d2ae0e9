-- The tables that the migrations create, for reading. "make generate" writes this file, and nothing runs it.

-- Pushes through a pooler whose response was lost. They may no longer commit, because the server sends them again.
CREATE TABLE queen.abandoned_pushes (
    call_id bigint NOT NULL,
    abandoned_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT abandoned_pushes_pkey PRIMARY KEY (call_id)
);
CREATE INDEX abandoned_pushes_abandoned_at_idx ON queen.abandoned_pushes USING btree (abandoned_at);

-- Keys that the HTTP API accepts, as their SHA-256: the secret is shown once and stored nowhere.
CREATE TABLE queen.api_keys (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000001'::uuid,
    name text COLLATE "C" NOT NULL,
    role text COLLATE "C" NOT NULL,
    sha256 bytea NOT NULL,
    created_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    last_used_at timestamp with time zone,
    revoked_at timestamp with time zone,
    CONSTRAINT api_keys_pkey PRIMARY KEY (id),
    CONSTRAINT api_keys_role_check CHECK (role = ANY (ARRAY['admin'::text, 'read-write'::text, 'read-only'::text, 'write-only'::text])),
    CONSTRAINT api_keys_sha256_check CHECK (octet_length(sha256) = 32),
    CONSTRAINT api_keys_sha256_key UNIQUE (sha256)
);
CREATE UNIQUE INDEX api_keys_tenant_id_name_key ON queen.api_keys USING btree (tenant_id, name) WHERE (revoked_at IS NULL);

-- The positions at which arrivals can exist, so that a search need not pass the deleted rows. Only the last row counts.
CREATE TABLE queen.arrival_bounds (
    -- The transaction that has written the row.
    xid xid8 NOT NULL,
    -- The xmin with which the row was written. A copy in another cluster has another, and is ignored.
    row_xid xid NOT NULL,
    positions int8multirange NOT NULL,
    CONSTRAINT arrival_bounds_pkey PRIMARY KEY (xid)
) WITH (autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=100, vacuum_truncate=off);

-- The jobs that enqueue_v2 has stored, until a pop or maintenance moves them into the log.
CREATE TABLE queen.arrivals (
    queue_id uuid NOT NULL,
    -- The id of the job. It begins with enqueued_at and ends with position.
    id uuid NOT NULL,
    -- 65,536 times xid, plus the number of earlier arrivals of that transaction.
    "position" bigint NOT NULL,
    xid xid8 NOT NULL,
    -- The start of its transaction. No arrival with this xid or a later one gets an earlier timestamp.
    began_at timestamp with time zone NOT NULL,
    enqueued_at timestamp with time zone NOT NULL,
    -- 0 for normal, 3000 for high and 6000 for low priority.
    priority_base integer NOT NULL,
    -- The name of its partition, or NULL if any will do.
    key text COLLATE "C",
    headers text,
    payload text NOT NULL,
    -- The groups for which it is canceled. An empty name stands for all.
    canceled_for text[] COLLATE "C",
    canceled_at timestamp with time zone,
    -- The hash under which job_journal has signals for it, which must follow it into the log, or NULL.
    signal_hash bigint,
    CONSTRAINT arrivals_pkey PRIMARY KEY (queue_id, "position", id)
) WITH (toast_tuple_target=8160, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=5000, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX arrivals_xid_idx ON queen.arrivals USING btree (xid) WITH (deduplicate_items=off);

-- The result of each step of an action by filters that has changed jobs, so that a repeated step changes nothing.
CREATE TABLE queen.bulk_receipts (
    tenant_id uuid NOT NULL,
    step_id uuid NOT NULL,
    result json NOT NULL,
    created_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT bulk_receipts_pkey PRIMARY KEY (tenant_id, step_id)
) WITH (vacuum_truncate=off);
CREATE INDEX bulk_receipts_created_at_idx ON queen.bulk_receipts USING btree (created_at);

-- Clock readings with the transaction id drawn after each: a floor for stamps, and for the safe time when activity cannot be seen.
CREATE TABLE queen.clock_marks (
    marked_at timestamp with time zone NOT NULL,
    xid xid8 NOT NULL,
    by_search boolean NOT NULL DEFAULT false,
    CONSTRAINT clock_marks_pkey PRIMARY KEY (marked_at, xid)
);

-- What became of each dialog that was submitted in the web console, so that a repeated submission changes nothing. A bulk action has a row only for its latest step.
CREATE TABLE queen.console_receipts (
    tenant_id uuid NOT NULL,
    dialog_id uuid NOT NULL,
    step integer NOT NULL,
    state text NOT NULL,
    outcome json,
    updated_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT console_receipts_pkey PRIMARY KEY (tenant_id, dialog_id),
    CONSTRAINT console_receipts_state_check CHECK (state = ANY (ARRAY['running'::text, 'done'::text, 'refused'::text, 'unknown'::text]))
) WITH (vacuum_truncate=off);
CREATE INDEX console_receipts_updated_at_idx ON queen.console_receipts USING btree (updated_at);

-- The durable subscription of a group on a queue: where cursors of later partitions start.
CREATE TABLE queen.consumer_groups_metadata (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000001'::uuid,
    consumer_group text COLLATE "C" NOT NULL,
    queue_id uuid,
    partition_name text COLLATE "C" NOT NULL DEFAULT ''::text,
    namespace text COLLATE "C" NOT NULL DEFAULT ''::text,
    task text COLLATE "C" NOT NULL DEFAULT ''::text,
    subscription_mode text NOT NULL,
    subscription_timestamp timestamp with time zone NOT NULL,
    conflation boolean NOT NULL DEFAULT false,
    created_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- When the group's cursors were last deleted while its subscription was kept.
    cursors_deleted_at timestamp with time zone,
    -- Whether a Kafka commit made the subscription. It then holds messages, but does not decide where a consumer starts.
    kafka_only boolean NOT NULL DEFAULT false,
    -- If set, the group starts at this time in the older partitions in which it has no cursor.
    passed_before timestamp with time zone,
    -- If set, the group starts at this time in the partitions that are older than the subscription and in which it has no cursor.
    replay_from timestamp with time zone,
    -- Whether a handler of events has received messages in the group, which then has the retries of a task by default.
    has_handler boolean NOT NULL DEFAULT false,
    CONSTRAINT consumer_groups_metadata_identity_key UNIQUE NULLS NOT DISTINCT (tenant_id, consumer_group, queue_id, partition_name, namespace, task),
    CONSTRAINT consumer_groups_metadata_pkey PRIMARY KEY (id),
    CONSTRAINT consumer_groups_metadata_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
);
CREATE INDEX consumer_groups_metadata_passed_idx ON queen.consumer_groups_metadata USING btree (queue_id) WHERE (passed_before IS NOT NULL);
CREATE INDEX consumer_groups_metadata_queue_id_consumer_group_idx ON queen.consumer_groups_metadata USING btree (queue_id, consumer_group);

-- Where the search for work starts, one row a (queue, group): every partition last written before last_empty_scan_at minus a second, or then and with an id up to last_empty_scan_id, that still owes the group something is in held.
CREATE TABLE queen.consumer_watermarks (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    last_empty_scan_at timestamp with time zone NOT NULL DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone,
    updated_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    held uuid[] NOT NULL DEFAULT '{}'::uuid[],
    last_empty_scan_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'::uuid,
    CONSTRAINT consumer_watermarks_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT consumer_watermarks_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
) WITH (fillfactor=50, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);

-- The counts of a large queue by ranges of partition ids, so that finished partitions are not counted again.
CREATE TABLE queen.counted_ranges (
    queue_id uuid NOT NULL,
    first_id uuid NOT NULL,
    finished boolean NOT NULL DEFAULT false,
    size bigint NOT NULL DEFAULT 0,
    subscriptions bigint,
    counted_at timestamp with time zone,
    retained_bytes bigint,
    segments bigint,
    received_by text[] COLLATE "C",
    counts jsonb,
    groups jsonb,
    -- A hash of the cursors and open messages of an unfinished range at its count, or NULL if it must be counted again in any case.
    row_versions bigint,
    -- For the queue of a task, its jobs in this range by state, once they have been counted.
    jobs jsonb,
    CONSTRAINT counted_ranges_pkey PRIMARY KEY (queue_id, first_id)
);

-- Queues from which dead letters were deleted since the last statistics refresh, which empties the table.
CREATE TABLE queen.dead_letter_changes (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    queue_id uuid NOT NULL,
    CONSTRAINT dead_letter_changes_pkey PRIMARY KEY (id)
) WITH (vacuum_truncate=off);

-- One row a queue whose dead letters were removed by deadLetterRetentionSeconds: how many in all, the failure time of the newest of them, and when last.
CREATE TABLE queen.dead_letter_removals (
    queue_id uuid NOT NULL,
    removed bigint NOT NULL DEFAULT 0,
    newest_failed_at timestamp with time zone NOT NULL,
    last_removed_at timestamp with time zone NOT NULL,
    CONSTRAINT dead_letter_removals_pkey PRIMARY KEY (queue_id),
    CONSTRAINT dead_letter_removals_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
) WITH (vacuum_truncate=off);

-- Groups that were deleted from a queue in the last hour. A pop that was waiting then subscribes the group again, and in mode new must not receive the messages from before the deletion.
CREATE TABLE queen.deleted_groups (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    deleted_at timestamp with time zone NOT NULL,
    returned_at timestamp with time zone,
    CONSTRAINT deleted_groups_pkey PRIMARY KEY (queue_id, consumer_group)
);

-- Has no rows, but occupies 1 MB. On a full disk, TRUNCATE releases that for VACUUM, which needs a few pages. Maintenance takes the space again within a day.
CREATE TABLE queen.disk_reserve (
    filler character(160) NOT NULL
) WITH (fillfactor=10, vacuum_truncate=off);

-- The names of deleted queues that were encrypted. The next queue of such a name is encrypted, and its creation deletes the row.
CREATE TABLE queen.encrypted_names (
    tenant_id uuid NOT NULL,
    queue text COLLATE "C" NOT NULL,
    CONSTRAINT encrypted_names_pkey PRIMARY KEY (tenant_id, queue)
) WITH (vacuum_truncate=off);

-- What one statement has done to jobs: either outcomes that have the same state, or an event of a task. The statistics refresh moves it to task_history.
CREATE TABLE queen.ended_attempts (
    ended_at timestamp with time zone NOT NULL,
    nonce bigint NOT NULL,
    outcomes queen._job_outcome[] NOT NULL,
    queue_id uuid,
    -- How jobs of the queue have ended without an outcome: canceled, expired, deleted or dead_letter. changed only asks for a new count.
    event text,
    jobs bigint,
    CONSTRAINT ended_attempts_pkey PRIMARY KEY (ended_at, nonce)
) WITH (toast_tuple_target=8160, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);

-- Groups that were consuming a queue when it was deleted. If they return in time, they start at the first message of the next queue with that name.
CREATE TABLE queen.former_subscriptions (
    tenant_id uuid NOT NULL,
    queue text COLLATE "C" NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    deleted_queue_id uuid NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    CONSTRAINT former_subscriptions_pkey PRIMARY KEY (tenant_id, queue, consumer_group, deleted_queue_id)
) WITH (vacuum_truncate=off);

-- When a group last did anything on a queue (the newest of its rows counts), and until when a lease of its may last; written at most once a second. No row means active now.
CREATE TABLE queen.group_activity (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    slot bigint NOT NULL,
    last_active_at timestamp with time zone NOT NULL,
    leased_until timestamp with time zone NOT NULL,
    scan_version bigint NOT NULL DEFAULT 0,
    round_started_at timestamp with time zone,
    scan_held integer,
    scan_write_at timestamp with time zone,
    scan_stamp timestamp with time zone,
    -- When the group last popped, waited in a pop or extended a lease. Acks, seeks and Kafka commits do not count.
    popped_at timestamp with time zone,
    -- About when a Kafka client that is no member of the group last committed an offset.
    kafka_commit_at timestamp with time zone,
    -- When the group last did more than wait, so that its cursors may have changed. NULL means at last_active_at.
    worked_at timestamp with time zone,
    CONSTRAINT group_activity_pkey PRIMARY KEY (queue_id, consumer_group, slot)
) WITH (fillfactor=50, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX group_activity_consumer_group_idx ON queen.group_activity USING btree (consumer_group, queue_id);

-- The token bucket of a group with a rate limit, as of its last delivery.
CREATE TABLE queen.group_buckets (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    tokens double precision NOT NULL,
    counted_at timestamp with time zone NOT NULL,
    -- The number of tokens that pops have taken. Refunds do not lower it.
    taken bigint NOT NULL DEFAULT 0,
    CONSTRAINT group_buckets_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT group_buckets_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
) WITH (fillfactor=20, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, vacuum_truncate=off);

-- The pause and limits of a group on a queue. A group without any has no row.
CREATE TABLE queen.group_controls (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    paused_at timestamp with time zone,
    max_concurrency integer,
    rate_messages integer,
    rate_seconds integer,
    CONSTRAINT group_controls_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT group_controls_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
);

-- The tokens of messages that were released unstarted. Acks insert a row, and the next pop applies it to the bucket.
CREATE TABLE queen.group_refunds (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    applied boolean NOT NULL DEFAULT false,
    token_position bigint NOT NULL,
    partition_id uuid NOT NULL,
    tokens integer NOT NULL,
    "offset" bigint NOT NULL DEFAULT '-1'::integer,
    CONSTRAINT group_refunds_pkey PRIMARY KEY (queue_id, consumer_group, applied, token_position, partition_id, "offset"),
    CONSTRAINT group_refunds_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
) WITH (autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, vacuum_truncate=off);

-- The seeks and deletions of groups that are being carried out in steps.
CREATE TABLE queen.group_resets (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    since timestamp with time zone,
    mark timestamp with time zone,
    last_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'::uuid,
    started_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    continued_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- Unused. The functions of release 9 name it until an upgrade has replaced them.
    keeps_started boolean NOT NULL DEFAULT false,
    -- The number of unfinished messages that the steps of a seek have passed so far.
    skipped bigint NOT NULL DEFAULT 0,
    CONSTRAINT group_resets_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT group_resets_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
);

-- The leases of a group with maxConcurrency, numbered from 1. A slot is free if it has no row or its lease has ended.
CREATE TABLE queen.group_slots (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    slot integer NOT NULL,
    partition_id uuid NOT NULL,
    lease_id text COLLATE "C" NOT NULL,
    leased_at timestamp with time zone NOT NULL,
    CONSTRAINT group_slots_pkey PRIMARY KEY (queue_id, consumer_group, slot),
    CONSTRAINT group_slots_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
) WITH (fillfactor=30, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, vacuum_truncate=off);

-- The lag of each consumer group on each queue at the last statistics refresh.
CREATE TABLE queen.group_stats (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    registered boolean NOT NULL,
    partitions bigint NOT NULL,
    lagging_partitions bigint NOT NULL,
    lag bigint NOT NULL,
    oldest_pending_at timestamp with time zone,
    stuck_partitions bigint NOT NULL,
    leases bigint NOT NULL,
    consumed bigint NOT NULL,
    consumed_per_second double precision NOT NULL,
    CONSTRAINT group_stats_pkey PRIMARY KEY (queue_id, consumer_group)
) WITH (fillfactor=50);

-- The messages that each group has consumed. Unlike the sum in group_stats, it does not fall when a partition is deleted.
CREATE TABLE queen.group_totals (
    queue_id uuid NOT NULL,
    consumed bigint NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    CONSTRAINT group_totals_pkey PRIMARY KEY (queue_id, consumer_group)
) WITH (fillfactor=50, vacuum_truncate=off);

-- The groups that have a hold on all partitions or on some, or have recently had one.
CREATE TABLE queen.held_groups (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    -- The end of the hold on all partitions; null if only single ones have been held.
    held_until timestamp with time zone,
    -- When a hold of either kind was last requested.
    last_set_at timestamp with time zone NOT NULL,
    CONSTRAINT held_groups_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT held_groups_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
);

-- The holds on single partitions, including those that have recently ended.
CREATE TABLE queen.held_partitions (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    partition_id uuid NOT NULL,
    held_until timestamp with time zone NOT NULL,
    CONSTRAINT held_partitions_group_fkey FOREIGN KEY (queue_id, consumer_group) REFERENCES queen.held_groups(queue_id, consumer_group) ON DELETE CASCADE,
    CONSTRAINT held_partitions_pkey PRIMARY KEY (partition_id, consumer_group)
);
CREATE INDEX held_partitions_held_until_idx ON queen.held_partitions USING btree (queue_id, consumer_group, held_until);

-- The minutes of an hour in which a server had only empty and waiting pops on a queue.
CREATE TABLE queen.idle_minutes (
    hour_at timestamp with time zone NOT NULL,
    queue_id uuid NOT NULL,
    partition_count bigint NOT NULL,
    worker_id integer NOT NULL,
    hostname text COLLATE "C" NOT NULL,
    empty_pops bigint[] NOT NULL,
    parked double precision[] NOT NULL,
    CONSTRAINT idle_minutes_pkey PRIMARY KEY (hour_at, queue_id, hostname, worker_id, partition_count),
    CONSTRAINT idle_minutes_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
) WITH (fillfactor=70);
CREATE INDEX idle_minutes_queue_id_idx ON queen.idle_minutes USING btree (queue_id);

-- Requests that maintenance look at a job with steps, or at one of its children. The end of the watched message adds one that is due.
CREATE TABLE queen.job_checks (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    name text COLLATE "C" NOT NULL DEFAULT ''::text,
    item integer NOT NULL DEFAULT 0,
    watched_id uuid,
    watched_offset bigint,
    due_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    since timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    cancels boolean NOT NULL DEFAULT false,
    redriven boolean NOT NULL DEFAULT false,
    timer_reference text,
    -- Whether the child has completed with a plaintext output, which a server must encrypt for its parent.
    needs_key boolean,
    -- The child is to run again, because its parent has been redriven.
    redrives boolean,
    -- The queue of the job, if it waits for children that in turn wait for it, or for a hook that is a dead letter.
    deadlocked_queue_id uuid
) WITH (autovacuum_vacuum_scale_factor=0.02, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX job_checks_deadlocked_idx ON queen.job_checks USING btree (deadlocked_queue_id) WHERE (deadlocked_queue_id IS NOT NULL);
CREATE INDEX job_checks_due_children_idx ON queen.job_checks USING btree (due_at) WHERE (item > 0);
CREATE INDEX job_checks_due_jobs_idx ON queen.job_checks USING btree (due_at) WHERE (item = 0);
CREATE INDEX job_checks_job_idx ON queen.job_checks USING btree (partition_id, "offset", name, item);
CREATE INDEX job_checks_needs_key_idx ON queen.job_checks USING btree (since) WHERE needs_key;
CREATE INDEX job_checks_redriven_idx ON queen.job_checks USING btree (partition_id, "offset", name) WHERE redriven;
CREATE INDEX job_checks_watched_idx ON queen.job_checks USING btree (watched_id, watched_offset) WHERE (watched_id IS NOT NULL);
CREATE TRIGGER job_checks_announce AFTER INSERT OR UPDATE ON queen.job_checks FOR EACH ROW EXECUTE FUNCTION queen._row_changed();

-- The number of children of each spawn that have ended.
CREATE TABLE queen.job_child_counts (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    output_bytes bigint NOT NULL,
    completed integer NOT NULL,
    failed integer NOT NULL,
    name text COLLATE "C" NOT NULL,
    -- When the latest of these children has ended, if that is known.
    ended_at timestamp with time zone,
    CONSTRAINT job_child_counts_pkey PRIMARY KEY (partition_id, "offset", name)
) WITH (autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);

-- The distinct items of each spawn, by which a repeated one recognizes those that have a child.
CREATE TABLE queen.job_child_keys (
    key uuid NOT NULL,
    pass integer NOT NULL,
    seen integer NOT NULL,
    children integer NOT NULL,
    CONSTRAINT job_child_keys_pkey PRIMARY KEY (key)
) WITH (autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);

-- The children of each spawn, with a copy of their results. After the insertion, only maintenance changes a row.
CREATE TABLE queen.job_children (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    key uuid NOT NULL,
    item integer NOT NULL,
    follows boolean NOT NULL,
    encrypted boolean NOT NULL DEFAULT false,
    name text COLLATE "C" NOT NULL,
    state text COLLATE "C" NOT NULL DEFAULT 'unfinished'::text,
    reference text NOT NULL,
    error text,
    output text,
    -- An enqueue has been a duplicate of the child, so its parent does not cancel it.
    shared boolean NOT NULL DEFAULT false,
    CONSTRAINT job_children_pkey PRIMARY KEY (partition_id, "offset", name, item)
) WITH (autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX job_children_failed_idx ON queen.job_children USING btree (partition_id, "offset", name, item) WHERE (state <> ALL (ARRAY['unfinished'::text, 'completed'::text]));
CREATE INDEX job_children_following_dead_idx ON queen.job_children USING btree (partition_id, "offset") WHERE (follows AND (state = 'dead_letter'::text));
CREATE INDEX job_children_following_idx ON queen.job_children USING btree (partition_id, "offset") WHERE (follows AND (state = 'unfinished'::text));

-- The values that jobs have emitted, under the key of their journal. kind is values, retraction or truncation.
CREATE TABLE queen.job_emitted (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    -- The number of the last item of the row among those of its job, from 1.
    "position" bigint NOT NULL,
    -- For a retraction, the position of the first item that it concerns.
    retracts_from bigint,
    -- With lease_id and batch, the request that has stored the row, so that its repetition stores nothing.
    run bigint,
    batch integer,
    item_count integer NOT NULL,
    bytes integer NOT NULL,
    -- The size of all values that the job had when the row was stored.
    total_bytes integer NOT NULL,
    kind text COLLATE "C" NOT NULL,
    -- The name of the step, or empty for a job without steps.
    step text COLLATE "C" NOT NULL,
    lease_id text COLLATE "C",
    -- A JSON array or its envelope. Only the first item_count elements count.
    items text,
    CONSTRAINT job_emitted_pkey PRIMARY KEY (partition_id, "offset", "position")
) WITH (autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX job_emitted_step_idx ON queen.job_emitted USING btree (partition_id, "offset", step, "position");

-- The job that was last stored with each id that an application has chosen. A row is the id's lock and its duplicate check.
CREATE TABLE queen.job_ids (
    hash uuid NOT NULL,
    scope bigint NOT NULL,
    queue_id uuid NOT NULL,
    checked_at timestamp with time zone NOT NULL,
    stored_at timestamp with time zone,
    partition_id uuid,
    "offset" bigint,
    -- In the scope 0: when a job with this id and a partition key last wrote the row.
    keyed_at timestamp with time zone,
    -- The stored_at of the last job that has given up the id because it was canceled.
    released_at timestamp with time zone,
    CONSTRAINT job_ids_pkey PRIMARY KEY (hash, scope)
) WITH (autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX job_ids_checked_at_idx ON queen.job_ids USING btree (queue_id, checked_at);

-- The steps, waits, signals and spawns of each job, under the partition and offset of its first message.
CREATE TABLE queen.job_journal (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    created_at timestamp with time zone NOT NULL,
    ended_at timestamp with time zone,
    until timestamp with time zone,
    number integer NOT NULL,
    "position" integer NOT NULL,
    total_bytes integer NOT NULL,
    encrypted boolean NOT NULL,
    -- The failure of the entry has ended the latest run, so a redrive forgets it.
    reopened boolean NOT NULL,
    kind text COLLATE "C" NOT NULL,
    name text COLLATE "C" NOT NULL,
    state text COLLATE "C" NOT NULL,
    error text,
    value text,
    -- How often the step has failed, if its state is retrying or failed.
    errors integer,
    error_type text,
    -- The lease of the latest error, so that a repeated request is counted once.
    failed_lease_id text COLLATE "C",
    -- The transaction in which the function of the step runs.
    begun_xid bigint,
    -- The place of the entry among the calls of the job's function. A signal has that of the last entry before it. Without one, position counts.
    call_number integer,
    CONSTRAINT job_journal_pkey PRIMARY KEY (partition_id, "offset", kind, name, number)
) WITH (autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX job_journal_call_idx ON queen.job_journal USING btree (partition_id, "offset", COALESCE(call_number, "position"), "position") WHERE ("position" > 0);
CREATE INDEX job_journal_position_idx ON queen.job_journal USING btree (partition_id, "offset", "position") WHERE ("position" > 0);
CREATE INDEX job_journal_unread_idx ON queen.job_journal USING btree (partition_id, "offset", created_at) WHERE (state = 'unread'::text);
CREATE INDEX job_journal_waiting_idx ON queen.job_journal USING btree (partition_id, "offset", "position") WHERE (state = 'waiting'::text);

-- How far each spawn of a job has read its items.
CREATE TABLE queen.job_spawns (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    pass integer NOT NULL,
    items integer NOT NULL,
    children integer NOT NULL,
    keyed boolean NOT NULL,
    name text COLLATE "C" NOT NULL,
    lease_id text COLLATE "C" NOT NULL,
    queue text NOT NULL,
    -- Some items are recorded without the partition key that their task has computed. A server of release 9 would not recognize them.
    ignores_keys boolean NOT NULL DEFAULT false,
    CONSTRAINT job_spawns_pkey PRIMARY KEY (partition_id, "offset", name)
) WITH (autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);

-- A partition in a Kafka group of the type consumer, with the member that should read it and the one that may.
CREATE TABLE queen.kafka_assignments (
    group_id uuid NOT NULL,
    queue_id uuid NOT NULL,
    partition integer NOT NULL,
    topic text COLLATE "C" NOT NULL,
    target text COLLATE "C",
    owner text COLLATE "C",
    -- The epoch in which the owner has received the partition.
    owner_epoch integer,
    -- Whether the owner has been told to give the partition up.
    revoked boolean NOT NULL DEFAULT false,
    CONSTRAINT kafka_assignments_group_id_fkey FOREIGN KEY (group_id) REFERENCES queen.kafka_groups(id) ON DELETE CASCADE,
    CONSTRAINT kafka_assignments_pkey PRIMARY KEY (group_id, queue_id, partition)
) WITH (autovacuum_vacuum_threshold=500, vacuum_truncate=off);
CREATE INDEX kafka_assignments_owner_idx ON queen.kafka_assignments USING btree (group_id, owner);
CREATE INDEX kafka_assignments_target_idx ON queen.kafka_assignments USING btree (group_id, target);

-- The rebalance state of a Kafka consumer group. Its committed offsets are the cursors in log_consumers.
CREATE TABLE queen.kafka_groups (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL,
    name text COLLATE "C" NOT NULL,
    state text NOT NULL DEFAULT 'Empty'::text,
    generation integer NOT NULL DEFAULT 0,
    -- The last generation whose leader has sent assignments.
    assigned_generation integer NOT NULL DEFAULT 0,
    -- Null if no member has joined since the group was last deleted.
    protocol_type text COLLATE "C",
    protocol text COLLATE "C",
    leader text COLLATE "C",
    -- When members that have not yet joined or synced are removed.
    deadline timestamp with time zone,
    timeline bigint NOT NULL DEFAULT 0,
    -- The queues that have this group in kafka_group_hashes.
    queue_ids uuid[] NOT NULL DEFAULT '{}'::uuid[],
    changed_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- Until when the first rebalance of an empty classic group, or the next of a large one of the type consumer, waits.
    delayed_until timestamp with time zone,
    -- Where the row was last used. It differs in a restored dump.
    database_id text,
    -- The group.protocol of its members: classic or consumer.
    type text NOT NULL DEFAULT 'classic'::text,
    -- Of the type consumer: the topics of all members at the last assignment.
    topics text[] COLLATE "C" NOT NULL DEFAULT '{}'::text[],
    -- Of the type consumer: identifies the partitions that were assigned.
    topics_hash text,
    CONSTRAINT kafka_groups_pkey PRIMARY KEY (id),
    CONSTRAINT kafka_groups_state_check CHECK (type = 'classic'::text AND (state = ANY (ARRAY['Empty'::text, 'PreparingRebalance'::text, 'CompletingRebalance'::text, 'Stable'::text])) OR type = 'consumer'::text AND (state = ANY (ARRAY['Empty'::text, 'Assigning'::text, 'Reconciling'::text, 'Stable'::text]))),
    CONSTRAINT kafka_groups_tenant_id_name_key UNIQUE (tenant_id, name)
) WITH (fillfactor=50);

-- A member of a Kafka consumer group. metadata has an opaque element for each of protocols, in order of preference.
CREATE TABLE queen.kafka_members (
    group_id uuid NOT NULL,
    member_id text COLLATE "C" NOT NULL,
    instance_id text COLLATE "C",
    state text NOT NULL,
    client_id text NOT NULL,
    client_host text NOT NULL,
    session_timeout interval NOT NULL,
    rebalance_timeout interval NOT NULL,
    protocols text[] COLLATE "C" NOT NULL DEFAULT '{}'::text[],
    metadata bytea[] NOT NULL DEFAULT '{}'::bytea[],
    metadata_bytes integer NOT NULL DEFAULT 0,
    topics text[] COLLATE "C" NOT NULL DEFAULT '{}'::text[],
    assignment bytea NOT NULL DEFAULT '\x'::bytea,
    created_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    last_seen_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- The server that receives the member's heartbeats without recording them in last_seen_at, or null.
    server_id uuid,
    -- The last generation in which the member had nothing to give up. It and the later columns are null in a classic group.
    epoch integer,
    -- The epoch that it still has if it has missed a response.
    previous_epoch integer,
    -- When it is removed unless it has given up its revoked partitions.
    revoke_by timestamp with time zone,
    rack_id text,
    topic_names text[] COLLATE "C",
    pattern text COLLATE "C",
    -- The topics that match pattern. The column topics adds topic_names.
    matches text[] COLLATE "C",
    CONSTRAINT kafka_members_group_id_fkey FOREIGN KEY (group_id) REFERENCES queen.kafka_groups(id) ON DELETE CASCADE,
    CONSTRAINT kafka_members_group_id_instance_id_key UNIQUE (group_id, instance_id),
    CONSTRAINT kafka_members_pkey PRIMARY KEY (group_id, member_id),
    CONSTRAINT kafka_members_state_check CHECK (state = ANY (ARRAY['pending'::text, 'joining'::text, 'joined'::text, 'synced'::text, 'notified'::text, 'acknowledged'::text, 'fenced'::text, 'away'::text]))
) WITH (fillfactor=50, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, vacuum_truncate=off);

-- The last five batches that each idempotent Kafka producer has stored in a partition, newest first. A row is deleted a day after used_at. check_at is when maintenance next looks at it.
CREATE TABLE queen.kafka_producers (
    partition_id uuid NOT NULL,
    producer_id bigint NOT NULL,
    epoch integer NOT NULL,
    next_sequence integer NOT NULL,
    sequences integer[] NOT NULL,
    counts integer[] NOT NULL,
    base_offsets bigint[] NOT NULL,
    used_at timestamp with time zone NOT NULL,
    check_at timestamp with time zone NOT NULL,
    CONSTRAINT kafka_producers_pkey PRIMARY KEY (partition_id, producer_id)
) WITH (fillfactor=70, autovacuum_vacuum_scale_factor=0.05, vacuum_truncate=off);
CREATE INDEX kafka_producers_check_at_idx ON queen.kafka_producers USING btree (check_at);

-- A server that has Kafka members. It has received no unrecorded heartbeat after seen_until.
CREATE TABLE queen.kafka_servers (
    id uuid NOT NULL,
    seen_until timestamp with time zone NOT NULL,
    CONSTRAINT kafka_servers_pkey PRIMARY KEY (id, seen_until)
) WITH (autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, vacuum_truncate=off);

-- A record batch of an open Kafka transaction. position is the size of the transaction up to and including it.
CREATE TABLE queen.kafka_staged_batches (
    transaction_id uuid NOT NULL,
    "position" bigint NOT NULL,
    partition_id uuid NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    sealed boolean NOT NULL,
    messages integer NOT NULL,
    payloads text[] NOT NULL,
    keys text[],
    headers text[],
    producer_subs text[],
    CONSTRAINT kafka_staged_batches_pkey PRIMARY KEY (transaction_id, "position")
) WITH (autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=1000, vacuum_truncate=off);

-- A consumer offset that an open Kafka transaction will commit.
CREATE TABLE queen.kafka_staged_offsets (
    transaction_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    partition_id uuid NOT NULL,
    next_offset bigint NOT NULL,
    metadata bytea,
    -- The member that has consumed the records, or empty.
    member_id text COLLATE "C" NOT NULL,
    staged_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- Whether the group has since been moved by a seek or deleted, so that the transaction must not commit.
    overridden boolean NOT NULL DEFAULT false,
    leader_epoch integer,
    CONSTRAINT kafka_staged_offsets_pkey PRIMARY KEY (transaction_id, consumer_group, partition_id)
) WITH (autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=1000, vacuum_truncate=off);
CREATE INDEX kafka_staged_offsets_consumer_group_idx ON queen.kafka_staged_offsets USING btree (consumer_group, partition_id);

-- The producer that holds a Kafka transactional id, and the state of its latest transaction.
CREATE TABLE queen.kafka_transactions (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL,
    name text COLLATE "C" NOT NULL,
    producer_id bigint NOT NULL,
    epoch integer NOT NULL DEFAULT 0,
    previous_producer_id bigint,
    -- With previous_producer_id, the former identity of the same client, which may still ask for the current one.
    previous_epoch integer,
    timeout interval NOT NULL,
    state text NOT NULL DEFAULT 'empty'::text,
    -- When the state was entered. The timeout counts from here.
    changed_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    partition_ids uuid[] NOT NULL DEFAULT '{}'::uuid[],
    -- Whether the open transaction has announced offsets.
    has_offsets boolean NOT NULL DEFAULT false,
    bytes bigint NOT NULL DEFAULT 0,
    -- Why the next commit must be refused, or null.
    failure text,
    timeline bigint NOT NULL,
    -- Whether the latest request waited for a standby.
    synchronous boolean NOT NULL DEFAULT false,
    -- Whether a failover may have lost requests of the producer. No commit succeeds until it has aborted or restarted.
    failed_over boolean NOT NULL DEFAULT false,
    -- The Kafka error for failure; null is UNKNOWN_PRODUCER_ID.
    failure_error text,
    -- Where the row was last used. It differs in a restored dump.
    database_id text,
    CONSTRAINT kafka_transactions_pkey PRIMARY KEY (id),
    CONSTRAINT kafka_transactions_state_check CHECK (state = ANY (ARRAY['empty'::text, 'open'::text, 'committed'::text, 'aborted'::text])),
    CONSTRAINT kafka_transactions_tenant_id_name_key UNIQUE (tenant_id, name)
) WITH (fillfactor=50, vacuum_truncate=off);
CREATE INDEX kafka_transactions_producer_id_idx ON queen.kafka_transactions USING btree (producer_id);

-- Small values by name, such as how far a sink has copied a queue. A value exists while expires_at is null or in the future; version is an equality token.
CREATE TABLE queen.kv (
    tenant_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000001'::uuid,
    namespace text COLLATE "C" NOT NULL,
    key text COLLATE "C" NOT NULL,
    value jsonb NOT NULL,
    version bigint NOT NULL DEFAULT nextval('queen.kv_version_seq'::regclass),
    expires_at timestamp with time zone,
    updated_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- The first write since the key was last absent or expired.
    created_at timestamp with time zone NOT NULL DEFAULT now(),
    CONSTRAINT kv_length CHECK (octet_length(namespace) <= 512 AND octet_length(key) <= 2048),
    CONSTRAINT kv_pkey PRIMARY KEY (tenant_id, namespace, key)
) WITH (fillfactor=90, autovacuum_vacuum_scale_factor=0.05, vacuum_truncate=off);
CREATE INDEX kv_expires_at_idx ON queen.kv USING btree (expires_at) WHERE (expires_at IS NOT NULL);

-- The limits that servers apply to a tenant's keys and timers. NULL means no limit, or the server's rate and horizon.
CREATE TABLE queen.kv_quota (
    tenant_id uuid NOT NULL,
    enabled boolean NOT NULL DEFAULT true,
    max_rows bigint,
    max_bytes bigint,
    max_timers bigint,
    max_timer_horizon_s integer,
    max_reads_per_sec integer,
    max_writes_per_sec integer,
    CONSTRAINT kv_quota_horizon_and_rates CHECK (LEAST(max_timer_horizon_s, max_reads_per_sec, max_writes_per_sec) > 0),
    CONSTRAINT kv_quota_pkey PRIMARY KEY (tenant_id),
    CONSTRAINT kv_quota_sizes CHECK (LEAST(max_rows, max_bytes, max_timers) >= 0)
);

-- The latest measurement of each tenant's unexpired keys and pending timers.
CREATE TABLE queen.kv_usage (
    tenant_id uuid NOT NULL,
    computed_at timestamp with time zone NOT NULL,
    kv_rows bigint NOT NULL,
    kv_bytes bigint NOT NULL,
    timer_rows bigint NOT NULL,
    timer_bytes bigint NOT NULL,
    timer_oldest timestamp with time zone,
    CONSTRAINT kv_usage_pkey PRIMARY KEY (tenant_id)
);

-- Groups that have popped by labels. They are registered on each queue that is created with those labels or gets them.
CREATE TABLE queen.label_subscriptions (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    namespace text COLLATE "C" NOT NULL,
    task text COLLATE "C" NOT NULL,
    subscription_mode text NOT NULL,
    subscription_timestamp timestamp with time zone NOT NULL,
    conflation boolean NOT NULL,
    subscribed_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT label_subscriptions_pkey PRIMARY KEY (id)
);
CREATE INDEX label_subscriptions_consumer_group_idx ON queen.label_subscriptions USING btree (tenant_id, consumer_group);

-- Leases that ended after more than 200 ms or returned tokens, in the last five minutes. Servers wake waiting pops.
CREATE TABLE queen.lease_changes (
    xid xid8 NOT NULL DEFAULT pg_current_xact_id(),
    changed_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    partition_ids uuid[] NOT NULL,
    consumer_groups text[] COLLATE "C" NOT NULL,
    CONSTRAINT lease_changes_pkey PRIMARY KEY (xid, changed_at)
) WITH (autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=5000, vacuum_truncate=off);
CREATE INDEX lease_changes_changed_at_idx ON queen.lease_changes USING btree (changed_at);
CREATE TRIGGER lease_changes_announce AFTER INSERT ON queen.lease_changes FOR EACH ROW EXECUTE FUNCTION queen._row_changed();

-- Stored messages that must not be delivered again to a group, or to any group if consumer_group is empty.
CREATE TABLE queen.log_cancellations (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    queue_id uuid NOT NULL,
    canceled_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    consumer_group text COLLATE "C" NOT NULL,
    -- If set, the row cancels the message only in the groups that have not started it by then. Its consumer_group is the byte 0x1f.
    expires_at timestamp with time zone,
    -- final, or in the group of a task deferred (the job ends after its children and its hook) or forced (their hooks are skipped).
    mode text COLLATE "C" NOT NULL DEFAULT 'final'::text,
    CONSTRAINT log_cancellations_apply TRIGGER DEFERRABLE INITIALLY DEFERRED,
    CONSTRAINT log_cancellations_pkey PRIMARY KEY (partition_id, "offset", consumer_group)
);
CREATE INDEX log_cancellations_deferred_idx ON queen.log_cancellations USING btree (queue_id, partition_id, "offset") WHERE (mode = 'deferred'::text);
CREATE INDEX log_cancellations_queue_id_idx ON queen.log_cancellations USING btree (queue_id);
CREATE CONSTRAINT TRIGGER log_cancellations_apply AFTER INSERT ON queen.log_cancellations DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN (new.expires_at IS NULL AND current_setting('regent.bulk_cancellation'::text, true) IS DISTINCT FROM 'on'::text) EXECUTE FUNCTION queen._cancellations_apply();

-- How far the compactor has come in a partition: everything below keyed_to is in log_keys, every segment below compacted_to was judged once; due_at is when more is to be done without a push, by the options lag_seconds and grace_seconds. One compactor at a time holds the row.
CREATE TABLE queen.log_compaction (
    partition_id uuid NOT NULL,
    keyed_to bigint NOT NULL DEFAULT 0,
    compacted_to bigint NOT NULL DEFAULT 0,
    pruned_to bigint NOT NULL DEFAULT 0,
    prune_start bigint NOT NULL DEFAULT 0,
    prune_after text COLLATE "C",
    key_steps integer NOT NULL DEFAULT 0,
    due_at timestamp with time zone,
    lag_seconds integer,
    grace_seconds integer,
    -- Below this offset, consecutive empty segments have been merged.
    merged_to bigint NOT NULL DEFAULT 0,
    CONSTRAINT log_compaction_pkey PRIMARY KEY (partition_id)
) WITH (fillfactor=50, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, autovacuum_vacuum_cost_delay=0);
CREATE INDEX log_compaction_due_at_idx ON queen.log_compaction USING btree (due_at) WHERE (due_at IS NOT NULL);

-- One row a (partition, consumer group): the cursor, at most one lease and the retry counters.
CREATE TABLE queen.log_consumers (
    partition_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL DEFAULT '__QUEUE_MODE__'::text,
    committed bigint NOT NULL DEFAULT '-1'::integer,
    batch_end bigint,
    -- The id of the lease. The consumer that holds it is worker_name.
    worker_id text COLLATE "C",
    lease_expires_at timestamp with time zone,
    lease_acquired_at timestamp with time zone,
    lease_conflated boolean NOT NULL DEFAULT false,
    batch_retry_count integer NOT NULL DEFAULT 0,
    attempt_offset bigint,
    attempt_count integer NOT NULL DEFAULT 0,
    total_consumed bigint NOT NULL DEFAULT 0,
    created_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    claimed_at timestamp with time zone,
    retry_at timestamp with time zone,
    attempt_end bigint,
    completed_lease_id text COLLATE "C",
    isolated_to bigint,
    expired_offset bigint,
    expired_count integer,
    skipped bigint,
    -- The consumer may not have started the leased batch.
    lease_ahead boolean NOT NULL DEFAULT false,
    -- Why the message at last_error_offset was last returned. It is out of date once the cursor has passed that offset.
    last_error text,
    last_error_offset bigint,
    last_error_at timestamp with time zone,
    -- The offsets that seeks of release 5 or earlier have skipped.
    sought_past int8multirange,
    -- The name of the consumer that took the latest lease.
    worker_name text,
    -- Other handlers may be running in the consumer's process, so an expiry does not show which message crashed it.
    lease_shared boolean,
    -- The consumer has reported that the handler is still running after its timeout.
    lease_timed_out boolean,
    -- For a lease that has been extended, the time since which no message has been completed.
    stalled_since timestamp with time zone,
    -- The value of group_buckets.taken after the pop of the latest lease; null if that took no tokens.
    token_position bigint,
    -- How a consumer should run the messages up to handling_to: singly (a call for each) or alone (no other handler in its process).
    handling text,
    handling_to bigint,
    -- The message that failed last. last_stack is its stack trace.
    failed_offset bigint,
    last_stack text,
    -- The metadata of the last Kafka commit; null if there has been none since the cursor was created or moved by a seek.
    kafka_metadata bytea,
    -- None of the cursor's rows in log_open_messages is due before this time. If it is null, the cursor has none.
    next_due timestamp with time zone,
    -- Only the functions of release 5 use it.
    has_cancellations boolean,
    -- The tokens of partitionRate at rate_counted_at; null if none were taken.
    rate_tokens double precision,
    rate_counted_at timestamp with time zone,
    -- The leases that count toward partitionConcurrency, unless they have ended.
    counted_leases text[],
    awaited_lease_id text COLLATE "C",
    -- The offset of the last Kafka commit if it was outside the log. It applies while committed equals kafka_offset_at.
    kafka_offset bigint,
    kafka_offset_at bigint,
    -- Messages below this offset are older than the group. Null counts as 0, and occurs only after the restore of an older extension.
    first_received bigint DEFAULT 0,
    -- When a worker first did not understand a message; see refuse_job_v1.
    refused_at timestamp with time zone,
    -- The message that was refused last.
    refused_offset bigint,
    -- The messages up to this offset have waited behind a refused one, and share its time.
    refused_to bigint,
    stopping_lease_id text COLLATE "C",
    -- The leader epoch of the last Kafka commit, if it had one.
    kafka_leader_epoch integer,
    -- True if the cursor has a row in held_partitions, and otherwise null. It spares the scans of other cursors a lookup.
    may_be_held boolean,
    CONSTRAINT log_consumers_pkey PRIMARY KEY (partition_id, consumer_group)
) WITH (fillfactor=50, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE TRIGGER log_consumers_open_messages_delete AFTER DELETE ON queen.log_consumers FOR EACH ROW WHEN (old.next_due IS NOT NULL) EXECUTE FUNCTION queen._open_messages_delete();

-- Segments that the compactor has to rewrite: obsolete, some frame has a newer one of its key, and bit k of gone says of the frame at base_offset + k that it has; tombstones, some frame is the newest of its key and a tombstone, which goes when it is old enough.
CREATE TABLE queen.log_dirty (
    partition_id uuid NOT NULL,
    base_offset bigint NOT NULL,
    created_at timestamp with time zone NOT NULL,
    obsolete boolean NOT NULL,
    tombstones boolean NOT NULL,
    gone bit varying,
    CONSTRAINT log_dirty_pkey PRIMARY KEY (partition_id, base_offset)
) WITH (autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0);

-- Dead letters: a snapshot of the frame as sent, the reason, and the group that gave up. Payload is text, so a dead letter with any JSON can be stored.
CREATE TABLE queen.log_dlq (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    partition_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    "offset" bigint NOT NULL,
    message_id uuid NOT NULL,
    transaction_id text COLLATE "C" NOT NULL,
    payload text,
    error text,
    retry_count integer NOT NULL DEFAULT 0,
    failed_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    key text,
    trace_id uuid,
    producer_sub text COLLATE "C",
    headers text,
    stack text,
    -- The queue of the partition.
    queue_id uuid,
    -- An outcome was recorded with it. If that is gone, the group has started the message again.
    has_outcome boolean NOT NULL DEFAULT false,
    -- The job is a child whose parent has continued without it, and has forgotten it since.
    caught boolean,
    CONSTRAINT log_dlq_pkey PRIMARY KEY (id),
    CONSTRAINT log_dlq_queue_id_check CHECK (queue_id IS NOT NULL) NOT VALID
);
CREATE INDEX log_dlq_failed_at_id_idx ON queen.log_dlq USING btree (failed_at, id);
CREATE INDEX log_dlq_id_hash_idx ON queen.log_dlq USING btree (partition_id, hashtextextended(transaction_id, (0)::bigint)) WHERE (hashtextextended(transaction_id, (0)::bigint) IS NOT NULL);
CREATE INDEX log_dlq_partition_id_offset_idx ON queen.log_dlq USING btree (partition_id, "offset");
CREATE INDEX log_dlq_partition_order_idx ON queen.log_dlq USING btree (partition_id, failed_at, id) WHERE (failed_at > '-infinity'::timestamp with time zone);
CREATE INDEX log_dlq_queue_id_failed_at_id_idx ON queen.log_dlq USING btree (queue_id, failed_at, id);
CREATE TRIGGER log_dlq_deleted AFTER DELETE ON queen.log_dlq REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION queen._dead_letters_deleted();

-- The hash and offset of each message in the rows of log_txns that are out_of_order. It is deleted with its row.
CREATE TABLE queen.log_hashes (
    partition_id uuid NOT NULL,
    hash bigint NOT NULL,
    "offset" bigint NOT NULL,
    CONSTRAINT log_hashes_pkey PRIMARY KEY (hash, partition_id, "offset")
) WITH (autovacuum_vacuum_scale_factor=0.1, autovacuum_vacuum_insert_scale_factor=0.3, autovacuum_vacuum_cost_delay=0, autovacuum_freeze_min_age=0, vacuum_truncate=off);

-- Has no rows. A dump of an earlier release's extension names it, and cannot be restored without it.
CREATE TABLE queen.log_hashes_upgrade (
    state text NOT NULL,
    partition_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'::uuid,
    base_offset bigint NOT NULL DEFAULT '-1'::integer,
    attempts integer NOT NULL DEFAULT 0,
    due_at timestamp with time zone NOT NULL DEFAULT '-infinity'::timestamp with time zone,
    last_error text,
    CONSTRAINT log_hashes_upgrade_pkey PRIMARY KEY (state),
    CONSTRAINT log_hashes_upgrade_state_check CHECK (state = ANY (ARRAY['copying'::text, 'dropping'::text]))
);

-- The segments that retention has passed over, because one of their jobs was unfinished or had ended recently.
CREATE TABLE queen.log_kept_segments (
    partition_id uuid NOT NULL,
    base_offset bigint NOT NULL,
    needed_at timestamp with time zone NOT NULL,
    CONSTRAINT log_kept_segments_pkey PRIMARY KEY (partition_id, base_offset)
);
CREATE INDEX log_kept_segments_needed_at_idx ON queen.log_kept_segments USING btree (partition_id, needed_at);

-- The compactor's map: the newest frame of each key below the partition's keyed_to, its offset and its segment. A row below log_start means nothing.
CREATE TABLE queen.log_keys (
    partition_id uuid NOT NULL,
    key text COLLATE "C" NOT NULL,
    "offset" bigint NOT NULL,
    base_offset bigint NOT NULL,
    CONSTRAINT log_keys_pkey PRIMARY KEY (partition_id, key)
) WITH (fillfactor=80, autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0);

-- Partitions of a lease that one pop took over several partitions, so that extending it is a key lookup. The settler removes rows whose lease ended.
CREATE TABLE queen.log_lease_members (
    lease_id text COLLATE "C" NOT NULL,
    partition_ids uuid[] NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    -- For a lease on open messages, the offsets that it has in each element of partition_ids, which may then repeat.
    spans int8range[],
    CONSTRAINT log_lease_members_pkey PRIMARY KEY (lease_id)
) WITH (autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX log_lease_members_expires_at_idx ON queen.log_lease_members USING btree (expires_at);

-- The messages of unordered queues that a group has received and not finished. Other columns are as in log_consumers.
CREATE TABLE queen.log_open_messages (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    -- The end of the lease, or without a lease that of the back-off.
    due_at timestamp with time zone NOT NULL,
    leased_at timestamp with time zone,
    -- The number of deliveries, without those that were not started.
    attempts integer NOT NULL DEFAULT 1,
    -- The failures that count toward retryLimit.
    failures integer NOT NULL DEFAULT 0,
    -- The expired leases that count toward maxDeliveries.
    expiries integer NOT NULL DEFAULT 0,
    lease_ahead boolean NOT NULL DEFAULT false,
    lease_shared boolean,
    lease_timed_out boolean,
    consumer_group text COLLATE "C" NOT NULL,
    lease_id text COLLATE "C",
    worker_name text,
    token_position bigint,
    stalled_since timestamp with time zone,
    handling text,
    last_error_at timestamp with time zone,
    last_error text,
    last_stack text,
    awaited_lease_id text COLLATE "C",
    refused_at timestamp with time zone,
    stopping_lease_id text COLLATE "C",
    CONSTRAINT log_open_messages_pkey PRIMARY KEY (partition_id, consumer_group, "offset")
) WITH (autovacuum_vacuum_scale_factor=0.02, autovacuum_vacuum_threshold=5000, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX log_open_messages_due_idx ON queen.log_open_messages USING btree (partition_id, consumer_group, due_at) WHERE (attempts >= 0);

-- How a group has finished a run of stored messages, which ends at offset. state is completed, dead_letter, redriven, canceled or skipped. The runs of a group do not overlap.
CREATE TABLE queen.log_outcomes (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- Like last_error, it describes the first message of the run, or all if they were replaced.
    attempts integer NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    state text NOT NULL,
    last_error text,
    worker_name text,
    -- Where the run begins; null if it has one message.
    first_offset bigint,
    -- In a conflating group, the message that was delivered in place of the others.
    replaced_by bigint,
    started_at timestamp with time zone,
    CONSTRAINT log_outcomes_pkey PRIMARY KEY (partition_id, consumer_group, "offset")
) WITH (autovacuum_vacuum_scale_factor=0.1, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX log_outcomes_not_completed_idx ON queen.log_outcomes USING btree (partition_id, consumer_group, "offset") WHERE (state <> 'completed'::text);

-- One row a partition: allocator, write lock and watermarks. Take the head from queen.partition_head; last_offset is behind while settled is false.
CREATE TABLE queen.log_partitions (
    id uuid NOT NULL DEFAULT encode(substr(int8send(nextval('queen.log_partitions_id_seq'::regclass)), 4) || substr(uuid_send(gen_random_uuid()), 6), 'hex'::text)::uuid,
    queue_id uuid NOT NULL,
    name text COLLATE "C" NOT NULL DEFAULT 'Default'::text,
    last_offset bigint NOT NULL DEFAULT '-1'::integer,
    last_write_at timestamp with time zone NOT NULL DEFAULT date_trunc('second'::text, clock_timestamp()),
    settled boolean NOT NULL DEFAULT true,
    last_stamp timestamp with time zone,
    last_cum bigint NOT NULL DEFAULT 0,
    log_start bigint NOT NULL DEFAULT 0,
    reclaimed_to bigint NOT NULL DEFAULT 0,
    txns_start bigint NOT NULL DEFAULT 0,
    oldest_live_at timestamp with time zone,
    oldest_txn_at timestamp with time zone,
    removed_frames bigint NOT NULL DEFAULT 0,
    removed_bytes bigint NOT NULL DEFAULT 0,
    created_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    txns_reclaimed_to bigint NOT NULL DEFAULT 0,
    -- The last offset of the newest segment that has only_group.
    restricted_to bigint,
    -- The offset of its first message ever; see used_offsets.
    first_offset bigint NOT NULL DEFAULT 0,
    -- No message above this offset has been removed. NULL if retention has emptied no segment, or compaction has run since.
    last_gap bigint,
    -- Each segment below this offset is empty, or is in log_kept_segments.
    examined_to bigint,
    -- Retention has merged the consecutive empty segments below this offset.
    gaps_merged_to bigint,
    CONSTRAINT log_partitions_name_length CHECK (char_length(name) <= 255),
    CONSTRAINT log_partitions_pkey PRIMARY KEY (id),
    CONSTRAINT log_partitions_queue_id_name_key UNIQUE (queue_id, name)
) WITH (fillfactor=70, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX log_partitions_empty_idx ON queen.log_partitions USING btree (last_write_at, id) WHERE (oldest_live_at IS NULL);
CREATE INDEX log_partitions_oldest_live_at_idx ON queen.log_partitions USING btree (queue_id, oldest_live_at) WHERE (oldest_live_at IS NOT NULL);
CREATE INDEX log_partitions_oldest_txn_at_idx ON queen.log_partitions USING btree (queue_id, oldest_txn_at) WHERE (oldest_txn_at IS NOT NULL);
CREATE INDEX log_partitions_scan_idx ON queen.log_partitions USING btree (queue_id, last_write_at, last_stamp);
CREATE INDEX log_partitions_unreclaimed_idx ON queen.log_partitions USING btree (id) WHERE ((reclaimed_to < log_start) OR (txns_reclaimed_to < txns_start));
CREATE INDEX log_partitions_unsettled_idx ON queen.log_partitions USING btree (last_write_at) WHERE (NOT settled);
CREATE TRIGGER log_partitions_children_delete AFTER DELETE ON queen.log_partitions FOR EACH ROW EXECUTE FUNCTION queen._partition_children_delete();
CREATE TRIGGER log_partitions_created AFTER INSERT ON queen.log_partitions REFERENCING NEW TABLE AS changed FOR EACH STATEMENT EXECUTE FUNCTION queen._partitions_created();
CREATE TRIGGER log_partitions_deleted AFTER DELETE ON queen.log_partitions REFERENCING OLD TABLE AS changed FOR EACH STATEMENT EXECUTE FUNCTION queen._partitions_deleted();

-- For each stored message that a redrive has written, the message that had failed, by its offset and the hash of its transaction id, and the group in which it failed. The status of a job follows these rows.
CREATE TABLE queen.log_redrives (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    origin_partition_id uuid NOT NULL,
    origin_offset bigint NOT NULL,
    origin_hash bigint NOT NULL,
    redriven_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    consumer_group text COLLATE "C" NOT NULL,
    -- The job was redriven from an earlier step, and has other step keys from this message on.
    rewound boolean,
    CONSTRAINT log_redrives_pkey PRIMARY KEY (partition_id, "offset")
);
CREATE INDEX log_redrives_origin_idx ON queen.log_redrives USING btree (origin_partition_id, origin_hash);
CREATE INDEX log_redrives_origin_offset_idx ON queen.log_redrives USING btree (origin_partition_id, origin_offset);

-- The messages: one immutable row for a run of frames; element k of payloads is the frame at base_offset + k while offsets is null. Rows below log_start are invisible.
CREATE TABLE queen.log_segments (
    partition_id uuid NOT NULL,
    base_offset bigint NOT NULL,
    end_offset bigint NOT NULL,
    created_at timestamp with time zone NOT NULL,
    id_base uuid NOT NULL,
    frames integer NOT NULL,
    bytes bigint NOT NULL,
    orig_bytes bigint NOT NULL,
    cum_bytes bigint NOT NULL,
    payloads text[] NOT NULL,
    transaction_ids text[],
    keys text[],
    trace_ids uuid[],
    producer_subs text[],
    offsets bigint[],
    -- The ids that timers assigned in advance, one per offset even after compaction. NULL if ids derive from id_base.
    message_ids uuid[],
    -- The timestamp that id_base encodes, if repair_clock_v1 has changed created_at.
    original_created_at timestamp with time zone,
    -- For each message, a JSON object of strings or null. Never encrypted.
    headers text[],
    -- The only consumer group that receives these messages; null for all.
    only_group text COLLATE "C",
    -- No message has a higher regent-timestamp, and each has one. Only Produce knows this without reading the headers.
    max_time bigint,
    CONSTRAINT log_segments_pkey PRIMARY KEY (partition_id, base_offset)
) WITH (autovacuum_vacuum_scale_factor=0.1, autovacuum_vacuum_insert_scale_factor=0.05, autovacuum_vacuum_cost_limit=4000, autovacuum_vacuum_cost_delay=0, autovacuum_freeze_min_age=0, vacuum_truncate=off);

-- What has become of a job whose reference has a time instead of an offset, because it was delayed or spooled, or the response to its push was lost. job_hash stands for its tenant, queue, partition and transaction id.
CREATE TABLE queen.log_timer_outcomes (
    job_hash bigint NOT NULL,
    deliver_at timestamp with time zone NOT NULL,
    ended_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- canceled, or fired if the job is stored; deliver_at is the time in its reference. spooled means that it is stored and the server did not pass that time; deliver_at is then when the row was written.
    state text NOT NULL,
    partition_id uuid,
    "offset" bigint,
    expires_at timestamp with time zone,
    -- When the timer that has fired was stored. A bulk cancellation includes the jobs that were scheduled before it began.
    scheduled_at timestamp with time zone,
    CONSTRAINT log_timer_outcomes_pkey PRIMARY KEY (job_hash, deliver_at),
    CONSTRAINT log_timer_outcomes_state_check CHECK (
CASE state
    WHEN 'canceled'::text THEN expires_at IS NOT NULL AND partition_id IS NULL
    ELSE (state = ANY (ARRAY['fired'::text, 'spooled'::text])) AND expires_at IS NULL AND partition_id IS NOT NULL AND "offset" IS NOT NULL
END)
) WITH (autovacuum_vacuum_scale_factor=0.1, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX log_timer_outcomes_expires_at_idx ON queen.log_timer_outcomes USING btree (expires_at) WHERE (expires_at IS NOT NULL);
CREATE INDEX log_timer_outcomes_message_idx ON queen.log_timer_outcomes USING btree (partition_id, "offset") WHERE (partition_id IS NOT NULL);

-- Scheduled messages. A row is deleted in the transaction that pushes its message.
CREATE TABLE queen.log_timers (
    tenant_id uuid NOT NULL,
    message_id uuid NOT NULL,
    deliver_at timestamp with time zone NOT NULL,
    fire_at timestamp with time zone NOT NULL,
    created_at timestamp with time zone NOT NULL,
    updated_at timestamp with time zone NOT NULL,
    attempts integer NOT NULL DEFAULT 0,
    encrypted boolean NOT NULL DEFAULT false,
    queue text COLLATE "C" NOT NULL,
    timer_key text COLLATE "C" NOT NULL,
    partition text COLLATE "C" NOT NULL,
    transaction_id text COLLATE "C" NOT NULL,
    payload text NOT NULL,
    producer_sub text,
    last_error text,
    headers text,
    -- The times of up to 1,000 timers with the same transaction id that this one has replaced. Their references name it too.
    earlier_times timestamp with time zone[],
    -- The time by which its job must have started.
    expires_at timestamp with time zone,
    -- Its payload is part of the definition of a task, which is never encrypted.
    from_definition boolean,
    -- If the job is a timer because another job had its unique key: follows, awaits, repeats_waiting, repeats_running or repeats_child.
    key_role text,
    -- The unique key of a timer that has a key_role.
    unique_key text COLLATE "C",
    -- The reference that the enqueue of a duplicate has returned.
    repeated_job text COLLATE "C",
    CONSTRAINT log_timers_pkey PRIMARY KEY (tenant_id, queue, timer_key)
) WITH (autovacuum_vacuum_scale_factor=0.02, autovacuum_vacuum_threshold=1000, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX log_timers_awaited_key_idx ON queen.log_timers USING btree (tenant_id, queue, unique_key, message_id) WHERE (key_role = 'awaits'::text);
CREATE INDEX log_timers_due_by_queue_idx ON queen.log_timers USING btree (tenant_id, queue, fire_at, message_id) WHERE (fire_at <= 'infinity'::timestamp with time zone);
CREATE INDEX log_timers_fire_at_idx ON queen.log_timers USING btree (fire_at);
CREATE INDEX log_timers_newest_idx ON queen.log_timers USING btree (tenant_id, queue, updated_at, message_id) WHERE (attempts >= 0);
CREATE INDEX log_timers_transaction_id_idx ON queen.log_timers USING btree (hashtextextended(transaction_id, (0)::bigint));
CREATE TRIGGER log_timers_announce AFTER INSERT OR UPDATE OF fire_at ON queen.log_timers FOR EACH ROW EXECUTE FUNCTION queen._row_changed();

-- The time index of topics. A row covers the segments that begin from first_offset to before next_offset. No record in them is later than max_time, and none up to them later than running_max, both in milliseconds.
CREATE TABLE queen.log_times (
    partition_id uuid NOT NULL,
    first_offset bigint NOT NULL,
    next_offset bigint NOT NULL,
    max_time bigint NOT NULL,
    running_max bigint NOT NULL,
    CONSTRAINT log_times_partition_id_fkey FOREIGN KEY (partition_id) REFERENCES queen.log_partitions(id) ON DELETE CASCADE,
    CONSTRAINT log_times_pkey PRIMARY KEY (partition_id, next_offset)
) WITH (autovacuum_vacuum_scale_factor=0.05, vacuum_truncate=off);
CREATE INDEX log_times_max_time_idx ON queen.log_times USING btree (partition_id, max_time);
CREATE INDEX log_times_running_max_idx ON queen.log_times USING btree (partition_id, running_max, next_offset);

-- The deduplication index: element k of hashes belongs to offset base_offset + k. It also resolves acks by id.
CREATE TABLE queen.log_txns (
    partition_id uuid NOT NULL,
    base_offset bigint NOT NULL,
    end_offset bigint NOT NULL,
    created_at timestamp with time zone NOT NULL,
    hashes bigint[] NOT NULL,
    lo text COLLATE "C" NOT NULL,
    hi text COLLATE "C" NOT NULL,
    high text COLLATE "C" NOT NULL,
    -- Whether the ids are found through log_hashes. The ranges lo to hi of the other rows from txns_start on are disjoint.
    out_of_order boolean NOT NULL DEFAULT false,
    -- The transaction that wrote the segment. Servers find new messages by it.
    xid xid8 DEFAULT pg_current_xact_id(),
    CONSTRAINT log_txns_pkey PRIMARY KEY (partition_id, base_offset)
) WITH (autovacuum_vacuum_scale_factor=0.1, autovacuum_vacuum_insert_scale_factor=0.3, autovacuum_vacuum_cost_delay=0, autovacuum_freeze_min_age=0, vacuum_truncate=off);
CREATE INDEX log_txns_partition_id_hi_idx ON queen.log_txns USING btree (partition_id, hi) WHERE (NOT out_of_order);
CREATE INDEX log_txns_xid_idx ON queen.log_txns USING btree (xid) WHERE (xid IS NOT NULL);
CREATE TRIGGER log_txns_deleted AFTER DELETE ON queen.log_txns FOR EACH ROW WHEN (old.out_of_order) EXECUTE FUNCTION queen._txns_deleted();

-- One row a task that one instance runs for all. Setting enabled to false pauses the task everywhere.
CREATE TABLE queen.maintenance_leases (
    task text COLLATE "C" NOT NULL,
    period_ms bigint NOT NULL,
    next_due_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    lease_until timestamp with time zone,
    holder text,
    fence bigint NOT NULL DEFAULT 0,
    last_start_at timestamp with time zone,
    last_end_at timestamp with time zone,
    last_duration_ms bigint,
    runs bigint NOT NULL DEFAULT 0,
    enabled boolean NOT NULL DEFAULT true,
    CONSTRAINT maintenance_leases_period CHECK (period_ms > 0),
    CONSTRAINT maintenance_leases_pkey PRIMARY KEY (task)
) WITH (fillfactor=50, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, autovacuum_vacuum_cost_delay=0);

-- Where each maintenance task continues its search for work. Deleting a row only makes the task start from the beginning.
CREATE TABLE queen.maintenance_scans (
    task text COLLATE "C" NOT NULL,
    queue_id uuid NOT NULL,
    settings text NOT NULL,
    scanned_to timestamp with time zone NOT NULL,
    scanned_id uuid,
    started_at timestamp with time zone,
    return_to timestamp with time zone,
    CONSTRAINT maintenance_scans_pkey PRIMARY KEY (queue_id, task)
) WITH (fillfactor=50);

-- Names that tie traces of several messages together, such as one order over many queues.
CREATE TABLE queen.message_trace_names (
    trace_id uuid NOT NULL,
    tenant_id uuid NOT NULL,
    trace_name text COLLATE "C" NOT NULL,
    created_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT message_trace_names_length CHECK (char_length(trace_name) <= 255),
    CONSTRAINT message_trace_names_pkey PRIMARY KEY (trace_id, trace_name),
    CONSTRAINT message_trace_names_trace_id_fkey FOREIGN KEY (trace_id) REFERENCES queen.message_traces(id) ON DELETE CASCADE
);
CREATE INDEX message_trace_names_name_idx ON queen.message_trace_names USING btree (tenant_id, trace_name, created_at);

-- What consumers noted about messages, with the JSON as it was sent. A trace outlives its message, partition and queue, until log_purge_traces_step_v1 deletes it.
CREATE TABLE queen.message_traces (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL,
    partition_id uuid NOT NULL,
    transaction_id text COLLATE "C" NOT NULL,
    queue_name text COLLATE "C",
    partition_name text COLLATE "C",
    consumer_group text COLLATE "C" NOT NULL DEFAULT '__QUEUE_MODE__'::text,
    event_type text COLLATE "C" NOT NULL DEFAULT 'info'::text,
    data text NOT NULL,
    worker_id text COLLATE "C",
    created_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT message_traces_pkey PRIMARY KEY (id)
);
CREATE INDEX message_traces_created_at_idx ON queen.message_traces USING btree (created_at);
CREATE INDEX message_traces_message_idx ON queen.message_traces USING btree (partition_id, hashtextextended(transaction_id, (0)::bigint), created_at);

-- The limits that a group has in each partition of a queue. A group with a row also has one in group_controls.
CREATE TABLE queen.partition_controls (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    concurrency integer,
    rate_messages integer,
    rate_seconds integer,
    rate_added_at timestamp with time zone,
    CONSTRAINT partition_controls_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT partition_controls_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
);

-- Partitions that were created and deleted and are not yet in queue_lag_metrics, one row a statement and queue.
CREATE TABLE queen.partition_events (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    queue_id uuid NOT NULL,
    created bigint NOT NULL DEFAULT 0,
    deleted bigint NOT NULL DEFAULT 0,
    CONSTRAINT partition_events_pkey PRIMARY KEY (id)
) WITH (autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);

-- How many messages the statistics refresh has found stored in a queue, how many the servers have reported, and how many the metrics have counted, of which the last flush has added some.
CREATE TABLE queen.push_counts (
    queue_id uuid NOT NULL,
    stored bigint NOT NULL DEFAULT 0,
    reported bigint NOT NULL DEFAULT 0,
    counted bigint NOT NULL DEFAULT 0,
    added bigint NOT NULL DEFAULT 0,
    CONSTRAINT push_counts_pkey PRIMARY KEY (queue_id)
) WITH (fillfactor=50, vacuum_truncate=off);

-- Queues that were configured or deleted, or whose groups were moved or deleted, in the last hour. Servers discard what they remember about these queues.
CREATE TABLE queen.queue_changes (
    xid xid8 NOT NULL DEFAULT pg_current_xact_id(),
    tenant_id uuid NOT NULL,
    queue text COLLATE "C" NOT NULL,
    changed_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    partition_id uuid,
    CONSTRAINT queue_changes_pkey PRIMARY KEY (xid, tenant_id, queue)
) WITH (vacuum_truncate=off);
CREATE INDEX queue_changes_changed_at_idx ON queen.queue_changes USING btree (changed_at);
CREATE TRIGGER queue_changes_announce AFTER INSERT ON queen.queue_changes FOR EACH ROW EXECUTE FUNCTION queen._row_changed();

-- The options that the code of a task last gave its queue. The next definition changes only those that differ from these.
CREATE TABLE queen.queue_definitions (
    tenant_id uuid NOT NULL,
    queue text COLLATE "C" NOT NULL,
    queue_id uuid NOT NULL,
    definition jsonb NOT NULL,
    -- The task has created the queue, or has found it unused by other programs, so it decides about order and retention.
    created_queue boolean NOT NULL,
    -- Set when the queue is deleted. While the row exists, a push or pop creates the queue again as it was defined.
    expires_at timestamp with time zone,
    -- The rows of schedules that ended because the task was removed from its program. They are restored if it returns.
    ended_schedules jsonb,
    -- About when a server last could not decrypt a job of the task.
    withheld_at timestamp with time zone,
    CONSTRAINT queue_definitions_pkey PRIMARY KEY (tenant_id, queue)
);
CREATE INDEX queue_definitions_expires_at_idx ON queen.queue_definitions USING btree (expires_at) WHERE (expires_at IS NOT NULL);

-- What happened on a queue in one minute, summed over all servers.
CREATE TABLE queen.queue_lag_metrics (
    bucket_time timestamp with time zone NOT NULL,
    queue_id uuid NOT NULL,
    pop_count bigint NOT NULL DEFAULT 0,
    push_request_count bigint NOT NULL DEFAULT 0,
    push_message_count bigint NOT NULL DEFAULT 0,
    pop_empty_count bigint NOT NULL DEFAULT 0,
    transaction_count bigint NOT NULL DEFAULT 0,
    ack_request_count bigint NOT NULL DEFAULT 0,
    ack_success_count bigint NOT NULL DEFAULT 0,
    ack_failed_count bigint NOT NULL DEFAULT 0,
    conflated_count bigint NOT NULL DEFAULT 0,
    avg_lag_ms double precision NOT NULL DEFAULT 0,
    max_lag_ms bigint NOT NULL DEFAULT 0,
    lag_count bigint NOT NULL DEFAULT 0,
    parked_count double precision NOT NULL DEFAULT 0,
    partitions_created bigint NOT NULL DEFAULT 0,
    partitions_deleted bigint NOT NULL DEFAULT 0,
    partition_count bigint NOT NULL DEFAULT 0,
    CONSTRAINT queue_lag_metrics_pkey PRIMARY KEY (bucket_time, queue_id),
    CONSTRAINT queue_lag_metrics_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
);
CREATE INDEX queue_lag_metrics_queue_id_idx ON queen.queue_lag_metrics USING btree (queue_id, bucket_time);

-- How many pops were parked on a queue in one minute, on the average, at each server.
CREATE TABLE queen.queue_parked_replica (
    bucket_time timestamp with time zone NOT NULL,
    queue_id uuid NOT NULL,
    hostname text COLLATE "C" NOT NULL,
    worker_id integer NOT NULL DEFAULT 0,
    parked_count double precision NOT NULL DEFAULT 0,
    CONSTRAINT queue_parked_replica_pkey PRIMARY KEY (bucket_time, queue_id, hostname, worker_id),
    CONSTRAINT queue_parked_replica_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
);
CREATE INDEX queue_parked_replica_queue_id_idx ON queen.queue_parked_replica USING btree (queue_id, bucket_time);

-- Stored bytes of each queue by the hour, from which growth is told.
CREATE TABLE queen.queue_size_history (
    queue_id uuid NOT NULL,
    hour_at timestamp with time zone NOT NULL,
    retained_bytes bigint NOT NULL,
    segment_count bigint NOT NULL,
    CONSTRAINT queue_size_history_pkey PRIMARY KEY (queue_id, hour_at)
);
CREATE INDEX queue_size_history_hour_at_idx ON queen.queue_size_history USING btree (hour_at);

-- One row a queue: its identity and every option, one typed column each. A row with deleted_at set is hidden and its name is free.
CREATE TABLE queen.queues (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000001'::uuid,
    name text COLLATE "C" NOT NULL,
    namespace text COLLATE "C",
    task text COLLATE "C",
    priority integer NOT NULL DEFAULT 0,
    lease_time integer NOT NULL DEFAULT 60,
    retry_limit integer DEFAULT 3,
    retry_delay integer NOT NULL DEFAULT 1000,
    ttl integer NOT NULL DEFAULT 3600,
    max_queue_size integer NOT NULL DEFAULT 0,
    dead_letter_queue boolean DEFAULT true,
    dlq_after_max_retries boolean DEFAULT true,
    delayed_processing integer NOT NULL DEFAULT 0,
    window_buffer integer NOT NULL DEFAULT 0,
    min_pop_wait_time integer NOT NULL DEFAULT 0,
    retention_enabled boolean NOT NULL DEFAULT false,
    retention_seconds integer NOT NULL DEFAULT 0,
    completed_retention_seconds integer NOT NULL DEFAULT 0,
    max_wait_time_seconds integer NOT NULL DEFAULT 0,
    encryption_enabled boolean NOT NULL DEFAULT false,
    dedup_window_seconds integer NOT NULL DEFAULT 3600,
    retention_sink_hold text COLLATE "C" NOT NULL DEFAULT ''::text,
    retention_sink_hold_max_seconds integer NOT NULL DEFAULT 604800,
    created_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    deleted_at timestamp with time zone,
    dead_letter_retention_seconds integer NOT NULL DEFAULT 0,
    retention_bytes bigint NOT NULL DEFAULT 0,
    retention_messages bigint NOT NULL DEFAULT 0,
    group_idle_seconds integer NOT NULL DEFAULT 0,
    cleanup_policy text NOT NULL DEFAULT 'delete'::text,
    delete_retention_seconds integer NOT NULL DEFAULT 86400,
    min_compaction_lag_seconds integer NOT NULL DEFAULT 0,
    retry_backoff_ms integer NOT NULL DEFAULT 0,
    retry_backoff_max_ms integer NOT NULL DEFAULT 60000,
    max_deliveries integer NOT NULL DEFAULT 0,
    spread_partitions integer NOT NULL DEFAULT 0,
    -- When the queue was paused for all groups; null if it is not paused.
    paused_at timestamp with time zone,
    -- False only if the queue is not paused and has no row in group_controls. Its pops then skip those checks.
    has_controls boolean NOT NULL DEFAULT false,
    -- Whether spreadPartitions or numberedPartitions has ever been set. If not, a partition named like Default-1 is unrelated to Default.
    ever_spread boolean NOT NULL DEFAULT false,
    numbered_partitions integer NOT NULL DEFAULT 0,
    feed_queue text COLLATE "C" NOT NULL DEFAULT ''::text,
    -- The settings of a Kafka topic for which there is no queue option.
    kafka_settings jsonb,
    -- Hashes of the groups that may have Kafka members on this queue. The pops of all other groups skip that check.
    kafka_group_hashes bigint[],
    ordered boolean NOT NULL DEFAULT true,
    -- When the topic had message.timestamp.type=LogAppendTime. A record that was stored then has the time of its storage.
    append_times tstzmultirange NOT NULL DEFAULT '{}'::tstzmultirange,
    -- A task has defined the queue, so its completed jobs have outcomes too.
    records_completions boolean NOT NULL DEFAULT false,
    -- The options that configure_queue_v1 was given. It is null in a queue of release 5 or earlier, where all count as set.
    set_options text[],
    -- When order was last added to the unordered queue of a task.
    ordered_at timestamp with time zone,
    -- Unused. The functions of release 9 name it until an upgrade has replaced them.
    awaits_task boolean NOT NULL DEFAULT false,
    -- Whether the queue can hold envelopes without being encrypted, because that was turned off or an encrypted archive was restored.
    was_encrypted boolean,
    -- The ids that a task's spread partitions have received since this time are in job_ids. NULL stands for the upgrade to release 8.
    ids_recorded_from timestamp with time zone,
    -- Whether a job of the queue has ever used its journal. Only then do pops look for entries.
    has_journals boolean NOT NULL DEFAULT false,
    -- task once a definition or an enqueue has used the queue; log once a push, numbering or compaction has; until then undecided.
    kind text NOT NULL DEFAULT 'undecided'::text,
    -- Whether an object can be both the arguments of the task and the first of them. It spares the calls of other tasks a lookup of their definition.
    checks_own_calls boolean NOT NULL DEFAULT false,
    -- Whether a job of the queue has ever emitted a value. Only then does a new run look for earlier values.
    has_emitted boolean NOT NULL DEFAULT false,
    CONSTRAINT queues_cleanup_policy CHECK (cleanup_policy = ANY (ARRAY['delete'::text, 'compact'::text, 'compact,delete'::text])),
    CONSTRAINT queues_kind_check CHECK (kind = ANY (ARRAY['task'::text, 'log'::text, 'undecided'::text])),
    CONSTRAINT queues_name_length CHECK (char_length(name) <= 255),
    CONSTRAINT queues_pkey PRIMARY KEY (id)
);
CREATE INDEX queues_compacted_idx ON queen.queues USING btree (id) WHERE (cleanup_policy <> 'delete'::text);
CREATE INDEX queues_dead_letter_retention_idx ON queen.queues USING btree (id) WHERE (dead_letter_retention_seconds > 0);
CREATE INDEX queues_deleted_at_idx ON queen.queues USING btree (deleted_at, id) WHERE (deleted_at IS NOT NULL);
CREATE INDEX queues_name_idx ON queen.queues USING btree (name);
CREATE INDEX queues_namespace_idx ON queen.queues USING btree (tenant_id, namespace) WHERE (namespace <> ''::text);
CREATE INDEX queues_of_tasks_idx ON queen.queues USING btree (tenant_id) WHERE ((kind = 'task'::text) AND (deleted_at IS NULL));
CREATE INDEX queues_task_idx ON queen.queues USING btree (tenant_id, task) WHERE (task <> ''::text);
CREATE INDEX queues_tenant_id_feed_queue_idx ON queen.queues USING btree (tenant_id, feed_queue) WHERE ((feed_queue <> ''::text) AND (deleted_at IS NULL));
CREATE UNIQUE INDEX queues_tenant_id_name_key ON queen.queues USING btree (tenant_id, name) WHERE (deleted_at IS NULL);
CREATE INDEX queues_topics_idx ON queen.queues USING btree (id) WHERE (numbered_partitions > 0);
CREATE TRIGGER queues_activity_delete AFTER DELETE ON queen.queues FOR EACH ROW EXECUTE FUNCTION queen._queue_activity_delete();
CREATE TRIGGER queues_changed AFTER DELETE OR UPDATE ON queen.queues FOR EACH ROW EXECUTE FUNCTION queen._queue_changed();
CREATE TRIGGER queues_deleted AFTER DELETE ON queen.queues REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION queen._queues_deleted();

-- What each deleting step removed, by which rule: frames, those of them that some group had not consumed (all when there was no group), bytes as sent, segment rows and the span of offsets. Written by the transaction that deletes.
CREATE TABLE queen.retention_history (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL,
    queue_id uuid NOT NULL,
    partition_id uuid NOT NULL,
    retention_type text NOT NULL,
    messages_deleted bigint NOT NULL DEFAULT 0,
    unread_deleted bigint NOT NULL DEFAULT 0,
    bytes_deleted bigint NOT NULL DEFAULT 0,
    rows_deleted bigint NOT NULL DEFAULT 0,
    first_offset bigint,
    last_offset bigint,
    executed_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- The number of deletions in this row. After a week, those without unread messages are summed by hour, queue and rule; such a row has the nil UUID as partition_id, and no offsets.
    events bigint NOT NULL DEFAULT 1,
    -- The partitions, if one step has deleted completed messages from several. Such a row has the nil UUID as partition_id, and no offsets. After two hours, the deletions of completed messages are summed by the minute, and have no partitions.
    partition_ids uuid[],
    CONSTRAINT retention_history_pkey PRIMARY KEY (id)
);
CREATE INDEX retention_history_executed_at_idx ON queen.retention_history USING btree (executed_at);
CREATE INDEX retention_history_partition_id_idx ON queen.retention_history USING btree (partition_id);

-- Periodic messages. One transaction creates the timer for a due time and advances the schedule.
CREATE TABLE queen.schedules (
    tenant_id uuid NOT NULL,
    next_at timestamp with time zone NOT NULL,
    fire_at timestamp with time zone,
    last_fired_at timestamp with time zone,
    last_missed_at timestamp with time zone,
    created_at timestamp with time zone NOT NULL,
    updated_at timestamp with time zone NOT NULL,
    encrypted boolean NOT NULL,
    queue text COLLATE "C" NOT NULL,
    name text COLLATE "C" NOT NULL,
    cron text COLLATE "C" NOT NULL,
    timezone text COLLATE "C" NOT NULL,
    rule queen.schedule_rule NOT NULL,
    catch_up text COLLATE "C" NOT NULL,
    partition text COLLATE "C" NOT NULL,
    payload text COLLATE "C" NOT NULL,
    headers jsonb,
    producer_sub text,
    last_error text,
    -- When a worker last reported the schedule as its own, to the minute.
    declared_at timestamp with time zone,
    -- If the schedule belongs to a task, the part of its definition that was last applied.
    definition jsonb,
    CONSTRAINT schedules_pkey PRIMARY KEY (tenant_id, queue, name)
) WITH (autovacuum_vacuum_scale_factor=0.02, autovacuum_vacuum_threshold=1000, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX schedules_fire_at_idx ON queen.schedules USING btree (fire_at) WHERE (fire_at IS NOT NULL);
CREATE INDEX schedules_queue_due_idx ON queen.schedules USING btree (tenant_id, queue, fire_at) WHERE (fire_at IS NOT NULL);
CREATE TRIGGER schedules_announce AFTER INSERT OR UPDATE OF fire_at ON queen.schedules FOR EACH ROW EXECUTE FUNCTION queen._row_changed();

-- Which function files are in the database: one row per release.
CREATE TABLE queen.schema_functions (
    release integer NOT NULL,
    hash text NOT NULL,
    catalogue text NOT NULL,
    applied_at timestamp with time zone NOT NULL DEFAULT now(),
    leftovers text[] NOT NULL DEFAULT '{}'::text[],
    oldest_server integer NOT NULL DEFAULT 0,
    CONSTRAINT schema_functions_pkey PRIMARY KEY (release)
);

-- Which migrations have made the tables: one row per migration, as goose keeps it.
CREATE TABLE queen.schema_migrations (
    id integer NOT NULL GENERATED BY DEFAULT AS IDENTITY,
    version_id bigint NOT NULL,
    is_applied boolean NOT NULL,
    tstamp timestamp without time zone NOT NULL DEFAULT now(),
    CONSTRAINT schema_migrations_pkey PRIMARY KEY (id)
);

-- Messages that were deleted before a sink had archived them. Listed rows belong to the manifest of the open window and are removed when it commits.
CREATE TABLE queen.sink_losses (
    queue text COLLATE "C" NOT NULL,
    sink text COLLATE "C" NOT NULL,
    partition_id uuid NOT NULL,
    partition text COLLATE "C" NOT NULL,
    first_offset bigint NOT NULL,
    last_offset bigint NOT NULL,
    first_at timestamp with time zone NOT NULL,
    last_at timestamp with time zone NOT NULL,
    records bigint NOT NULL,
    listed boolean NOT NULL DEFAULT false,
    CONSTRAINT sink_losses_pkey PRIMARY KEY (queue, sink, partition_id, listed),
    CONSTRAINT sink_losses_queue_fkey FOREIGN KEY (queue, sink) REFERENCES queen.sink_queues(queue, sink) ON DELETE CASCADE
);

-- The queues of the default tenant that each sink archives. archived_until and windows are copies from the sink's pointer in queen.kv. failure is failing or conflict while the latest attempt has failed.
CREATE TABLE queen.sink_queues (
    queue text COLLATE "C" NOT NULL,
    sink text COLLATE "C" NOT NULL,
    registered_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    destination text,
    owner text,
    archived_until timestamp with time zone NOT NULL,
    windows bigint NOT NULL DEFAULT 0,
    planned_end timestamp with time zone,
    has_intent boolean NOT NULL DEFAULT false,
    losses_listed boolean NOT NULL DEFAULT false,
    records bigint NOT NULL DEFAULT 0,
    bytes bigint NOT NULL DEFAULT 0,
    records_lost bigint NOT NULL DEFAULT 0,
    last_commit_at timestamp with time zone,
    safe_time_held_by text,
    failure text,
    last_error text,
    last_error_at timestamp with time zone,
    CONSTRAINT sink_queues_pkey PRIMARY KEY (queue, sink)
) WITH (fillfactor=50);

-- How many rows of each archived object have been processed by a restore into a queue. source identifies the object and the filter.
CREATE TABLE queen.sink_restores (
    queue_id uuid NOT NULL,
    source text COLLATE "C" NOT NULL,
    "position" bigint NOT NULL,
    CONSTRAINT sink_restores_pkey PRIMARY KEY (queue_id, source),
    CONSTRAINT sink_restores_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
) WITH (fillfactor=70);

-- How far each file of a server's disk spool was replayed: what stands before the position is in the log. Written by the transaction that replays, so that no kill stores anything twice.
CREATE TABLE queen.spool_files (
    spool_id uuid NOT NULL,
    file bigint NOT NULL,
    "position" bigint NOT NULL,
    updated_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT spool_files_pkey PRIMARY KEY (spool_id, file)
) WITH (fillfactor=50, autovacuum_vacuum_scale_factor=0, autovacuum_vacuum_threshold=500, autovacuum_vacuum_cost_delay=0);

-- What the reconciler counted: a row each queue (stat_key is its id), namespace and task of a tenant (its label), tenant (its id), and system/global for all. Only in rows of queues, retained_bytes and segment_count belong to the retained-bytes lane.
CREATE TABLE queen.stats (
    stat_type text COLLATE "C" NOT NULL,
    stat_key text COLLATE "C" NOT NULL,
    tenant_id uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000'::uuid,
    queue_id uuid,
    child_count bigint NOT NULL DEFAULT 0,
    total_messages bigint NOT NULL DEFAULT 0,
    pending_messages bigint NOT NULL DEFAULT 0,
    processing_messages bigint NOT NULL DEFAULT 0,
    completed_messages bigint NOT NULL DEFAULT 0,
    dead_letter_messages bigint NOT NULL DEFAULT 0,
    retained_bytes bigint NOT NULL DEFAULT 0,
    segment_count bigint NOT NULL DEFAULT 0,
    oldest_pending_at timestamp with time zone,
    newest_message_at timestamp with time zone,
    avg_lag_seconds bigint NOT NULL DEFAULT 0,
    max_lag_seconds bigint NOT NULL DEFAULT 0,
    median_lag_seconds bigint NOT NULL DEFAULT 0,
    avg_offset_lag bigint NOT NULL DEFAULT 0,
    max_offset_lag bigint NOT NULL DEFAULT 0,
    ingested_per_second double precision NOT NULL DEFAULT 0,
    processed_per_second double precision NOT NULL DEFAULT 0,
    prev_total_messages bigint,
    prev_completed_messages bigint,
    prev_snapshot_at timestamp with time zone,
    last_computed_at timestamp with time zone,
    pushed_total bigint,
    pushed_per_second double precision NOT NULL DEFAULT 0,
    counted_at timestamp with time zone,
    outdated boolean NOT NULL DEFAULT false,
    size_bytes bigint,
    -- The queue's rows in log_open_messages, which a refresh must read.
    open_messages bigint NOT NULL DEFAULT 0,
    CONSTRAINT stats_pkey PRIMARY KEY (stat_type, stat_key, tenant_id)
) WITH (fillfactor=50, autovacuum_vacuum_scale_factor=0.01, autovacuum_vacuum_threshold=50, autovacuum_vacuum_cost_delay=0, autovacuum_analyze_scale_factor=20);
CREATE INDEX stats_queue_id_idx ON queen.stats USING btree (queue_id) WHERE (queue_id IS NOT NULL);

-- Changes to the rows of queen.stats, summed into steps. A queue or tenant has a row only for steps in which it changed, with its backlog before the change. The system has a row for every step with a refresh.
CREATE TABLE queen.stats_history (
    stat_type text COLLATE "C" NOT NULL,
    stat_key text COLLATE "C" NOT NULL,
    step_seconds integer NOT NULL,
    step_at timestamp with time zone NOT NULL,
    counted_at timestamp with time zone NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    seconds double precision NOT NULL,
    pushed bigint NOT NULL,
    consumed bigint NOT NULL,
    pending_before bigint NOT NULL,
    dead_letters_before bigint NOT NULL,
    oldest_pending_before timestamp with time zone,
    CONSTRAINT stats_history_pkey PRIMARY KEY (stat_type, stat_key, step_seconds, step_at)
) WITH (fillfactor=70);
CREATE INDEX stats_history_expires_at_idx ON queen.stats_history USING btree (expires_at);

-- Samples of each server process, aggregated over one flush: processor, memory and pool, each as avg, min, max and last.
CREATE TABLE queen.system_metrics (
    "timestamp" timestamp with time zone NOT NULL,
    hostname text COLLATE "C" NOT NULL,
    port integer NOT NULL,
    worker_id integer NOT NULL DEFAULT 0,
    pid integer NOT NULL,
    sample_count bigint NOT NULL DEFAULT 1,
    metrics jsonb NOT NULL,
    -- Whether the server knows the keyed hashes of unique keys; null for the servers of releases 1 to 6.
    hashes_keys boolean,
    -- Whether the spool of the server takes messages with a partition or a key; null without a spool, and before release 8.
    spools_ordered boolean,
    CONSTRAINT system_metrics_pkey PRIMARY KEY ("timestamp", hostname, port, worker_id)
);

-- The switches of the whole installation, each {"enabled": bool}, and the encrypted secrets with which servers hash unique keys.
CREATE TABLE queen.system_state (
    key text COLLATE "C" NOT NULL,
    value jsonb NOT NULL,
    updated_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT system_state_pkey PRIMARY KEY (key)
) WITH (vacuum_truncate=off);
CREATE TRIGGER system_state_announce AFTER INSERT OR DELETE OR UPDATE ON queen.system_state FOR EACH ROW EXECUTE FUNCTION queen._row_changed();

-- The jobs of each task at the last statistics refresh. retrying excludes postponed. failing counts the jobs that wait after a failure and those behind them, and failures their failed attempts. due_at is the earliest time at which a waiting job was or will be due. functions has counts for the Django tasks that share the queue.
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
    due_at timestamp with time zone,
    approximate boolean NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    functions jsonb,
    -- The canceled jobs that no pop has passed yet, without the expired ones, which are in unpassed_expired. Both are lower bounds.
    unpassed_canceled bigint,
    unpassed_expired bigint,
    -- When the next job falls due or expires, so that the task must be counted again.
    changes_at timestamp with time zone,
    CONSTRAINT task_counts_pkey PRIMARY KEY (queue_id)
) WITH (fillfactor=50, vacuum_truncate=off);

-- The definitions that workers of a task have had, numbered as they were first seen. queue_definitions has what was applied.
CREATE TABLE queen.task_definitions (
    tenant_id uuid NOT NULL,
    first_seen_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    last_seen_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    -- The last contact of a worker that reports itself. Workers of release 5 are seen only when they start.
    reported_at timestamp with time zone,
    -- Since when such workers have reported without interruption.
    reported_since timestamp with time zone,
    number integer NOT NULL,
    may_change_limits boolean NOT NULL DEFAULT false,
    queue text COLLATE "C" NOT NULL,
    state text NOT NULL DEFAULT 'active'::text,
    definition jsonb NOT NULL,
    retired_at timestamp with time zone,
    -- If the definition has schedules, up to 100 tasks of the worker that last reported it. They identify its program.
    worker_tasks text[],
    CONSTRAINT task_definitions_pkey PRIMARY KEY (tenant_id, queue, number),
    CONSTRAINT task_definitions_queue_fkey FOREIGN KEY (tenant_id, queue) REFERENCES queen.queue_definitions(tenant_id, queue) ON DELETE CASCADE,
    CONSTRAINT task_definitions_state_check CHECK (state = ANY (ARRAY['active'::text, 'lapsed'::text, 'retired'::text]))
) WITH (fillfactor=50, vacuum_truncate=off);

-- The canceled or expired jobs of a task: those that pops have passed and task_history may still lack, those that the last count found unpassed, and those that task_history has although their outcomes have not arrived.
CREATE TABLE queen.task_endings (
    queue_id uuid NOT NULL,
    passed bigint NOT NULL DEFAULT 0,
    unpassed bigint NOT NULL DEFAULT 0,
    counted_early bigint NOT NULL DEFAULT 0,
    ending text NOT NULL,
    CONSTRAINT task_endings_pkey PRIMARY KEY (queue_id, ending)
) WITH (fillfactor=50, vacuum_truncate=off);

-- The attempts that ended in a step of time, for the queue of a task or for all those of a tenant. The row whose step_seconds is 0 has the totals. waits and runs are histograms, and wait_seconds and run_seconds their sums.
CREATE TABLE queen.task_history (
    subject_id uuid NOT NULL,
    step_at timestamp with time zone NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    completed bigint NOT NULL,
    retried bigint NOT NULL,
    failed bigint NOT NULL,
    wait_seconds double precision NOT NULL,
    run_seconds double precision NOT NULL,
    step_seconds integer NOT NULL,
    waits jsonb NOT NULL,
    runs jsonb NOT NULL,
    queue_id uuid,
    -- Set, with queue_id, in the totals of a Django task that shares its queue.
    function_name text COLLATE "C",
    canceled bigint NOT NULL DEFAULT 0,
    expired bigint NOT NULL DEFAULT 0,
    deleted bigint NOT NULL DEFAULT 0,
    -- In the totals, when a job last completed. failed_since counts the jobs that have failed for good after that, and attempts_since their attempts.
    completed_at timestamp with time zone,
    failed_since bigint NOT NULL DEFAULT 0,
    attempts_since bigint NOT NULL DEFAULT 0,
    CONSTRAINT task_history_pkey PRIMARY KEY (subject_id, step_seconds, step_at)
) WITH (fillfactor=70, vacuum_truncate=off);
CREATE INDEX task_history_expires_at_idx ON queen.task_history USING btree (expires_at);
CREATE INDEX task_history_functions_idx ON queen.task_history USING btree (queue_id) WHERE (function_name IS NOT NULL);

-- The jobs that were postponed before their first attempt, whose waiting time counts from due_at. Only the statistics refresh uses it.
CREATE TABLE queen.task_postponements (
    partition_id uuid NOT NULL,
    first_offset bigint NOT NULL,
    last_offset bigint NOT NULL,
    due_at timestamp with time zone NOT NULL,
    CONSTRAINT task_postponements_pkey PRIMARY KEY (partition_id, first_offset)
) WITH (vacuum_truncate=off);
CREATE INDEX task_postponements_due_at_idx ON queen.task_postponements USING btree (due_at);

-- The names of the roles in tenant_roles, maintained by a trigger. A role that is listed only here is denied access.
CREATE TABLE queen.tenant_role_names (
    role_name name COLLATE "C" NOT NULL,
    tenant_id uuid NOT NULL,
    CONSTRAINT tenant_role_names_pkey PRIMARY KEY (role_name)
);

-- Which tenant the SQL sessions of a login role work for; a role without a row works for the default tenant.
CREATE TABLE queen.tenant_roles (
    role regrole NOT NULL,
    tenant_id uuid NOT NULL,
    CONSTRAINT tenant_roles_pkey PRIMARY KEY (role)
);
CREATE TRIGGER tenant_roles_record_name AFTER INSERT OR DELETE OR UPDATE ON queen.tenant_roles FOR EACH ROW EXECUTE FUNCTION queen._record_tenant_role_name();

-- The job that last took each unique key. It holds the key only while it is unfinished. From check_at on, maintenance deletes the row if the job has ended.
CREATE TABLE queen.unique_keys (
    tenant_id uuid NOT NULL,
    check_at timestamp with time zone NOT NULL,
    checks integer NOT NULL DEFAULT 0,
    queue text COLLATE "C" NOT NULL,
    key text COLLATE "C" NOT NULL,
    reference text COLLATE "C",
    -- The job that was running when a debounced job took the key. It holds the key too, and the debounced job waits for its end.
    predecessor text,
    taken_at timestamp with time zone,
    -- The transaction that gave the key to its job, at taken_at.
    taken_by xid8,
    CONSTRAINT unique_keys_pkey PRIMARY KEY (tenant_id, queue, key)
) WITH (fillfactor=80, autovacuum_vacuum_scale_factor=0.05, autovacuum_vacuum_cost_delay=0, vacuum_truncate=off);
CREATE INDEX unique_keys_check_at_idx ON queen.unique_keys USING btree (check_at);

-- Messages that retention deleted unread from a partition that was removed before the group was told. The group's cursor in the next partition of that name takes over the number.
CREATE TABLE queen.unreported_skips (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    partition text COLLATE "C" NOT NULL,
    partition_id uuid NOT NULL,
    skipped bigint NOT NULL,
    removed_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    CONSTRAINT unreported_skips_pkey PRIMARY KEY (queue_id, consumer_group, partition, partition_id),
    CONSTRAINT unreported_skips_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
);
CREATE INDEX unreported_skips_removed_at_idx ON queen.unreported_skips USING btree (removed_at);

-- For the queue of a task, the offset after the highest in any partition that cleanup has deleted. New partitions begin there, so that a job with the id of an earlier one does not also get its reference.
CREATE TABLE queen.used_offsets (
    queue_id uuid NOT NULL,
    next_offset bigint NOT NULL,
    CONSTRAINT used_offsets_pkey PRIMARY KEY (queue_id),
    CONSTRAINT used_offsets_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues(id) ON DELETE CASCADE
);

-- What each server did since its last flush, one row a flush, filed under the minute of the flush.
CREATE TABLE queen.worker_metrics (
    flush_id uuid NOT NULL,
    bucket_time timestamp with time zone NOT NULL,
    hostname text COLLATE "C" NOT NULL,
    worker_id integer NOT NULL DEFAULT 0,
    pid integer NOT NULL,
    port integer NOT NULL DEFAULT 0,
    flushed_at timestamp with time zone NOT NULL DEFAULT clock_timestamp(),
    push_request_count bigint NOT NULL DEFAULT 0,
    pop_request_count bigint NOT NULL DEFAULT 0,
    ack_request_count bigint NOT NULL DEFAULT 0,
    push_message_count bigint NOT NULL DEFAULT 0,
    pop_message_count bigint NOT NULL DEFAULT 0,
    ack_message_count bigint NOT NULL DEFAULT 0,
    ack_success_count bigint NOT NULL DEFAULT 0,
    ack_failed_count bigint NOT NULL DEFAULT 0,
    transaction_count bigint NOT NULL DEFAULT 0,
    conflated_count bigint NOT NULL DEFAULT 0,
    db_error_count bigint NOT NULL DEFAULT 0,
    dlq_count bigint NOT NULL DEFAULT 0,
    jobs_done bigint NOT NULL DEFAULT 0,
    avg_lag_ms double precision NOT NULL DEFAULT 0,
    max_lag_ms bigint NOT NULL DEFAULT 0,
    lag_count bigint NOT NULL DEFAULT 0,
    avg_event_loop_lag_ms double precision NOT NULL DEFAULT 0,
    max_event_loop_lag_ms bigint NOT NULL DEFAULT 0,
    avg_free_slots double precision NOT NULL DEFAULT 0,
    min_free_slots bigint NOT NULL DEFAULT 0,
    db_connections bigint NOT NULL DEFAULT 0,
    -- What a sum over all servers must add to push_message_count: the stored messages that no server had reported, as those pushed through SQL, minus those of this flush that an earlier one has counted in that way.
    push_difference bigint NOT NULL DEFAULT 0,
    CONSTRAINT worker_metrics_pkey PRIMARY KEY (flush_id)
);
CREATE INDEX worker_metrics_bucket_time_idx ON queen.worker_metrics USING btree (bucket_time);

-- Lifetime totals of all servers: one row, the sum of all that was ever flushed to worker_metrics; none before the first flush.
CREATE TABLE queen.worker_metrics_summary (
    singleton boolean NOT NULL DEFAULT true,
    total_push_requests bigint NOT NULL DEFAULT 0,
    total_pop_requests bigint NOT NULL DEFAULT 0,
    total_ack_requests bigint NOT NULL DEFAULT 0,
    total_push_messages bigint NOT NULL DEFAULT 0,
    total_pop_messages bigint NOT NULL DEFAULT 0,
    total_ack_messages bigint NOT NULL DEFAULT 0,
    total_ack_success bigint NOT NULL DEFAULT 0,
    total_ack_failed bigint NOT NULL DEFAULT 0,
    total_transactions bigint NOT NULL DEFAULT 0,
    total_conflated bigint NOT NULL DEFAULT 0,
    total_db_errors bigint NOT NULL DEFAULT 0,
    total_dlq bigint NOT NULL DEFAULT 0,
    updated_at timestamp with time zone,
    CONSTRAINT worker_metrics_summary_pkey PRIMARY KEY (singleton),
    CONSTRAINT worker_metrics_summary_singleton CHECK (singleton)
);

-- The workers that run tasks, as each has last reported itself.
CREATE TABLE queen.workers (
    tenant_id uuid NOT NULL,
    id uuid NOT NULL,
    started_at timestamp with time zone NOT NULL,
    reported_at timestamp with time zone NOT NULL,
    reported_since timestamp with time zone NOT NULL,
    name text COLLATE "C" NOT NULL,
    tasks jsonb NOT NULL,
    -- Maps the name of each task to a hash of the worker's definition.
    definition_hashes jsonb,
    CONSTRAINT workers_pkey PRIMARY KEY (tenant_id, id)
) WITH (fillfactor=50, vacuum_truncate=off);

-- Registered stream queries. A state_idle_seconds of 0 keeps state forever.
CREATE TABLE queen_streams.queries (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL,
    name text COLLATE "C" NOT NULL,
    source_queue text NOT NULL,
    sink_queue text,
    config_hash text COLLATE "C" NOT NULL,
    state_idle_seconds integer NOT NULL DEFAULT 0,
    created_at timestamp with time zone NOT NULL DEFAULT now(),
    updated_at timestamp with time zone NOT NULL DEFAULT now(),
    CONSTRAINT queries_pkey PRIMARY KEY (id),
    CONSTRAINT queries_tenant_id_name_key UNIQUE (tenant_id, name)
);

-- The tenants that may register stream queries; the default tenant needs no row. A NULL max_queries means no limit.
CREATE TABLE queen_streams.quota (
    tenant_id uuid NOT NULL,
    enabled boolean NOT NULL DEFAULT true,
    max_queries integer,
    CONSTRAINT quota_pkey PRIMARY KEY (tenant_id)
);

-- The state of stream queries: one value per source partition, query and key.
CREATE TABLE queen_streams.state (
    partition_id uuid NOT NULL,
    query_id uuid NOT NULL,
    updated_at timestamp with time zone NOT NULL DEFAULT now(),
    -- An earlier value of updated_at. Only idle expiry advances it, so overwriting a value changes no index.
    indexed_at timestamp with time zone NOT NULL DEFAULT now(),
    key text COLLATE "C" NOT NULL,
    -- The member windowEnd of the value, if it is a number.
    window_end numeric,
    value json NOT NULL,
    CONSTRAINT state_pkey PRIMARY KEY (partition_id, query_id, key),
    CONSTRAINT state_query_id_fkey FOREIGN KEY (query_id) REFERENCES queen_streams.queries(id) ON DELETE CASCADE
) WITH (fillfactor=70, vacuum_truncate=off, autovacuum_vacuum_scale_factor=0.05);
CREATE INDEX state_query_id_indexed_at_idx ON queen_streams.state USING btree (query_id, indexed_at) WHERE (indexed_at > '-infinity'::timestamp with time zone);
CREATE INDEX state_query_id_partition_id_idx ON queen_streams.state USING btree (query_id, partition_id) WHERE (indexed_at > '-infinity'::timestamp with time zone);
