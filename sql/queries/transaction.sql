-- name: TransactionV2 :many
-- TransactionV2 atomically applies the operations of ApplyKVWithLimits and ApplyTimers, which may be nil, and pushes
-- and acks, grouped as in Push and Ack. LockTimeoutMs 0 keeps the session's timeout.
SELECT * FROM queen.log_transaction_v2(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_counts => @counts::integer[],
    p_payloads => @payloads::text[],
    p_transaction_ids => (@transaction_ids::varchar[])::text[],
    p_ack_partition_ids => @ack_partition_ids::uuid[],
    p_ack_groups => @ack_groups::text[],
    p_ack_lease_ids => @ack_lease_ids::text[],
    p_ack_counts => @ack_counts::integer[],
    p_ack_transaction_ids => @ack_transaction_ids::text[],
    p_ack_statuses => @ack_statuses::text[],
    p_ack_errors => (@ack_errors::varchar[])::text[],
    p_required_leases => @required_leases::text[],
    p_require_lease => @require_lease::boolean,
    p_keys => (@keys::varchar[])::text[],
    p_trace_ids => (@trace_ids::varchar[])::text[],
    p_nonces => @nonces::bigint[],
    p_lock_timeout_ms => nullif(@lock_timeout_ms::integer, 0),
    p_tenant_id => @tenant_id::uuid,
    p_sealed => @sealed::boolean[],
    p_producer_sub => sqlc.narg('producer_sub')::text,
    p_kv => @kv::jsonb,
    p_kv_limits => @kv_limits::jsonb,
    p_timers => @timers::json,
    p_headers => (@headers::varchar[])::text[]);
