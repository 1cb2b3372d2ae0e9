-- Converts the ASCII letters of every element to lower case.
CREATE OR REPLACE FUNCTION queen._lower_all(p_texts text[]) RETURNS text[]
LANGUAGE sql STABLE AS $$
    SELECT lower(p_texts::text COLLATE "C")::text[]
$$;

-- Returns the errors of p_items acks that share one. An item without an error gets the first one of its group, so a
-- long text need not be repeated.
CREATE OR REPLACE FUNCTION queen._shared_error(p_error text, p_items integer) RETURNS text[]
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_items > 0 THEN p_error || array_fill(NULL::text, ARRAY[p_items - 1]) END
$$;

-- Returns the error or stack trace of an item, or else the first one of its group.
CREATE OR REPLACE FUNCTION queen._text_of_item(p_texts text[], p_item integer) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT coalesce(nullif(p_texts[p_item], ''), (array_remove(array_remove(p_texts, NULL), ''))[1])
$$;
