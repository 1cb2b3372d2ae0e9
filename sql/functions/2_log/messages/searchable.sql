-- A payload keeps its text, so it can have parts that jsonb refuses. A search replaces only those parts, so that the other
-- members still match. Each replacement is a string with a mark that has no meaning elsewhere.

-- Returns a payload for a comparison with @>, or NULL if it is no JSON or exceeds the size of jsonb.
CREATE OR REPLACE FUNCTION queen._searchable(p_payload text) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
    c_mark CONSTANT text := E'\\u0001regent-unsearchable\\u0001';
    c_max_depth CONSTANT integer := 1000;
    v_value jsonb := queen._as_jsonb(p_payload);
    v_text text COLLATE "C";
BEGIN
    IF v_value IS NOT NULL THEN
        RETURN v_value;
    END IF;
    -- After this, each backslash begins an escape, and each quote begins or ends a string.
    v_text := replace(replace(p_payload COLLATE "C", E'\\\\', E'\\u005c'), E'\\"', E'\\u0022');
    v_text := replace(v_text, E'\\u0000', c_mark);
    -- Most payloads need no more. The others have a number that is out of range, or too many levels.
    RETURN coalesce(queen._as_jsonb(v_text), queen._as_jsonb((
        -- Split the text into strings, numbers, brackets and the rest. Replace each number that jsonb refuses, and drop whatever is
        -- nested too deeply. Subtracting opens gives an opening bracket the depth of its closing one, so that both stay or go.
        SELECT string_agg(CASE WHEN t.token !~ '^[-0-9]' THEN t.token WHEN queen._as_jsonb(t.token) IS NOT NULL THEN t.token
            ELSE '"' || c_mark || '"' END, '' ORDER BY t.n)
        FROM (
            SELECT m.token[1] AS token, m.n, (m.token[1] IN ('[', '{'))::integer AS opens,
                sum(CASE WHEN m.token[1] IN ('[', '{') THEN 1 WHEN m.token[1] IN (']', '}') THEN -1 ELSE 0 END) OVER (ORDER BY m.n) AS depth
            FROM regexp_matches(v_text, '"[^"]*"|[-0-9][-+.0-9eE]*|[][{}]|[^]["{}0-9-]+', 'g') WITH ORDINALITY m (token, n)
        ) t
        WHERE t.depth - t.opens <= c_max_depth)));
END $$;
