-- Row types for reads by offset and lists of changed partitions. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.fetch_row_v2 AS
SELECT
    0::integer AS entry,
    0::bigint AS high_watermark,
    0::bigint AS log_start,
    NULL::text AS error,
    'epoch'::timestamptz AS created_at,
    '00000000-0000-0000-0000-000000000000'::uuid AS id_base,
    0::bigint AS segment_base,
    0::bigint AS first_offset,
    ARRAY[]::text[] AS payloads,
    NULL::text[] AS transaction_ids,
    NULL::bigint[] AS offsets,
    NULL::text[] AS keys,
    NULL::text[] AS headers
WHERE false;
COMMENT ON VIEW queen.fetch_row_v2 IS
'A slice of one segment for the request entry with the zero-based index entry. The first row of each entry has no '
'payloads, only the log bounds or an error. Message i has offset first_offset + i (offsets[i] after compaction) and '
'id id_base + (offset - segment_base). Its headers are JSON text.';

CREATE OR REPLACE VIEW queen.changed_row AS
SELECT
    0::integer AS entry,
    'epoch'::timestamptz AS safe_time,
    false AS safe_time_degraded,
    NULL::text AS safe_time_held_by,
    NULL::text AS name,
    NULL::bigint AS last_offset,
    NULL::bigint AS log_start,
    NULL::timestamptz AS last_write_at,
    NULL::text AS next,
    NULL::text AS error
WHERE false;
COMMENT ON VIEW queen.changed_row IS
'A partition or an error for the request entry with the zero-based index entry. The first row has entry -1 and '
'describes the call. All rows have the same safe time. next is set on the last row of a full page.';

CREATE OR REPLACE VIEW queen.changed_partition AS
SELECT
    NULL::text AS name,
    NULL::bigint AS last_offset,
    NULL::bigint AS log_start,
    NULL::timestamptz AS last_write_at,
    NULL::text AS next,
    'epoch'::timestamptz AS safe_time,
    false AS safe_time_degraded,
    NULL::text AS safe_time_held_by
WHERE false;
COMMENT ON VIEW queen.changed_partition IS
'A partition returned by partitions_changed_v1. If no partition matches, one row with a null name carries the safe '
'time.';
