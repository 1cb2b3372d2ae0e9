/*
 * Leaves the envelope of an output from log_list_child_outputs_v1 in the row of its child, and requests the check that completes it.
 *
 * Locks:     the child; waits up to 5 s.
 * Raises:    QN400 for plaintext; QN403 unless the session may act for the default tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_store_child_output_v1(p_partition_id uuid, p_offset bigint, p_name text,
    p_item integer, p_envelope json)
RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    PERFORM queen._require_whole_server();
    IF NOT queen._are_envelopes(ARRAY[p_envelope::text]) THEN
        PERFORM queen._raise('QN400', 'p_envelope must be an envelope', 'p_envelope');
    END IF;
    UPDATE queen.job_children c SET output = p_envelope::text, encrypted = true
    WHERE c.partition_id = p_partition_id AND c."offset" = p_offset AND c.name = p_name COLLATE "C" AND c.item = p_item
      AND c.state = 'unfinished' AND NOT c.encrypted;
    IF FOUND THEN
        INSERT INTO queen.job_checks (partition_id, "offset", name, item) VALUES (p_partition_id, p_offset, p_name, p_item);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_store_child_output_v1(uuid, bigint, text, integer, json) IS
'Stores the output of a child for its encrypted parent, after a server has encrypted it.';
