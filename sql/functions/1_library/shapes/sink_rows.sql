-- Row types of the sink. The views only define columns and are never queried.

CREATE OR REPLACE VIEW queen.sink_window_row AS
SELECT
    ''::text AS action,
    0::bigint AS wait_ms,
    0::bigint AS version,
    0::bigint AS k,
    'epoch'::timestamptz AS t_start,
    'epoch'::timestamptz AS t_end,
    ''::text AS format,
    ''::text AS compression,
    ''::text AS key,
    ''::text AS manifest,
    false AS rewound
WHERE false;
COMMENT ON VIEW queen.sink_window_row IS
'The next step of a sink on a queue. action is wait (for wait_ms), open (record an intent for window k) or resume '
'(finish the recorded intent). version is that of the pointer. The columns from format to manifest are set only '
'for resume. rewound means that repair_clock_v1 has moved the pointer back since the previous window.';

CREATE OR REPLACE VIEW queen.sink_segment_row_v2 AS
SELECT
    ''::text AS partition,
    0::bigint AS base_offset,
    'epoch'::timestamptz AS created_at,
    '00000000-0000-0000-0000-000000000000'::uuid AS id_base,
    NULL::text[] AS payloads,
    NULL::text[] AS transaction_ids,
    NULL::text[] AS keys,
    NULL::text[] AS trace_ids,
    NULL::text[] AS producer_subs,
    NULL::bigint[] AS offsets,
    NULL::uuid[] AS message_ids,
    NULL::text[] AS headers
WHERE false;
COMMENT ON VIEW queen.sink_segment_row_v2 IS
'A segment in a window. Message i has offset base_offset + i (offsets[i] after compaction), and its headers are JSON text. '
'A row with null payloads ends a full page: continue from its partition and base_offset.';

CREATE OR REPLACE VIEW queen.sink_loss_row AS
SELECT
    ''::text AS partition,
    0::bigint AS first_offset,
    0::bigint AS last_offset,
    'epoch'::timestamptz AS first_at,
    'epoch'::timestamptz AS last_at
WHERE false;
COMMENT ON VIEW queen.sink_loss_row IS
'An inclusive range of offsets that was deleted before a sink had archived it, with the timestamps at its ends.';

CREATE OR REPLACE VIEW queen.sink_status_row AS
SELECT
    ''::text AS sink,
    ''::text AS queue,
    ''::text AS state,
    NULL::text AS destination,
    NULL::text AS owner,
    NULL::timestamptz AS archived_until,
    0::bigint AS lag_seconds,
    0::bigint AS windows,
    0::bigint AS records,
    0::bigint AS bytes,
    0::bigint AS records_lost,
    false AS hold,
    NULL::timestamptz AS last_commit_at,
    NULL::text AS last_error,
    NULL::timestamptz AS last_error_at,
    NULL::text AS safe_time_held_by
WHERE false;
COMMENT ON VIEW queen.sink_status_row IS
'A row of queen.sink_status.';
