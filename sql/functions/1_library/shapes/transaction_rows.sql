-- The row type of log_transaction_v2. The view only defines columns and is never queried.
CREATE OR REPLACE VIEW queen.transaction_result_row AS
SELECT
    ''::text AS kind,
    0::integer AS item,
    false AS success,
    NULL::uuid AS message_id,
    false AS duplicate,
    NULL::uuid AS partition_id,
    NULL::bigint AS "offset",
    false AS lease_released,
    false AS dlq,
    false AS noop,
    NULL::text AS timer_status,
    NULL::text AS transaction_id,
    NULL::timestamptz AS deliver_at,
    NULL::jsonb AS kv_results,
    NULL::text AS referenced_partition,
    NULL::text AS reference
WHERE false;
COMMENT ON VIEW queen.transaction_result_row IS
'A transaction_row, or the result of one timer operation (kind timer), or of all key-value operations (kind kv).';
