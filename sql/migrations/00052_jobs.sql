-- +goose Up
-- These are not columns of group_controls, because earlier functions build rows of that table.
CREATE TABLE queen.partition_controls (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    concurrency integer,
    rate_messages integer,
    rate_seconds integer,
    CONSTRAINT partition_controls_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT partition_controls_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues (id) ON DELETE CASCADE
);
COMMENT ON TABLE queen.partition_controls IS
'The limits that a group has in each partition of a queue. A group with a row also has one in group_controls.';

ALTER TABLE queen.log_consumers
    ADD COLUMN has_cancellations boolean,
    ADD COLUMN rate_tokens double precision,
    ADD COLUMN rate_counted_at timestamptz,
    ADD COLUMN counted_leases text[];
COMMENT ON COLUMN queen.log_consumers.has_cancellations IS
'A message after the cursor may be canceled. Until the first delivery, null does not rule that out.';
COMMENT ON COLUMN queen.log_consumers.rate_tokens IS 'The tokens of partitionRate at rate_counted_at; null if none were taken.';
COMMENT ON COLUMN queen.log_consumers.counted_leases IS 'The leases that count toward partitionConcurrency, unless they have ended.';

CREATE TABLE queen.log_cancellations (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    queue_id uuid NOT NULL,
    canceled_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    CONSTRAINT log_cancellations_pkey PRIMARY KEY (partition_id, "offset", consumer_group)
);
CREATE INDEX log_cancellations_queue_id_idx ON queen.log_cancellations (queue_id);
COMMENT ON TABLE queen.log_cancellations IS
'Stored messages that must not be delivered again to a group, or to any group if consumer_group is empty.';

-- +goose StatementBegin
CREATE FUNCTION queen._cancellations_apply() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._apply_cancellation(NEW);
    RETURN NULL;
END $$;
-- +goose StatementEnd
REVOKE ALL ON FUNCTION queen._cancellations_apply() FROM PUBLIC;
-- The trigger is deferred, so that an open transaction holds no cursor.
CREATE CONSTRAINT TRIGGER log_cancellations_apply AFTER INSERT ON queen.log_cancellations
DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION queen._cancellations_apply();

CREATE TABLE queen.log_outcomes (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    finished_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    attempts integer NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    state text NOT NULL,
    last_error text,
    worker_name text,
    CONSTRAINT log_outcomes_pkey PRIMARY KEY (partition_id, "offset", consumer_group)
);
COMMENT ON TABLE queen.log_outcomes IS
'Stored messages that a group has finished without completing them. state is canceled or dead_letter.';

CREATE TABLE queen.log_redrives (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    origin_partition_id uuid NOT NULL,
    origin_offset bigint NOT NULL,
    origin_hash bigint NOT NULL,
    redriven_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    CONSTRAINT log_redrives_pkey PRIMARY KEY (partition_id, "offset")
);
CREATE INDEX log_redrives_origin_idx ON queen.log_redrives (origin_partition_id, origin_hash);
COMMENT ON TABLE queen.log_redrives IS
'For each stored message that a redrive has written, the message that had failed, by its offset and the hash of its '
'transaction id, and the group in which it failed. The status of a job follows these rows.';
