/*
 * Returns a page of matching dead letters, newest first.
 *
 * Bounds:    p_max_rows rows, plus the rows that the filters skip.
 * Raises:    QN400 for p_max_rows below 1, or if p_error would have to be compared with encrypted errors.
 */
CREATE OR REPLACE FUNCTION queen.search_dead_letters_v1(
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
) RETURNS SETOF queen.dead_letter_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_filter queen._dead_letter_filter := queen._letter_filter(v_tenant, p_queue, p_consumer_group, p_partition,
        p_transaction_id, p_error, p_from, p_to, p_signature);
BEGIN
    PERFORM queen._check_error_filter(v_tenant, p_queue, p_error);
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    RETURN QUERY
    SELECT d.*
    FROM queen._dead_letter_page(r_filter, p_max_rows, p_newest_first => true,
        p_after_failed_at => p_after_failed_at, p_after_id => p_after_id) WITH ORDINALITY b
    CROSS JOIN LATERAL queen._dead_letter(v_tenant, b.id) d
    ORDER BY b.ordinality;
END $$;
COMMENT ON FUNCTION queen.search_dead_letters_v1(text, text, text, text, text, timestamptz, timestamptz, text, integer,
    timestamptz, uuid, uuid) IS
'Returns matching dead letters, newest first. p_error matches part of the error; p_signature is a cause from '
'summarize_dead_letters_v1. To continue, pass the last row''s failed_at and id as p_after_failed_at and p_after_id.';
