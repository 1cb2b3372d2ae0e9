package migrate

import (
	"maps"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

const tableA = "-- +goose Up\nCREATE TABLE queen.a (id int);\n"

// with adds function files to one migration.
func with(files map[string]string) source {
	all := maps.Clone(files)
	all["00001_a.sql"] = tableA
	return newSource(1, all)
}

func routines(t *testing.T, b testDB) string {
	t.Helper()
	return scalar[string](t, b.conn, `SELECT coalesce(string_agg(x, ' ' ORDER BY x), '') FROM (
		SELECT p.oid::regprocedure::text FROM pg_proc p WHERE p.pronamespace = 'queen'::regnamespace
		UNION ALL SELECT c.oid::regclass::text FROM pg_class c WHERE c.relnamespace = 'queen'::regnamespace AND c.relkind = 'v') s(x)`)
}

// requireNothingPublic checks that a role without grants can call none of the routines.
func requireNothingPublic(t *testing.T, b testDB) {
	t.Helper()
	const all = `SELECT oid::regprocedure::text FROM pg_proc WHERE pronamespace = 'queen'::regnamespace`
	require.NotEmpty(t, lines(t, b.conn, all))
	require.Empty(t, lines(t, b.conn, all+` AND has_function_privilege('pg_monitor', oid, 'EXECUTE')`))
}

func TestLeftoversAreDropped(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, with(map[string]string{
		"001/row.sql": "CREATE OR REPLACE VIEW queen.old_row AS SELECT 0::bigint AS n WHERE false;",
		"010/old.sql": "CREATE OR REPLACE FUNCTION queen.old_name() RETURNS SETOF queen.old_row LANGUAGE sql AS 'SELECT 1::bigint';",
		"010/two.sql": "CREATE OR REPLACE FUNCTION queen.two(a int) RETURNS int LANGUAGE sql AS 'SELECT 1';",
		"010/pro.sql": "CREATE OR REPLACE PROCEDURE queen.pro() LANGUAGE sql AS '';",
		"010/use.sql": "CREATE OR REPLACE VIEW queen.uses AS SELECT n FROM queen.old_name();",
		"010/trg.sql": "CREATE OR REPLACE FUNCTION queen.trg() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';",
	})))
	// A defaulted parameter makes a second function unless the first goes.
	require.NoError(t, up(t.Context(), b.dsn, nil, with(map[string]string{
		"010/two.sql": "CREATE OR REPLACE FUNCTION queen.two(a int, b int DEFAULT 2) RETURNS int LANGUAGE sql AS 'SELECT b';",
	})))
	require.Equal(t, "queen.trg() queen.two(integer,integer)", routines(t, b))
	require.Equal(t, 2, scalar[int](t, b.conn, `SELECT queen.two(1)`))
}

// A private helper may change its result type or the names of its parameters; a
// public function may not.
func TestPrivateHelpersMayChange(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, with(map[string]string{
		"010/h.sql": "CREATE OR REPLACE FUNCTION queen._h(a int) RETURNS int LANGUAGE sql AS 'SELECT 1';",
		"010/f.sql": "CREATE OR REPLACE FUNCTION queen.f(a int) RETURNS int LANGUAGE sql AS 'SELECT queen._h(1)';",
	})))
	require.NoError(t, up(t.Context(), b.dsn, nil, with(map[string]string{
		"010/h.sql": "CREATE OR REPLACE FUNCTION queen._h(b int) RETURNS bigint LANGUAGE sql AS 'SELECT 2::bigint';",
		"010/f.sql": "CREATE OR REPLACE FUNCTION queen.f(a int) RETURNS int LANGUAGE sql AS 'SELECT queen._h(1)::int';",
	})))
	require.Equal(t, 2, scalar[int](t, b.conn, `SELECT queen.f(1)`))
	err := up(t.Context(), b.dsn, nil, with(map[string]string{
		"010/f.sql": "CREATE OR REPLACE FUNCTION queen.f(a int) RETURNS bigint LANGUAGE sql AS 'SELECT 3::bigint';",
	}))
	require.ErrorContains(t, err, "cannot change return type")
	require.Equal(t, 2, scalar[int](t, b.conn, `SELECT queen.f(1)`))
}

