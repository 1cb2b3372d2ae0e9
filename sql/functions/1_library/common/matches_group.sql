-- Reports whether a group's name is p_group, or p_group is NULL. The function is inlined. Unlike a condition with OR, the range is an
-- index bound in a generic plan, so that one group is found without reading the others. Without p_group, it ends at a repetition of
-- the last character of the database's encoding, which is longer than any name. In UTF-8, that character is U+10FFFF, the bytes
-- f48fbfbf.
CREATE OR REPLACE FUNCTION queen._matches_group(p_name text, p_group text) RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT p_name COLLATE "C" BETWEEN coalesce(p_group, '') AND coalesce(p_group, repeat(convert_from(decode(
        CASE left(getdatabaseencoding(), 3) WHEN 'UTF' THEN 'f48fbfbf' WHEN 'EUC' THEN 'fefe' ELSE 'ff' END, 'hex'),
        getdatabaseencoding()), 256))
$$;
