package migrate

// sqlCopyGrants gives a public routine whose signature has changed the grants of the routine that it replaces. The
// function files restore only those of Regent's own roles. It must run in the transaction that applied the files.
const sqlCopyGrants = `DO $regent$
DECLARE
    v_grant text;
BEGIN
    FOR v_grant IN
        SELECT format('GRANT EXECUTE ON ROUTINE %s TO %s%s', n.oid::regprocedure,
            CASE WHEN g.grantee = 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END,
            CASE WHEN g.is_grantable THEN ' WITH GRANT OPTION' END)
        FROM (SELECT p.* ` + sqlLeftoverRoutines + ` AND NOT starts_with(p.proname, '_')) o
        CROSS JOIN LATERAL pg_catalog.aclexplode(o.proacl) g
        JOIN pg_catalog.pg_proc n ON n.pronamespace = o.pronamespace AND n.proname = o.proname
            AND n.xmin = pg_catalog.pg_current_xact_id()::xid
        WHERE g.grantee <> o.proowner
    LOOP
        EXECUTE v_grant;
    END LOOP;
END
$regent$;`
