-- name: AckMessages :many
-- AckMessages acknowledges messages of one partition by transaction id.
SELECT * FROM queen.ack_v1(
    p_partition_id => @partition_id::uuid,
    p_transaction_ids => @transaction_ids::text[],
    p_lease_id => sqlc.narg('lease_id')::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_status => @status::text,
    p_error => sqlc.narg('error')::text
);

-- name: NackMessages :many
-- NackMessages returns messages of one partition for another attempt after a delay.
SELECT * FROM queen.nack_v1(
    p_partition_id => @partition_id::uuid,
    p_transaction_ids => @transaction_ids::text[],
    p_lease_id => sqlc.narg('lease_id')::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_status => @status::text,
    p_error => sqlc.narg('error')::text,
    p_retry_after_ms => @retry_after_ms::integer
);

-- name: Ack :many
-- Ack acknowledges messages by transaction id. Group g is Counts[g] consecutive items with the same partition,
-- consumer group and lease.
SELECT * FROM queen.log_ack_v2(
    p_partition_ids => @partition_ids::uuid[],
    p_consumer_groups => @consumer_groups::text[],
    p_lease_ids => (@lease_ids::varchar[])::text[],
    p_counts => @counts::integer[],
    p_transaction_ids => @transaction_ids::text[],
    p_statuses => @statuses::text[],
    p_errors => (@errors::varchar[])::text[],
    p_require_lease => @require_lease::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_skip_locked => @skip_locked::boolean,
    p_retry_after_ms => @retry_after_ms::integer[],
    p_default_retry_after_ms => @default_retry_after_ms::integer[],
    p_offsets => @offsets::bigint[],
    p_stacks => @stacks::text[],
    p_retry_after_seconds => @retry_after_seconds::integer[]);

-- name: AckUpto :many
-- AckUpto completes all leased messages up to the given offsets.
SELECT * FROM queen.log_ack_upto_v1(
    p_partition_ids => @partition_ids::uuid[],
    p_consumer_groups => @consumer_groups::text[],
    p_lease_ids => @lease_ids::text[],
    p_offsets => @offsets::bigint[],
    p_ok => @ok::boolean);

-- name: Complete :many
-- Complete completes the messages of each lease up to an offset. With SkipLocked, a locked cursor has no row.
SELECT * FROM queen.log_complete_v1(
    p_partition_ids => @partition_ids::uuid[],
    p_consumer_groups => @consumer_groups::text[],
    p_lease_ids => @lease_ids::text[],
    p_offsets => @offsets::bigint[],
    p_skip_locked => @skip_locked::boolean,
    p_tenant_id => @tenant_id::uuid);

-- name: ExtendLeases :many
-- ExtendLeases extends the given leases without waiting for locks.
SELECT * FROM queen.log_extend_leases_v1(
    p_lease_ids => @lease_ids::text[],
    p_seconds => @seconds::integer,
    p_tenant_id => @tenant_id::uuid,
    p_alone => @alone::boolean,
    p_timed_out => sqlc.narg('timed_out')::boolean,
    p_unstarted => @unstarted::integer[],
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_alive => @alive::boolean,
    p_stopping => @stopping::boolean,
    p_shared => @shared::boolean);

-- name: ExtendLease :one
-- ExtendLease extends all active leases with the given lease id.
SELECT * FROM queen.log_extend_lease_v1(
    p_lease_id => @lease_id::text,
    p_seconds => @seconds::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: CompleteWithOutputs :many
-- CompleteWithOutputs is Complete that also stores the outputs of the completed messages.
SELECT * FROM queen.log_complete_with_outputs_v1(
    p_outputs => @outputs::jsonb,
    p_partition_ids => @partition_ids::uuid[],
    p_consumer_groups => @consumer_groups::text[],
    p_lease_ids => @lease_ids::text[],
    p_offsets => @offsets::bigint[],
    p_skip_locked => @skip_locked::boolean,
    p_tenant_id => @tenant_id::uuid);
