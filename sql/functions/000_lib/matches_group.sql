-- Reports whether a group's name is p_group, or p_group is NULL. The function is inlined. Unlike a condition with OR, the
-- range is an index bound in a generic plan, so that one group is found without reading the others.
CREATE OR REPLACE FUNCTION queen._matches_group(p_name text, p_group text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_name COLLATE "C" BETWEEN coalesce(p_group, '') AND coalesce(p_group, repeat(chr(1114111), 256))
$$;
