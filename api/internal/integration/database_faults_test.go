package integration

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

func TestSaturatedPoolResponds503AndRecovers(t *testing.T) {
	t.Parallel()
	// No other timeout can end a call.
	ts := apitest.NewServer(t, func(c *api.Config) {
		c.PoolSize, c.AcquireTimeout, c.StatementTimeout, c.LockTimeout = 2, 300*time.Millisecond, time.Hour, time.Hour
	})
	// On a slow machine even an idle pool can miss so short a timeout, so calls that must succeed are repeated.
	pushes := func() bool {
		r := ts.Post("/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":1}]}`)
		return r.Status == http.StatusCreated && strings.Contains(string(r.Body), `"queued"`)
	}
	ts.Await("the idle pool serves a push", pushes)
	var held []interface{ Release() }
	ts.Await("both connections are held", func() bool {
		if conn, err := ts.Pool.Pgx().Acquire(t.Context()); err == nil {
			held = append(held, conn)
		}
		return len(held) == 2
	})
	release := func() {
		for _, conn := range held {
			conn.Release()
		}
	}
	defer release()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, c := range [][3]string{
		{"POST", "/api/v1/push", `{"items":[{"queue":"q","payload":1}]}`},
		{"GET", "/api/v1/pop/queue/q"},
		{"GET", "/api/v1/pop/queue/q?wait=true&timeout=60000"},
		{"POST", "/api/v1/ack", `{"transactionId":"x","partitionId":"00000000-0000-0000-0000-000000000009"}`},
		{"POST", "/api/v1/lease/x/extend"},
		{"GET", "/api/v1/resources/queues"},
	} {
		r, err := ts.Try(ctx, c[0], c[1], c[2])
		require.NoError(t, err)
		require.Equal(t, http.StatusServiceUnavailable, r.Status)
		require.Equal(t, "1", r.Header.Get("Retry-After"))
		require.True(t, r.Failure(t).Retryable)
	}
	require.Equal(t, http.StatusOK, ts.Get("/livez").Status)
	release()
	ts.Await("the pool recovers", pushes)
}

// countUnexpected sends a request, and increments unexpected unless its status is one of want.
func countUnexpected(unexpected *atomic.Int64, ts *apitest.Server, method, target, body string, want ...int) {
	r, err := ts.Try(context.Background(), method, target, body)
	for _, status := range want {
		if err == nil && r.Status == status {
			return
		}
	}
	ts.T.Logf("%s %s: %v, status %d: %s", method, target, err, r.Status, r.Body)
	unexpected.Add(1)
}

func TestSmallPoolServesManyConcurrentRequests(t *testing.T) {
	t.Parallel()
	// On a busy machine, the requests wait longer for a connection than the default allows.
	ts := apitest.NewServer(t, apitest.WithLongLockWait, func(c *api.Config) { c.PoolSize, c.AcquireTimeout = 2, time.Minute })
	var calls sync.WaitGroup
	var unexpected atomic.Int64
	for i := range 100 {
		calls.Go(func() {
			for round := range 3 {
				switch (i + round) % 3 {
				case 0:
					countUnexpected(&unexpected, ts, "POST", "/api/v1/push", fmt.Sprintf(`{"items":[{"queue":"q","partition":"p%d","payload":1}]}`, i), 201)
				case 1:
					countUnexpected(&unexpected, ts, "GET", "/api/v1/pop/queue/q?autoAck=true", "", 200, 204)
				default:
					countUnexpected(&unexpected, ts, "GET", "/api/v1/pop/queue/q?wait=true&timeout=50", "", 200, 204)
				}
			}
		})
	}
	calls.Wait()
	require.Zero(t, unexpected.Load())
}

func TestCancelledRequestsDoNotChurnConnections(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait, apitest.WithoutListener, func(c *api.Config) { c.PoolSize = 4 })
	ts.PopNothing("q", "") // registers the group, which waits for a lock too briefly for this test to see
	ts.PushOne("q", "p", `1`)
	opened := ts.Pool.Pgx().Stat().NewConnsCount()
	// Each client leaves while its call is in the database.
	for i := range 48 {
		tx, err := ts.DB.Pool.Begin(t.Context())
		require.NoError(t, err)
		_, err = tx.Exec(t.Context(), `LOCK TABLE queen.log_segments`)
		require.NoError(t, err)
		call := [][3]string{{"POST", "/api/v1/push", apitest.Items(apitest.Item("q", "p", "1"))}, {"GET", "/api/v1/pop/queue/q", ""}}[i%2]
		ctx, cancel := context.WithCancel(t.Context())
		var request sync.WaitGroup
		request.Go(func() {
			ts.Handler().ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, call[0], ts.Web.URL+call[1], strings.NewReader(call[2])))
		})
		ts.WaitForBlockedSession()
		cancel()
		require.NoError(t, tx.Rollback(t.Context()))
		request.Wait()
	}
	require.LessOrEqual(t, ts.Pool.Pgx().Stat().NewConnsCount()-opened, int64(4))
	require.Equal(t, "queued", ts.PushOne("q", "p", `2`).Status, "no error leaks into the next call")
}

func TestLockedTableGives503(t *testing.T) {
	t.Parallel()
	// Without the lock timeout, a call would succeed after a minute, when the session that holds the locks ends.
	ts := apitest.NewServer(t, func(c *api.Config) { c.LockTimeout, c.StatementTimeout = 400*time.Millisecond, time.Hour })
	got := ts.PushAndPop("q", 1)
	m := got.Messages[0]
	tx, err := ts.DB.Pool.Begin(context.Background())
	require.NoError(t, err)
	_, err = tx.Exec(context.Background(), `SET LOCAL idle_in_transaction_session_timeout = '1min';
		LOCK TABLE queen.log_segments, queen.log_consumers, queen.log_partitions, queen.queues IN ACCESS EXCLUSIVE MODE`)
	require.NoError(t, err)
	var calls sync.WaitGroup
	var unexpected atomic.Int64
	for _, c := range slices.Repeat([][3]string{
		{"POST", "/api/v1/push", `{"items":[{"queue":"q","payload":1},{"queue":"r","payload":1}]}`},
		{"GET", "/api/v1/pop/queue/q", ""},
		{"POST", "/api/v1/ack", fmt.Sprintf(`{"transactionId":"m0","partitionId":%q,"leaseId":%q}`, m.PartitionID, m.LeaseID)},
		{"POST", "/api/v1/lease/" + m.LeaseID + "/extend", ""},
		{"POST", "/api/v1/fetch", `{"entries":[{"queue":"q","partition":"p","offset":0}]}`},
		{"POST", "/api/v1/partitions/changed", `{"entries":[{"queue":"q"}]}`},
	}, 5) {
		calls.Go(func() { countUnexpected(&unexpected, ts, c[0], c[1], c[2], http.StatusServiceUnavailable) })
	}
	calls.Wait()
	require.Zero(t, unexpected.Load())
	require.NoError(t, tx.Rollback(context.Background()))
	require.Eventually(t, func() bool { return ts.Pool.Pgx().Stat().AcquiredConns() == 0 }, 20*time.Second, 10*time.Millisecond, "nothing leaked")
	ts.AckAll(got, "completed")
	require.Equal(t, "queued", ts.PushOne("q", "p", `2`).Status)
}

func TestOutageGives503AndKeepsWaitingPops(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewServerWithLink(t)
	ts.PushOne("q", "p", `1`)
	// Creating its queue would wake the waiting pop, and a pop that is woken during the outage gets 503.
	ts.PopNothing("parked", "")
	require.Eventually(t, func() bool { return ts.Notifier.Echoes() > 0 }, 20*time.Second, time.Millisecond)
	waiting := ts.PopLater("/api/v1/pop/queue/parked?wait=true&timeout=60000")
	ts.WaitForWaiters(1)

	link.SetDown(true)
	for range 3 {
		r := ts.Post("/api/v1/push", `{"items":[{"queue":"q","payload":1}]}`)
		require.Equal(t, http.StatusServiceUnavailable, r.Status, "%s", r.Body)
		require.Equal(t, "1", r.Header.Get("Retry-After"))
		require.Equal(t, "the database is not available", r.Failure(t).Text)
		require.Equal(t, http.StatusServiceUnavailable, ts.Get("/api/v1/pop/queue/q").Status)
		require.Equal(t, http.StatusServiceUnavailable, ts.Get("/health").Status)
	}
	require.Equal(t, http.StatusOK, ts.Get("/livez").Status)

	link.SetDown(false)
	require.Eventually(t, func() bool {
		return ts.Post("/api/v1/push", `{"items":[{"queue":"parked","payload":1}]}`).Status == http.StatusCreated
	}, 20*time.Second, 50*time.Millisecond)
	got := <-waiting
	require.Equal(t, http.StatusOK, got.Status, "a waiting pop survives the outage")
}

// terminateSessions ends every pooled session of the server and waits until all are gone.
func terminateSessions(ts *apitest.Server) {
	ts.T.Helper()
	const pooled = `FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent'`
	// The timeout waits for the process to exit. A session leaves pg_stat_activity before its socket closes.
	ts.Exec(`SELECT pg_terminate_backend(pid, 20000) ` + pooled)
}

