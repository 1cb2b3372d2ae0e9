package session

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dberr"
	"regent.local/regent/db/dbtest"
)

func TestALockTimeoutAppliesToOneStatement(t *testing.T) {
	t.Parallel()
	ctx, database := t.Context(), dbtest.New(t)
	conn, holder := database.Conn(t), database.Conn(t)
	_, err := holder.Exec(ctx, `CREATE TABLE t (n int UNIQUE DEFERRABLE INITIALLY DEFERRED); SELECT pg_advisory_lock(1)`)
	require.NoError(t, err)
	var before, after string
	require.NoError(t, conn.QueryRow(ctx, `SHOW lock_timeout`).Scan(&before))
	short := LockTimeout{conn, 50}
	for name, run := range map[string]func(sql string) error{
		"Exec":     func(sql string) error { _, err := short.Exec(ctx, sql); return err },
		"QueryRow": func(sql string) error { return short.QueryRow(ctx, sql).Scan(new(int)) },
		"Query": func(sql string) error {
			rows, _ := short.Query(ctx, sql)
			_, err := pgx.CollectRows(rows, pgx.RowTo[int])
			return err
		},
	} {
		for sql, code := range map[string]string{
			`SELECT 1 FROM pg_advisory_xact_lock(1)`:    "55P03",
			`INSERT INTO t VALUES (1), (1) RETURNING n`: "23505", // at the commit, after the rows
			`SELECT n FROM missing`:                     "42P01",
		} {
			var failure *pgconn.PgError
			require.ErrorAs(t, run(sql), &failure, "%s: %s", name, sql)
			require.Equal(t, code, failure.Code, name)
		}
		require.NoError(t, run(`SELECT 1`), name)
		require.NoError(t, conn.QueryRow(ctx, `SHOW lock_timeout`).Scan(&after))
		require.Equal(t, before, after, name)
	}
}

// A caller that took this for a fault of its statement would repeat the parts of a call that may have committed.
func TestASessionThatEndsInItsCommitIsALostConnection(t *testing.T) {
	t.Parallel()
	ctx, conn := t.Context(), dbtest.New(t).Conn(t)
	_, err := conn.Exec(ctx, `CREATE TABLE t ();
		CREATE FUNCTION end_session() RETURNS trigger LANGUAGE plpgsql
			AS 'BEGIN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(60); END';
		CREATE CONSTRAINT TRIGGER end_session AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION end_session()`)
	require.NoError(t, err)
	_, err = LockTimeout{conn, 50}.Exec(ctx, `INSERT INTO t DEFAULT VALUES`)
	require.ErrorIs(t, dberr.From(err), dberr.ErrUnavailable)
	require.True(t, dberr.CutOff(err), err)
	require.True(t, dberr.Unknown(err), err)
}
