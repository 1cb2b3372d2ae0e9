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
'A partition that is due for retention. For phase 1, pass the row''s rules to log_retention_step_v1. For phases 2 and '
'3, pass before to log_purge_hashes_step_v1 and log_evict_max_wait_step_v1 respectively. All cutoffs are relative to '
'the time in column at.';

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
