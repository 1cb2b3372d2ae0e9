-- Stores the progress of a leased message. Locks and errors are those of set_output_v1, whose row it does not touch.
CREATE OR REPLACE FUNCTION queen.set_progress_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_progress json,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._store_job_value('progress', p_partition_id, p_offset, p_lease_id, p_progress, p_group, p_ttl_seconds => NULL,
        p_tenant_id => p_tenant_id, p_error => NULL);
END $$;
COMMENT ON FUNCTION queen.set_progress_v1(uuid, bigint, text, json, text, uuid) IS
'Stores up to 64 KiB of JSON as the progress of a message that the caller has leased, in place of any earlier one. It stays '
'as long as an output does. A NULL p_group means queue mode.';
