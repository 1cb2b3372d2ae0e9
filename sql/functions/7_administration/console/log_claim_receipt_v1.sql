/*
 * Lets one submission of a console's dialog, or of one step of its bulk action, make the change. Returns the state new to that
 * submission, and to the others the state and outcome of the dialog's latest step. A step that was refused can be claimed again.
 * One that has not reported for 30 seconds is unknown, and so is a later step of an action whose receipt has expired.
 *
 * Locks:     the receipt; expired receipts, SKIP LOCKED.
 * Bounds:    also deletes up to 100 receipts that are older than a week.
 */
CREATE OR REPLACE FUNCTION queen.log_claim_receipt_v1(p_dialog_id uuid, p_step integer, p_tenant_id uuid) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_is_claimed boolean;
    r_receipt queen.console_receipts;
BEGIN
    -- Steps count from 0, so a later one finds no receipt only if that has expired.
    INSERT INTO queen.console_receipts AS c (tenant_id, dialog_id, step, state)
    VALUES (v_tenant, p_dialog_id, p_step, CASE WHEN p_step = 0 THEN 'running' ELSE 'unknown' END)
    ON CONFLICT (tenant_id, dialog_id) DO UPDATE
    SET step = p_step, state = 'running', outcome = NULL, updated_at = clock_timestamp()
    WHERE c.step < p_step OR (c.step = p_step AND c.state = 'refused');
    v_is_claimed := FOUND;
    SELECT * INTO r_receipt FROM queen.console_receipts c WHERE c.tenant_id = v_tenant AND c.dialog_id = p_dialog_id;
    DELETE FROM queen.console_receipts c WHERE c.ctid = ANY (ARRAY(
        SELECT o.ctid FROM queen.console_receipts o WHERE o.updated_at < now() - interval '168 hours'
        ORDER BY o.updated_at LIMIT 100 FOR UPDATE SKIP LOCKED));
    RETURN json_build_object('outcome', r_receipt.outcome, 'state', CASE
        WHEN r_receipt.state = 'running' AND v_is_claimed THEN 'new'
        WHEN r_receipt.state = 'running' AND r_receipt.updated_at < now() - interval '30 seconds' THEN 'unknown'
        ELSE r_receipt.state END);
END $$;
COMMENT ON FUNCTION queen.log_claim_receipt_v1(uuid, integer, uuid) IS
'Tells the web console whether a dialog is submitted for the first time, and otherwise what became of it.';
