-- +goose Up

-- tenant_roles refers to roles by oid. A role loses its row if it is dropped and recreated, and a restore loads no rows
-- at all if one role is missing. Names survive both, so such a role can be rejected instead of being given the default
-- tenant.
CREATE TABLE queen.tenant_role_names (
    role_name name NOT NULL,
    tenant_id uuid NOT NULL,
    CONSTRAINT tenant_role_names_pkey PRIMARY KEY (role_name)
);
COMMENT ON TABLE queen.tenant_role_names IS
'The names of the roles in tenant_roles, maintained by a trigger. A role that is listed only here is denied access.';

-- +goose StatementBegin
CREATE FUNCTION queen._record_tenant_role_name() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM queen.tenant_role_names n
    USING pg_catalog.pg_roles r
    WHERE r.oid = OLD.role AND n.role_name = r.rolname;

    INSERT INTO queen.tenant_role_names (role_name, tenant_id)
    SELECT r.rolname, NEW.tenant_id FROM pg_catalog.pg_roles r WHERE r.oid = NEW.role
    ON CONFLICT (role_name) DO UPDATE SET tenant_id = excluded.tenant_id;
    RETURN NULL;
END $$;
-- +goose StatementEnd
REVOKE ALL ON FUNCTION queen._record_tenant_role_name() FROM PUBLIC;

CREATE TRIGGER tenant_roles_record_name
AFTER INSERT OR UPDATE OR DELETE ON queen.tenant_roles
FOR EACH ROW EXECUTE FUNCTION queen._record_tenant_role_name();

INSERT INTO queen.tenant_role_names (role_name, tenant_id)
SELECT r.rolname, t.tenant_id FROM queen.tenant_roles t JOIN pg_catalog.pg_roles r ON r.oid = t.role;
