/*
 * Records how a step that log_claim_receipt_v1 has admitted has ended.
 *
 * Locks:     the receipt.
 */
CREATE OR REPLACE FUNCTION queen.log_record_receipt_v1(p_dialog_id uuid, p_step integer, p_state text, p_outcome json, p_tenant_id uuid)
RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    UPDATE queen.console_receipts c SET state = p_state, outcome = p_outcome, updated_at = clock_timestamp()
    WHERE c.tenant_id = v_tenant AND c.dialog_id = p_dialog_id AND c.step = p_step AND c.state <> 'done';
END $$;
COMMENT ON FUNCTION queen.log_record_receipt_v1(uuid, integer, text, json, uuid) IS
'Records the result of a dialog of the web console. p_state is done, refused or unknown.';
