-- Returns one line for each property of the public SQL interface that a caller can depend on.
-- Appending a column, or a parameter with a default, only adds lines. That suits tables and log_* functions;
-- TestDependentsOfEverySQLObjectSurvive forbids it for the other functions and for views.
WITH routine AS (
    SELECT *, format('%s.%s', pronamespace::regnamespace, proname) AS name FROM pg_proc
    WHERE pronamespace::regnamespace::text IN ('queen', 'queen_streams')
        AND proname NOT LIKE '\_%' AND prorettype <> 'trigger'::regtype
), public_view AS (
    -- A row-shape view is public only if a public function returns it.
    SELECT *, oid::regclass::text AS name FROM pg_class
    WHERE relnamespace::regnamespace::text IN ('queen', 'queen_streams') AND relkind = 'v' AND relname NOT LIKE '\_%'
        AND (reltype IN (SELECT prorettype FROM routine) OR pg_get_viewdef(oid) NOT LIKE '%WHERE false;')
), public_table AS (
    -- The manual tells administrators to change these tables directly.
    SELECT to_regclass(name) AS oid, name
    FROM unnest('{queen.tenant_roles,queen.kv_quota,queen.maintenance_leases,queen_streams.quota}'::text[]) name
)
SELECT format('%s (%s) returns %s', name, prokind, pg_get_function_result(oid)) FROM routine
UNION ALL
SELECT format('%s accepts %s arguments', name, n)
FROM routine, generate_series(pronargs - pronargdefaults, pronargs::int) n
UNION ALL
SELECT format('%s argument %s: %s %s default %s', name, n, proargnames[n], proargtypes[n - 1]::regtype,
    pg_get_function_arg_default(oid, n))
FROM routine, generate_series(1, pronargs) n
UNION ALL
SELECT format('%s column %s: %s %s', name, attnum, attname, atttypid::regtype)
FROM (SELECT oid, name FROM public_view UNION ALL TABLE public_table) v
JOIN pg_attribute ON attrelid = v.oid AND attnum > 0
UNION ALL
SELECT format('%s may call %s', rolname, name)
FROM routine f, pg_roles r WHERE rolname LIKE 'queen\_%' AND has_function_privilege(r.oid, f.oid, 'EXECUTE')
UNION ALL
SELECT format('%s may read %s', rolname, name)
FROM public_view v, pg_roles r WHERE rolname LIKE 'queen\_%' AND has_table_privilege(r.oid, v.oid, 'SELECT')
