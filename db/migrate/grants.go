package migrate

import "fmt"

// sqlActAsOwner returns a statement that switches to the role that owns the installation, for the session or, if
// local is set, for the transaction. The functions run as that role, and could not use the tables that an
// administrator's upgrade created as itself. If there are several owners, there is no role to choose.
func sqlActAsOwner(local bool) string {
	return do(fmt.Sprintf(`PERFORM pg_catalog.set_config('role', min(o.name), %t)
FROM (
    SELECT pg_catalog.pg_get_userbyid(relowner)::text FROM pg_catalog.pg_class
    WHERE relnamespace IN (pg_catalog.to_regnamespace('queen'), pg_catalog.to_regnamespace('queen_streams'))
    UNION
    SELECT pg_catalog.pg_get_userbyid(proowner)::text FROM pg_catalog.pg_proc p
    WHERE pronamespace = pg_catalog.to_regnamespace('queen') AND NOT `+sqlIsForwarder+`
) o (name)
HAVING count(*) = 1 AND min(o.name) <> current_user;`, local))
}

// sqlRevokePublic takes back the right to execute that PostgreSQL gives everyone on a new routine. It must run in the
// transaction that applied the files, so that no other session ever sees that right.
var sqlRevokePublic = sqlRevokePublicWhere(`p.ctid <> ALL (` + sqlOldRoutines + `)`)

// sqlRevokeRestored does the same after a restore without privileges, which it recognizes by a private function that
// everyone may execute. Otherwise it changes nothing, so that an administrator's own grants are kept.
var sqlRevokeRestored = sqlRevokePublicWhere(`EXISTS (SELECT` + sqlAllRoutines + `
            AND starts_with(p.proname, '_') AND pg_catalog.has_function_privilege('public', p.oid, 'EXECUTE'))`)

func sqlRevokePublicWhere(condition string) string {
	return `DECLARE
    v_routine regprocedure;
BEGIN
    FOR v_routine IN
        SELECT p.oid` + sqlAllRoutines + `
            AND ` + condition + `
            AND pg_catalog.has_function_privilege('public', p.oid, 'EXECUTE')
    LOOP
        EXECUTE format('REVOKE ALL ON ROUTINE %s FROM PUBLIC', v_routine);
    END LOOP;
END;`
}

// sqlCopyGrants gives a public routine whose signature has changed the grants of the routine that it replaces. The
// function files restore only those of Regent's own roles. It must run in the transaction that applied the files.
const sqlCopyGrants = `DECLARE
    v_grant text;
BEGIN
    FOR v_grant IN
        SELECT format('GRANT EXECUTE ON ROUTINE %s TO %s%s', n.oid::regprocedure,
            CASE WHEN g.grantee = 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END,
            CASE WHEN g.is_grantable THEN ' WITH GRANT OPTION' END)
        FROM (SELECT p.* ` + sqlLeftoverRoutines + ` AND NOT starts_with(p.proname, '_')) o
        CROSS JOIN LATERAL pg_catalog.aclexplode(o.proacl) g
        JOIN pg_catalog.pg_proc n ON n.pronamespace = o.pronamespace AND n.proname = o.proname
            AND n.ctid <> ALL (` + sqlOldRoutines + `)
        WHERE g.grantee <> o.proowner
    LOOP
        EXECUTE v_grant;
    END LOOP;
END;`
