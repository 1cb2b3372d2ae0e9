-- Produce and Fetch compare the bounds of their arrays as text. PL/pgSQL prepares its expressions anew in each
-- transaction, and those of _check_lengths and _check_push would take a tenth of a small call.

-- Returns the concatenated array_dims of p_arrays lists that are as long as p_first, or NULL if that is empty. The function is
-- inlined. For example, three elements and p_arrays = 2 give [1:3][1:3].
CREATE OR REPLACE FUNCTION queen._list_dims(p_first text[], p_arrays integer) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT repeat('[1:' || nullif(cardinality(p_first), 0)::text || ']', p_arrays)
$$;

CREATE OR REPLACE FUNCTION queen._raise_unequal(p_field text) RETURNS void
LANGUAGE sql STABLE AS $$
    SELECT queen._raise('QN400', 'the arrays must be equally long, have one dimension and begin at 1', p_field)
$$;
