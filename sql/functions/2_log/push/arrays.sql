-- Returns the elements at the given positions, counted from 0.
CREATE OR REPLACE FUNCTION queen._pick(
    p_from text[],
    p_items integer[]
) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
    RETURN ARRAY(SELECT p_from[i + 1] FROM unnest(p_items) i);
END $$;

-- Returns a range of elements, or NULL if they are all NULL.
CREATE OR REPLACE FUNCTION queen._elements(p_array text[], p_from integer, p_to integer) RETURNS text[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
    v_out text[];
BEGIN
    -- A slice copies the whole array first, so it is used only for at least a sixteenth of it.
    IF p_from = 1 AND p_to = cardinality(p_array) AND p_array[1] IS NOT NULL THEN
        RETURN p_array;
    ELSIF (p_to - p_from + 1) * 16 >= cardinality(p_array) THEN
        v_out := p_array[p_from : p_to];
    ELSE
        FOR i IN p_from..p_to LOOP
            v_out := array_append(v_out, p_array[i]);
        END LOOP;
    END IF;
    RETURN CASE WHEN p_array[p_from] IS NULL THEN queen._unless_all_null(v_out) ELSE v_out END;
END $$;

-- Returns the array, or NULL if all its elements are NULL. Segments store optional columns only when used.
CREATE OR REPLACE FUNCTION queen._unless_all_null(p_array text[]) RETURNS text[]
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN array_remove(p_array, NULL) <> '{}' THEN p_array END
$$;

-- Returns an array of one element, or NULL for NULL. The function is inlined.
CREATE OR REPLACE FUNCTION queen._array_of(p_element anyelement) RETURNS anyarray
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_element IS NOT NULL THEN ARRAY[p_element] END
$$;
