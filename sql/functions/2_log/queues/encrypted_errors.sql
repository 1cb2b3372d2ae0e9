/*
 * Returns an error that an application reports for a message, in the form in which it may be stored. An encrypted queue
 * keeps only the type of a plaintext error. Refusing the call instead would lose the failure.
 *
 * Bounds:    two index lookups.
 */
CREATE OR REPLACE FUNCTION queen._storable_error(p_partition_id uuid, p_error text) RETURNS text
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    v_type text;
BEGIN
    IF (SELECT q.encryption_enabled FROM queen.queues q
        WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id)) IS NOT TRUE THEN
        RETURN p_error;
    END IF;
    -- The type is a prefix such as "ValueError: ". An error is kept if that is all of it, or if a server has encrypted the rest.
    v_type := coalesce(regexp_substr(p_error COLLATE "C", '^(?:[0-9A-Za-z_.<>]*(?:Error|Exception)|panic)(?:: |$)'), '');
    RETURN CASE WHEN queen._readable_error(p_error) IN (v_type, v_type || '<encrypted>') THEN p_error
        ELSE v_type || '[not stored, because only a server with the key can encrypt it]' END;
END $$;

-- Raises QN400 for a filter that would have to read the encrypted errors of p_queue, unless that is NULL.
CREATE OR REPLACE FUNCTION queen._refuse_error_filter(p_queue text) RETURNS void
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    PERFORM queen._raise('QN400', format('error cannot be applied, because the database cannot read encrypted errors, such as those of %s; '
        'give only a type and a colon, as in "ValueError:"', to_json(p_queue)), 'error');
END $$;
