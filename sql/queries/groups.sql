-- name: UpdateSubscription :one
-- UpdateSubscription sets the time from which a consumer group starts in partitions that it has not read yet.
SELECT queen.update_subscription_v1(
    p_group => @consumer_group::text,
    p_timestamp => @since::text,
    p_tenant_id => @tenant_id::uuid
)::json AS result;

-- name: ContinueGroupReset :one
-- ContinueGroupReset runs the next step of a seek or deletion whose result has inProgress, and returns the new result.
SELECT queen.continue_group_reset_v1(p_result => @previous::json, p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ExtendStatementTimeout :exec
-- ExtendStatementTimeout multiplies statement_timeout for the rest of the transaction.
SELECT set_config(s.name, least(s.setting::bigint * sqlc.arg(factor)::integer, s.max_val::bigint)::text, true)
FROM pg_catalog.pg_settings s WHERE s.name = 'statement_timeout';
