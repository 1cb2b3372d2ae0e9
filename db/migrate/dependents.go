package migrate

// This file keeps the application's objects working through an upgrade, or stops it if one cannot.
//
// A view, a default or a BEGIN ATOMIC function refers to a function by its oid, and a function that gains a parameter
// gets a new oid. If the old one has such dependents, it becomes a forwarder: it is renamed, and its body only calls
// its successor. That body is BEGIN ATOMIC too, so the successor becomes a forwarder in turn if it grows again.
//
// A forwarder runs with its caller's privileges, and everyone may execute it. The grants on the current function
// therefore decide alone, also after they change. Forwarders differ between databases, so they count neither for the
// checksum nor as members of the extension, which pg_dump would omit.

const (
	// The name has the number of parameters, because overloads would be ambiguous in a dump. doctor_access.sql repeats
	// this condition.
	sqlIsForwarder = `p.proname ~ '^_retired_[a-z]'`

	sqlHasDependents = `EXISTS (
                SELECT FROM pg_catalog.pg_depend d WHERE d.refclassid = 'pg_proc'::regclass AND d.refobjid = p.oid)`

	// sqlCreateForwarders must run in the transaction that applied the files, after sqlCopyGrants.
	sqlCreateForwarders = `DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT o.oid::regprocedure AS routine, o.proname AS successor,
            format('_retired_%s_%s', o.proname, o.pronargs) AS name,
            CASE n.provolatile WHEN 'i' THEN 'IMMUTABLE' WHEN 's' THEN 'STABLE' ELSE 'VOLATILE' END AS volatility,
            (SELECT string_agg('$' || i, ', ' ORDER BY i) FROM generate_series(1, o.pronargs) i) AS arguments
        FROM (SELECT p.* ` + sqlLeftoverRoutines + ` AND NOT starts_with(p.proname, '_') AND ` + sqlHasDependents + `) o
        JOIN pg_catalog.pg_proc n ON n.pronamespace = o.pronamespace AND n.proname = o.proname
            AND n.ctid <> ALL (` + sqlOldRoutines + `)
        WHERE pg_catalog.pg_get_function_result(n.oid) = pg_catalog.pg_get_function_result(o.oid)
            AND n.pronargs - n.pronargdefaults <= o.pronargs
            AND NOT EXISTS (
                SELECT FROM generate_series(0, o.pronargs - 1) i WHERE n.proargtypes[i] IS DISTINCT FROM o.proargtypes[i])
    LOOP
        EXECUTE format('ALTER FUNCTION %s RENAME TO %I', r.routine, r.name);
        -- The body returns whole rows, so that their type can gain columns.
        EXECUTE format('CREATE OR REPLACE FUNCTION queen.%I(%s) RETURNS %s LANGUAGE sql %s SECURITY INVOKER
            SET search_path = queen, pg_catalog, pg_temp BEGIN ATOMIC SELECT queen.%I(%s); END',
            r.name, pg_catalog.pg_get_function_arguments(r.routine), pg_catalog.pg_get_function_result(r.routine),
            r.volatility, r.successor, r.arguments);
        EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO PUBLIC', r.routine);
        EXECUTE format('COMMENT ON FUNCTION %s IS %L', r.routine,
            format('Calls %s for the objects that were created before it gained a parameter.', r.successor));
        IF EXISTS (SELECT FROM pg_catalog.pg_depend WHERE classid = 'pg_proc'::regclass AND objid = r.routine AND deptype = 'e') THEN
            EXECUTE format('ALTER EXTENSION regent DROP FUNCTION %s', r.routine);
            EXECUTE format('ALTER FUNCTION %s DEPENDS ON EXTENSION regent', r.routine);
        END IF;
    END LOOP;
END;`

	// sqlUnusedForwarders selects only those that this session can drop, because Up must succeed on a current schema
	// for any session that can read it.
	sqlUnusedForwarders = `
        FROM pg_catalog.pg_proc p
        WHERE p.pronamespace = 'queen'::regnamespace AND ` + sqlIsForwarder + ` AND NOT ` + sqlHasDependents + `
            AND pg_catalog.pg_has_role(p.proowner, 'USAGE') AND NOT pg_catalog.current_setting('transaction_read_only')::boolean`

	// Dropping a forwarder can leave the one that it calls unused.
	sqlDropUnusedForwarders = `WHILE EXISTS (SELECT` + sqlUnusedForwarders + `) LOOP
    EXECUTE (SELECT 'DROP FUNCTION ' || string_agg(p.oid::regprocedure::text, ', ')` + sqlUnusedForwarders + `);
END LOOP;`

	// dependentsRemedy ends an error's message. Many drivers show neither the detail nor the hint.
	dependentsRemedy = `upgrade again (see docs/operate/upgrades.md#your-own-database-objects)`

	// sqlCheckDependentResults stops the upgrade if a BEGIN ATOMIC function returns a row type that has just gained a
	// column, but selects only the earlier columns. PostgreSQL would notice that only at the function's next call.
	// Bodies that are stored as text are not checked, because parsing them could run the application's code as this role.
	sqlCheckDependentResults = `DO $regent$
DECLARE
    v_routine regprocedure;
    v_broken text[];
BEGIN
    SET LOCAL check_function_bodies = on;
    FOR v_routine IN
        SELECT p.oid
        FROM pg_catalog.json_each_text(pg_catalog.current_setting('regent.old_widths')::json) w
        JOIN pg_catalog.pg_class c ON c.oid = w.key::oid AND c.relnatts > w.value::int
        JOIN pg_catalog.pg_proc p ON p.prorettype = c.reltype
        WHERE p.prosqlbody IS NOT NULL AND p.pronamespace <> 'queen'::regnamespace
    LOOP
        BEGIN
            PERFORM pg_catalog.fmgr_sql_validator(v_routine);
        EXCEPTION
            WHEN invalid_function_definition THEN v_broken := v_broken || v_routine::text;
            WHEN insufficient_privilege THEN
                RAISE WARNING 'the result type of % has gained a column: create the function again if it fails', v_routine;
        END;
    END LOOP;
    IF v_broken IS NOT NULL THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = format(
            'these functions would fail, because their result types gain columns: %s. Make them select whole rows, '
            'as in SELECT r FROM queen.f() r, and ` + dependentsRemedy + `', array_to_string(v_broken, ', '));
    END IF;
END
$regent$;`
)
