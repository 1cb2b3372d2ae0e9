/*
 * Returns the tenant of the session's login role in tenant_roles, or the default tenant. SET ROLE has no effect on
 * it. Written in PL/pgSQL because a SQL function would be replanned on every call (120 us instead of 10).
 *
 * Bounds:    two index lookups.
 * Raises:    QN403 if the role has lost its mapping, because it was recreated or tenant_roles was not restored.
 */
CREATE OR REPLACE FUNCTION queen._current_tenant() RETURNS uuid
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_tenant uuid;
BEGIN
    SELECT t.tenant_id INTO v_tenant FROM queen.tenant_roles t
    WHERE t.role::oid = pg_catalog.to_regrole(pg_catalog.quote_ident(session_user))::oid;
    IF FOUND THEN
        RETURN v_tenant;
    END IF;
    PERFORM FROM queen.tenant_role_names n WHERE n.role_name = session_user;
    IF FOUND THEN
        PERFORM queen._raise('QN403', format('role %I has lost its tenant mapping', session_user), 'tenant_roles',
            'Add the role to queen.tenant_roles again; regent doctor prints the statement.');
    END IF;
    RETURN '00000000-0000-0000-0000-000000000001'::uuid;
END $$;

/*
 * Returns the tenant that a call acts for: p_tenant_id, or the session's tenant if it is NULL.
 *
 * Raises:    QN403 if a role other than queen_server or the schema owner names another tenant.
 */
CREATE OR REPLACE FUNCTION queen._tenant(p_tenant_id uuid) RETURNS uuid
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_tenant_id IS NULL THEN
        RETURN queen._current_tenant();
    ELSIF pg_catalog.pg_has_role(session_user, pg_catalog.to_regrole('queen_server'), 'MEMBER') THEN
        RETURN p_tenant_id; -- without a query, because a server names the tenant in every call
    END IF;
    PERFORM FROM pg_catalog.pg_namespace n
    WHERE n.nspname = 'queen' AND pg_catalog.pg_has_role(session_user, n.nspowner, 'MEMBER');
    IF NOT FOUND AND p_tenant_id <> queen._current_tenant() THEN
        PERFORM queen._raise('QN403', 'this role may not name a tenant', 'p_tenant_id');
    END IF;
    RETURN p_tenant_id;
END $$;

-- Guards operations that affect all tenants. Raises QN403 unless the session may act for the default tenant.
CREATE OR REPLACE FUNCTION queen._require_whole_server() RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._tenant('00000000-0000-0000-0000-000000000001');
END $$;

-- Reports whether the session may see the queues of all tenants, as queen_server and the schema owner can.
CREATE OR REPLACE FUNCTION queen._sees_all_tenants() RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT EXISTS (
        SELECT FROM pg_catalog.pg_roles r
        WHERE (r.rolname = 'queen_server'
            OR r.oid = (SELECT n.nspowner FROM pg_catalog.pg_namespace n WHERE n.nspname = 'queen'))
          AND pg_catalog.pg_has_role(session_user, r.oid, 'MEMBER'))
$$;
