-- Row types of the stream functions.
CREATE OR REPLACE VIEW queen.stream_registration_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS query_id,
    false AS fresh,
    false AS reset
WHERE false;
COMMENT ON VIEW queen.stream_registration_row IS
'A registered stream query. fresh means that the name was new, and reset that the state was deleted.';

CREATE OR REPLACE VIEW queen.stream_query_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS query_id,
    ''::text AS name,
    ''::text AS source_queue,
    NULL::text AS sink_queue,
    ''::text AS config_hash,
    0::integer AS state_idle_seconds,
    0::bigint AS state_keys,
    0::bigint AS state_bytes,
    NULL::timestamptz AS oldest_state_at
WHERE false;
COMMENT ON VIEW queen.stream_query_row IS 'A stream query, with the stored size of its keys and values.';

CREATE OR REPLACE VIEW queen.stream_state_row AS
SELECT
    ''::text AS key,
    'null'::json AS value,
    'epoch'::timestamptz AS updated_at
WHERE false;
COMMENT ON VIEW queen.stream_state_row IS 'One key of a stream query''s state in a partition.';

CREATE OR REPLACE VIEW queen.stream_partition_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    ''::text AS queue,
    ''::text AS partition,
    0::bigint AS state_keys
WHERE false;
COMMENT ON VIEW queen.stream_partition_row IS
'A source partition in which a stream query has state. state_keys counts the keys that match the filter.';
