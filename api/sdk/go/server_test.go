package regent_test

import (
	"context"
	"log"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/db/dbtest"
)

// startServer starts a server whose requests first go to intercept, except for the client's check of its release.
func startServer(t testing.TB, database *dbtest.Database, intercept func(http.ResponseWriter, *http.Request) (handled bool)) (url string) {
	t.Helper()
	cfg := api.DefaultConfig()
	cfg.DatabaseURL, cfg.PoolSize = database.DSN, 8
	poolConfig, err := api.PoolConfig(cfg)
	require.NoError(t, err)
	server, err := api.New(cfg, database.KeptPool(t, poolConfig), nil)
	require.NoError(t, err)
	server.Start(context.Background())
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if intercept == nil || r.URL.Path == "/livez" || !intercept(w, r) {
			server.Handler().ServeHTTP(w, r)
		}
	}))
	t.Cleanup(func() {
		web.CloseClientConnections()
		web.Close()
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
		defer cancel()
		require.NoError(t, server.Stop(ctx))
	})
	return web.URL
}

// exampleServer is a real server for an Example function. Examples have no *testing.T, so it
// implements the part of testing.TB that the test helpers use.
type exampleServer struct {
	testing.TB
	URL      string
	Pool     *pgxpool.Pool
	cleanups []func()
}

func startExampleServer() *exampleServer {
	s := &exampleServer{}
	database := dbtest.New(s)
	s.URL, s.Pool = startServer(s, database, nil), database.Pool
	return s
}

func (s *exampleServer) Close() {
	for _, cleanup := range slices.Backward(s.cleanups) {
		cleanup()
	}
}

func (s *exampleServer) Cleanup(f func())                { s.cleanups = append(s.cleanups, f) }
func (*exampleServer) Helper()                           {}
func (*exampleServer) Name() string                      { return "example" }
func (*exampleServer) Error(args ...any)                 { log.Panic(args...) }
func (*exampleServer) Errorf(format string, args ...any) { log.Panicf(format, args...) }
