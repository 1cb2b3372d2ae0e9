package cli

import (
	"context"
	"os"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

// PostgreSQL reports a commit as successful if its wait for the synchronous standby is canceled.
func TestUnreplicatedSQLWriteFails(t *testing.T) {
	dir, err := clitest.NewDir()
	require.NoError(t, err)
	defer os.RemoveAll(dir)
	options := embedded.Options{DataDir: dir + "/data", Durable: true}
	server, err := embedded.Start(t.Context(), options)
	require.NoError(t, err)
	require.NoError(t, migrate.Up(t.Context(), server.DSN(), nil))
	require.NoError(t, server.Stop(t.Context()))
	options.Settings = map[string]string{"synchronous_standby_names": "absent"}
	server, err = embedded.Start(t.Context(), options)
	require.NoError(t, err)
	defer server.Stop(t.Context())

	admin, err := pgx.Connect(t.Context(), server.DSN())
	require.NoError(t, err)
	defer admin.Close(t.Context())
	ctx, stop := context.WithCancel(t.Context())
	var canceler sync.WaitGroup
	defer canceler.Wait()
	defer stop()
	canceler.Go(func() {
		for ctx.Err() == nil {
			_, _ = admin.Exec(t.Context(), `SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'; SELECT pg_sleep(0.05)`)
		}
	})
	for _, args := range [][]string{
		{"queue", "configure", "q", "--retry-for", "0s"}, {"push", "q", "-", "--retry-for", "0s"},
		{"key", "create", "k", "--role", "admin"}, {"key", "revoke", "k", "--yes"},
	} {
		got := clitest.Call(t, "1\n", append(args, "--dsn", server.DSN())...)
		require.Equal(t, term.ExitServer, got.Code, got.Err)
		require.Contains(t, got.Err, "replicated")
	}
}
