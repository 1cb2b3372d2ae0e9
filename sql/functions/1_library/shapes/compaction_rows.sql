-- Row types for compaction. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.compact_row AS
SELECT
    0::integer AS worked,
    false AS done,
    0::bigint AS frames_read,
    0::bigint AS frames_kept
WHERE false;
COMMENT ON VIEW queen.compact_row IS
'The result of a compaction step. worked counts the segments indexed or examined, and done is true if no work '
'remains. frames_read and frames_kept count the messages of the examined segments, which never include the newest '
'segment.';

CREATE OR REPLACE VIEW queen.compact_due_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id
WHERE false;
COMMENT ON VIEW queen.compact_due_row IS 'A partition that is due for compaction.';

CREATE OR REPLACE VIEW queen.latest_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS id,
    ''::text AS transaction_id,
    ''::text AS partition,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    0::bigint AS "offset",
    'null'::json AS payload,
    ''::text AS key,
    'epoch'::timestamptz AS created_at
WHERE false;
COMMENT ON VIEW queen.latest_row IS 'The newest message of a key.';

CREATE OR REPLACE VIEW queen.compacted_segment AS
SELECT
    0::bigint AS base_offset,
    0::bigint AS end_offset,
    0::integer AS old_frames,
    0::bigint AS old_bytes,
    0::integer AS frames,
    0::bigint AS bytes,
    ARRAY[]::text[] AS payloads,
    NULL::text[] AS transaction_ids,
    NULL::text[] AS keys,
    NULL::uuid[] AS trace_ids,
    NULL::text[] AS producer_subs,
    NULL::bigint[] AS offsets,
    NULL::text[] AS buried,
    NULL::bigint[] AS buried_at,
    false AS tombstones,
    NULL::bit varying AS gone,
    NULL::text[] AS headers
WHERE false;
COMMENT ON VIEW queen.compacted_segment IS
'Internal to compaction: the new contents of a segment, its old size, the keys and offsets of the tombstones to '
'remove (buried, buried_at), whether tombstones remain, and the bitmap of obsolete frames it was built from (gone).';
