-- +goose Up

CREATE TABLE queen.idle_minutes (
    hour_at timestamptz NOT NULL,
    queue_id uuid NOT NULL,
    partition_count bigint NOT NULL,
    worker_id integer NOT NULL,
    hostname text COLLATE "C" NOT NULL,
    -- The subscript is the minute. An element is NULL if the server was not idle then.
    empty_pops bigint[] NOT NULL,
    parked double precision[] NOT NULL,
    CONSTRAINT idle_minutes_pkey PRIMARY KEY (hour_at, queue_id, hostname, worker_id, partition_count),
    CONSTRAINT idle_minutes_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues (id) ON DELETE CASCADE
) WITH (fillfactor = 70);
CREATE INDEX idle_minutes_queue_id_idx ON queen.idle_minutes (queue_id);
COMMENT ON TABLE queen.idle_minutes IS
'The minutes of an hour in which a server had only empty and waiting pops on a queue.';
