package migrate

import "fmt"

// This file builds the scripts that install or upgrade the schema in one transaction, without Up.

// Checks at the start of every generated file: the server version, no concurrent migration and,
// for an installation, an empty schema.
const (
	refuseServer = `DO $regent$
BEGIN
    IF pg_catalog.current_setting('server_version_num')::int < %d THEN
        RAISE EXCEPTION 'PostgreSQL 15 or newer is needed';
    END IF;
    IF NOT pg_catalog.pg_try_advisory_xact_lock(%d) THEN
        RAISE EXCEPTION 'another migration is running';
    END IF;
END
$regent$;

`
	refuseUsedSchema = `DO $regent$
BEGIN
    IF EXISTS (SELECT FROM pg_catalog.pg_class WHERE relnamespace = 'queen'::regnamespace)
        OR EXISTS (SELECT FROM pg_catalog.pg_proc WHERE pronamespace = 'queen'::regnamespace) THEN
        RAISE EXCEPTION 'schema queen is in use already: run regent migrate up';
    END IF;
END
$regent$;

`
)

// The transaction belongs to the caller, who may go on to create tables of its own. A script therefore ends by
// restoring every setting that it has changed.
var (
	sqlSaveSettings = do(`PERFORM pg_catalog.set_config('regent.saved_settings',
    pg_catalog.json_object_agg(name, pg_catalog.current_setting(name, true))::text, true)
FROM pg_catalog.unnest('{search_path, timezone, client_min_messages, standard_conforming_strings, check_function_bodies,
    lock_timeout, role, citus.enable_ddl_propagation, regent.old_routines, regent.old_views,
    regent.old_widths, regent.saved_settings}'::text[]) name;
SET LOCAL search_path = queen, pg_catalog, pg_temp;
SET LOCAL timezone = 'UTC';
SET LOCAL client_min_messages = warning;
SET LOCAL standard_conforming_strings = on;
-- On a Citus coordinator, keep the schema off the workers. Without Citus this has no effect.
SET LOCAL citus.enable_ddl_propagation = off;`)

	sqlRestoreSettings = do(`PERFORM pg_catalog.set_config(key, value, true)
FROM pg_catalog.json_each_text(pg_catalog.current_setting('regent.saved_settings')::json)
WHERE value IS DISTINCT FROM pg_catalog.current_setting(key, true);`)
)

// CREATE SCHEMA IF NOT EXISTS would need CREATE on the database even if the schema exists.
const sqlCreateSchema = `IF pg_catalog.to_regnamespace('queen') IS NULL THEN
    CREATE SCHEMA queen;
END IF;`

// installation returns the script for a database without Regent. It has the files as they are written.
func (t target) installation() []string {
	script := []string{sqlSaveSettings, do(sqlCreateSchema), refuseUsedSchema, sqlCreateHistory, sqlApplied(0)}
	for _, m := range t.migrations {
		script = append(script, "-- migrations/"+m.file.path+"\n\n"+m.file.text+sqlApplied(m.version))
	}
	script = append(script, sqlBeforeFiles(sqlNoRelations, ""))
	for _, f := range t.files {
		script = append(script, "-- functions/"+f.path+"\n\n"+f.text)
	}
	return append(script, do(sqlRevokePublic), sqlValidate, sqlRecord(t), sqlRestoreSettings)
}

// sqlMigrations returns the arguments of sqlBeforeFiles that apply those migrations after a version that the database lacks.
// They share their attempts to lock, because a failed attempt must also release the locks of the earlier migrations.
func (t target) sqlMigrations(after int64) (tables, changes string) {
	tables = sqlNoRelations
	changes = fmt.Sprintf("%s\nIF NOT EXISTS (SELECT FROM %s) THEN\n%s\nEND IF;\n%s\n",
		sqlAdvanceHistory, historyTable, sqlApplied(0), sqlAdoptProgress)
	for _, m := range t.migrations {
		if m.version > after {
			pending := fmt.Sprintf("NOT EXISTS (SELECT FROM %s WHERE version_id = %d AND is_applied)", historyTable, m.version)
			tables += "\nUNION " + sqlChangedTables(m.file.text) + " AND " + pending
			changes += fmt.Sprintf("-- migrations/%s\nIF %s THEN\n%s\n%s\nEND IF;\n",
				m.file.path, pending, execute(m.file.text), sqlApplied(m.version))
		}
	}
	return tables, changes
}

// upgrade returns the script for a database that has the migrations up to the given version, and perhaps later ones.
func (t target) upgrade(after int64) []string {
	script := []string{sqlSaveSettings, sqlRefuseOldServers(t), sqlActAsOwner(true), do(sqlCreateSchema),
		sqlCreateHistory, sqlBeforeFiles(t.sqlMigrations(after))}
	for _, f := range t.files {
		script = append(script, f.replacement())
	}
	return append(script, do(sqlRevokePublic), sqlDropLeftovers, sqlValidate, sqlCheckDependentResults, sqlRecord(t), sqlRestoreSettings)
}

func sqlApplied(version int64) string {
	return fmt.Sprintf("INSERT INTO %s (version_id, is_applied) VALUES (%d, true);", historyTable, version)
}
