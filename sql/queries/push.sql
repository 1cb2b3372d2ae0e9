-- name: AbandonPush :exec
-- AbandonPush prevents the push with this CallID from committing, unless it already has.
SELECT queen.log_abandon_push_v1(p_call_id => @call_id::bigint);
