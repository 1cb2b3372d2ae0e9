-- Calls _extend_lease for each lease, without waiting for locks unless p_alive comes too late. Needs READ COMMITTED.
CREATE OR REPLACE FUNCTION queen.log_extend_leases_v1(
    p_lease_ids text[],
    p_seconds integer DEFAULT 60,
    p_tenant_id uuid DEFAULT NULL,
    p_alone boolean DEFAULT false,
    p_timed_out boolean DEFAULT NULL,
    p_unstarted integer[] DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_alive boolean DEFAULT false,
    p_stopping boolean DEFAULT false,
    p_shared boolean DEFAULT false
) RETURNS SETOF queen.extension_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_request queen._extension_request;
BEGIN
    r_request.tenant_id := queen._tenant(p_tenant_id);
    PERFORM queen._require_read_committed();
    IF NOT queen._is_list(p_lease_ids) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_lease_ids');
    ELSIF NOT queen._is_list(p_unstarted) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_unstarted');
    ELSIF cardinality(p_unstarted) NOT IN (0, cardinality(p_lease_ids)) THEN
        PERFORM queen._raise('QN400', 'unstarted must have a number for each lease', 'unstarted');
    END IF;
    r_request.consumer_group := p_consumer_group;
    r_request.seconds := p_seconds;
    r_request.skip_locked := true;
    r_request.alone := p_alone;
    r_request.shared := p_shared;
    r_request.timed_out := p_timed_out;
    r_request.stopping := p_stopping;
    r_request.alive := p_alive;
    RETURN QUERY
    SELECT (lease.position - 1)::integer, extended.renewed, extended.expires_at, extended.locked, extended.exclusive
    FROM unnest(p_lease_ids, p_unstarted) WITH ORDINALITY lease (id, unstarted, position)
    CROSS JOIN LATERAL queen._extend_lease(r_request, lease.id, lease.unstarted) extended;
END $$;
COMMENT ON FUNCTION queen.log_extend_leases_v1(text[], integer, uuid, boolean, boolean, integer[], text, boolean, boolean, boolean) IS
'Extends active leases to at least p_seconds from now, and returns one row for each. A lease whose cursor another '
'transaction has locked is reported as locked. p_alone states that nothing else runs in the process, and p_shared '
'takes that back. p_timed_out tells whether the handlers have outlived their timeout, if they have one. p_unstarted has, for each lease, '
'the number of messages at its end that will not be started under a rate limit. They return their tokens, once. '
'p_consumer_group is the group of the leases; without it, the cursors of all groups are searched. '
'p_alive, for a message that is to run alone, promises another such call if the lease is lost. An expiry then counts as a crash only if '
'that call does not come. After p_stopping, which states that the consumer is stopping, an expiry is no crash.';
