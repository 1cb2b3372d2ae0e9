package regentserver

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/migrate"
)

// This test is not parallel, because it inspects the whole process.
func TestServerLeavesNothingBehind(t *testing.T) {
	db, dir := dbtest.New(t), t.TempDir()
	for name, value := range map[string]string{
		"FILE_BUFFER_DIR": dir, "REGENT_SINK_DIR": dir, "QUEEN_S3_QUEUES": "q", "REGENT_API_KEYS": "true", "PORT": "invalid",
		"QUEEN_SWEEPER": "false", "REGENT_READ_ONLY": "true", "REGENT_TLS_CERT": "missing", "DATABASE_URL": "invalid",
	} {
		t.Setenv(name, value)
	}
	running, logger := goleak.IgnoreCurrent(), slog.Default()
	s := start(t, Options{DSN: db.DSN})
	expectWork(t, s, "q")
	require.NoError(t, s.Close())

	goleak.VerifyNone(t, running)
	awaitTrue(t, db, noServerConnections)
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, files)
	require.Same(t, logger, slog.Default())
	// The Prometheus client imports expvar, which registers /debug/vars. The manual says so.
	for _, path := range []string{"/", "/health", "/metrics", "/debug/pprof/", "/debug/requests"} {
		_, pattern := http.DefaultServeMux.Handler(httptest.NewRequest(http.MethodGet, path, nil))
		require.Empty(t, pattern)
	}
	families, err := prometheus.DefaultGatherer.Gather()
	require.NoError(t, err)
	for _, family := range families {
		require.Regexp(t, `^(go|process)_`, family.GetName())
	}
}

//test:quick
func TestSchedulesAndRetentionRun(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	s := start(t, Options{DSN: db.DSN, Configure: func(c *api.Config) { c.RetentionEvery = time.Millisecond }})
	exec(t, db, `SELECT queen.configure_queue_v1('old', '{"retentionEnabled": true, "retentionSeconds": 1}')`)
	push(t, s, "old", "expires")
	_, err := regent.NewSchedules(s.Client(), "ticks").Set(t.Context(), regent.Schedule{Name: "s", Cron: "* * * * * *", Value: "tick"})
	require.NoError(t, err)
	consume(t, s, "ticks").expect("tick")
	awaitTrue(t, db, `SELECT EXISTS (SELECT FROM queen.retention_history)`)
}

func TestServersInOneProcess(t *testing.T) {
	t.Parallel()
	shared, other := dbtest.NewEmpty(t), dbtest.New(t)
	servers, failures := make([]*Server, 3), make([]error, 3)
	var starting sync.WaitGroup
	for i, dsn := range []string{shared.DSN, shared.DSN, other.DSN} {
		starting.Go(func() {
			servers[i], failures[i] = Start(t.Context(), Options{DSN: dsn, Migrate: true, Logger: apitest.Log()})
			if failures[i] == nil {
				t.Cleanup(func() { require.NoError(t, servers[i].Close()) })
			}
		})
	}
	starting.Wait()
	require.NoError(t, errors.Join(failures...))

	second, separate := consume(t, servers[1], "q"), consume(t, servers[2], "q")
	push(t, servers[0], "q", "shared")
	second.expect("shared")
	require.NoError(t, servers[0].Close())
	push(t, servers[2], "q", "separate")
	separate.expect("separate")
	expectWork(t, servers[1], "later")
}

func TestHandlerAcknowledgesAfterTheStartContextEnds(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	ctx, signal := context.WithCancel(t.Context())
	s, err := Start(ctx, Options{DSN: db.DSN, Logger: apitest.Log()})
	require.NoError(t, err)
	push(t, s, "q", "last")
	require.NoError(t, regent.Consume(ctx, s.Client(), "q", regent.Consumer{}, func(context.Context, regent.Message[string]) error {
		signal()
		push(t, s, "other", "from the handler")
		return nil
	}))
	require.NoError(t, s.Close())
	require.NoError(t, s.Close())

	next := start(t, Options{DSN: db.DSN})
	push(t, next, "q", "new")
	consume(t, next, "q").expect("new")
}

func longPoll(ctx context.Context, c *regent.Client, queue string) (status int, err error) {
	response, err := c.PopQueueWithResponse(ctx, queue, &rest.PopQueueParams{Wait: new(true), Timeout: new(300_000)})
	if err != nil {
		return 0, err
	}
	return response.StatusCode(), nil
}

func TestCloseDuringLongPolls(t *testing.T) {
	t.Parallel()
	s := start(t, Options{DSN: dbtest.New(t).DSN})
	web := httptest.NewServer(s.Handler("/regent"))
	defer web.Close()
	remote, err := regent.New(web.URL+"/regent", regent.WithHTTPClient(web.Client()))
	require.NoError(t, err)
	statuses := make(chan int, 2)
	for _, client := range []*regent.Client{s.Client(), remote} {
		go func() {
			status, _ := longPoll(t.Context(), client, "polled")
			statuses <- status
		}()
	}
	c := consume(t, s, "consumed")
	awaitWaitingPops(t, s, 3)

	require.NoError(t, s.Close())
	require.Equal(t, []int{http.StatusNoContent, http.StatusNoContent}, []int{<-statuses, <-statuses})
	<-c.ended
	require.ErrorIs(t, c.err, ErrClosed)
	_, err = regent.Push(t.Context(), s.Client(), "q", regent.Item[int]{})
	require.ErrorIs(t, err, ErrClosed)
	status, err := longPoll(t.Context(), remote, "polled")
	require.NoError(t, err)
	require.Equal(t, http.StatusServiceUnavailable, status)
}

