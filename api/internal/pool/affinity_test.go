package pool

import (
	"errors"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

type affinityFixture struct {
	*testing.T
	Affinity
	admin *pgx.Conn
}

// newAffinity opens all connections of a pool.
func newAffinity(t *testing.T, size int) affinityFixture {
	d := dbtest.NewEmpty(t)
	pool, err := Open(t.Context(), Config{URL: d.DSN, Size: size, ExecMode: "cache_statement"})
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	f := affinityFixture{t, Affinity{Pool: pool, Key: "test"}, d.Conn(t)}
	f.reverse(size)
	return f
}

// reverse reverses the order in which the pool hands out its next n connections.
func (f affinityFixture) reverse(n int) {
	conns := make([]*pgxpool.Conn, n)
	for i := range conns {
		var err error
		conns[i], err = f.Acquire(f.Context())
		require.NoError(f, err)
	}
	for _, conn := range conns {
		conn.Release()
	}
}

// backend returns the process that runs a transaction.
func (f affinityFixture) backend() (pid uint32) {
	require.NoError(f, pgx.BeginFunc(f.Context(), f.Affinity, func(tx pgx.Tx) error {
		return tx.QueryRow(f.Context(), `SELECT pg_backend_pid()`).Scan(&pid)
	}))
	return pid
}

func TestAffinityKeepsToOneConnectionAndLeavesOlderOnesAlone(t *testing.T) {
	t.Parallel()
	f := newAffinity(t, 4)
	first := f.backend()
	for depth := 1; depth <= 4; depth++ {
		f.reverse(depth)
		before := f.Stat().AcquireCount()
		require.Equal(t, first, f.backend())
		require.EqualValues(t, depth, f.Stat().AcquireCount()-before)
		require.EqualValues(t, 4, f.Stat().IdleConns())
	}
}

func TestAffinityReplacesALostConnection(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(affinityFixture, uint32){
		"terminated": func(f affinityFixture, pid uint32) {
			_, err := f.admin.Exec(f.Context(), `SELECT pg_terminate_backend($1, 60000)`, pid)
			require.NoError(f, err)
		},
		"during a transaction": func(f affinityFixture, _ uint32) {
			require.Error(f, pgx.BeginFunc(f.Context(), f.Affinity, func(tx pgx.Tx) error {
				_, err := tx.Exec(f.Context(), `SELECT pg_terminate_backend(pg_backend_pid())`)
				return err
			}))
		},
		"reset after a failover": func(f affinityFixture, _ uint32) { f.Reset() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newAffinity(t, 3)
			lost := f.backend()
			f.reverse(2)
			lose(f, lost)
			next := f.backend()
			require.NotEqual(t, lost, next)
			f.reverse(3)
			require.Equal(t, next, f.backend())
		})
	}
}

func TestAffinityNeitherWaitsForItsConnectionNorReservesIt(t *testing.T) {
	t.Parallel()
	f := newAffinity(t, 2)
	first := f.backend()
	busy, err := f.Acquire(t.Context())
	require.NoError(t, err)
	defer busy.Release()
	require.Equal(t, first, busy.Conn().PgConn().PID())
	require.NotEqual(t, first, f.backend())

	require.ErrorIs(t, pgx.BeginFunc(t.Context(), f.Affinity, func(pgx.Tx) error { return errors.ErrUnsupported }), errors.ErrUnsupported)
	require.EqualValues(t, 1, f.Stat().IdleConns())
}
