package migrate

// This file stops an upgrade that would break an object of the application. A view, a default or a BEGIN ATOMIC function
// refers to a function by its oid, and a function that gains a parameter gets a new oid. sqlDrop reports such objects.

const (
	// sqlIsForwarder matches what release 8 has left in the place of a function that gained a parameter, for the objects
	// that depended on it. A forwarder is no member of the extension, so after a restore it can have another owner.
	sqlIsForwarder = `p.proname ~ '^_retired_[a-z]'`

	sqlForwarders = `SELECT format('DROP FUNCTION %s', p.oid::regprocedure)
        FROM pg_catalog.pg_proc p WHERE p.pronamespace = 'queen'::regnamespace AND ` + sqlIsForwarder

	// dependentsRemedy ends an error's message. Many drivers show neither the detail nor the hint.
	dependentsRemedy = `upgrade again ` + dependentsHelp
	dependentsHelp   = `(see docs/operate/upgrades.md#your-own-database-objects)`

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
