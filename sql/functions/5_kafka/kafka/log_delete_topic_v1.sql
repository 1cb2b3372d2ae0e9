-- Locks and isolation are those of delete_queue_v1.
CREATE OR REPLACE FUNCTION queen.log_delete_topic_v1(p_topic text, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.topic_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_out queen.topic_row;
BEGIN
    PERFORM FROM queen.queues q WHERE q.tenant_id = v_tenant AND q.name = p_topic AND q.deleted_at IS NULL
    FOR NO KEY UPDATE;
    SELECT * INTO r_out FROM queen._topic_row(v_tenant, p_topic);
    IF r_out.error IS NULL THEN
        BEGIN
            PERFORM queen.delete_queue_v1(p_topic, v_tenant);
        EXCEPTION WHEN SQLSTATE 'QN409' THEN -- the target of a feed
            r_out.error := 'POLICY_VIOLATION';
            r_out.message := SQLERRM;
        END;
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_delete_topic_v1(text, uuid) IS 'Deletes a queue if it is a Kafka topic.';
