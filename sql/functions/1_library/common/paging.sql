-- Encodes a position in a list as URL-safe text: the unpadded base64url of a JSON array such as ["newest", 41, "orders", "eu"].
-- p_order names the sort order, and the other three arguments are the sort key, whose meaning depends on the list.
CREATE OR REPLACE FUNCTION queen._page_cursor(
    p_order text,
    p_rank bigint,
    p_name text,
    p_subname text
) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT translate(encode(convert_to(json_build_array(p_order, p_rank, p_name, p_subname)::text, 'UTF8'), 'base64'),
        E'+/=\n', '-_')
$$;

/*
 * Validates the paging arguments of a list and decodes its cursor. The results are NULL on the first page.
 *
 * Raises:    QN400 naming the argument.
 */
CREATE OR REPLACE FUNCTION queen._parse_page(
    p_order text,
    p_orders text[],
    p_limit integer,
    p_after text,
    OUT rank bigint,
    OUT name text,
    OUT subname text
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_parts json;
BEGIN
    IF NOT coalesce(p_order = ANY (p_orders), false) THEN
        PERFORM queen._raise('QN400', 'sort must be one of ' || array_to_string(p_orders, ', '), 'sort');
    ELSIF coalesce(p_limit, 0) NOT BETWEEN 1 AND 1000 THEN
        PERFORM queen._raise('QN400', 'limit must be from 1 to 1000', 'limit');
    ELSIF p_after IS NULL THEN
        RETURN;
    END IF;
    BEGIN
        v_parts := convert_from(decode(
            rpad(translate(p_after, '-_', '+/'), (length(p_after) + 3) / 4 * 4, '='), 'base64'), 'UTF8')::json;
        rank := (v_parts ->> 1)::bigint;
        name := v_parts ->> 2;
        subname := v_parts ->> 3;
    EXCEPTION WHEN data_exception OR statement_too_complex THEN
        v_parts := NULL;
    END;
    IF v_parts ->> 0 IS DISTINCT FROM p_order OR num_nulls(rank, name, subname) > 0 THEN
        PERFORM queen._raise('QN400', 'after is not a cursor of this list and sort order', 'after');
    END IF;
END $$;

-- Converts a time to a number that sorts oldest first and NULL last.
CREATE OR REPLACE FUNCTION queen._time_rank(
    p_at timestamptz
) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT coalesce((date_part('epoch', queen._clamp_time(p_at)) * 1000000)::bigint, 9223372036854775807)
$$;

-- Builds a page from up to p_limit + 1 items and their cursors. The extra item shows that another page follows.
CREATE OR REPLACE FUNCTION queen._page_document(
    p_field text,
    p_items json[],
    p_cursors text[],
    p_limit integer,
    p_total bigint DEFAULT NULL,
    p_is_partial boolean DEFAULT false
) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT json_object_agg(m.key, m.value)
    FROM (VALUES
        (p_field, coalesce(to_json(p_items[1:p_limit]), '[]')),
        ('total', to_json(p_total)),
        ('partial', to_json(nullif(p_is_partial, false))),
        ('next', CASE WHEN cardinality(p_items) > p_limit THEN to_json(p_cursors[p_limit]) END)
    ) m (key, value)
    WHERE m.value IS NOT NULL
$$;

/*
 * Rejects a NULL or negative limit or offset.
 *
 * Raises:    QN400, detail: the argument.
 */
CREATE OR REPLACE FUNCTION queen._check_page(
    p_limit integer,
    p_offset integer
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF coalesce(p_limit, -1) < 0 THEN
        PERFORM queen._raise('QN400', 'limit must not be negative', 'limit');
    ELSIF coalesce(p_offset, -1) < 0 THEN
        PERFORM queen._raise('QN400', 'offset must not be negative', 'offset');
    END IF;
END $$;
