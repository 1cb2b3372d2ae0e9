-- Row types for task leases and the retention cycle. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.task_claim_row AS
SELECT
    0::bigint AS fence,
    0::bigint AS lease_ms
WHERE false;
COMMENT ON VIEW queen.task_claim_row IS
'A successful task claim: the fencing token needed to renew and release it, and the lease duration in milliseconds.';

CREATE OR REPLACE VIEW queen.retention_due_row AS
SELECT
    0::integer AS phase,
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    ''::text AS queue,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    NULL::timestamptz AS age_before,
    NULL::timestamptz AS completed_before,
    NULL::bigint AS max_bytes,
    NULL::bigint AS max_messages,
    NULL::text[] AS idle_groups,
    NULL::timestamptz AS idle_before,
    NULL::timestamptz AS before,
    'epoch'::timestamptz AS at
WHERE false;
COMMENT ON VIEW queen.retention_due_row IS
'A partition that is due for retention: in phase 1 by age or size, in phase 2 for its deduplication index, and in phase 3 by '
'maxWaitTimeSeconds. Pass it to log_sweep_many_step_v1. All cutoffs are relative to the time in column at.';

CREATE OR REPLACE VIEW queen.sweep_row AS
SELECT
    0::integer AS phase,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    0::integer AS segments,
    0::bigint AS frames,
    ''::text AS state,
    false AS unrecorded
WHERE false;
COMMENT ON VIEW queen.sweep_row IS
'What a step has removed from a partition: segments and messages (frames), or in phase 2 index rows and ids. state is done; '
'more; caught_up if only hidden rows or new messages are left; or, if another transaction has locked the partition, busy or held. '
'A busy one has had a push in the last minute. unrecorded means that the disk had no room for the history. The row may gain columns.';

CREATE OR REPLACE VIEW queen.walk_row AS
SELECT
    0::integer AS worked,
    0::integer AS mended,
    NULL::uuid AS last_id,
    false AS done
WHERE false;
COMMENT ON VIEW queen.walk_row IS
'The result of one step of a scan over all partitions: the number checked (worked), the number repaired (mended) and '
'the id to continue from.';
