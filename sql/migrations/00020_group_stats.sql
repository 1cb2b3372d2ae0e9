-- +goose Up

ALTER TABLE queen.stats
    ADD COLUMN pushed_total bigint, -- offsets assigned in a queue's partitions
    ADD COLUMN pushed_per_second double precision DEFAULT 0 NOT NULL;

-- Like queen.stats, these tables have no foreign keys, so that a refresh and a deletion never wait for each other.
CREATE TABLE queen.group_stats (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    registered boolean NOT NULL,
    partitions bigint NOT NULL,
    lagging_partitions bigint NOT NULL,
    lag bigint NOT NULL,
    oldest_pending_at timestamptz,
    pinned_partitions bigint NOT NULL, -- the pinned columns leave out partitions in which the group has no cursor
    pinned_messages bigint NOT NULL,
    pinned_since timestamptz,
    stuck_partitions bigint NOT NULL,
    leases bigint NOT NULL,
    consumed bigint NOT NULL,
    consumed_per_second double precision NOT NULL,
    CONSTRAINT group_stats_pkey PRIMARY KEY (queue_id, consumer_group)
) WITH (fillfactor = 50);
COMMENT ON TABLE queen.group_stats IS 'The lag of each consumer group on each queue at the last statistics refresh.';

CREATE TABLE queen.stats_history (
    stat_type text COLLATE "C" NOT NULL,
    stat_key text COLLATE "C" NOT NULL,
    step_seconds integer NOT NULL,
    step_at timestamptz NOT NULL,
    counted_at timestamptz NOT NULL,
    expires_at timestamptz NOT NULL,
    seconds double precision NOT NULL,
    pushed bigint NOT NULL,
    consumed bigint NOT NULL,
    pending_before bigint NOT NULL,
    dead_letters_before bigint NOT NULL,
    oldest_pending_before timestamptz,
    CONSTRAINT stats_history_pkey PRIMARY KEY (stat_type, stat_key, step_seconds, step_at)
) WITH (fillfactor = 70);
CREATE INDEX stats_history_expires_at_idx ON queen.stats_history (expires_at);
COMMENT ON TABLE queen.stats_history IS
'Changes to the rows of queen.stats, summed into steps. A queue or tenant has a row only for steps in which it '
'changed, with its backlog before the change. The system has a row for every step with a refresh.';
