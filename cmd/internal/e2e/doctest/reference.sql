-- Renders the public functions and views of schema queen as a Markdown page.
WITH routine AS (
    SELECT p.proname AS name, format(
        E'### %s\n\n%s\n\n```sql\n%squeen.%1$s(%4$s)%s\n```\n\n%sRoles: %s.\n',
        p.proname,
        replace(obj_description(p.oid, 'pg_proc'), '<', '&lt;'),
        CASE p.prokind WHEN 'p' THEN 'CALL ' END,
        regexp_replace(
            regexp_replace(pg_get_function_arguments(p.oid), '::[\w .\[\]]+', '', 'g'),
            '(^|(,) )(?:IN )?p_', E'\\2\n    p_', 'g'),
        E'\nRETURNS ' || pg_get_function_result(p.oid),
        (SELECT 'Columns: ' || string_agg(format('`%s %s`', attname, atttypid::regtype), ', ' ORDER BY attnum) || E'.\n\n'
            FROM pg_type t JOIN pg_attribute ON attrelid = t.typrelid AND attnum > 0 WHERE t.oid = p.prorettype),
        (SELECT coalesce(string_agg('`' || rolname || '`', ', ' ORDER BY rolname), 'owner only')
            FROM pg_roles r WHERE rolname LIKE 'queen\_%' AND has_function_privilege(r.oid, p.oid, 'EXECUTE'))) AS text
    FROM pg_proc p
    WHERE p.pronamespace = 'queen'::regnamespace AND p.proname NOT LIKE '\_%' AND p.proname NOT LIKE 'log\_%'
        AND p.prorettype <> 'trigger'::regtype
), public_view AS (
    SELECT c.relname AS name, format(
        E'### %s\n\n%s\n\n| Column | Type | Description |\n|---|---|---|\n%s',
        c.relname,
        obj_description(c.oid, 'pg_class'),
        (SELECT string_agg(format(E'| `%s` | %s | %s |\n', attname, atttypid::regtype, col_description(c.oid, attnum)),
            '' ORDER BY attnum) FROM pg_attribute WHERE attrelid = c.oid)) AS text
    FROM pg_class c
    WHERE c.relnamespace = 'queen'::regnamespace AND c.relkind = 'v' AND c.relname NOT LIKE '\_%'
        AND pg_get_viewdef(c.oid) NOT LIKE '%WHERE false;'
), verify_check AS (
    -- The checks are the rows of a VALUES list, one on each line.
    SELECT m.position, format(E'| `%s` | %s |\n', m.fields[1], replace(m.fields[2], '''''', '''')) AS text
    FROM pg_proc p, regexp_matches(p.prosrc, $re$\('(.+)', '(.+)'\)$re$, 'gn') WITH ORDINALITY m (fields, position)
    WHERE p.oid = 'queen._explain_violation'::regproc
)
SELECT replace(concat_ws(E'\n',
    E'# SQL reference\n\n<!-- Generated from the catalog by make generate. Do not edit. -->\n',
    E'[Functions](#functions) and [views](#views) of schema `queen`, and the [checks of verify](#checks-of-verify).',
    E'The functions named `log_*` serve the server and are left out; `\\df+ queen.log_*` in psql describes them.\n',
    E'## Functions\n', (SELECT string_agg(text, E'\n' ORDER BY name) FROM routine),
    E'## Views\n', (SELECT string_agg(text, E'\n' ORDER BY name) FROM public_view),
    E'## Checks of verify\n\n| Check | Meaning |\n|---|---|', (SELECT string_agg(text, '' ORDER BY position) FROM verify_check)
), 'timestamp with time zone', 'timestamptz')
