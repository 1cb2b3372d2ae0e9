-- A completed wait carries the outputs of its children if they are few and small. Otherwise a job that awaits one child after another
-- would request each earlier output again in every run.

-- Returns the size with which the outputs of a wait count toward a response, or NULL if it is to have none.
CREATE OR REPLACE FUNCTION queen._inline_bytes(r_wait queen.job_journal) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT n.output_bytes + 500 * n.completed -- for an envelope, and the reading of a row
        FROM queen.job_child_counts n
        WHERE n.partition_id = r_wait.partition_id AND n."offset" = r_wait."offset"
          AND n.name = r_wait.name AND r_wait.kind = 'child_wait'
          AND r_wait.state = 'completed' AND n.completed <= 100 AND n.output_bytes <= 1048576);
END $$;

/*
 * Returns a wait that has _inline_bytes as a worker gets it. It has the member outputs unless a child has failed or lost its output.
 *
 * Bounds:    100 children, with 1 MiB of outputs.
 */
CREATE OR REPLACE FUNCTION queen._document_with_outputs(r_wait queen.job_journal) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_counts json := r_wait.value;
    v_document json := queen._entry_document(r_wait);
BEGIN
    RETURN coalesce((
        -- Append the member in place of the closing brace. HAVING leaves no row if an output is missing.
        SELECT (left(v_document::text, -1) || ',"outputs":[' || string_agg(c.output, ',' ORDER BY c.item) || ']}')::json
        FROM queen.job_children c
        WHERE c.partition_id = r_wait.partition_id AND c."offset" = r_wait."offset" AND c.name = r_wait.name AND c.item <= 100
          AND (v_counts ->> 'failed' = '0' AND c.item <= (v_counts ->> 'completed')::integer) IS TRUE
        HAVING count(c.output) = (v_counts ->> 'completed')::integer), v_document);
END $$;
