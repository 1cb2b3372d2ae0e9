package api

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

// replicaSet is a primary with one synchronous standby, and a server on the primary.
type replicaSet struct {
	*testServer
	options embedded.Options // of the standby
	standby *embedded.Server
}

func startPostgres(t testing.TB, options embedded.Options) *embedded.Server {
	t.Helper()
	server, err := embedded.Start(t.Context(), options)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Stop(context.Background())) })
	return server
}

func newReplicaSet(t *testing.T) *replicaSet {
	root, err := os.MkdirTemp("", "regent-replicas-")
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(root) })
	require.NoError(t, os.Chmod(root, 0o755))
	options := embedded.Options{DataDir: root + "/primary", Durable: true}
	primary := startPostgres(t, options)
	require.NoError(t, migrate.Up(t.Context(), primary.DSN(), testLog()))
	require.NoError(t, primary.Stop(t.Context()))
	require.NoError(t, exec.Command("cp", "-a", options.DataDir, root+"/standby").Run())
	require.NoError(t, os.WriteFile(root+"/standby/pg/standby.signal", nil, 0o644))

	primary = startPostgres(t, options)
	admin, err := pgxpool.New(t.Context(), primary.DSN())
	require.NoError(t, err)
	t.Cleanup(admin.Close)
	rs := &replicaSet{testServer: newTestServerOn(t, &dbtest.Database{DSN: primary.DSN(), Pool: admin})}
	var hbaPath string
	require.NoError(t, admin.QueryRow(t.Context(), `SHOW hba_file`).Scan(&hbaPath))
	hba, err := os.ReadFile(hbaPath)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(hbaPath, append([]byte("local replication all trust\n"), hba...), 0o600))
	rs.sql(`ALTER SYSTEM SET synchronous_standby_names = '*'`)
	rs.sql(`SELECT pg_reload_conf()`)
	rs.options = embedded.Options{DataDir: root + "/standby", Durable: true, Settings: map[string]string{"primary_conninfo": primary.DSN()}}
	rs.startStandby()
	return rs
}

func (rs *replicaSet) startStandby() {
	rs.standby = startPostgres(rs.t, rs.options)
	require.Eventually(rs.t, func() bool {
		return rs.count(`SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'`) == 1
	}, time.Minute, 10*time.Millisecond)
}

// interrupted runs work while signal, a function such as pg_cancel_backend, ends every wait for the standby.
func (rs *replicaSet) interrupted(signal string, work func()) {
	ctx, stop := context.WithCancel(context.Background())
	var loop sync.WaitGroup
	defer loop.Wait()
	defer stop()
	loop.Go(func() {
		for pool.Sleep(ctx, 10*time.Millisecond) {
			_, _ = rs.db.Pool.Exec(context.Background(), `SELECT `+signal+`(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)
		}
	})
	work()
}

// A commit whose wait for the standby was interrupted is visible on the primary, but a failover
// would lose it. Neither that request nor its retry may report success.
func TestNoSuccessBeforeReplication(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	impatient := newTestServerOn(t, rs.db, func(c *Config) { c.AcquireTimeout = time.Second })
	spooling := newTestServerOn(t, rs.db, func(c *Config) { c.BufferDir = t.TempDir() })
	for _, queue := range []string{"acked", "deleted", "popped"} {
		rs.pushOne(queue, "p", "0")
	}
	m := rs.pop("acked", "").Messages[0]
	writes := [][3]string{
		{"POST", "/api/v1/push", `{"items":[{"queue":"q","payload":1,"transactionId":"a"}]}`},
		{"POST", "/api/v1/transaction", `{"operations":[{"type":"push","queue":"t","payload":2,"transactionId":"b"}]}`},
		{"POST", "/api/v1/lease/" + m.LeaseID + "/extend", `{"seconds":900}`},
		{"POST", "/api/v1/ack", fmt.Sprintf(`{"transactionId":%q,"partitionId":%q}`, m.TransactionID, m.PartitionID)},
		{"POST", "/api/v1/kv", `[{"op":"putIfAbsent","ns":"n","key":"k","value":1,"forever":true,"required":true}]`},
		{"POST", "/api/v1/configure", `{"queue":"c"}`},
		{"DELETE", "/api/v1/resources/queues/deleted", ""},
		{"POST", "/api/v1/system/maintenance/pop", `{"enabled":false}`},
	}
	require.NoError(t, rs.standby.Stop(t.Context()))

	rs.interrupted("pg_cancel_backend", func() {
		for _, w := range writes {
			for attempt := range 2 {
				r := impatient.send(w[0], w[1], w[2])
				assert.Equal(t, http.StatusServiceUnavailable, r.Status, "%s, attempt %d: %.100s", w[1], attempt, r.Body)
			}
		}
		assert.Equal(t, http.StatusServiceUnavailable, impatient.get("/api/v1/pop/queue/popped?autoAck=true").Status)
	})
	rs.interrupted("pg_terminate_backend", func() {
		assert.Equal(t, http.StatusServiceUnavailable, impatient.post("/api/v1/push", `{"items":[{"queue":"ended","payload":1}]}`).Status)
		spooling.buffer("spooled", "p", "3", "4")
		for range 6 {
			_, _, err := spooling.DrainSpool(t.Context())
			require.NoError(t, err)
		}
		require.EqualValues(t, 2, spooling.maintenance().BufferedMessages, "the spool keeps what is not replicated")
	})

	rs.startStandby()
	for _, w := range writes {
		require.Less(t, rs.send(w[0], w[1], w[2]).Status, 300, w[1])
	}
	spooling.emptySpool()
	promoted, err := pgxpool.New(t.Context(), rs.standby.DSN())
	require.NoError(t, err)
	defer promoted.Close()
	after := newTestServerOn(t, &dbtest.Database{DSN: rs.standby.DSN(), Pool: promoted})
	after.sql(`SELECT pg_promote()`)
	require.Equal(t, http.StatusNotFound, after.get("/api/v1/resources/queues/deleted").Status)
	for queue, want := range map[string][]string{"q": {"1"}, "t": {"2"}, "spooled": {"3", "4"}} {
		require.Equal(t, want, after.storedIn(queue), queue)
	}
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
func TestPushIsStoredOnceWhenThePoolerLosesTheResponse(t *testing.T) {
	t.Parallel()
	var drop atomic.Bool
	database := dbtest.New(t)
	pooler := dbtest.StartPooler(t, startLossyProxy(t, database.Pool.Config().ConnConfig, &drop))
	ts := newTestServerOn(t, database, pooled(pooler.DSN(database.Name)), func(c *Config) { c.BufferDir, c.Listen = t.TempDir(), false })
	drop.Store(true)
	ts.push(`{"items":[{"queue":"q","payload":1}]}`)
	require.False(t, drop.Load(), "the response was dropped")
	ts.emptySpool()
	require.Equal(t, []string{"1"}, ts.storedIn("q"))
}
