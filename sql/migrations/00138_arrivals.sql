-- +goose Up
CREATE TABLE queen.arrivals (
    queue_id uuid NOT NULL,
    id uuid NOT NULL,
    position bigint NOT NULL,
    xid xid8 NOT NULL,
    began_at timestamptz NOT NULL,
    enqueued_at timestamptz NOT NULL,
    priority_base integer NOT NULL,
    key text COLLATE "C",
    headers text,
    payload text NOT NULL,
    canceled_for text[] COLLATE "C",
    canceled_at timestamptz,
    signal_hash bigint,
    CONSTRAINT arrivals_pkey PRIMARY KEY (queue_id, position, id)
) WITH (toast_tuple_target = 8160, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 5000,
    autovacuum_vacuum_cost_delay = 0, vacuum_truncate = off);
CREATE INDEX arrivals_xid_idx ON queen.arrivals (xid) WITH (deduplicate_items = off);
COMMENT ON TABLE queen.arrivals IS 'The jobs that enqueue_v2 has stored, until a pop or maintenance moves them into the log.';
COMMENT ON COLUMN queen.arrivals.id IS 'The id of the job. It begins with enqueued_at and ends with position.';
COMMENT ON COLUMN queen.arrivals.position IS '65,536 times xid, plus the number of earlier arrivals of that transaction.';
COMMENT ON COLUMN queen.arrivals.began_at IS 'The start of its transaction. No arrival with this xid or a later one gets an earlier timestamp.';
COMMENT ON COLUMN queen.arrivals.priority_base IS '0 for normal, 3000 for high and 6000 for low priority.';
COMMENT ON COLUMN queen.arrivals.key IS 'The name of its partition, or NULL if any will do.';
COMMENT ON COLUMN queen.arrivals.canceled_for IS 'The groups for which it is canceled. An empty name stands for all.';
COMMENT ON COLUMN queen.arrivals.signal_hash IS 'The hash under which job_journal has signals for it, which must follow it into the log, or NULL.';

CREATE TABLE queen.arrival_bounds (
    xid xid8 NOT NULL,
    row_xid xid NOT NULL,
    positions int8multirange NOT NULL,
    CONSTRAINT arrival_bounds_pkey PRIMARY KEY (xid)
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 100, vacuum_truncate = off);
COMMENT ON TABLE queen.arrival_bounds IS
'The positions at which arrivals can exist, so that a search need not pass the deleted rows. Only the last row counts.';
COMMENT ON COLUMN queen.arrival_bounds.xid IS 'The transaction that has written the row.';
COMMENT ON COLUMN queen.arrival_bounds.row_xid IS 'The xmin with which the row was written. A copy in another cluster has another, and is ignored.';
