-- Returns the number after which a page begins. Raises QN400 for an invalid position or limit.
CREATE OR REPLACE FUNCTION queen._page_start(p_after text, p_limit integer) RETURNS integer
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF (p_limit BETWEEN 1 AND 1000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'limit must be from 1 to 1000', 'limit');
    ELSIF p_after COLLATE "C" !~ '^[0-9]{0,9}$' THEN
        PERFORM queen._raise('QN400', 'after is not the value of next from an earlier page', 'after');
    END IF;
    RETURN coalesce(nullif(p_after, '')::integer, 0);
END $$;

-- Returns a page of documents under the member p_name.
CREATE OR REPLACE FUNCTION queen._numbered_page(p_name text, p_documents json[], p_next text) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_next IS NULL THEN json_build_object(p_name, p_documents)
        ELSE json_build_object(p_name, p_documents, 'next', p_next) END
$$;

-- Returns an object without its null members, and with one more unless p_value is NULL. That keeps its text and its own nulls.
CREATE OR REPLACE FUNCTION queen._with_json_member(p_object json, p_name text, p_value text) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_value IS NULL THEN json_strip_nulls(p_object)
        ELSE concat(left(json_strip_nulls(p_object)::text, -1), ',"', p_name, '":', p_value, '}')::json END
$$;

-- Returns an entry as the API has it. A wait for a signal or for the mailbox has no copy of the value that it has received.
CREATE OR REPLACE FUNCTION queen._entry_document(e queen.job_journal, p_children json DEFAULT NULL) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF e.kind = 'signal_wait' AND e.state = 'completed' THEN
        SELECT s.value, s.encrypted INTO e.value, e.encrypted FROM queen._entry(e.partition_id, e."offset", 'signal', e.name, 0) s;
    ELSIF e.kind = 'mailbox_wait' AND e.state = 'completed' THEN
        SELECT v.value, v.encrypted INTO e.value, e.encrypted
        FROM queen._entry(e.partition_id, e."offset", 'mailbox_value', e.value::json #>> '{}', 0) v;
    END IF;
    RETURN queen._with_json_member(json_build_object('kind', e.kind, 'name', e.name, 'number', e.number, 'state', e.state, 'error', e.error,
        'errorType', e.error_type, 'errors', e.errors, 'call', CASE WHEN NOT queen._is_sent(e.kind) THEN nullif(queen._call_of(e), 0) END,
        'createdAt', queen._utc_ms(e.created_at), 'endedAt', CASE WHEN e.ended_at IS NOT NULL THEN queen._utc_ms(e.ended_at) END,
        'until', CASE WHEN e.until IS NOT NULL THEN queen._utc_ms(e.until) END,
        'children', p_children, 'encrypted', nullif(e.encrypted, false)), 'value', e.value);
END $$;

/*
 * Returns the member children of an entry, or NULL unless it is a spawn.
 *
 * Bounds:    the children that have ended without completing.
 */
CREATE OR REPLACE FUNCTION queen._children_document(e queen.job_journal) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT to_json(d) FROM (
            SELECT c.*, CASE WHEN c.failed > 0 THEN (
                SELECT nullif(count(*) FILTER (WHERE x.state = 'canceled'), 0) FROM queen.job_children x
                WHERE x.partition_id = e.partition_id AND x."offset" = e."offset" AND x.name = e.name
                  AND x.state NOT IN ('unfinished', 'completed')) END AS canceled
            FROM queen._child_counts(e.partition_id, e."offset", e.name) c WHERE e.kind = 'spawn') d);
END $$;
