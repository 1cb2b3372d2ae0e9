-- Row types for retention and the key-value store. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.retention_cut_row AS
SELECT
    ''::text AS rule,
    0::bigint AS first_offset,
    0::bigint AS boundary,
    0::integer AS segments,
    0::bigint AS frames,
    0::bigint AS bytes,
    0::bigint AS unread,
    false AS clipped
WHERE false;
COMMENT ON VIEW queen.retention_cut_row IS
'The whole segments at the start of a partition that a rule would delete, from first_offset up to but excluding '
'boundary. bytes is their uncompressed size. unread counts messages that some group has not consumed, or all if there '
'is no group. clipped is true if the row limit ended the search.';

-- What compaction would remove from a partition, and what was read to find out. clipped is true if a limit was reached.
CREATE OR REPLACE VIEW queen._compaction_preview AS
SELECT
    NULL::bigint AS messages,    -- those that it would remove now
    NULL::bigint AS tombstones,  -- those of them that are expired tombstones, which no newer message has replaced
    NULL::bigint AS unread,      -- those of them that some group has not read
    NULL::bigint AS bytes,       -- the size of messages
    NULL::bigint AS later,       -- the replaced messages and tombstones that are still too recent
    NULL::bigint AS frames_read,
    NULL::bigint AS bytes_read,
    NULL::boolean AS clipped
WHERE false;

CREATE OR REPLACE VIEW queen.retention_step_row AS
SELECT
    0::integer AS segments,
    0::bigint AS frames,
    0::bigint AS bytes,
    0::bigint AS unread,
    0::integer AS reclaimed,
    NULL::bigint AS log_start,
    false AS done
WHERE false;
COMMENT ON VIEW queen.retention_step_row IS
'The result of a retention step: the segments, messages (frames), uncompressed bytes and unread messages removed from '
'the log; the rows hidden by earlier steps and now deleted (reclaimed); the new log start, or null if the partition '
'no longer exists; and whether no work remains.';

CREATE OR REPLACE VIEW queen.retention_cutoff_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS tenant_id,
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    ''::text AS queue,
    NULL::timestamptz AS age_before,
    NULL::timestamptz AS completed_before,
    NULL::timestamptz AS evict_before,
    'epoch'::timestamptz AS hashes_before,
    NULL::bigint AS max_bytes,
    NULL::bigint AS max_messages,
    NULL::timestamptz AS idle_before,
    NULL::text[] AS idle_groups,
    NULL::timestamptz AS hold_before,
    ''::text AS hold,
    'epoch'::timestamptz AS at,
    NULL::timestamptz AS archive_before
WHERE false;
COMMENT ON VIEW queen.retention_cutoff_row IS
'The retention rules of a queue, evaluated at the time in column at; null disables a rule. Messages are deleted if '
'older than age_before, if consumed and older than completed_before, if older than evict_before, or if over '
'max_bytes or max_messages. Deduplication entries older than hashes_before are deleted. Groups in '
'idle_groups with no activity since idle_before do not delay deletion. hold_before is the limit that a sink puts on '
'the first two cutoffs, and hold its source: empty, pointer or cap. archive_before is the limit that the archive '
'puts on evict_before and on the size limits.';

CREATE OR REPLACE VIEW queen.kv_row AS
SELECT
    ''::text AS namespace,
    ''::text AS key,
    'null'::jsonb AS value,
    0::bigint AS version,
    NULL::timestamptz AS expires_at,
    'epoch'::timestamptz AS updated_at
WHERE false;
COMMENT ON VIEW queen.kv_row IS
'A stored value with its version and expiry time. The version only indicates whether the value has changed.';

CREATE OR REPLACE VIEW queen.partition_pin_row AS
SELECT
    ''::text AS queue,
    ''::text AS partition,
    ''::text AS consumer_group,
    0::bigint AS pinned_offset,
    0::bigint AS behind,
    NULL::timestamptz AS pinned_since,
    NULL::timestamptz AS last_active_at,
    NULL::timestamptz AS leased_until,
    false AS holds_back,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id
WHERE false;
COMMENT ON VIEW queen.partition_pin_row IS 'A row of partition_pins.';
