package pool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

//test:slow
func TestFullPoolerInSessionModeIsExplained(t *testing.T) {
	t.Parallel()
	db := dbtest.NewEmpty(t)
	pooler := dbtest.StartPoolerWith(t, db.Pool.Config().ConnConfig, "pool_mode = session\ndefault_pool_size = 1\nquery_wait_timeout = 3\n")
	cfg := Config{URL: pooler.DSN(db.Name) + "&connect_timeout=60", Size: 4, ExecMode: "cache_describe", AcquireTimeout: 500 * time.Millisecond}
	conns, err := Open(t.Context(), cfg)
	require.NoError(t, err)
	defer conns.Close()
	only, err := conns.Acquire(t.Context())
	require.NoError(t, err)
	defer only.Release()

	err = New(cfg, conns, func(error) {}).Check(t.Context())
	require.ErrorIs(t, err, ErrNoConnection)
	require.ErrorContains(t, err, "raise its pool size")
	_, err = conns.Acquire(t.Context())
	require.ErrorContains(t, err, "raise its pool size")
}
