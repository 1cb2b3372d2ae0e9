//go:build unix

package api

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// startPooler runs pgbouncer before the database, and returns the connection
// string through it.
func startPooler(t *testing.T, db *dbtest.Database) string {
	t.Helper()
	return dbtest.StartPooler(t, db.Pool.Config().ConnConfig).DSN(db.Name)
}

// pooled is how a server is set up behind a transaction-mode pooler.
func pooled(dsn string) func(*Config) {
	return func(c *Config) { c.DatabaseURL, c.ExecMode, c.PoolSize = dsn, "cache_describe", 20 }
}

// Everything works with far fewer server connections than the pool has, though
// each transaction may run on another one.
func TestWorksBehindATransactionPooler(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	dsn := startPooler(t, db)
	one, two := newTestServerOn(t, db, pooled(dsn), withoutListener), newTestServerOn(t, db, pooled(dsn), withoutListener)
	one.configure(`{"queue":"q","options":{"leaseTime":60,"retryLimit":1}}`)
	var calls sync.WaitGroup
	for i, ts := range []*testServer{one, two} {
		for worker := range 12 {
			calls.Go(func() {
				for n := range 10 {
					body := fmt.Sprintf(`{"items":[{"queue":"q","partition":"p%d","transactionId":"%d-%d-%d","payload":{"n":%d}}]}`, worker%4, i, worker, n, n)
					if r, err := ts.try(context.Background(), "POST", "/api/v1/push", body); err != nil || r.Status != http.StatusCreated {
						t.Errorf("push: %v %d %s", err, r.Status, r.Body)
					}
				}
			})
		}
	}
	calls.Wait()
	require.Equal(t, 240, one.count(`SELECT sum(frames)::int FROM queen.log_segments`))
	seen := map[string]bool{}
	for i := 0; len(seen) < 240 && i < 100; i++ {
		ts := []*testServer{one, two}[i%2]
		got := ts.pop("q", "batch=40&partitions=0&subscriptionMode=all&consumerGroup=g")
		for _, m := range got.Messages {
			seen[m.TransactionID] = true
		}
		for _, r := range ts.ackAll(got, "completed") {
			require.True(t, r.Success)
		}
	}
	require.Len(t, seen, 240)
	got := one.pop("q", "batch=1&subscriptionMode=all&consumerGroup=h")
	require.Contains(t, string(two.post("/api/v1/lease/"+got.LeaseID+"/extend", `{"seconds":600}`).Body), `"success":true`)
	require.Equal(t, http.StatusOK, one.get("/api/v1/resources/queues/q").Status)
	require.Equal(t, http.StatusOK, two.get("/health").Status)
	require.LessOrEqual(t, one.count(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND application_name LIKE 'regent%'`), 5)
	require.Equal(t, http.StatusOK, two.send("DELETE", "/api/v1/resources/queues/q", "").Status)
}

// A pooler's backend continues a push after the pooler has exited. The push must not commit once the server has sent
// it again. In session mode, nothing in the server's configuration says that there is a pooler.
func TestPushIsStoredOnceWhenThePoolerRestarts(t *testing.T) {
	t.Parallel()
	const sessionMode = `pool_mode = session
default_pool_size = 20
ignore_startup_parameters = client_min_messages,default_transaction_isolation,statement_timeout,lock_timeout,idle_in_transaction_session_timeout
`
	for name, c := range map[string]struct {
		settings, execMode string
		spool              bool
	}{
		"session mode":              {sessionMode, "cache_statement", false},
		"session mode with a spool": {sessionMode, "cache_statement", true},
		"transaction mode":          {"", "cache_describe", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := dbtest.New(t)
			pooler := dbtest.StartPoolerWith(t, db.Pool.Config().ConnConfig, c.settings)
			ts := newTestServerOn(t, db, withoutListener, func(cfg *Config) {
				cfg.DatabaseURL, cfg.ExecMode, cfg.PoolSize, cfg.AcquireTimeout = pooler.DSN(db.Name), c.execMode, 8, time.Minute
				if c.spool {
					cfg.BufferDir = t.TempDir()
				}
			})
			ts.pushOne("q", "p", "0")
			release := sync.OnceFunc(ts.holdPartition("q", "p"))
			defer release()
			answer := make(chan reply, 1)
			go func() {
				r, _ := ts.try(t.Context(), "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":1}]}`)
				answer <- r
			}()
			first := ts.blocked()
			pooler.Kill()
			pooler.Start()
			if c.spool {
				require.Contains(t, string((<-answer).Body), "buffered")
				go func() {
					for t.Context().Err() == nil && ts.maintenance().BufferedMessages > 0 {
						_, _, _ = ts.DrainSpool(t.Context())
					}
					answer <- reply{Status: http.StatusCreated}
				}()
			}
			ts.await("the push is sent again", func() bool { return ts.blocked() != first })
			release()
			require.Equal(t, http.StatusCreated, (<-answer).Status)
			ts.await("the first push ends", func() bool {
				return ts.count(fmt.Sprintf(`SELECT count(*) FROM pg_stat_activity WHERE pid = %d`, first)) == 0
			})
			require.Equal(t, []string{"0", `"held"`, "1"}, ts.storedIn("q"))
		})
	}
}

// Behind a pooler, notifications arrive over a direct connection if one is configured. With or without them, a waiting
// pop is woken and does not have to poll.
func TestWakeUpsBehindATransactionPooler(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	dsn := startPooler(t, db)
	withoutPolling := func(c *Config) { c.PopWaitInitial, c.PopWaitMax = time.Hour, time.Hour }
	for name, change := range map[string]func(*Config){
		"direct":  func(c *Config) { c.ListenURL = db.DSN },
		"watcher": withoutListener,
		"mistake": func(*Config) {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			one, two := newTestServerOn(t, db, pooled(dsn), withoutPolling, change), newTestServerOn(t, db, pooled(dsn), change)
			if name == "direct" {
				require.Eventually(t, func() bool { return one.notifier.Peers() >= 1 && two.notifier.Peers() >= 1 }, 10*time.Second, 5*time.Millisecond)
			}
			for _, source := range []string{name, name + "/partition/p"} {
				waiting := one.popLater("/api/v1/pop/queue/" + source + "?wait=true&timeout=60000&autoAck=true")
				one.waitForWaiters(1)
				one.asked(2) // the pop has made its first attempt
				two.pushOne(name, "p", `1`)
				require.Equal(t, http.StatusOK, (<-waiting).Status, source)
			}
		})
	}
}

// A listening connection that receives no notifications is logged.
func TestListeningThroughAPoolerIsReported(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	dsn := startPooler(t, db)
	warned := func(change ...func(*Config)) func() bool {
		var out lockedBuffer
		cfg := DefaultConfig()
		for _, c := range append([]func(*Config){pooled(dsn)}, change...) {
			c(&cfg)
		}
		pool, err := OpenPool(context.Background(), cfg)
		require.NoError(t, err)
		s, err := New(cfg, pool, slog.New(slog.NewTextHandler(&out, nil)))
		require.NoError(t, err)
		s.Start(context.Background())
		t.Cleanup(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
			defer cancel()
			require.NoError(t, s.Stop(ctx))
			pool.Close()
		})
		return func() bool { return strings.Contains(out.String(), "set REGENT_LISTEN to a direct one") }
	}
	direct, mistake := warned(func(c *Config) { c.ListenURL = db.DSN }), warned()
	require.Eventually(t, mistake, time.Minute, 20*time.Millisecond)
	time.Sleep(time.Second) // both began together
	require.False(t, direct())
}