// Any error in a function file rolls back all files.
func TestBadFunctionRollsEverythingBack(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ text, want string }{
		"statement": {"SELECT 1;\nCREATE FUNCTON queen.bad();\n", "functions/010/z.sql:2"},
		"body":      {"CREATE FUNCTION queen.bad() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETRUN 1; END';", "bad(): "},
		"reference": {"CREATE FUNCTION queen.bad() RETURNS int LANGUAGE sql AS 'SELECT nowhere FROM queen.missing';", "queen.missing"},
		"dollars":   {"CREATE FUNCTION queen.bad() RETURNS int LANGUAGE sql AS $$ SELECT 1;", "functions/010/z.sql:1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := setup(t)
			require.NoError(t, up(t.Context(), b.dsn, nil, small(1, 1)))
			bad := small(2, 2)
			bad.functions.(fstest.MapFS)["010/z.sql"] = &fstest.MapFile{Data: []byte(tc.text)}
			bad.functions.(fstest.MapFS)["020/later.sql"] = &fstest.MapFile{Data: []byte("SELECT $$1$$;")}
			err := up(t.Context(), b.dsn, nil, bad)
			require.ErrorContains(t, err, tc.want)
			require.Equal(t, "queen.f()", routines(t, b))
			require.Equal(t, 1, scalar[int](t, b.conn, `SELECT queen.f()`))
			require.NoError(t, check(t.Context(), b.conn, small(1, 1)))
			require.NoError(t, up(t.Context(), b.dsn, nil, small(2, 2)), "the fixed build goes on")
			require.Equal(t, 2, scalar[int](t, b.conn, `SELECT queen.f()`))
		})
	}
}

// Files may come in any order: a body may use what a later file defines.
func TestFilesMayUseLaterOnes(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, with(map[string]string{
		"010/a.sql": "CREATE FUNCTION queen.f() RETURNS int LANGUAGE sql AS 'SELECT queen._g()';",
		"020/b.sql": "CREATE FUNCTION queen._g() RETURNS int LANGUAGE sql AS 'SELECT 5';",
	})))
	require.Equal(t, 5, scalar[int](t, b.conn, `SELECT queen.f()`))
}

func TestHashCoversPathsAndContents(t *testing.T) {
	t.Parallel()
	hashes := map[string]bool{}
	for _, files := range []map[string]string{
		{"010/a.sql": "x"}, {"010/b.sql": "x"}, {"010/a.sql": "y"}, {"010/a.sql": "x", "010/b.sql": ""}, {},
	} {
		got, err := with(files).read()
		require.NoError(t, err)
		hashes[got.hash] = true
		require.Equal(t, int64(1), got.version())
	}
	require.Len(t, hashes, 5)
}

