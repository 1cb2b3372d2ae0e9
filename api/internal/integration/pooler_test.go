package integration

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
)

func TestCacheDescribeModeServesRequests(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.ExecMode = "cache_describe" })
	got := ts.PushAndPop("q", 3)
	require.True(t, ts.AckAll(got, "completed")[2].Success)
	require.Equal(t, "duplicate", ts.Push(`{"items":[{"queue":"q","payload":1,"transactionId":"m1"}]}`)[0].Status)
}

// startPooler runs pgbouncer before the database, and returns the connection
// string through it.
func startPooler(t *testing.T, db *dbtest.Database) string {
	t.Helper()
	return dbtest.StartPooler(t, db.Pool.Config().ConnConfig).DSN(db.Name)
}

// withPooler configures a server for a pooler in transaction mode.
func withPooler(dsn string) func(*api.Config) {
	return func(c *api.Config) { c.DatabaseURL, c.ExecMode, c.PoolSize = dsn, "cache_describe", 20 }
}

// Everything works with far fewer server connections than the pool has, though
// each transaction may run on another one.
//
//test:slow
func TestWorksBehindATransactionPooler(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	dsn := startPooler(t, db)
	one, two := apitest.NewServerOn(t, db, apitest.WithLongAcquireWait, withPooler(dsn), apitest.WithoutListener), apitest.NewServerOn(t, db, apitest.WithLongAcquireWait, withPooler(dsn), apitest.WithoutListener)
	one.Configure(`{"queue":"q","options":{"leaseTime":60,"retryLimit":1}}`)
	var calls sync.WaitGroup
	for i, ts := range []*apitest.Server{one, two} {
		for worker := range 12 {
			calls.Go(func() {
				for n := range 10 {
					body := fmt.Sprintf(`{"items":[{"queue":"q","partition":"p%d","transactionId":"%d-%d-%d","payload":{"n":%d}}]}`, worker%4, i, worker, n, n)
					if r, err := ts.Try(context.Background(), "POST", "/api/v1/push", body); err != nil || r.Status != http.StatusCreated {
						t.Errorf("push: %v %d %s", err, r.Status, r.Body)
					}
				}
			})
		}
	}
	calls.Wait()
	require.Equal(t, 240, one.QueryInt(`SELECT sum(frames)::int FROM queen.log_segments`))
	seen := map[string]bool{}
	for i := 0; len(seen) < 240 && i < 100; i++ {
		ts := []*apitest.Server{one, two}[i%2]
		got := ts.Pop("q", "batch=40&partitions=0&subscriptionMode=all&consumerGroup=g")
		for _, m := range got.Messages {
			seen[m.TransactionID] = true
		}
		for _, r := range ts.AckAll(got, "completed") {
			require.True(t, r.Success)
		}
	}
	require.Len(t, seen, 240)
	got := one.Pop("q", "batch=1&subscriptionMode=all&consumerGroup=h")
	require.Contains(t, string(two.Post("/api/v1/lease/"+got.LeaseID+"/extend", `{"seconds":600}`).Body), `"success":true`)
	require.Equal(t, http.StatusOK, one.Get("/api/v1/resources/queues/q").Status)
	two.AwaitProbe("/health")
	require.LessOrEqual(t, one.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND application_name LIKE 'regent%'`), 5)
	require.Equal(t, http.StatusOK, two.Send("DELETE", "/api/v1/resources/queues/q", "").Status)
}

// The role has no timeouts and the server abandons no call, so only the server's lock timeout can end these requests.
//
//test:slow
func TestTheLockTimeoutAppliesBehindAPooler(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	ts := apitest.NewServerOn(t, db, apitest.WithLongAcquireWait, withPooler(startPooler(t, db)), apitest.WithoutListener,
		func(c *api.Config) { c.LockTimeout, c.StatementTimeout = 100*time.Millisecond, 0 })
	ts.PushOne("q", "p", "0")
	m := ts.Pop("q", "leaseSeconds=3600").Messages[0]
	_, err := db.Conn(t).Exec(t.Context(), `BEGIN; SELECT FROM queen.log_partitions, queen.log_consumers FOR UPDATE; LOCK queen.kv`)
	require.NoError(t, err)

	const items = `"items":[{"queue":"q","partition":"p","payload":1}]`
	ack := fmt.Sprintf(`"transactionId":%q,"partitionId":%q,"leaseId":%q,"status":"completed"`, m.TransactionID, m.PartitionID, m.LeaseID)
	for name, c := range map[string]struct{ path, members string }{
		"push":            {"push", items},
		"transaction":     {"transaction", `"operations":[{"type":"push",` + items + `}]`},
		"ack by id":       {"ack", ack},
		"ack by offset":   {"ack", ack + `,"offset":0`},
		"key-value write": {"kv", `"operations":[{"op":"put","ns":"n","key":"k","value":1,"forever":true}]`},
		"key-value read":  {"kv", `"operations":[{"op":"get","ns":"n","key":"k"}]`},
		"renewal":         {"lease/" + m.LeaseID + "/extend", `"seconds":7200`},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			r, err := ts.Try(ctx, "POST", "/api/v1/"+c.path, "{"+c.members+"}")
			require.NoError(t, err)
			require.Contains(t, []string{"55P03", "kv_unavailable"}, r.Failure(t).Code)
			require.NotContains(t, string(r.Body), "outcome_unknown")
		})
	}
}

// A pooler's backend continues a push after the pooler has exited. The push must not commit once the server has sent
// it again. In session mode, nothing in the server's configuration says that there is a pooler.
//
//test:slow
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
			ts := apitest.NewServerOn(t, db, apitest.WithoutListener, apitest.WithLongLockWait, func(cfg *api.Config) {
				cfg.DatabaseURL, cfg.ExecMode, cfg.PoolSize = pooler.DSN(db.Name), c.execMode, 8
				if c.spool {
					cfg.BufferDir = t.TempDir()
				}
			})
			ts.PushOne("q", "p", "0")
			release := sync.OnceFunc(ts.LockPartition("q", "p"))
			defer release()
			response := make(chan apitest.Response, 1)
			go func() {
				r, _ := ts.Try(t.Context(), "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":1}]}`)
				response <- r
			}()
			first := ts.WaitForBlockedSession()
			pooler.Kill()
			pooler.Start()
			if c.spool {
				require.Contains(t, string((<-response).Body), "buffered")
				go func() {
					for t.Context().Err() == nil && ts.Maintenance().BufferedMessages > 0 {
						_, _, _ = ts.DrainSpool(t.Context())
					}
					response <- apitest.Response{Status: http.StatusCreated}
				}()
			}
			ts.Await("the push is sent again", func() bool {
				return ts.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock' AND pid <> $1`, first) > 0
			})
			release()
			require.Equal(t, http.StatusCreated, (<-response).Status)
			ts.Await("the first push ends", func() bool {
				return ts.QueryInt(fmt.Sprintf(`SELECT count(*) FROM pg_stat_activity WHERE pid = %d`, first)) == 0
			})
			require.Equal(t, []string{"0", `"held"`, "1"}, ts.StoredByPartition("q"))
		})
	}
}

