-- +goose Up
ALTER TABLE queen.queues ADD COLUMN kafka_group_hashes bigint[];
COMMENT ON COLUMN queen.queues.kafka_group_hashes IS
'Hashes of the groups that may have Kafka members on this queue. The pops of all other groups skip that check.';

ALTER TABLE queen.log_consumers ADD COLUMN kafka_metadata bytea;
COMMENT ON COLUMN queen.log_consumers.kafka_metadata IS
'The metadata of the last Kafka commit; null if there has been none since the cursor was created or moved by a seek.';

ALTER TABLE queen.group_activity ADD COLUMN popped_at timestamptz;
COMMENT ON COLUMN queen.group_activity.popped_at IS
'When the group last popped, waited in a pop or extended a lease. Acks, seeks and Kafka commits do not count.';

CREATE TABLE queen.kafka_groups (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    tenant_id uuid NOT NULL,
    name text COLLATE "C" NOT NULL,
    state text DEFAULT 'Empty' NOT NULL,
    generation integer DEFAULT 0 NOT NULL,
    assigned_generation integer DEFAULT 0 NOT NULL,
    protocol_type text COLLATE "C",
    protocol text COLLATE "C",
    leader text COLLATE "C",
    deadline timestamptz,
    timeline bigint DEFAULT 0 NOT NULL,
    queue_ids uuid[] DEFAULT '{}' NOT NULL,
    changed_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT kafka_groups_pkey PRIMARY KEY (id),
    CONSTRAINT kafka_groups_tenant_id_name_key UNIQUE (tenant_id, name),
    CONSTRAINT kafka_groups_state_check CHECK (state IN ('Empty', 'PreparingRebalance', 'CompletingRebalance', 'Stable'))
) WITH (fillfactor = 50);
COMMENT ON TABLE queen.kafka_groups IS
'The rebalance state of a Kafka consumer group. Its committed offsets are the cursors in log_consumers.';
COMMENT ON COLUMN queen.kafka_groups.assigned_generation IS 'The last generation whose leader has sent assignments.';
COMMENT ON COLUMN queen.kafka_groups.protocol_type IS 'Null if no member has joined since the group was last deleted.';
COMMENT ON COLUMN queen.kafka_groups.deadline IS 'When members that have not yet joined or synced are removed.';
COMMENT ON COLUMN queen.kafka_groups.queue_ids IS 'The queues that have this group in kafka_group_hashes.';

CREATE TABLE queen.kafka_members (
    group_id uuid NOT NULL,
    member_id text COLLATE "C" NOT NULL,
    instance_id text COLLATE "C",
    state text NOT NULL,
    client_id text NOT NULL,
    client_host text NOT NULL,
    session_timeout interval NOT NULL,
    rebalance_timeout interval NOT NULL,
    protocols text[] COLLATE "C" DEFAULT '{}' NOT NULL,
    metadata bytea[] DEFAULT '{}' NOT NULL,
    metadata_bytes integer DEFAULT 0 NOT NULL,
    topics text[] COLLATE "C" DEFAULT '{}' NOT NULL,
    assignment bytea DEFAULT '' NOT NULL,
    created_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    last_seen_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT kafka_members_pkey PRIMARY KEY (group_id, member_id),
    CONSTRAINT kafka_members_group_id_instance_id_key UNIQUE (group_id, instance_id),
    CONSTRAINT kafka_members_group_id_fkey FOREIGN KEY (group_id) REFERENCES queen.kafka_groups (id) ON DELETE CASCADE,
    CONSTRAINT kafka_members_state_check CHECK (state IN ('pending', 'joining', 'joined', 'synced'))
) WITH (fillfactor = 50, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500, vacuum_truncate = off);
COMMENT ON TABLE queen.kafka_members IS
'A member of a Kafka consumer group. metadata has an opaque element for each of protocols, in order of preference.';