// A call keeps the body that it started with, so it needs the helpers of the old release until it ends.
func TestCallInProgressSurvivesAnUpgrade(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, with(map[string]string{
		"010/gone.sql":    "CREATE OR REPLACE FUNCTION queen._gone() RETURNS int LANGUAGE sql AS 'SELECT 1';",
		"010/changed.sql": "CREATE OR REPLACE FUNCTION queen._changed() RETURNS int LANGUAGE sql AS 'SELECT 1';",
		"010/f.sql": `CREATE OR REPLACE FUNCTION queen.f() RETURNS int LANGUAGE plpgsql AS
			'BEGIN PERFORM pg_advisory_xact_lock(1); PERFORM FROM queen.a; RETURN queen._gone(); END';`,
	})))
	execSQL(t, b.conn, `SELECT pg_advisory_lock(1)`)
	caller, called, migrated := openConn(t, b.dsn), make(chan error), make(chan error)
	var result int
	go func() { called <- caller.QueryRow(t.Context(), `SELECT queen.f()`).Scan(&result) }()
	eventually(t, "the call waits", func() bool {
		return scalar[bool](t, b.conn, `SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'advisory')`)
	})

	go func() {
		migrated <- up(t.Context(), b.dsn, nil, with(map[string]string{
			"010/changed.sql": "CREATE OR REPLACE FUNCTION queen._changed() RETURNS bigint LANGUAGE sql AS 'SELECT 2::bigint';",
			"010/f.sql":       "CREATE OR REPLACE FUNCTION queen.f() RETURNS int LANGUAGE sql AS 'SELECT queen._changed()::int';",
		}))
	}()
	eventually(t, "the new functions are committed", func() bool {
		return scalar[bool](t, b.conn, `SELECT prosrc LIKE '%changed%' FROM pg_proc WHERE oid = 'queen.f'::regproc`)
	})
	requireNothingPublic(t, b)
	execSQL(t, b.conn, `SELECT pg_advisory_unlock(1)`)
	require.NoError(t, <-called)
	require.Equal(t, 1, result)
	require.NoError(t, <-migrated)
	require.Equal(t, "queen._changed() queen.f()", routines(t, b))
	require.Equal(t, 2, scalar[int](t, b.conn, `SELECT queen.f()`))
}

// A statement that has resolved a function and then waits for a lock still needs that function's oid.
func TestStatementInProgressSurvivesANewParameter(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, with(map[string]string{
		"010/f.sql": "CREATE OR REPLACE FUNCTION queen.f(a int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';",
	})))
	execSQL(t, b.conn, `SELECT pg_advisory_lock(1)`)
	caller, called, migrated := openConn(t, b.dsn), make(chan error), make(chan error)
	go func() {
		_, err := caller.Exec(t.Context(), `SELECT pg_advisory_xact_lock(1), query_to_xml('TABLE queen.a', true, true, ''), queen.f(1)`)
		called <- err
	}()
	eventually(t, "the call waits", func() bool {
		return scalar[bool](t, b.conn, `SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'advisory')`)
	})

	go func() {
		migrated <- up(t.Context(), b.dsn, nil, with(map[string]string{
			"010/f.sql": "CREATE OR REPLACE FUNCTION queen.f(a int, b int DEFAULT 2) RETURNS int LANGUAGE sql AS 'SELECT b';",
		}))
	}()
	eventually(t, "the new function is committed", func() bool {
		return scalar[bool](t, b.conn, `SELECT EXISTS (SELECT FROM pg_proc WHERE proname = 'f' AND pronargs = 2)`)
	})
	execSQL(t, b.conn, `SELECT pg_advisory_unlock(1)`)
	require.NoError(t, <-called)
	require.NoError(t, <-migrated)
	require.Equal(t, "queen.f(integer,integer)", routines(t, b))
}

func TestGrantsSurviveANewParameter(t *testing.T) {
	t.Parallel()
	b := setup(t)
	function := func(parameters string) source {
		return with(map[string]string{"010/f.sql": "CREATE OR REPLACE FUNCTION queen.f(" + parameters +
			") RETURNS int LANGUAGE sql AS 'SELECT 1';"})
	}
	require.NoError(t, up(t.Context(), b.dsn, nil, function("a int")))
	execSQL(t, b.conn, `GRANT EXECUTE ON FUNCTION queen.f(int) TO pg_signal_backend`)

	require.NoError(t, up(t.Context(), b.dsn, nil, function("a int, b int DEFAULT 2")))

	require.True(t, scalar[bool](t, b.conn, `SELECT has_function_privilege('pg_signal_backend', 'queen.f(int, int)', 'EXECUTE')`))
	require.False(t, scalar[bool](t, b.conn, `SELECT has_function_privilege('pg_monitor', 'queen.f(int, int)', 'EXECUTE')`))
}
