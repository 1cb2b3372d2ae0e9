package pool

import (
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

func TestMain(m *testing.M) { dbtest.Main(m) }

func TestShrinkKeepsTheOldestConnectionAndThoseInUse(t *testing.T) {
	t.Parallel()
	pool, err := Open(t.Context(), Config{URL: dbtest.NewEmpty(t).DSN, Size: 4, ExecMode: "cache_statement"})
	require.NoError(t, err)
	defer pool.Close()
	conns := make([]*pgxpool.Conn, 4)
	for i := range conns {
		conns[i], err = pool.Acquire(t.Context())
		require.NoError(t, err)
		defer conns[i].Release()
	}
	oldest := conns[0].Conn()
	for _, i := range []int{1, 0, 2} {
		conns[i].Release()
	}
	shrink(t.Context(), pool)
	require.NoError(t, conns[3].Ping(t.Context()))
	idle := pool.AcquireAllIdle(t.Context())
	for _, conn := range idle {
		defer conn.Release()
	}
	require.Len(t, idle, 1)
	require.Same(t, oldest, idle[0].Conn())
}
