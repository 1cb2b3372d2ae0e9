-- Reports the roles of servers that may not call the function with which they wait for a synchronous standby. Those are
-- the login roles that are members of queen_server or of the schema owner.
CREATE OR REPLACE FUNCTION queen._doctor_standby_wait() RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT 'replication', 'error', format('role %I', r.rolname),
        'it may not call pg_logical_emit_message to wait for the synchronous standby, so duplicate pushes, repeated '
        'acks and administrative requests fail with 503',
        format('GRANT EXECUTE ON FUNCTION %s TO %I;', f.oid::regprocedure, r.rolname)
    FROM pg_catalog.pg_roles r, pg_catalog.pg_proc f
    WHERE current_setting('synchronous_standby_names') <> ''
      AND f.pronamespace = 'pg_catalog'::regnamespace AND f.proname = 'pg_logical_emit_message'
      AND f.proargtypes[2] = 'text'::regtype
      AND r.rolcanlogin AND NOT has_function_privilege(r.oid, f.oid, 'EXECUTE')
      AND (pg_has_role(r.oid, to_regrole('queen_server'), 'MEMBER') OR pg_has_role(r.oid,
          (SELECT n.nspowner FROM pg_catalog.pg_namespace n WHERE n.nspname = 'queen'), 'MEMBER'))
$$;
