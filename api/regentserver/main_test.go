//test:slow
package regentserver

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/components"
	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

// TestMain also fails if a goroutine outlives the tests. Without prepared transactions, as by default, idle servers stop polling.
func TestMain(m *testing.M) {
	dbtest.Main(m, dbtest.WithParallelism(6), dbtest.WithSetting("max_prepared_transactions", "0"))
}

// patience only keeps a broken test from hanging.
const patience = 2 * time.Minute

// start returns a server that is closed when the test ends.
func start(t *testing.T, o Options) *Server {
	t.Helper()
	if o.Logger == nil {
		o.Logger = apitest.Log()
	}
	s, err := Start(t.Context(), o)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	return s
}

// consumer receives the messages of a queue until it is stopped or its test ends.
type consumer struct {
	t      *testing.T
	values chan string
	stop   context.CancelFunc
	ended  chan struct{}
	err    error
}

func consume(t *testing.T, s *Server, queue string) *consumer {
	ctx, cancel := context.WithCancel(t.Context())
	c := &consumer{t: t, values: make(chan string, 100), stop: cancel, ended: make(chan struct{})}
	go func() {
		defer close(c.ended)
		options := regent.Consumer{Wait: time.Minute, Logger: apitest.Log()}
		c.err = regent.Consume(ctx, s.Client(), queue, options, func(_ context.Context, m regent.Message[string]) error {
			c.values <- m.Value
			return nil
		})
	}()
	t.Cleanup(func() { <-c.ended })
	return c
}

func (c *consumer) expect(want string) {
	c.t.Helper()
	select {
	case got := <-c.values:
		require.Equal(c.t, want, got)
	case <-c.ended:
		c.t.Fatalf("Consume ended before %q: %v", want, c.err)
	case <-time.After(patience):
		c.t.Fatalf("%q was not delivered", want)
	}
}

func push(t *testing.T, s *Server, queue, value string) {
	t.Helper()
	_, err := regent.Push(t.Context(), s.Client(), queue, regent.Item[string]{Value: value})
	require.NoError(t, err)
}

// expectWork checks that a server delivers a message and fires a timer.
func expectWork(t *testing.T, s *Server, queue string) {
	t.Helper()
	c := consume(t, s, queue)
	push(t, s, queue, "pushed")
	c.expect("pushed")
	_, err := regent.NewTimers(s.Client(), queue).Schedule(t.Context(), regent.Timer{Key: "k", Delay: time.Millisecond, Value: "fired"})
	require.NoError(t, err)
	c.expect("fired")
	c.stop()
	<-c.ended
	require.NoError(t, c.err)
}

func awaitWaitingPops(t *testing.T, s *Server, want int) {
	t.Helper()
	require.Eventually(t, func() bool {
		n := 0
		for _, pops := range components.Of(s.api).Waiting.Waiting() {
			n += pops
		}
		return n == want
	}, patience, 5*time.Millisecond)
}

// awaitTrue waits until a query returns true.
func awaitTrue(t *testing.T, db *dbtest.Database, query string) {
	t.Helper()
	require.Eventually(t, func() (holds bool) {
		return db.Pool.QueryRow(t.Context(), query).Scan(&holds) == nil && holds
	}, patience, 10*time.Millisecond, query)
}

func exec(t *testing.T, db *dbtest.Database, statements string) {
	t.Helper()
	_, err := db.Pool.Exec(t.Context(), statements)
	require.NoError(t, err)
}

const noServerConnections = `SELECT NOT EXISTS (
	SELECT FROM pg_stat_activity WHERE datname = current_database() AND application_name IN ('regent', 'regent listen'))`