// Behind a pooler, notifications arrive over a direct connection if one is configured. With or without them, a waiting
// pop is woken and does not have to poll.
//
//test:slow
func TestWakeUpsBehindATransactionPooler(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	dsn := startPooler(t, db)
	withoutPolling := func(c *api.Config) { c.PopWaitInitial, c.PopWaitMax = time.Hour, time.Hour }
	for name, change := range map[string]func(*api.Config){
		"direct listener":              func(c *api.Config) { c.ListenURL = db.DSN },
		"without a listener":           apitest.WithoutListener,
		"listening through the pooler": func(*api.Config) {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			one, two := apitest.NewServerOn(t, db, withPooler(dsn), withoutPolling, change), apitest.NewServerOn(t, db, withPooler(dsn), change)
			if name == "direct listener" {
				require.Eventually(t, func() bool { return one.Notifier.Peers() >= 1 && two.Notifier.Peers() >= 1 }, time.Minute, 5*time.Millisecond)
			}
			queue := strings.ReplaceAll(name, " ", "-")
			for _, source := range []string{queue, queue + "/partition/p"} {
				waiting := one.PopLater("/api/v1/pop/queue/" + source + "?wait=true&timeout=60000&autoAck=true")
				one.WaitForWaiters(1)
				one.WaitForCalls(2) // the pop has made its first attempt
				two.PushOne(queue, "p", `1`)
				require.Equal(t, http.StatusOK, (<-waiting).Status, source)
			}
		})
	}
}

// A listening connection that receives no notifications is logged.
//
//test:slow
func TestListeningThroughAPoolerIsReported(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	dsn := startPooler(t, db)
	warned := func(change ...func(*api.Config)) func() bool {
		var out apitest.LogBuffer
		cfg := api.DefaultConfig()
		for _, c := range append([]func(*api.Config){withPooler(dsn)}, change...) {
			c(&cfg)
		}
		pool, err := api.OpenPool(context.Background(), cfg)
		require.NoError(t, err)
		s, err := api.New(cfg, pool, slog.New(slog.NewTextHandler(&out, nil)))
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
	direct, mistake := warned(func(c *api.Config) { c.ListenURL = db.DSN }), warned()
	require.Eventually(t, mistake, time.Minute, 20*time.Millisecond)
	time.Sleep(dbtest.Scaled(time.Second)) // both began together
	require.False(t, direct())
}

// startLossyProxy forwards connections to PostgreSQL. While drop is set, it closes the next
// connection whose response contains "queued" instead of forwarding that response.
func startLossyProxy(t *testing.T, target *pgx.ConnConfig, drop *atomic.Bool) *pgx.ConnConfig {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	forward := func(client net.Conn) {
		defer client.Close()
		network, address := pgconn.NetworkAddress(target.Host, target.Port)
		server, err := net.Dial(network, address)
		if err != nil {
			return
		}
		go func() { _, _ = io.Copy(server, client); server.Close() }()
		for buf := make([]byte, 64<<10); ; {
			n, err := server.Read(buf)
			if err != nil || bytes.Contains(buf[:n], []byte("queued")) && drop.Swap(false) {
				return
			}
			_, _ = client.Write(buf[:n])
		}
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go forward(client)
		}
	}()
	proxy := target.Copy()
	proxy.Host, proxy.Port = "127.0.0.1", uint16(listener.Addr().(*net.TCPAddr).Port)
	return proxy
}

// pgbouncer reports a lost server connection as an error of its own, even after the commit.
//
//test:slow
func TestPushIsStoredOnceWhenThePoolerLosesTheResponse(t *testing.T) {
	t.Parallel()
	var drop atomic.Bool
	database := dbtest.New(t)
	pooler := dbtest.StartPooler(t, startLossyProxy(t, database.Pool.Config().ConnConfig, &drop))
	ts := apitest.NewServerOn(t, database, withPooler(pooler.DSN(database.Name)), func(c *api.Config) { c.BufferDir, c.Listen = t.TempDir(), false })
	drop.Store(true)
	ts.Push(`{"items":[{"queue":"q","payload":1}]}`)
	require.False(t, drop.Load(), "the response was dropped")
	ts.ReplaySpool()
	require.Equal(t, []string{"1"}, ts.StoredByPartition("q"))
}
