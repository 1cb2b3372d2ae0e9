-- Reports roles that have lost their tenant mapping or have been renamed, and mappings of dropped roles.
CREATE OR REPLACE FUNCTION queen._doctor_tenants() RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT 'tenants', 'error', format('role %I', r.rolname),
        format('the role has lost its mapping to tenant %s, so its calls are rejected', n.tenant_id),
        format('INSERT INTO queen.tenant_roles VALUES (%L, %L);', r.oid::regrole, n.tenant_id)
    FROM queen.tenant_role_names n
    JOIN pg_catalog.pg_roles r ON r.rolname = n.role_name
    WHERE NOT EXISTS (SELECT FROM queen.tenant_roles t WHERE t.role = r.oid)
    UNION ALL
    SELECT 'tenants', 'warning', format('role %s', t.role),
        format('the role was mapped to tenant %s under another name; if recreated, it would use the default tenant',
            t.tenant_id),
        format('UPDATE queen.tenant_roles SET role = role WHERE role = %L::regrole;', t.role)
    FROM queen.tenant_roles t
    JOIN pg_catalog.pg_roles r ON r.oid = t.role
    WHERE NOT EXISTS (SELECT FROM queen.tenant_role_names n WHERE n.role_name = r.rolname)
    UNION ALL
    SELECT 'tenants', 'warning', format('role %s', t.role),
        format('a role of tenant %s was dropped; any role that replaces it needs its own mapping', t.tenant_id),
        format('DELETE FROM queen.tenant_roles WHERE role = %L::regrole;', t.role)
    FROM queen.tenant_roles t
    WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_roles r WHERE r.oid = t.role)
$$;
