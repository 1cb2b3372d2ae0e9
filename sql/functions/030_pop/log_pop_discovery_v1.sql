-- Calls _pop_labelled and returns its result in the form of log_pop_v1.
CREATE OR REPLACE FUNCTION queen.log_pop_discovery_v1(
    p_namespace text,
    p_task text,
    p_consumer_group text DEFAULT NULL,
    p_batch integer DEFAULT 200,
    p_max_partitions integer DEFAULT NULL,
    p_lease_seconds integer DEFAULT NULL,
    p_auto_ack boolean DEFAULT false,
    p_subscription_mode text DEFAULT NULL,
    p_subscription_from text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_conflation boolean DEFAULT false,
    p_waited_ms integer DEFAULT NULL
) RETURNS SETOF queen.pop_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_found record := queen._pop_labelled(
        queen._new_pop(p_tenant_id, p_consumer_group, p_batch, p_max_partitions, p_lease_seconds, p_auto_ack,
            p_subscription_mode, p_subscription_from),
        p_namespace, p_task, p_conflation, p_waited_ms);
BEGIN
    IF r_found.conflates OR p_conflation THEN
        RETURN QUERY SELECT * FROM queen._settings_row(r_found.conflates, r_found.conflict);
    END IF;
    RETURN QUERY SELECT * FROM queen._pop_rows(r_found.slices);
END $$;
COMMENT ON FUNCTION queen.log_pop_discovery_v1(text, text, text, integer, integer, integer, boolean, text, text, uuid,
    boolean, integer) IS
'Like log_pop_discovery_v2, with the rows of log_pop_v1.';