// Idle sessions that PostgreSQL terminated cause no errors.
func TestDeadConnectionsAreReplacedWithoutErrors(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongAcquireWait, apitest.WithoutListener)
	for i := range 5 {
		var calls sync.WaitGroup
		for range 4 { // so that several connections are open, and idle for less than a second
			calls.Go(func() { ts.Push(`{"items":[{"queue":"q","payload":1}]}`) })
		}
		calls.Wait()
		terminateSessions(ts)
		switch i % 3 {
		case 0:
			ts.PushOne("q", "p", `1`)
		case 1:
			require.Equal(t, http.StatusNoContent, ts.Get("/api/v1/pop/queue/none").Status)
		default:
			require.Equal(t, http.StatusOK, ts.Get("/api/v1/resources/queues").Status)
		}
	}
}

// When a session ends during a call, reads are retried and the outcome of a push is checked. Other writes are
// not retried.
func TestTerminatedSessionRetriesOnlySafeCalls(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithoutListener, apitest.WithLongLockWait)
	ts.PushOne("q", "p", `1`)
	for _, c := range []struct {
		query, method, target, body string
		status                      int
	}{
		{"ListQueues", "GET", "/api/v1/resources/queues", "", http.StatusOK},
		{"GetQueueUpTo", "GET", "/api/v1/resources/queues/q", "", http.StatusOK},
		{"Push", "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":2}]}`, http.StatusCreated},
		{"PopV2", "GET", "/api/v1/pop/queue/q/partition/p", "", http.StatusServiceUnavailable},
		{"ConfigureQueue", "POST", "/api/v1/configure", `{"queue":"q"}`, http.StatusServiceUnavailable},
	} {
		tx, err := ts.DB.Pool.Begin(context.Background())
		require.NoError(t, err)
		_, err = tx.Exec(context.Background(), `LOCK TABLE queen.queues IN ACCESS EXCLUSIVE MODE`)
		require.NoError(t, err)
		response := make(chan apitest.Response, 1)
		go func() {
			r, _ := ts.Try(context.Background(), c.method, c.target, c.body)
			response <- r
		}()
		// The server's periodic reads wait for the lock too, so the request's session is found by its query.
		blocked := func() int {
			return ts.QueryInt(`SELECT coalesce(max(pid), 0) FROM pg_stat_activity
				WHERE datname = current_database() AND wait_event_type = 'Lock' AND query ~ $1`, `^-- name: \w*`+c.query)
		}
		var first int
		require.Eventually(t, func() bool { first = blocked(); return first != 0 }, time.Minute, time.Millisecond, c.target)
		ts.Exec(`SELECT pg_terminate_backend($1, 60000)`, first)
		if c.status != http.StatusServiceUnavailable {
			require.Eventually(t, func() bool { return blocked() != 0 }, time.Minute, time.Millisecond, "it asks again")
		}
		require.NoError(t, tx.Rollback(context.Background()))
		require.Equal(t, c.status, (<-response).Status, c.target)
	}
	require.Equal(t, 2, ts.StoredCount(), "the push was found not to have happened before it was repeated")
}

func TestDefaultIsolationLevelDoesNotMatter(t *testing.T) {
	t.Parallel()
	database := dbtest.New(t)
	_, err := database.Pool.Exec(context.Background(), `ALTER DATABASE `+database.Name+` SET default_transaction_isolation = 'serializable'`)
	require.NoError(t, err)
	ts := apitest.NewServerOn(t, database, apitest.WithLongAcquireWait)
	var calls sync.WaitGroup
	for i := range 8 {
		calls.Go(func() {
			for round := range 5 {
				r, err := ts.Try(context.Background(), "POST", "/api/v1/push", fmt.Sprintf(`{"items":[{"queue":"q","partition":"p%d","payload":%d}]}`, i%2, round))
				if err != nil || r.Status != http.StatusCreated {
					t.Errorf("%d %s %v", r.Status, r.Body, err)
				}
				if r, err := ts.Try(context.Background(), "GET", "/api/v1/pop/queue/q?autoAck=true", ""); err != nil || r.Status > 204 {
					t.Errorf("%d %s %v", r.Status, r.Body, err)
				}
			}
		})
	}
	calls.Wait()
	require.Equal(t, 40, ts.StoredCount())
	changed := apitest.DecodeOK[wire.ChangedResponse](t, ts.Post("/api/v1/partitions/changed", `{"entries":[{"queue":"q"}]}`))
	require.Len(t, changed.Entries[0].Partitions, 2, "the server reads at its own level")
}
