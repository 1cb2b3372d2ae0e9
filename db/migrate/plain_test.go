package migrate

import (
	"io"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

func plain(t *testing.T, src source, from extensionVersion) string {
	t.Helper()
	var b strings.Builder
	require.NoError(t, writePlain(&b, src, from))
	return b.String()
}

// runPlain prepares the script, as the strictest drivers do. PostgreSQL then accepts only one statement.
func runPlain(t *testing.T, conn *pgx.Conn, text string) error {
	return conn.PgConn().ExecParams(t.Context(), text, nil, nil, nil, nil).Read().Err
}

func TestPlainScriptEqualsMigration(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	require.NoError(t, PrintPlain(&text, 0))
	require.Empty(t, regexp.MustCompile(`[%?\\]|[^:]:\w|\$\{|[^\x00-\x7f]`).FindAllString(text.String(), 3),
		"drivers and migration tools would replace these, or decode them wrongly")

	migrated, b := setup(t), setup(t)
	_, dsn := newOwner(t, b)
	require.NoError(t, Up(t.Context(), migrated.dsn, nil))
	conn := openConn(t, dsn)
	execSQL(t, conn, `SET standard_conforming_strings = off; SET default_transaction_isolation = 'serializable'`)
	require.NoError(t, runPlain(t, conn, text.String()))
	require.NoError(t, Check(t.Context(), b.conn))
	execSQL(t, b.conn, `REASSIGN OWNED BY `+conn.Config().User+` TO current_user`)
	requireSameCatalogue(t, migrated, b)
}

// Alembic and Drizzle apply all of an application's migrations to a new database in one transaction.
func TestPlainScriptsOfSeveralReleasesInOneTransaction(t *testing.T) {
	t.Parallel()
	first, second := small(1, 1), indexed()
	first.functions.(fstest.MapFS)["010/g.sql"] = &fstest.MapFile{Data: []byte(`
		CREATE FUNCTION queen.gone() RETURNS int LANGUAGE sql AS 'SELECT 1';
		CREATE VIEW queen.gone_too AS SELECT 1;
		CREATE OR REPLACE FUNCTION queen._g() RETURNS int LANGUAGE sql AS 'SELECT 1';`)}
	second.functions.(fstest.MapFS)["010/g.sql"] = &fstest.MapFile{Data: []byte(
		`CREATE OR REPLACE FUNCTION queen._g() RETURNS text LANGUAGE sql AS $$ SELECT '%s :a ? \:b'::text $$;`)}
	b := setup(t)
	execSQL(t, b.conn, `SET lock_timeout = '7s'; BEGIN; SET LOCAL timezone = 'Asia/Tokyo'; SAVEPOINT s`)
	settings := lines(t, b.conn, allSettings)
	install, upgrade := plain(t, first, extensionVersion{}), plain(t, second, versionOf(t, first))
	for _, text := range []string{install, upgrade, upgrade, install} {
		require.NoError(t, runPlain(t, b.conn, text))
		require.Equal(t, settings, lines(t, b.conn, allSettings))
	}
	execSQL(t, b.conn, `CREATE TABLE my_orders (); COMMIT; SELECT FROM public.my_orders`)
	require.NoError(t, check(t.Context(), b.conn, second))
	require.Equal(t, "queen._g() queen.f()", routines(t, b))
	require.Equal(t, `%s :a ? \:b`, scalar[string](t, b.conn, `SELECT queen._g()`))
}

// Until the old function is gone, a call without the new argument matches both.
func TestPlainUpgradeAddsAParameterWithADefault(t *testing.T) {
	t.Parallel()
	first, second := small(1, 1), indexed()
	for parameters, src := range map[string]source{"": first, "p int DEFAULT 1": second} {
		src.functions.(fstest.MapFS)["010/g.sql"] = &fstest.MapFile{Data: []byte(`
			CREATE OR REPLACE FUNCTION queen._g(` + parameters + `) RETURNS int LANGUAGE sql AS 'SELECT 7';
			CREATE OR REPLACE FUNCTION queen.h() RETURNS int LANGUAGE sql AS 'SELECT queen._g()';`)}
	}
	b := setup(t)
	require.NoError(t, runPlain(t, b.conn, plain(t, first, extensionVersion{})))
	require.NoError(t, runPlain(t, b.conn, plain(t, second, versionOf(t, first))))
	require.Equal(t, 7, scalar[int](t, b.conn, `SELECT queen.h()`))
}

func TestPlainUpgradeByAnAdministrator(t *testing.T) {
	t.Parallel()
	b := setup(t)
	role, dsn := newOwner(t, b)
	require.NoError(t, up(t.Context(), dsn, nil, small(1, 1)))
	next := small(2, 2)
	next.migrations.(fstest.MapFS)["00002_b.sql"] = &fstest.MapFile{Data: []byte("-- +goose Up\nCREATE TABLE queen.b ();\n")}
	execSQL(t, b.conn, `BEGIN`)
	require.NoError(t, runPlain(t, b.conn, plain(t, next, extensionVersion{})))
	require.True(t, scalar[bool](t, b.conn, `SELECT current_user = session_user`))
	execSQL(t, b.conn, `COMMIT`)
	require.Equal(t, role, scalar[string](t, b.conn, `SELECT tableowner::text FROM pg_tables WHERE tablename = 'b'`))
}

func TestWaitingPlainUpgradeReleasesTheLocksOfEarlierMigrations(t *testing.T) {
	t.Parallel()
	b := setup(t)
	files := map[string]string{"00001_a.sql": tableA + "CREATE TABLE queen.b ();\n"}
	require.NoError(t, up(t.Context(), b.dsn, nil, newSource(1, files)))
	files["00015_a.sql"] = "-- +goose Up\nALTER TABLE queen.a ADD n int;\n"
	files["00016_b.sql"] = "-- +goose Up\nALTER TABLE queen.b ADD n int;\n"
	reader, tool := openConn(t, b.dsn), openConn(t, b.dsn)
	execSQL(t, reader, `BEGIN; SELECT FROM queen.b`)
	text, done := plain(t, newSource(2, files), extensionVersion{}), make(chan error, 1)
	go func() { done <- runPlain(t, tool, text) }()
	awaitSession(t, b, `wait_event_type = 'Lock'`)
	execSQL(t, b.conn, `SET lock_timeout = '10s'; INSERT INTO queen.a VALUES (1)`)
	execSQL(t, reader, `COMMIT`)
	require.NoError(t, <-done)
}

func TestPlainScriptRefuses(t *testing.T) {
	t.Parallel()
	b := setup(t)
	text := plain(t, indexed(), versionOf(t, small(1, 1)))
	require.ErrorContains(t, runPlain(t, b.conn, text), "lacks release 1")
	require.NoError(t, up(t.Context(), b.dsn, nil, small(1, 1)))
	for want, prepare := range map[string]string{
		"read committed":         `SET TRANSACTION ISOLATION LEVEL REPEATABLE READ`,
		"unfinished":             `CREATE INDEX i ON queen.a (id); UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'queen.i'::regclass`,
		"no migration history":   `CREATE TABLE queen.queues (); TRUNCATE queen.schema_migrations`,
		"ALTER EXTENSION regent": `UPDATE pg_extension SET extname = 'regent' WHERE extname = 'plpgsql'`,
	} {
		execSQL(t, b.conn, `BEGIN; `+prepare)
		require.ErrorContains(t, runPlain(t, b.conn, text), want)
		execSQL(t, b.conn, `ROLLBACK`)
	}
	execSQL(t, openConn(t, b.dsn), `SELECT pg_advisory_lock(778120010)`)
	require.ErrorContains(t, runPlain(t, b.conn, text), "another migration is running")
	for _, release := range []int{-1, Release, Release + 1} {
		require.ErrorContains(t, PrintPlain(io.Discard, release), "not an earlier release")
	}
}
