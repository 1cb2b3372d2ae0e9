package pool

import (
	"context"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/dbtest"
)

func divide(t *testing.T, dsn string, size int) (*pgxpool.Pool, *Maintenance) {
	whole, err := Open(t.Context(), Config{URL: dsn, Size: size, ExecMode: "cache_statement"})
	require.NoError(t, err)
	requests, maintenance, err := Divide(t.Context(), whole, true)
	t.Cleanup(requests.Close)
	t.Cleanup(maintenance.Close)
	require.NoError(t, err)
	return requests, maintenance
}

func backend(t *testing.T, conn db.DBTX) (pid int) {
	require.NoError(t, conn.QueryRow(t.Context(), `SELECT pg_backend_pid()`).Scan(&pid))
	return pid
}

// openSessions makes n connections of a pool busy at once, and returns their process ids.
func openSessions(t *testing.T, pool *pgxpool.Pool, n int32) (pids []int) {
	for range n {
		conn, err := pool.Acquire(t.Context())
		require.NoError(t, err)
		defer conn.Release()
		pids = append(pids, backend(t, conn))
	}
	return pids
}

func TestMaintenanceOfABusyServerHasItsOwnConnectionsWithinThePoolSize(t *testing.T) {
	t.Parallel()
	requests, maintenance := divide(t, dbtest.NewEmpty(t).DSN, 12)
	require.Equal(t, backend(t, requests), backend(t, maintenance), "an idle server needs one connection")

	ofRequests := openSessions(t, requests, requests.Config().MaxConns)
	openSessions(t, maintenance.own, 2) // on a slow machine, a step would not wait for them to open
	all := map[int]bool{}
	for step := range 4 {
		tx, err := maintenance.Begin(t.Context())
		require.NoError(t, err, "a step does not wait for other steps to end")
		defer func() { require.NoError(t, tx.Rollback(context.Background())) }()
		if pid := backend(t, tx); step < 2 {
			require.NotContains(t, ofRequests, pid)
			all[pid] = true
		} else {
			require.Contains(t, ofRequests, pid)
		}
	}
	require.Equal(t, 12, len(ofRequests)+len(all))
	require.Equal(t, 3, New(Config{}, requests, nil).WaitSlots(), "a quarter of the whole pool")
}

func TestMaintenanceReleasesItsConnectionsAfterEveryKindOfCall(t *testing.T) {
	t.Parallel()
	requests, maintenance := divide(t, dbtest.NewEmpty(t).DSN, 12)
	ofRequests := openSessions(t, requests, 3)
	openSessions(t, maintenance.own, 2)
	ctx := t.Context()
	for name, call := range map[string]func(sql string) error{
		"Exec":     func(sql string) error { _, err := maintenance.Exec(ctx, sql); return err },
		"QueryRow": func(sql string) error { return maintenance.QueryRow(ctx, sql).Scan(new(int)) },
		"Query": func(sql string) error {
			rows, err := maintenance.Query(ctx, sql)
			if err == nil {
				_, err = pgx.CollectRows(rows, pgx.RowTo[int])
			}
			return err
		},
		"Begin": func(sql string) error {
			return pgx.BeginFunc(ctx, maintenance, func(tx pgx.Tx) error { _, err := tx.Exec(ctx, sql); return err })
		},
	} {
		require.NoError(t, call(`SELECT 1`), name)
		require.Error(t, call(`SELECT invalid`), name)
		require.Error(t, call(`SELECT 1 / (i - 2) FROM generate_series(1, 2) i`), name)
		require.Zero(t, maintenance.own.Stat().AcquiredConns()+requests.Stat().AcquiredConns(), name)
		require.NotContains(t, ofRequests, backend(t, maintenance), name)
	}
}

func TestASmallPoolKeepsAllConnectionsForRequests(t *testing.T) {
	t.Parallel()
	requests, maintenance := divide(t, dbtest.NewEmpty(t).DSN, 4)
	require.Contains(t, openSessions(t, requests, 4), backend(t, maintenance))
}

func TestMaintenanceLeavesAServerThatHasBecomeReadOnly(t *testing.T) {
	t.Parallel()
	requests, maintenance := divide(t, dbtest.NewEmpty(t).DSN, 12)
	openSessions(t, requests, 3)
	openSessions(t, maintenance.own, 1)
	var former int
	require.NoError(t, maintenance.QueryRow(t.Context(),
		`SELECT pg_backend_pid() FROM set_config('default_transaction_read_only', 'on', false)`).Scan(&former))
	_, err := maintenance.Exec(t.Context(), `CREATE TABLE written ()`)
	require.True(t, dberr.ReadOnly(err), "%v", err)
	require.NotEqual(t, former, backend(t, maintenance))
}

func TestMaintenanceContinuesAtAConnectionLimit(t *testing.T) {
	t.Parallel()
	database := dbtest.NewEmpty(t)
	requests, maintenance := divide(t, database.DSN, 12)
	ofRequests := openSessions(t, requests, 10)
	usable := append(ofRequests, openSessions(t, maintenance.own, 1)...)
	admin, err := pgx.ParseConfig(database.DSN)
	require.NoError(t, err)
	admin.Database = "postgres"
	conn, err := pgx.ConnectConfig(t.Context(), admin)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	// A superuser has no connection limit, but is refused in the same way.
	_, err = conn.Exec(t.Context(), "ALTER DATABASE "+database.Name+" ALLOW_CONNECTIONS false")
	require.NoError(t, err)
	var steps sync.WaitGroup
	for range 4 {
		steps.Go(func() {
			var pid int
			assert.NoError(t, maintenance.QueryRow(t.Context(), `SELECT pg_backend_pid() FROM pg_sleep(0.05)`).Scan(&pid))
			assert.Contains(t, usable, pid)
		})
	}
	steps.Wait()
}