func TestCanceledLongPollTakesNoMessage(t *testing.T) {
	t.Parallel()
	s := start(t, Options{DSN: dbtest.New(t).DSN})
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() {
		_, err := longPoll(ctx, s.Client(), "q")
		ended <- err
	}()
	awaitWaitingPops(t, s, 1)
	cancel()
	require.ErrorIs(t, <-ended, context.Canceled)
	awaitWaitingPops(t, s, 0)
	expectWork(t, s, "q")
}

func TestLargeBodiesInProcess(t *testing.T) {
	t.Parallel()
	s := start(t, Options{DSN: dbtest.New(t).DSN, Configure: func(c *api.Config) { c.MaxBodyBytes = 1 << 20 }})
	large := strings.Repeat("x", 900<<10)
	push(t, s, "q", large)
	consume(t, s, "q").expect(large)

	// The server answers before it has read this body.
	_, err := regent.Push(t.Context(), s.Client(regent.WithTries(1)), "q", regent.Item[string]{Value: strings.Repeat(large, 4)})
	refused, ok := errors.AsType[*regent.Error](err)
	require.True(t, ok, err)
	require.Equal(t, http.StatusRequestEntityTooLarge, refused.Status)
}

func TestResponsesAreStreamedInProcess(t *testing.T) {
	t.Parallel()
	local := serveLocally(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, "first")
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}), apitest.Log())
	response, err := (&http.Client{Transport: local.transport}).Get("http://localhost/")
	require.NoError(t, err)
	part := make([]byte, 5)
	_, err = io.ReadFull(response.Body, part)
	require.NoError(t, err)
	require.Equal(t, "first", string(part))
	require.NoError(t, response.Body.Close())
	require.NoError(t, local.stop(t.Context()))
}

func TestCloseGivesUpOnAStalledRequest(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	options := Options{DSN: db.DSN, Logger: apitest.Log(), Configure: func(c *api.Config) {
		c.StopTimeout, c.BufferDir = time.Millisecond, filepath.Join(os.TempDir(), db.Name)
	}}
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(filepath.Join(os.TempDir(), db.Name))) })
	s, err := Start(t.Context(), options)
	require.NoError(t, err)
	unread, err := s.local.transport.RoundTrip(httptest.NewRequest(http.MethodGet, "http://localhost/openapi.json", nil))
	require.NoError(t, err)
	defer unread.Body.Close()
	require.ErrorIs(t, s.Close(), context.DeadlineExceeded)
	awaitTrue(t, db, noServerConnections)

	s, err = Start(t.Context(), options)
	require.NoError(t, err, "the spool is unlocked")
	_ = s.Close()
}

func TestSchemaIsMigratedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	db := dbtest.NewEmpty(t)
	_, err := Start(t.Context(), Options{DSN: db.DSN})
	require.ErrorIs(t, err, migrate.ErrBehind)
	require.ErrorContains(t, err, "the database has no Regent schema: run regent migrate up")
	require.NotContains(t, err.Error(), "older")
	require.ErrorContains(t, err, "the option migrate")
	awaitTrue(t, db, `SELECT to_regnamespace('queen') IS NULL`)
	awaitTrue(t, db, noServerConnections)
	expectWork(t, start(t, Options{DSN: db.DSN, Migrate: true}), "q")
}

func TestLaterSchema(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	exec(t, db, `ALTER TABLE queen.queues ADD COLUMN later int;
		INSERT INTO queen.schema_migrations (version_id, is_applied) SELECT max(version_id) + 1, true FROM queen.schema_migrations;
		INSERT INTO queen.schema_functions (release, oldest_server, hash, catalogue)
		SELECT 99, oldest_server, 'later', catalogue FROM queen.schema_functions`)
	expectWork(t, start(t, Options{DSN: db.DSN, Migrate: true}), "q")

	exec(t, db, `UPDATE queen.schema_functions SET oldest_server = 98 WHERE release = 99`)
	for _, apply := range []bool{false, true} {
		_, err := Start(t.Context(), Options{DSN: db.DSN, Migrate: apply})
		require.ErrorIs(t, err, migrate.ErrAhead)
		require.ErrorContains(t, err, "run release 98")
	}
}

func TestInvalidOptions(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	for want, o := range map[string]Options{
		"Options.DSN is empty": {},
		"only one of":          {DSN: db.DSN, Pool: db.Pool.Config()},
		"pgxpool.ParseConfig":  {Pool: &pgxpool.Config{}},
		"connection string":    {DSN: "postgres://%"},
		"cannot migrate":       {DSN: db.DSN, Migrate: true, Configure: func(c *api.Config) { c.ReadOnly = true }},
		"REGENT_CONSOLE":       {DSN: db.DSN, Configure: func(c *api.Config) { c.Console = "maybe" }},
	} {
		o.Logger = apitest.Log()
		_, err := Start(t.Context(), o)
		require.ErrorContains(t, err, want)
	}
	awaitTrue(t, db, noServerConnections)
}

func TestPlainClientDoesNotImportTheServer(t *testing.T) {
	t.Parallel()
	out, err := osexec.Command("go", "list", "-deps", "../sdk/go").Output()
	require.NoError(t, err)
	require.Contains(t, string(out), "regent/api/sdk/go/rest")
	require.NotRegexp(t, `jackc|huma|prometheus|goose|regent/(db|workers|api/internal)`, string(out))
}
