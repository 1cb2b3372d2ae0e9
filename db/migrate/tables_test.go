package migrate

import (
	"context"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// indexed is the release after small(1, 1). It adds a column, and then builds an index concurrently.
func indexed() source {
	src := small(2, 2)
	files := src.migrations.(fstest.MapFS)
	files["00015_b.sql"] = &fstest.MapFile{Data: []byte("-- +goose Up\nALTER TABLE queen.a ADD n int;\n")}
	files["00020_c.sql"] = &fstest.MapFile{Data: []byte(
		"-- +goose NO TRANSACTION\n-- +goose Up\nCREATE INDEX CONCURRENTLY IF NOT EXISTS a_id_idx ON queen.a (id);\n")}
	return src
}

// start runs an upgrade in the background.
func start(ctx context.Context, dsn string, src source) <-chan error {
	done := make(chan error, 1)
	go func() { done <- up(ctx, dsn, nil, src) }()
	return done
}

// awaitSession waits until a session of the database meets a condition on pg_stat_activity.
func awaitSession(t *testing.T, b testDB, condition string) {
	t.Helper()
	eventually(t, condition, func() bool {
		return scalar[bool](t, b.conn, `SELECT count(*) > 0 FROM pg_stat_activity
			WHERE datname = current_database() AND pid <> pg_backend_pid() AND `+condition)
	})
}

// startReport opens a transaction that has a snapshot and uses nothing of Regent.
func startReport(t *testing.T, b testDB) (end func()) {
	conn := openConn(t, b.dsn)
	execSQL(t, conn, `BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM pg_class`)
	return func() { execSQL(t, conn, `COMMIT`) }
}

// newOwner creates a role that may only log in and create schemas, and returns it with its connection string.
func newOwner(t *testing.T, b testDB) (role, dsn string) {
	database := b.conn.Config().Database
	role = database + "_app"
	execSQL(t, b.conn, fmt.Sprintf(`CREATE ROLE %[1]s LOGIN PASSWORD 'secret'; GRANT CREATE ON DATABASE %[2]s TO %[1]s`, role, database))
	t.Cleanup(func() {
		execSQL(t, openConn(t, b.dsn), fmt.Sprintf(`DROP OWNED BY %[1]s CASCADE; DROP ROLE %[1]s`, role))
	})
	return role, withDatabase(t, b.dsn, database, role, "secret")
}

func TestUpgradeOutlastsTheTimeoutsOfItsRole(t *testing.T) {
	t.Parallel()
	b := setup(t)
	role, dsn := newOwner(t, b)
	require.NoError(t, up(t.Context(), dsn, nil, small(1, 1)))
	for _, name := range lines(t, b.conn, `SELECT name FROM pg_settings WHERE name ~ '^(lock|statement|transaction)_timeout$'`) {
		execSQL(t, b.conn, `ALTER ROLE `+role+` SET `+name+` = '2s'`)
	}
	end := startReport(t, b)
	done := start(t.Context(), dsn, indexed())
	awaitSession(t, b, `wait_event_type = 'Lock' AND query_start < now() - interval '2.5s'`)
	end()
	require.NoError(t, <-done)
}

func TestInstallationDoesNotWaitForReports(t *testing.T) {
	t.Parallel()
	b := setup(t)
	startReport(t, b)
	done := start(t.Context(), b.dsn, indexed())
	eventually(t, "the installation ends", func() bool { return len(done) > 0 })
	require.NoError(t, <-done)
}

func TestInterruptedIndexStopsNeitherServersNorWriters(t *testing.T) {
	t.Parallel()
	b := setup(t)
	installed := small(1, 1)
	installed.oldestServer = 1
	require.NoError(t, up(t.Context(), b.dsn, nil, installed))
	end := startReport(t, b)
	done := start(t.Context(), b.dsn, indexed())
	awaitSession(t, b, `wait_event_type = 'Lock'`)
	execSQL(t, b.conn, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`)
	require.Error(t, <-done)
	end()

	writer := openConn(t, b.dsn)
	execSQL(t, writer, `BEGIN; INSERT INTO queen.a VALUES (1)`)
	done = start(t.Context(), b.dsn, indexed())
	awaitSession(t, b, `wait_event_type = 'Lock' AND query LIKE 'DROP INDEX%'`)
	execSQL(t, b.conn, `SET lock_timeout = '10s'; INSERT INTO queen.a VALUES (2)`)
	require.NoError(t, check(t.Context(), b.conn, installed), "the old server starts")
	execSQL(t, writer, `COMMIT`)
	require.NoError(t, <-done)

	direct := setup(t)
	require.NoError(t, up(t.Context(), direct.dsn, nil, small(1, 1)))
	require.NoError(t, up(t.Context(), direct.dsn, nil, indexed()))
	requireSameCatalogue(t, direct, b)
	require.True(t, scalar[bool](t, b.conn, `SELECT indisvalid FROM pg_index WHERE indexrelid = 'queen.a_id_idx'::regclass`))
}

func TestUnfinishedUpgradeIsLeftToItsRelease(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, small(1, 1)))
	broken, earlier := indexed(), indexed()
	broken.functions.(fstest.MapFS)["010/f.sql"].Data = []byte("SELECT 1 / 0")
	delete(earlier.migrations.(fstest.MapFS), "00020_c.sql")
	require.ErrorContains(t, up(t.Context(), b.dsn, nil, broken), "division by zero")
	require.ErrorIs(t, up(t.Context(), b.dsn, nil, earlier), ErrAhead)
	require.NoError(t, up(t.Context(), b.dsn, nil, indexed()))
}

func TestRepeatedUpgradeDropsTheLeftovers(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, small(1, 1)))
	next := with(map[string]string{"010/g.sql": "CREATE OR REPLACE FUNCTION queen.g() RETURNS int LANGUAGE sql AS 'SELECT 1';"})
	end := startReport(t, b)
	ctx, interrupt := context.WithCancel(t.Context())
	done := start(ctx, b.dsn, next)
	eventually(t, "the functions are replaced", func() bool { return check(t.Context(), b.conn, next) == nil })
	interrupt()
	<-done
	end()
	require.NoError(t, up(t.Context(), b.dsn, nil, next))
	require.Equal(t, "queen.g()", routines(t, b))
	require.NoError(t, check(t.Context(), b.conn, next))
}

// A migrator whose machine is suspended or cut off cannot release its locks itself.
func TestHungMigratorLosesItsLocks(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, small(1, 1)))
	s, err := openSession(t.Context(), b.dsn)
	require.NoError(t, err)
	defer s.close()
	execSQL(t, s.conn, `BEGIN; ALTER TABLE queen.a ADD n int`)
	execSQL(t, b.conn, `SET lock_timeout = '30s'; INSERT INTO queen.a VALUES (1)`)
}

// The functions run as the role that installed them, whoever upgrades them.
func TestUpgradeByAnAdministrator(t *testing.T) {
	t.Parallel()
	b := setup(t)
	_, dsn := newOwner(t, b)
	const define = "CREATE OR REPLACE FUNCTION queen.f() RETURNS bigint LANGUAGE sql SECURITY DEFINER AS 'SELECT count(*) FROM queen.%s';"
	files := map[string]string{"00001_a.sql": tableA, "010/f.sql": fmt.Sprintf(define, "a")}
	require.NoError(t, up(t.Context(), dsn, nil, newSource(1, files)))
	files["00002_b.sql"], files["010/f.sql"] = "-- +goose Up\nCREATE TABLE queen.b ();\n", fmt.Sprintf(define, "b")
	require.NoError(t, up(t.Context(), b.dsn, nil, newSource(2, files)))
	execSQL(t, openConn(t, dsn), `SELECT queen.f()`)
}

// Outside a transaction, nothing limits a wait for a lock or undoes half of a migration. A block may convert rows
// there, if it commits as it goes.
//
//test:quick
func TestMigrationsWithoutATransactionDoNotLockTables(t *testing.T) {
	t.Parallel()
	src, err := builtin()
	require.NoError(t, err)
	migrations, err := src.migrationFiles()
	require.NoError(t, err)
	for _, m := range migrations {
		if !m.noTransaction {
			continue
		}
		written, err := fs.ReadFile(src.migrations, m.file.path)
		require.NoError(t, err)
		text := regexp.MustCompile(`--.*|'[^']*'`).ReplaceAllString(string(written), "")
		text = regexp.MustCompile(`(?s)DO \$\$.*?\$\$`).ReplaceAllStringFunc(text, func(block string) string {
			require.Regexp(t, commit, block, m.file.path)
			require.NotRegexp(t, `\b(ALTER|CREATE|DROP|LOCK|TRUNCATE)\b`, block, m.file.path)
			return "DO "
		})
		for statement := range strings.SplitSeq(strings.TrimSuffix(strings.TrimSpace(text), ";"), ";") {
			require.Regexp(t, `^\s*(CREATE (UNIQUE )?INDEX CONCURRENTLY IF NOT EXISTS|DROP INDEX CONCURRENTLY IF EXISTS|COMMENT ON|DO) `,
				statement, m.file.path)
		}
	}
}
