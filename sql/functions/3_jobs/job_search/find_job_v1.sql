/*
 * Does for SQL what find does in the clients. A condition on the column id of the view jobs cannot use an index, because
 * PostgreSQL does not pass it to the view's functions.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    a few index lookups if job_ids has the id, and otherwise as all pages of log_find_jobs_v1.
 * Raises:    QN400 for an empty name or id; as search_jobs_v1.
 */
CREATE OR REPLACE FUNCTION queen.find_job_v1(p_queue text, p_transaction_id text, p_tenant_id uuid DEFAULT NULL) RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_page json;
    v_jobs json[];
BEGIN
    PERFORM queen._check_name(p_queue, 'queue');
    IF coalesce(p_transaction_id, '') = '' THEN
        PERFORM queen._raise('QN400', 'transactionId must not be empty', 'transactionId');
    END IF;
    LOOP
        v_page := queen.log_find_jobs_v1(jsonb_build_object('queue', p_queue), p_transaction_id, p_keys => NULL,
            p_after => v_page ->> 'next', p_tenant_id => p_tenant_id);
        v_jobs := array_append(v_jobs, v_page #> '{jobs,0}');
        EXIT WHEN v_page ->> 'next' IS NULL;
    END LOOP;
    RETURN (SELECT j ->> 'reference' FROM unnest(v_jobs) j WHERE j IS NOT NULL ORDER BY j ->> 'enqueuedAt' DESC NULLS LAST LIMIT 1);
END $$;
COMMENT ON FUNCTION queen.find_job_v1(text, text, uuid) IS
'Returns the reference of the newest job of a task that has an id, or null. An id that was given when the job was enqueued is '
'found by an index. Any other can take a search through all partitions.';
