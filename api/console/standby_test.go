package console_test

import (
	"context"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

func startPostgres(t *testing.T, dir string) (*embedded.Server, *dbtest.Database) {
	server, err := embedded.Start(t.Context(), embedded.Options{DataDir: dir})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Stop(context.Background())) })
	pool, err := pgxpool.New(context.Background(), server.DSN())
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	return server, &dbtest.Database{DSN: server.DSN(), Pool: pool}
}

// The database is filled as a primary and restarted as a standby.
func TestLoginAndEveryPageOnAStandby(t *testing.T) {
	t.Parallel()
	root, err := os.MkdirTemp("", "regent-standby-")
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(root) })
	require.NoError(t, os.Chmod(root, 0o755))
	primary, database := startPostgres(t, root+"/data")
	require.NoError(t, migrate.Up(t.Context(), database.DSN, nil))
	s := site{t: t, db: database}.server()
	s.populate(markup)
	key := s.newKey("admin", "")
	require.NoError(t, primary.Stop(t.Context()))
	require.NoError(t, os.WriteFile(root+"/data/pg/standby.signal", nil, 0o644))
	_, s.db = startPostgres(t, root+"/data")

	s = s.server(requireKeys, func(cfg *api.Config) { cfg.ReadOnly = true })
	cookie, _, _ := strings.Cut(s.send(http.MethodPost, "login", "token="+key).Header().Get("Set-Cookie"), ";")
	require.Greater(t, len(s.with("Cookie", cookie).crawl("first"+markup)), 10)
}
