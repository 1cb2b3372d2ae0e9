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
-- It cuts off the closing brace to append the member, because json_strip_nulls would also strip the nulls inside the value.
CREATE OR REPLACE FUNCTION queen._with_json_member(p_object json, p_name text, p_value text) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_value IS NULL THEN json_strip_nulls(p_object)
        ELSE concat(left(json_strip_nulls(p_object)::text, -1), ',"', p_name, '":', p_value, '}')::json END
$$;

-- Returns an entry as the API has it. A wait for a signal or for the mailbox has no copy of the value that it has received.
CREATE OR REPLACE FUNCTION queen._entry_document(r_entry queen.job_journal, p_children json DEFAULT NULL) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF r_entry.kind = 'signal_wait' AND r_entry.state = 'completed' THEN
        SELECT s.value, s.encrypted INTO r_entry.value, r_entry.encrypted
        FROM queen._entry(r_entry.partition_id, r_entry."offset", 'signal', r_entry.name, 0) s;
    ELSIF r_entry.kind = 'mailbox_wait' AND r_entry.state = 'completed' THEN
        SELECT v.value, v.encrypted INTO r_entry.value, r_entry.encrypted
        FROM queen._entry(r_entry.partition_id, r_entry."offset", 'mailbox_value', r_entry.value::json #>> '{}', 0) v;
    END IF;
    RETURN queen._with_json_member(json_build_object('kind', r_entry.kind, 'name', r_entry.name, 'number', r_entry.number,
        'state', r_entry.state, 'error', r_entry.error, 'errorType', r_entry.error_type, 'errors', r_entry.errors,
        'call', CASE WHEN NOT queen._is_sent(r_entry.kind) THEN nullif(queen._call_of(r_entry), 0) END,
        'createdAt', queen._utc_ms(r_entry.created_at), 'endedAt', CASE WHEN r_entry.ended_at IS NOT NULL THEN queen._utc_ms(r_entry.ended_at) END,
        'until', CASE WHEN r_entry.until IS NOT NULL THEN queen._utc_ms(r_entry.until) END,
        'children', p_children, 'encrypted', nullif(r_entry.encrypted, false)), 'value', r_entry.value);
END $$;

/*
 * Returns the member children of an entry, or NULL unless it is a spawn.
 *
 * Bounds:    the children that have ended without completing.
 */
CREATE OR REPLACE FUNCTION queen._children_document(r_entry queen.job_journal) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT to_json(d) FROM (
            SELECT c.*, CASE WHEN c.failed > 0 THEN (
                SELECT nullif(count(*) FILTER (WHERE x.state = 'canceled'), 0) FROM queen.job_children x
                WHERE x.partition_id = r_entry.partition_id AND x."offset" = r_entry."offset" AND x.name = r_entry.name
                  AND x.state NOT IN ('unfinished', 'completed')) END AS canceled
            FROM queen._child_counts(r_entry.partition_id, r_entry."offset", r_entry.name) c WHERE r_entry.kind = 'spawn') d);
END $$;
