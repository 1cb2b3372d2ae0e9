-- Returns the last item of the segment that starts at item p_from. A segment holds at most 1000 frames and 1 MiB, or
-- one larger frame.
CREATE OR REPLACE FUNCTION queen._slice_end(
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_from integer
) RETURNS integer
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
BEGIN
    RETURN (SELECT greatest(p_from, p_from - 1 + count(*) FILTER (WHERE f.total <= 1048576)::integer)
    FROM (
        SELECT sum(octet_length(u.payload) + coalesce(octet_length(u.id), 0) + coalesce(octet_length(u.key), 0))
                   OVER (ORDER BY u.ord) AS total
        FROM unnest(
            p_payloads[p_from : p_from + 999], p_ids[p_from : p_from + 999], p_keys[p_from : p_from + 999]
        ) WITH ORDINALITY u (payload, id, key, ord)
        WHERE u.payload IS NOT NULL
    ) f);
END $$;
REVOKE ALL ON FUNCTION queen._slice_end(text[], text[], text[], integer) FROM PUBLIC;

-- Returns the total size in bytes of payloads, client transaction ids and keys.
CREATE OR REPLACE FUNCTION queen._frame_bytes(
    p_payloads text[],
    p_ids text[],
    p_keys text[]
) RETURNS bigint
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
BEGIN
    RETURN coalesce((
        SELECT sum(octet_length(u.payload) + coalesce(octet_length(u.id), 0) + coalesce(octet_length(u.key), 0))
        FROM (SELECT unnest(p_payloads) AS payload, unnest(p_ids) AS id, unnest(p_keys) AS key) u), 0);
END $$;
REVOKE ALL ON FUNCTION queen._frame_bytes(text[], text[], text[]) FROM PUBLIC;

-- Returns the elements at the given positions, counted from 0.
CREATE OR REPLACE FUNCTION queen._pick(
    p_from text[],
    p_items integer[]
) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
    RETURN ARRAY(SELECT p_from[i + 1] FROM unnest(p_items) i);
END $$;
REVOKE ALL ON FUNCTION queen._pick(text[], integer[]) FROM PUBLIC;

-- Returns a range of elements, or NULL if they are all NULL. Unlike a slice, it does not copy the whole array first.
CREATE OR REPLACE FUNCTION queen._elements(p_from text[], p_item integer, p_upto integer) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
    v_out text[];
BEGIN
    FOR i IN p_item..p_upto LOOP
        v_out := array_append(v_out, p_from[i]);
    END LOOP;
    RETURN queen._unless_all_null(v_out);
END $$;
REVOKE ALL ON FUNCTION queen._elements(text[], integer, integer) FROM PUBLIC;

-- Returns the array, or NULL if all its elements are NULL. Segments store optional columns only when used.
CREATE OR REPLACE FUNCTION queen._unless_all_null(p_array text[]) RETURNS text[]
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN array_remove(p_array, NULL) <> '{}' THEN p_array END
$$;
REVOKE ALL ON FUNCTION queen._unless_all_null(text[]) FROM PUBLIC;

-- Reports whether an array is NULL, empty, or one-dimensional with lower bound 1, as subscripting code assumes.
CREATE OR REPLACE FUNCTION queen._is_list(p_list anyarray) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT coalesce(array_lower(p_list, 1) = 1 AND array_ndims(p_list) = 1, true)
$$;
REVOKE ALL ON FUNCTION queen._is_list(anyarray) FROM PUBLIC;
