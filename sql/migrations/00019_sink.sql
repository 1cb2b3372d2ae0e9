-- +goose Up

-- Keyed by name, so that the archive of a queue continues if the queue is deleted and created again.
CREATE TABLE queen.sink_queues (
    queue text COLLATE "C" NOT NULL,
    sink text COLLATE "C" NOT NULL,
    registered_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    destination text,
    owner text,
    archived_until timestamptz NOT NULL,
    windows bigint DEFAULT 0 NOT NULL,
    planned_end timestamptz,
    has_intent boolean DEFAULT false NOT NULL,
    losses_listed boolean DEFAULT false NOT NULL,
    records bigint DEFAULT 0 NOT NULL,
    bytes bigint DEFAULT 0 NOT NULL,
    records_lost bigint DEFAULT 0 NOT NULL,
    last_commit_at timestamptz,
    safe_time_held_by text,
    failure text,
    last_error text,
    last_error_at timestamptz,
    CONSTRAINT sink_queues_pkey PRIMARY KEY (queue, sink)
) WITH (fillfactor = 50);
COMMENT ON TABLE queen.sink_queues IS
'The queues of the default tenant that each sink archives. archived_until and windows are copies from the sink''s '
'pointer in queen.kv. failure is failing or conflict while the latest attempt has failed.';

CREATE TABLE queen.sink_losses (
    queue text COLLATE "C" NOT NULL,
    sink text COLLATE "C" NOT NULL,
    partition_id uuid NOT NULL,
    partition text COLLATE "C" NOT NULL,
    first_offset bigint NOT NULL,
    last_offset bigint NOT NULL,
    first_at timestamptz NOT NULL,
    last_at timestamptz NOT NULL,
    records bigint NOT NULL,
    listed boolean DEFAULT false NOT NULL,
    CONSTRAINT sink_losses_pkey PRIMARY KEY (queue, sink, partition_id, listed),
    CONSTRAINT sink_losses_queue_fkey FOREIGN KEY (queue, sink) REFERENCES queen.sink_queues ON DELETE CASCADE
);
COMMENT ON TABLE queen.sink_losses IS
'Messages that were deleted before a sink had archived them. Listed rows belong to the manifest of the open window and '
'are removed when it commits.';

CREATE TABLE queen.sink_restores (
    queue_id uuid NOT NULL,
    source text COLLATE "C" NOT NULL,
    position bigint NOT NULL,
    CONSTRAINT sink_restores_pkey PRIMARY KEY (queue_id, source),
    CONSTRAINT sink_restores_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues (id) ON DELETE CASCADE
) WITH (fillfactor = 70);
COMMENT ON TABLE queen.sink_restores IS
'How many rows of each archived object have been processed by a restore into a queue. source identifies the object '
'and the filter.';
