-- Row types for message lookups. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.message_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS id,
    ''::text AS transaction_id,
    0::bigint AS txn_hash,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    ''::text AS queue,
    ''::text AS partition,
    ''::text AS namespace,
    ''::text AS task,
    ''::text AS status,
    ''::text AS queue_status,
    0::integer AS consumed_by,
    0::integer AS total_groups,
    NULL::text AS trace_id,
    NULL::text AS producer_sub,
    0::bigint AS segment_base,
    0::bigint AS "offset",
    'epoch'::timestamptz AS created_at,
    NULL::timestamptz AS lease_expires_at,
    NULL::text AS payload,
    NULL::text AS error,
    0::integer AS retry_count,
    false AS has_queue_mode,
    'null'::json AS groups,
    'null'::json AS options,
    ''::text AS state
WHERE false;
COMMENT ON VIEW queen.message_row IS
'A message and its delivery state. state is pending, processing, completed, canceled or dead_letter, for the requested '
'group or as the counts of the queue define them. queue_status is pending, processing or otherwise completed, for '
'consumers without a group. status is the same, or dead_letter. consumed_by of total_groups named groups have '
'consumed the message. payload is null if it is unreadable. Only get_message_v1 fills in groups and options.';

CREATE OR REPLACE VIEW queen.message_mode_row AS
SELECT
    false AS has_queue_mode,
    0::bigint AS bus_groups
WHERE false;
COMMENT ON VIEW queen.message_mode_row IS
'Whether a set of partitions has consumers without a group, and how many named groups consume it.';

-- What a search looks for. A message must match every field that is not NULL.
CREATE OR REPLACE VIEW queen._message_filter AS
SELECT
    NULL::text AS transaction_id,
    NULL::uuid AS message_id,
    NULL::text AS key,
    NULL::text AS payload_text, -- occurs in the text of the payload
    NULL::jsonb AS payload_json -- is contained in the payload, as with @>
WHERE false;
