/*
 * Deletes a batch of matching dead letters, oldest first.
 *
 * Locks:     the dead letters FOR UPDATE, in order of partition and id.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows rows (at most 1000), plus the rows that the filters skip.
 * Raises:    QN400 for p_max_rows below 1, or if p_error would have to be compared with encrypted errors; 55P03 if a row
 *            stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.delete_dead_letters_step_v1(
    p_queue text DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_transaction_id text DEFAULT NULL,
    p_error text DEFAULT NULL,
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_signature text DEFAULT NULL,
    p_max_rows integer DEFAULT 100,
    p_after_failed_at timestamptz DEFAULT NULL,
    p_after_id uuid DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.purge_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_filter queen._dead_letter_filter := queen._letter_filter(v_tenant, p_queue, p_consumer_group, p_partition,
        p_transaction_id, p_error, p_from, p_to, p_signature);
    v_ids uuid[];
    r_out queen.purge_row;
BEGIN
    PERFORM queen._check_error_filter(v_tenant, p_queue, p_error);
    PERFORM queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    SELECT array_agg(b.id ORDER BY b.failed_at, b.id), max(b.failed_at) INTO v_ids, r_out.after_failed_at
    FROM queen._dead_letter_page(r_filter, least(p_max_rows, 1000), p_newest_first => false,
        p_after_failed_at => p_after_failed_at, p_after_id => p_after_id) b;
    r_out.deleted := queen._delete_dead_letters(v_ids);
    r_out.after_id := v_ids[least(p_max_rows, 1000)]; -- NULL unless the batch was full, which ends the run
    IF r_out.after_id IS NULL THEN
        r_out.after_failed_at := NULL;
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.delete_dead_letters_step_v1(text, text, text, text, text, timestamptz, timestamptz, text,
    integer, timestamptz, uuid, uuid) IS
'Deletes up to p_max_rows (at most 1000) dead letters that match the filters of search_dead_letters_v1, oldest '
'first. To continue, pass the returned position until it is null.';
