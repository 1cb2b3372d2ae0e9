-- Row types for queues, their options and their backlog. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.option_row AS
SELECT
    0::integer AS pos,
    ''::text AS key,
    ''::text AS column_name,
    ''::text AS json_type,
    'null'::jsonb AS default_value,
    NULL::bigint AS refuse_below,
    NULL::bigint AS refuse_above,
    NULL::bigint AS clamp_below,
    NULL::bigint AS clamp_above,
    NULL::text AS pattern,
    ''::text AS demand,
    false AS quiet
WHERE false;
COMMENT ON VIEW queen.option_row IS
'The definition of a queue option: its JSON key, column, JSON type and default; the bounds outside which a value is '
'rejected or clamped; the requirement quoted in errors (demand); and whether it is hidden while at its default '
'(quiet).';

CREATE OR REPLACE VIEW queen.backlog_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    ''::text AS name,
    'epoch'::timestamptz AS created_at,
    0::bigint AS log_start,
    0::bigint AS head_offset,
    NULL::timestamptz AS head_stamp,
    0::bigint AS total,
    0::bigint AS next_offset,
    0::bigint AS pending,
    0::bigint AS processing
WHERE false;
COMMENT ON VIEW queen.backlog_row IS
'The backlog of a partition: retained messages (total), the first unconsumed offset, unconsumed messages including '
'leased ones (pending), and messages under an active lease (processing).';

CREATE OR REPLACE VIEW queen.queue_stats_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS id,
    ''::text AS name,
    ''::text AS namespace,
    ''::text AS task,
    'epoch'::timestamptz AS created_at,
    0::bigint AS partitions,
    0::bigint AS retained_bytes,
    0::bigint AS segments,
    0::bigint AS messages,
    0::bigint AS total,
    0::bigint AS pending,
    0::bigint AS processing
WHERE false;
COMMENT ON VIEW queen.queue_stats_row IS
'A queue and its counts. messages and total both count retained messages. pending includes messages being processed. '
'retained_bytes is the stored size of the payloads.';

CREATE OR REPLACE VIEW queen.stored_row AS
SELECT
    0::bigint AS segments,
    0::bigint AS bytes,
    0::bigint AS size_bytes
WHERE false;
COMMENT ON VIEW queen.stored_row IS
'The number of visible segments in a partition, the stored size of their payloads, and their size as pushed.';
