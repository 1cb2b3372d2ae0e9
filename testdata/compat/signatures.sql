-- Returns one line for each property of the public SQL interface that a caller can depend on.
-- Appending a column, or a parameter with a default, only adds lines.
WITH routine AS (
    SELECT * FROM pg_proc
    WHERE pronamespace = 'queen'::regnamespace AND proname NOT LIKE '\_%' AND prorettype <> 'trigger'::regtype
), public_view AS (
    -- A row-shape view is public only if a public function returns it.
    SELECT * FROM pg_class
    WHERE relnamespace = 'queen'::regnamespace AND relkind = 'v' AND relname NOT LIKE '\_%'
        AND (reltype IN (SELECT prorettype FROM routine) OR pg_get_viewdef(oid) NOT LIKE '%WHERE false;')
)
SELECT format('%s (%s) returns %s', proname, prokind, pg_get_function_result(oid)) FROM routine
UNION ALL
SELECT format('%s accepts %s arguments', proname, n)
FROM routine, generate_series(pronargs - pronargdefaults, pronargs::int) n
UNION ALL
SELECT format('%s argument %s: %s %s default %s', proname, n, proargnames[n], proargtypes[n - 1]::regtype,
    pg_get_function_arg_default(oid, n))
FROM routine, generate_series(1, pronargs) n
UNION ALL
SELECT format('%s column %s: %s %s', relname, attnum, attname, atttypid::regtype)
FROM public_view v JOIN pg_attribute ON attrelid = v.oid
UNION ALL
SELECT format('%s may call %s', rolname, proname)
FROM routine f, pg_roles r WHERE rolname LIKE 'queen\_%' AND has_function_privilege(r.oid, f.oid, 'EXECUTE')
UNION ALL
SELECT format('%s may read %s', rolname, relname)
FROM public_view v, pg_roles r WHERE rolname LIKE 'queen\_%' AND has_table_privilege(r.oid, v.oid, 'SELECT')
