package regentserver

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/components"
	"regent.local/regent/db/dbtest"
)

// statements records the statements of servers. It is a pgx.QueryTracer.
type statements struct {
	mu    sync.Mutex
	times []time.Time
	names []string
}

func (s *statements) TraceQueryStart(ctx context.Context, _ *pgx.Conn, query pgx.TraceQueryStartData) context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	name, _, _ := strings.Cut(strings.TrimPrefix(query.SQL, "-- name: "), " ")
	s.times, s.names = append(s.times, time.Now()), append(s.names, name)
	return ctx
}

func (*statements) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// awaitRate waits until the servers have stopped polling, and have settled at no more than perSecond statements a second
// for a window of time.
func (s *statements) awaitRate(t *testing.T, perSecond int, window time.Duration, servers ...*Server) {
	t.Helper()
	time.Sleep(window)
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		for _, server := range servers {
			require.NotNil(t, components.Of(server.api).Notifier.Unchanged(), "a server polls")
		}
		names := s.within(window)
		require.LessOrEqual(t, len(names), perSecond*int(window/time.Second), "statements in %s: %v", window, names)
	}, patience, 50*time.Millisecond)
}

// within returns the names of the statements that have begun in the last window.
func (s *statements) within(window time.Duration) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	first, _ := slices.BinarySearchFunc(s.times, time.Now().Add(-window), time.Time.Compare)
	return s.names[first:]
}

func newAnnouncingDatabase(t *testing.T) *dbtest.Database {
	db := dbtest.New(t)
	var prepared string
	require.NoError(t, db.Pool.QueryRow(t.Context(), `SHOW max_prepared_transactions`).Scan(&prepared))
	if prepared != "0" {
		t.Skip("the server of REGENT_TEST_DSN has prepared transactions")
	}
	return db
}

// startIdle starts a server with a waiting worker for each of the queues 0, 1 and so on.
func startIdle(t *testing.T, db *dbtest.Database, queues int, record *statements, spool string) (*Server, []*consumer) {
	config, err := pgxpool.ParseConfig(db.DSN)
	require.NoError(t, err)
	config.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error {
		c.Tracer = record
		return nil
	}
	s, workers := start(t, Options{Pool: config, Configure: func(c *api.Config) { c.BufferDir = spool }}), []*consumer{}
	for i := range queues {
		workers = append(workers, consume(t, s, fmt.Sprint(i)))
	}
	awaitWaitingPops(t, s, queues)
	return s, workers
}

func TestAnIdleServerRunsFiveStatementsASecond(t *testing.T) {
	t.Parallel()
	checkIdleServer(t, 4*time.Second)
}

// The longer window includes the work that is done only every ten seconds.
func TestAnIdleServerStaysAtFiveStatementsASecond(t *testing.T) {
	t.Parallel()
	checkIdleServer(t, 20*time.Second)
}

func checkIdleServer(t *testing.T, window time.Duration) {
	db, record := newAnnouncingDatabase(t), &statements{}
	s, workers := startIdle(t, db, 35, record, t.TempDir()) // without a key, a spool needs the list of encrypted queues
	record.awaitRate(t, 5, window, s)
	exec(t, db, `SELECT queen.push_v1('34', '"pushed"')`)
	workers[34].expect("pushed")
}

func TestEightIdleServersRunFortyStatementsASecondOnTwentyFourConnections(t *testing.T) {
	t.Parallel()
	db, record := newAnnouncingDatabase(t), &statements{}
	servers := make([]*Server, 8)
	for i := range servers {
		servers[i], _ = startIdle(t, db, 4, record, "")
	}
	record.awaitRate(t, 40, 20*time.Second, servers...)
	awaitTrue(t, db, `SELECT count(*) <= 24 FROM pg_stat_activity
		WHERE datname = current_database() AND application_name IN ('regent', 'regent listen')`)
}

func TestAServerThatHasStoppedPollingNoticesChangesFromSQL(t *testing.T) {
	t.Parallel()
	db := newAnnouncingDatabase(t)
	s, workers := startIdle(t, db, 1, &statements{}, "")
	parts := components.Of(s.api)
	change := func(statements string) {
		t.Helper()
		require.Eventually(t, func() bool { return parts.Notifier.Unchanged() != nil }, patience, 5*time.Millisecond)
		exec(t, db, statements)
	}
	change(`SELECT queen.schedule_v1('0', '"fired"', now() + '200 ms')`)
	workers[0].expect("fired")
	change(`SELECT queen.configure_queue_v1('topic', '{"numberedPartitions": 1}');
		SELECT queen.configure_queue_v1('source', '{"feedQueue": "topic"}'); SELECT queen.push_v1('source', '1')`)
	awaitTrue(t, db, `SELECT count(*) = 3 FROM queen.log_segments`)
	change(`SELECT queen.set_maintenance_v1(p_pop_paused => true)`)
	require.Eventually(t, parts.Pause.PopPaused, patience, 5*time.Millisecond)
}
