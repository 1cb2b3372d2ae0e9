/*
 * Returns what is wrong with the encryption of some tasks of a tenant, for the doctor and for their workers.
 *
 * Bounds:    an index lookup for each task.
 */
CREATE OR REPLACE FUNCTION queen._encryption_findings(p_tenant_id uuid, p_queues text[]) RETURNS TABLE (queue text, finding text)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    -- A withheld job is tried again at least once a minute.
    SELECT u.name, 'jobs are waiting because a server cannot decrypt them; give every server their key, in QUEEN_ENCRYPTION_KEY or '
        'REGENT_ENCRYPTION_KEYS'
    FROM unnest(p_queues) u (name)
    WHERE (SELECT d.withheld_at > now() - interval '2 minutes' FROM queen.queue_definitions d
        WHERE d.tenant_id = p_tenant_id AND d.queue = u.name);
END $$;
