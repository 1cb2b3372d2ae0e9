/*
 * Deletes the replay positions of a spool's files, except the listed ones.
 *
 * Locks:     the rows removed.
 * Bounds:    one row per file of the spool.
 * Raises:    QN400 if p_keep is not a one-dimensional array starting at 1.
 */
CREATE OR REPLACE FUNCTION queen.log_forget_spool_v1(
    p_spool_id uuid,
    p_keep bigint[]
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
BEGIN
    IF NOT queen._is_list(p_keep) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_keep');
    END IF;
    DELETE FROM queen.spool_files f WHERE f.spool_id = p_spool_id AND f.file <> ALL (coalesce(p_keep, '{}'));
    GET DIAGNOSTICS r_out.worked = ROW_COUNT;
    r_out.done := true;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_forget_spool_v1(uuid, bigint[]) IS
'Deletes the replay positions of a spool''s files, except the listed ones. A server calls it after removing a file '
'from disk.';
