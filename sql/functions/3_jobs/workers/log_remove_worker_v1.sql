/*
 * Deletes the row of a worker that has stopped.
 *
 * Locks:     that row.
 * Bounds:    one row.
 */
CREATE OR REPLACE FUNCTION queen.log_remove_worker_v1(
    p_id uuid,
    p_tenant_id uuid
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    DELETE FROM queen.workers w WHERE w.tenant_id = v_tenant AND w.id = p_id;
    RETURN FOUND;
END $$;
COMMENT ON FUNCTION queen.log_remove_worker_v1(uuid, uuid) IS 'Removes a worker from the list, and returns whether it was there.';

/*
 * Deletes the rows of workers that have been silent for ten minutes, and returns their number.
 *
 * Locks:     the deleted rows, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._forget_workers(p_max_rows integer) RETURNS integer
LANGUAGE sql VOLATILE AS $$
    WITH forgotten AS (
        DELETE FROM queen.workers w WHERE w.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.workers x WHERE x.reported_at < now() - interval '10 minutes'
            LIMIT p_max_rows FOR UPDATE SKIP LOCKED))
        RETURNING 1
    )
    SELECT count(*)::integer FROM forgotten
$$;
