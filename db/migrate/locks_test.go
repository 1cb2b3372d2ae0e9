package migrate

import (
	"testing"

	"github.com/stretchr/testify/require"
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
	_, err := b.conn.Exec(t.Context(), withLockAttempts(`ALTER TABLE a ADD n int;`, 2))
	require.ErrorContains(t, err, "migrate again when they have ended (SQLSTATE 55P03)")
}
