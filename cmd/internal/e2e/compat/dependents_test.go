package compat

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dberr"
	"regent.local/regent/db/dbtest"
)

// sqlObject is a function, procedure or view on which an application can depend.
type sqlObject struct {
	Name, Kind string
	Signature  string // as in GRANT
	Source     string // as in FROM or CALL, with NULL for each required argument
	Result     string // as in RETURNS
	MayGrow    bool
}

// The log_* functions can change. A row shape is tested through the functions that return it, so one that a log_* function
// shares with a public function may not grow. The views for users are those that have rows.
const listSQLObjects = `
	SELECT proname, CASE prokind WHEN 'p' THEN 'procedure' ELSE 'function' END, oid::regprocedure::text,
		format('%s(%s)', oid::regproc, (SELECT string_agg('NULL::' || proargtypes[n]::regtype, ', ' ORDER BY n)
			FROM generate_series(0, pronargs - pronargdefaults - 1) n)),
		coalesce(pg_get_function_result(oid), ''),
		(obj_description(oid, 'pg_proc') LIKE '%may gain columns%') IS TRUE
	FROM pg_proc
	WHERE pronamespace::regnamespace::text IN ('queen', 'queen_streams') AND proname !~ '^(log)?_' AND prorettype <> 'trigger'::regtype
	UNION ALL
	SELECT relname, 'view', oid::regclass::text, oid::regclass::text, 'SETOF ' || oid::regclass,
		(obj_description(oid, 'pg_class') LIKE '%may gain columns%') IS TRUE
	FROM pg_class
	WHERE relnamespace::regnamespace::text IN ('queen', 'queen_streams') AND relkind = 'v' AND relname NOT LIKE '\_%'
		AND pg_get_viewdef(oid) NOT LIKE '%WHERE false;'`

func TestDependentsOfEverySQLObjectSurvive(t *testing.T) {
	t.Parallel()
	in := newInstallation(t, dbtest.NewEmpty(t).DSN)
	in.run(latest, "", "migrate", "up")
	rows, err := in.conn.Query(t.Context(), listSQLObjects)
	require.NoError(t, err)
	objects, err := pgx.CollectRows(rows, pgx.RowToStructByPos[sqlObject])
	require.NoError(t, err)
	require.Greater(t, len(objects), 100)

	in.exec(`CREATE SCHEMA app`)
	var checks []func()
	for _, o := range objects {
		if o.Kind != "procedure" { // PostgreSQL records no dependency on a procedure
			checks = append(checks, in.dependOn(o))
		}
		if !o.MayGrow {
			checks = append(checks, in.dependOnShape(o))
		}
	}
	in.run(current, "", "migrate", "up")
	for _, check := range checks {
		check()
	}
	require.Empty(t, in.query(`SELECT proname::text FROM pg_proc JOIN pg_class ON reltype = prorettype
			WHERE pronamespace = 'queen'::regnamespace AND proname !~ '^(log)?_' AND relkind IN ('r', 'p')`),
		"tables gain columns, so a public function must not return their rows")
}

// dependOn creates the objects that must survive even if o grows, and returns a function that checks them.
func (in *installation) dependOn(o sqlObject) (check func()) {
	columns := "*"
	if o.Result == "void" {
		columns = "1"
	}
	direct := "SELECT count(*) FROM " + o.Source
	in.exec(fmt.Sprintf(`CREATE VIEW app.%[1]s AS SELECT %[2]s FROM %[3]s;
		CREATE FUNCTION app.%[1]s() RETURNS bigint BEGIN ATOMIC %[4]s; END`, o.Name, columns, o.Source, direct))
	return func() {
		// Many functions refuse NULL, which shows as well as a result that the call has arrived.
		want := in.countOrError(direct)
		assert.Equal(in.t, want, in.countOrError("SELECT count(*) FROM app."+o.Name), "view on %s", o.Name)
		assert.Equal(in.t, want, in.countOrError("SELECT app."+o.Name+"()"), "function on %s", o.Name)
	}
}

