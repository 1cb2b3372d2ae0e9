/*
 * Returns a checksum of the functions in schema queen.
 *
 * Bounds:    the objects of the schema.
 */
CREATE OR REPLACE FUNCTION queen._functions_checksum() RETURNS text
LANGUAGE sql STABLE AS $$
    -- Must match the checksum that db/migrate stores with each release; a test compares the two.
    SELECT md5(coalesce(string_agg(md5(concat_ws('/', p.proname, p.pronargs, p.pronargdefaults, p.prokind,
        p.provolatile, p.prosecdef, p.proconfig::text, p.prosrc)), '' ORDER BY p.proname COLLATE "C", md5(p.prosrc)),
        ''))
    FROM pg_catalog.pg_proc p
    WHERE p.pronamespace = 'queen'::regnamespace
        AND p.prorettype NOT IN ('trigger'::regtype, 'event_trigger'::regtype)
$$;

-- Reports privileges that the queen_* roles are missing, and privileges that no role should have.
CREATE OR REPLACE FUNCTION queen._doctor_grants() RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    -- Each role with each routine that it should be able to call. held: it may execute it. enters: it may use the schema. known: it has
    -- any such privilege in this database.
    WITH own AS (
        SELECT
            r.oid, r.rolname, g.routine, h.held, h.enters,
            bool_or(h.held OR h.enters) OVER (PARTITION BY r.oid) AS known
        FROM (
            SELECT x.grantee, x.routine FROM queen._granted_routines() x
            UNION
            SELECT w.rolname, p.oid::regprocedure
            FROM queen._status_views() v
            CROSS JOIN unnest(v.roles) w (rolname)
            JOIN pg_catalog.pg_proc p ON p.pronamespace = 'queen'::regnamespace AND p.proname = v.routine
        ) g
        JOIN pg_catalog.pg_roles r ON r.rolname = g.grantee
        CROSS JOIN LATERAL (SELECT
            pg_catalog.has_function_privilege(r.oid, g.routine, 'EXECUTE') AS held,
            pg_catalog.has_schema_privilege(r.oid, 'queen'::regnamespace, 'USAGE') AS enters) h
    )
    -- Roles are cluster-wide but grants are per database. Roles created for another database may need no privileges
    -- here.
    SELECT
        'grants', 'note', 'roles ' || string_agg(DISTINCT o.rolname, ', '),
        'the roles exist but have no privileges in this database; ignore this if they are not used here',
        'regent migrate --roles'
    FROM own o
    WHERE NOT o.known
    HAVING count(*) > 0
    UNION ALL
    SELECT
        'grants', 'error', 'role ' || o.rolname,
        format('the role cannot execute %s of the functions it needs, such as %s', count(*), min(o.routine::text)),
        format(E'GRANT USAGE ON SCHEMA queen TO %1$I;\nGRANT EXECUTE ON ROUTINE %2$s TO %1$I;', o.rolname,
            string_agg(o.routine::text, ', '))
    FROM own o
    WHERE o.known AND NOT (o.held AND o.enters)
    GROUP BY o.rolname
    UNION ALL
    SELECT
        'grants', 'error', 'role ' || r.rolname, 'the role cannot read ' || string_agg(v.view, ', '),
        format('GRANT SELECT ON %s TO %I;', string_agg('queen.' || v.view, ', '), r.rolname)
    FROM (SELECT DISTINCT x.view, x.roles FROM queen._status_views() x) v
    JOIN pg_catalog.pg_roles r ON r.rolname = ANY (v.roles)
    WHERE NOT pg_catalog.has_table_privilege(r.oid, 'queen.' || v.view, 'SELECT')
      AND EXISTS (SELECT FROM own o WHERE o.oid = r.oid AND o.known)
    GROUP BY r.rolname
    UNION ALL
    SELECT
        'grants', 'error', p.oid::regprocedure::text, 'everybody can execute this function',
        format('REVOKE EXECUTE ON ROUTINE %s FROM PUBLIC;', p.oid::regprocedure)
    FROM pg_catalog.pg_proc p
    CROSS JOIN LATERAL pg_catalog.aclexplode(coalesce(p.proacl, pg_catalog.acldefault('f', p.proowner))) a
    -- The grantee 0 is PUBLIC. Functions that belong to another extension are left out.
    WHERE p.pronamespace = 'queen'::regnamespace AND a.grantee = 0
      AND NOT EXISTS (
          SELECT FROM pg_catalog.pg_depend e
          WHERE e.classid = 'pg_proc'::regclass AND e.objid = p.oid AND e.deptype = 'e'
            AND e.refobjid IS DISTINCT FROM (SELECT x.oid FROM pg_catalog.pg_extension x WHERE x.extname = 'regent'))
    UNION ALL
    SELECT
        'grants', 'error', c.oid::regclass::text,
        format('%s can modify the table directly (%s)', w.grantee, string_agg(a.privilege_type, ', ')),
        format('REVOKE %s ON TABLE %s FROM %s;', string_agg(a.privilege_type, ', '), c.oid::regclass, w.grantee)
    FROM pg_catalog.pg_class c
    CROSS JOIN LATERAL pg_catalog.aclexplode(c.relacl) a
    CROSS JOIN LATERAL (SELECT CASE WHEN a.grantee = 0 THEN 'PUBLIC' ELSE a.grantee::regrole::text END AS grantee) w
    WHERE c.relnamespace IN ('queen'::regnamespace, to_regnamespace('queen_streams'))
      AND c.relkind IN ('r', 'p') AND a.grantee <> c.relowner
      AND a.privilege_type IN ('INSERT', 'UPDATE', 'DELETE', 'TRUNCATE', 'TRIGGER')
    GROUP BY c.oid, w.grantee
    UNION ALL
    SELECT
        'grants', 'error', 'schema queen',
        format('%s may create objects in the schema, which the functions could then use', w.grantee),
        format('REVOKE CREATE ON SCHEMA queen FROM %s;', w.grantee)
    FROM pg_catalog.pg_namespace n
    CROSS JOIN LATERAL pg_catalog.aclexplode(n.nspacl) a
    CROSS JOIN LATERAL (SELECT CASE WHEN a.grantee = 0 THEN 'PUBLIC' ELSE a.grantee::regrole::text END AS grantee) w
    WHERE n.nspname = 'queen' AND a.grantee <> n.nspowner AND a.privilege_type = 'CREATE'
$$;

-- Reports functions modified since the last migration.
CREATE OR REPLACE FUNCTION queen._doctor_schema() RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT
        'functions', 'error', format('release %s', f.release),
        'a function has been changed by hand since the last migration',
        'regent migrate up'
    FROM (SELECT s.release, s.catalogue FROM queen.schema_functions s ORDER BY s.release DESC LIMIT 1) f
    WHERE f.catalogue <> queen._functions_checksum()
$$;
