-- Row types for the Kafka listener. In each, error is NULL or the name of an error of Kafka's protocol, and message
-- names the remedy.
CREATE OR REPLACE VIEW queen.topic_row AS
SELECT
    ''::text AS topic,
    '00000000-0000-0000-0000-000000000000'::uuid AS topic_id,
    0::integer AS partitions,
    NULL::json AS settings,
    NULL::text AS error,
    NULL::text AS message
WHERE false;
COMMENT ON VIEW queen.topic_row IS
'A queue with numberedPartitions as a Kafka topic. settings is an array of objects with name, value, type and '
'isDefault.';

CREATE OR REPLACE VIEW queen.topic_offset_row AS
SELECT
    0::bigint AS "offset",
    0::bigint AS "timestamp",
    NULL::text AS error,
    NULL::text AS message
WHERE false;
COMMENT ON VIEW queen.topic_offset_row IS
'An offset in a partition of a topic, and its time in milliseconds. -1 is none.';

CREATE OR REPLACE VIEW queen.topic_size_row AS
SELECT
    ''::text AS topic,
    ARRAY[]::bigint[] AS bytes
WHERE false;
COMMENT ON VIEW queen.topic_size_row IS 'The size of the messages in each partition of a topic.';

CREATE OR REPLACE VIEW queen.produce_row AS
SELECT
    ''::text AS status,
    NULL::uuid AS partition_id,
    0::bigint AS base_offset,
    0::bigint AS log_start,
    NULL::text AS error,
    NULL::text AS message,
    NULL::bigint AS append_time
WHERE false;
COMMENT ON VIEW queen.produce_row IS
'The result of a Kafka record batch: stored, staged (in a transaction), duplicate (with its original offset) or '
'refused. All batches of a partition are busy if it is locked, or have the status encryption if p_sealed disagrees '
'with its queue. append_time is the timestamp of its records in milliseconds, if the topic has assigned it.';

CREATE OR REPLACE VIEW queen.fetch_row_v3 AS
SELECT
    0::integer AS entry,
    0::bigint AS high_watermark,
    0::bigint AS log_start,
    NULL::text AS error,
    NULL::text AS message,
    'epoch'::timestamptz AS created_at,
    0::bigint AS first_offset,
    0::bigint AS last_offset,
    0::bigint AS bytes,
    ARRAY[]::text[] AS payloads,
    NULL::bigint[] AS offsets,
    NULL::text[] AS keys,
    NULL::text[] AS headers,
    false AS is_append_time,
    false AS is_held,
    false AS is_encrypted
WHERE false;
COMMENT ON VIEW queen.fetch_row_v3 IS
'The messages from first_offset to last_offset for the request entry with the zero-based index entry. Message i has '
'offset first_offset + i, or offsets[i] after compaction. An entry without messages has one row, whose range is empty '
'or covers offsets that have nothing to deliver. With is_append_time, created_at is the timestamp of all the records. '
'is_held means that a pause or a delay holds the next message back. is_encrypted is the option of the topic.';