// countOrError runs a query in a transaction that it rolls back.
func (in *installation) countOrError(query string) string {
	in.exec(`BEGIN`)
	defer in.exec(`ROLLBACK`)
	var count int
	err := in.conn.QueryRow(in.t.Context(), query, pgx.QueryExecModeExec).Scan(&count)
	return fmt.Sprint(count, err)
}

// dependOnShape prepares the statements that a new parameter or column of o breaks, and returns a function that runs them.
func (in *installation) dependOnShape(o sqlObject) (check func()) {
	var statements []string
	if o.Kind != "view" {
		statements = append(statements, "GRANT EXECUTE ON ROUTINE "+o.Signature+" TO current_user")
	}
	query := "SELECT * FROM " + o.Source + " LIMIT 0"
	switch {
	case o.Kind == "procedure":
		statements = append(statements, "CALL "+o.Source)
	case o.Result == "void":
		statements = append(statements, query)
	default:
		in.exec("CREATE TABLE app.copy_" + o.Name + " AS " + query)
		statements = append(statements, query, "INSERT INTO app.copy_"+o.Name+" "+query)
	}
	// Unlike pgx, pgconn never prepares a statement again.
	conn := in.conn.PgConn()
	for i, statement := range statements {
		_, err := conn.Prepare(in.t.Context(), fmt.Sprint(o.Name, "/", i), statement, nil)
		require.NoError(in.t, err, statement)
	}
	return func() {
		for i, statement := range statements {
			err := conn.ExecPrepared(in.t.Context(), fmt.Sprint(o.Name, "/", i), nil, nil, nil).Read().Err
			if o.Kind == "procedure" && err != nil && dberr.From(err).Code == "QN400" {
				continue // the call has arrived, and the procedure refuses NULL
			}
			assert.NoError(in.t, err, "%s is released, and may gain no parameter or column: %s", o.Name, statement)
		}
	}
}

// set_schedule_v1 gained a parameter in release 7. Release 8 left a forwarder for the objects that depended on it.
func TestEarlierSignatureWithADependentStopsTheUpgrade(t *testing.T) {
	useEarlierReleases(t)
	const remind = `CREATE FUNCTION remind(name text) RETURNS SETOF queen.schedule_row
		BEGIN ATOMIC SELECT * FROM queen.set_schedule_v1('reminders', name, '@yearly', '1'); END`
	const refusal = `function public\.remind\(text\) depends on function %s.*recreate them`
	const retired = `SELECT proname::text FROM pg_proc WHERE starts_with(proname, '_retired_')`
	forEachWay(t, releases[5], func(t *testing.T, in *installation, upgrade upgrader) {
		in.exec(remind)
		require.Regexp(t, fmt.Sprintf(refusal, "set_schedule_v1"), upgrade(current))

		require.NoError(t, upgrade(releases[7]))
		require.Len(t, in.query(retired), 1)
		require.Regexp(t, `"functionsEdited": ?false`, in.run(current, "", "migrate", "status"))
		require.Regexp(t, fmt.Sprintf(refusal, "_retired_set_schedule_v1"), upgrade(current))
		in.exec(`SELECT remind('anna')`)

		in.exec(`DROP FUNCTION remind`)
		require.NoError(t, upgrade(current))
		require.Empty(t, in.query(retired))
		in.exec(remind + `; SELECT remind('ben')`)
		require.Equal(t, []string{"anna", "ben"}, in.query(`SELECT name FROM queen.list_schedules_v1() ORDER BY 1`))
		require.Regexp(t, `"state": ?"current"`, in.run(current, "", "migrate", "status"))
		require.Empty(t, in.query(`SELECT d::text FROM queen.doctor_v1() d (topic) WHERE topic = 'functions'`))
	})
}
