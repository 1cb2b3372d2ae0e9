-- Row types for push recovery, pause flags and spool replay. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.found_push_row_v2 AS
SELECT
    0::integer AS grp,
    '00000000-0000-0000-0000-000000000000'::uuid AS id_base,
    0::integer AS frames,
    NULL::text[] AS transaction_ids,
    NULL::text[] AS keys,
    false AS spread
WHERE false;
COMMENT ON VIEW queen.found_push_row_v2 IS
'A segment stored by a push whose commit outcome was unknown. Message k has id id_base + k and transaction id '
'transaction_ids[k + 1], or its message id if that is null. A compacted segment has no keys. If spread is true, the rows '
'of the group are in the order of their partitions rather than that of the items.';

CREATE OR REPLACE VIEW queen.maintenance_row AS
SELECT
    false AS push_paused,
    false AS pop_paused
WHERE false;
COMMENT ON VIEW queen.maintenance_row IS 'Whether pushes and pops are paused.';

CREATE OR REPLACE VIEW queen.encrypted_queue_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS tenant_id,
    ''::text AS queue
WHERE false;
COMMENT ON VIEW queen.encrypted_queue_row IS 'The tenant and name of an encrypted queue.';

CREATE OR REPLACE VIEW queen.spool_step_row AS
SELECT
    false AS replayed,
    0::bigint AS position,
    ARRAY[]::integer[] AS groups,
    ARRAY[]::integer[] AS frames
WHERE false;
COMMENT ON VIEW queen.spool_step_row IS
'The result of replaying part of a spool file. replayed is false if the file was at a different position and nothing '
'was stored. position is the current position. groups lists the zero-based push groups that stored messages, and '
'frames the number stored by each.';

CREATE OR REPLACE VIEW queen.encrypted_target_row AS SELECT ''::text AS queue, NULL::uuid AS partition_id WHERE false;
COMMENT ON VIEW queen.encrypted_target_row IS 'An encrypted queue, with the partition by which the caller has named it, if any.';
