package migrate

import (
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
)

func TestWaitingMigrationDoesNotBlockReaders(t *testing.T) {
	t.Parallel()
	b := setup(t)
	files := map[string]string{"00001_a.sql": "-- +goose Up\nCREATE TABLE queen.a (id int);\nCREATE TABLE queen.b (id int);\n"}
	require.NoError(t, up(t.Context(), b.dsn, nil, newSource(1, files)))
	files["00015_b.sql"] = "-- +goose Up\nALTER TABLE queen.a ADD n int;\nINSERT INTO queen.a (n) VALUES (1);\nALTER TABLE queen.b ADD n int;\n"

	app := openConn(t, b.dsn)
	execSQL(t, app, `BEGIN; SELECT FROM queen.b`)
	upgraded := make(chan error, 1)
	go func() { upgraded <- up(t.Context(), b.dsn, nil, newSource(1, files)) }()
	eventually(t, "the migration waits", func() bool {
		return scalar[bool](t, b.conn, `SELECT count(*) > 0 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`)
	})
	execSQL(t, b.conn, `SET lock_timeout = '10s'; SELECT FROM queen.a, queen.b`)
	execSQL(t, app, `COMMIT`)
	require.NoError(t, <-upgraded)
	require.Equal(t, 1, scalar[int](t, b.conn, `SELECT count(n) FROM queen.a`), "failed attempts are rolled back")
}

func TestLockAttemptsGiveUp(t *testing.T) {
	t.Parallel()
	b := setup(t)
	execSQL(t, b.conn, `CREATE TABLE a (id int)`)
	execSQL(t, openConn(t, b.dsn), `BEGIN; SELECT FROM a`)
	_, err := b.conn.Exec(t.Context(), withLockAttempts(sqlNoRelations, `ALTER TABLE a ADD n int;`, 2))
	require.ErrorContains(t, err, "migrate again when they have ended (SQLSTATE 55P03)")
}

// Calls wait while the function files are applied, so that must not take a round trip for each file.
func TestFunctionFilesShareOneRoundTrip(t *testing.T) {
	t.Parallel()
	const count = 200
	returning := func(release int, result string) source {
		files := map[string]string{"00001_a.sql": "-- +goose Up\nCREATE TABLE queen.a (id int);\n"}
		for i := range count {
			files[fmt.Sprintf("010/f%d.sql", i)] = fmt.Sprintf("CREATE OR REPLACE FUNCTION queen._f%d() RETURNS %s LANGUAGE sql AS 'SELECT 1';", i, result)
		}
		return newSource(release, files)
	}
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, returning(1, "int")))
	changed, err := returning(2, "bigint").read() // a new result type needs the most passes
	require.NoError(t, err)

	conn := openConn(t, b.dsn)
	var trace strings.Builder
	conn.PgConn().Frontend().Trace(&trace, pgproto3.TracerOptions{SuppressTimestamps: true})
	require.NoError(t, (&session{conn: conn}).applyFunctions(t.Context(), slog.New(slog.DiscardHandler), changed, sqlNoRelations, ""))
	require.Less(t, strings.Count(trace.String(), "ReadyForQuery"), count)
	require.Equal(t, "bigint", scalar[string](t, b.conn, `SELECT pg_typeof(queen._f199())::text`))
}

// Each call reads the tables in the opposite order to the migration's, and so holds the one that it needs next.
func TestMigrationGetsItsLocksUnderLoad(t *testing.T) {
	t.Parallel()
	b := setup(t)
	files := map[string]string{"00001_a.sql": tableA + "CREATE TABLE queen.b ();\n"}
	require.NoError(t, up(t.Context(), b.dsn, nil, newSource(1, files)))
	files["00015_b.sql"] = "-- +goose Up\nALTER TABLE queen.a ADD n int;\nALTER TABLE queen.b ADD n int;\n"
	var calls errgroup.Group
	var upgraded atomic.Bool
	for range 4 {
		conn := openConn(t, b.dsn)
		calls.Go(func() (err error) {
			for err == nil && !upgraded.Load() {
				_, err = conn.Exec(t.Context(), `SELECT FROM queen.b; SELECT pg_sleep(0.01); SELECT FROM queen.a`)
			}
			return err
		})
	}
	err := up(t.Context(), b.dsn, nil, newSource(1, files))
	upgraded.Store(true)
	require.NoError(t, calls.Wait())
	require.NoError(t, err)
}
