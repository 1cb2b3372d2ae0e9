-- Returns the id of a named partition as an array for _pop: empty if it does not exist, and NULL for a NULL name.
CREATE OR REPLACE FUNCTION queen._partition_list(p_queue_id uuid, p_partition text) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    IF queen._is_bad_name(p_partition) THEN
        PERFORM queen._check_name(p_partition, 'partition');
    END IF;
    RETURN ARRAY(SELECT p.id FROM queen._named_partition(p_queue_id, p_partition) p);
END $$;
