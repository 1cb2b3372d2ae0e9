-- The records of a topic that is a task's queue are its jobs. Their keys select their partitions, and such a queue is
-- ordered, so only some of the task's rules concern them.

-- Returns why a task cannot take records, or NULL. A producer expects an offset for each record, so none can be a duplicate.
-- A record stays as it was sent, so it is refused if a Python worker could take its arguments by name for the first one.
CREATE OR REPLACE FUNCTION queen._kafka_refusal(p_rules jsonb, p_in_transaction boolean, p_payloads text[], p_headers text[])
RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    -- _stored_call tells how a worker would read a payload. The header regent-arguments already says that it has the arguments by
    -- name.
    IF p_rules #> '{parameters,firstMembers}' <> '[]' THEN
        IF EXISTS (
            SELECT FROM unnest(p_payloads, p_headers::jsonb[]) u (payload, headers)
            WHERE (u.headers ? 'regent-arguments') IS NOT TRUE
              AND (queen._stored_call(p_rules -> 'parameters', u.payload, coalesce(u.headers, '{}'))).reading IN ('names', 'ambiguous')
        ) THEN
            RETURN 'a record can be the arguments of the topic''s task or the first of them; send the arguments by name with the '
                'header regent-arguments: true';
        END IF;
    END IF;
    RETURN CASE WHEN p_rules ?| '{unique,needsUniqueKey}' THEN 'the topic is a task whose jobs are unique; enqueue them over HTTP or in SQL'
        WHEN p_rules ? 'expiresMs' AND p_in_transaction
            THEN 'the topic is a task whose jobs expire; produce them outside a transaction' END;
END $$;

-- Gives the expiry of a task to the records that the caller is storing from p_offset on.
CREATE OR REPLACE FUNCTION queen._expire_records(p_partition_id uuid, p_offset bigint, p_count integer, p_rules jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_row queen.push_row;
BEGIN
    SELECT 'queued', p_partition_id, p_offset, 0, p_count
    INTO r_row.status, r_row.partition_id, r_row.base_offset, r_row.first_item, r_row.frames;
    PERFORM queen._record_expiries(ARRAY[r_row], ARRAY[p_count],
        array_fill(date_trunc('milliseconds', queen._job_time(p_rules, 'expiresMs', 'expiresAt', clock_timestamp())), ARRAY[p_count]));
END $$;
