// Package apitest runs a complete server for the tests of package api and of its components. Each server has a database
// to itself, and every response is checked against the OpenAPI document. No background worker runs: a test calls the
// steps that it needs.
//
// Only tests may import this package, and only from outside the package under test. If a component also has tests
// inside its package, the tests that use a server belong in its subdirectory "integration". In one directory, Go would
// compile package httpapi once more for that test binary, which takes about half a minute.
package apitest

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime/debug"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/components"
	"regent.local/regent/db/dbtest"
)

// stopTimeout limits the wait for a server to stop.
const stopTimeout = 20 * time.Second

// Main runs the tests of a package and exits. Call it from TestMain.
func Main(m *testing.M) {
	// The heap is small, so the default setting would run the collector for every server that starts.
	debug.SetGCPercent(400)
	// Many tests wait for a lease, a lock timeout or a polling interval.
	dbtest.Main(m, dbtest.WithParallelism(4))
}

// Server is a running server and a client of it. It stops when its test ends.
type Server struct {
	*api.Server
	*components.Set

	T      testing.TB
	Config api.Config
	DB     *dbtest.Database // connects as superuser
	Web    *httptest.Server
	Header http.Header // sent with every request
}

// NewServer starts a server on an empty database, which is usually dbtest.Reused. The functions in change adjust its
// configuration.
func NewServer(t testing.TB, change ...func(*api.Config)) *Server {
	t.Helper()
	return open(t, databaseFor(t, change), Log(), change)
}

// NewServerOn starts a server on an existing database.
func NewServerOn(t testing.TB, database *dbtest.Database, change ...func(*api.Config)) *Server {
	t.Helper()
	return open(t, database, Log(), change)
}

// NewLoggingServer is NewServer for a server that writes its log, at the given level and above, to out.
func NewLoggingServer(t testing.TB, out io.Writer, level slog.Level, change ...func(*api.Config)) *Server {
	t.Helper()
	return open(t, databaseFor(t, change), slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: level})), change)
}

// TwoServers starts two servers on one database. If they listen for notifications, it waits until they know each other.
func TwoServers(t testing.TB, change ...func(*api.Config)) (one, two *Server) {
	t.Helper()
	one = NewServer(t, change...)
	two = NewServerOn(t, one.DB, change...)
	if one.Config.Listen {
		one.Await("the servers know each other", func() bool { return one.Notifier.Peers() == 1 && two.Notifier.Peers() == 1 })
	}
	return one, two
}

// WithNewDatabase is for tests that count connections or measure plans, storage or memory. Like any change to the pool,
// it makes NewServer call dbtest.New.
func WithNewDatabase(c *api.Config) { c.PoolSize = poolSize + 1 }

// WithLongLockWait is for tests that hold a lock while a request waits for it: the request does not time out first,
// and neither do those that wait behind it.
func WithLongLockWait(c *api.Config) { c.LockTimeout, c.AcquireTimeout = time.Minute, time.Minute }

// WithLongAcquireWait is for tests of many concurrent requests. On a busy machine, the last of them waits longer for its
// turn than the default allows.
func WithLongAcquireWait(c *api.Config) { c.AcquireTimeout = time.Minute }

// StartServer starts a server on an open pool, which it closes when the test ends. The field DB stays nil.
func StartServer(t testing.TB, cfg api.Config, pool *pgxpool.Pool) *Server {
	t.Helper()
	t.Cleanup(pool.Close)
	return start(t, cfg, pool, Log(), nil)
}

// Shutdown stops the server before its test ends.
func (ts *Server) Shutdown() {
	ts.T.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	ts.Web.CloseClientConnections()
	ts.Web.Close()
	require.NoError(ts.T, ts.Stop(ctx))
}

// poolSize is the default size of a server's pool.
const poolSize = 8

func configure(dsn string, poolSize int, change []func(*api.Config)) api.Config {
	cfg := api.DefaultConfig()
	cfg.DatabaseURL, cfg.PoolSize, cfg.KafkaRebalanceDelay = dsn, poolSize, 0
	cfg.KafkaSessionTimeout, cfg.KafkaHeartbeatInterval = 10*time.Minute, 100*time.Millisecond
	cfg.BufferSkipOrdered = new(false) // most tests of the spool have no listener, and so no server that is alone
	for _, c := range change {
		c(&cfg)
	}
	return cfg
}

// hasUsualPool reports whether a configuration leaves the pool as it is in most tests, which can then share it.
func hasUsualPool(dsn string, change []func(*api.Config)) bool {
	pool := func(c api.Config) [8]any {
		return [...]any{c.DatabaseURL, c.Database, c.PoolSize, c.ExecMode, c.StatementTimeout, c.LockTimeout, c.IdleTxTimeout, c.ReadOnly}
	}
	return pool(configure(dsn, poolSize, change)) == pool(configure(dsn, poolSize, nil))
}

// databaseFor avoids the idle connections of a reused database if the server could not use them.
func databaseFor(t testing.TB, change []func(*api.Config)) *dbtest.Database {
	t.Helper()
	if hasUsualPool("", change) {
		return dbtest.Reused(t)
	}
	return dbtest.New(t)
}

func open(t testing.TB, database *dbtest.Database, log *slog.Logger, change []func(*api.Config)) *Server {
	t.Helper()
	cfg := configure(database.DSN, poolSize, change)
	if hasUsualPool(database.DSN, change) {
		poolConfig, err := api.PoolConfig(cfg)
		require.NoError(t, err)
		return start(t, cfg, database.KeptPool(t, poolConfig), log, database)
	}
	pool, err := api.OpenPool(context.Background(), cfg)
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	return start(t, cfg, pool, log, database)
}

// openWithDial starts a server on a new database, to which its pool connects with dial.
func openWithDial(t testing.TB, dial pgconn.DialFunc, poolSize int, change []func(*api.Config)) *Server {
	t.Helper()
	database := dbtest.New(t)
	sized := func(c *api.Config) { *c = configure(database.DSN, poolSize, change) }
	return NewServerWithDial(t, database, dial, Log(), sized)
}

// NewServerWithDial starts a server whose pool connects to an existing database with dial.
func NewServerWithDial(t testing.TB, database *dbtest.Database, dial pgconn.DialFunc, log *slog.Logger, change ...func(*api.Config)) *Server {
	t.Helper()
	cfg := configure(database.DSN, poolSize, change)
	poolConfig, err := api.PoolConfig(cfg)
	require.NoError(t, err)
	poolConfig.ConnConfig.DialFunc = dial
	pool, err := pgxpool.NewWithConfig(context.Background(), poolConfig)
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	return start(t, cfg, pool, log, database)
}

func start(t testing.TB, cfg api.Config, pool *pgxpool.Pool, log *slog.Logger, database *dbtest.Database) *Server {
	t.Helper()
	s, err := api.New(cfg, pool, log)
	require.NoError(t, err)
	ts := &Server{Server: s, Set: components.Of(s), T: t, Config: cfg, DB: database}
	ts.Exporter.SetTimeout(time.Minute)
	s.Start(context.Background())
	ts.Web = httptest.NewServer(s.Handler())
	t.Cleanup(func() {
		ts.Drain()
		ts.Shutdown()
	})
	return ts
}
