-- name: ClaimReceipt :one
-- ClaimReceipt reports whether a dialog of the console is submitted for the first time, and otherwise what became of it.
SELECT queen.log_claim_receipt_v1(p_dialog_id => @dialog_id::uuid, p_step => @step::integer, p_tenant_id => @tenant_id::uuid)::json AS receipt;

-- name: RecordReceipt :exec
-- RecordReceipt records the result of a dialog of the console.
SELECT queen.log_record_receipt_v1(p_dialog_id => @dialog_id::uuid, p_step => @step::integer, p_state => @state::text,
    p_outcome => @outcome::json, p_tenant_id => @tenant_id::uuid);

-- name: GetGroupDeletion :one
-- GetGroupDeletion returns when a group was last deleted from a queue, or "" if that is not known.
SELECT queen.log_get_group_deletion_v1(p_queue => @queue::text, p_group => @consumer_group::text, p_tenant_id => @tenant_id::uuid)::text AS deleted_at;
