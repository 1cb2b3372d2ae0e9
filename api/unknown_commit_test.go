package api

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// faultInjector wraps database connections. When armed, it drops the request or response of the next push or
// replay, and closes the connection.
type faultInjector struct {
	mu     sync.Mutex
	steal  string // "call" or "answer"
	stolen func() // told when it has
	databaseLink
}

func (th *faultInjector) cut()     { th.databaseLink.set(true) }
func (th *faultInjector) restore() { th.databaseLink.set(false) }

func (th *faultInjector) arm(steal string, stolen func()) {
	th.mu.Lock()
	defer th.mu.Unlock()
	th.steal, th.stolen = steal, stolen
}

// takes reports whether this is the transfer to drop.
func (th *faultInjector) takes(what string) bool {
	th.mu.Lock()
	if th.steal != what {
		th.mu.Unlock()
		return false
	}
	th.steal = ""
	th.mu.Unlock()
	if th.stolen != nil {
		th.stolen()
	}
	return true
}

func (th *faultInjector) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := th.databaseLink.dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &faultyConn{Conn: conn, faultInjector: th}, nil
}

type faultyConn struct {
	net.Conn
	faultInjector *faultInjector
	pushes        [][]byte    // the names of the prepared statements that push
	pushing       atomic.Bool // the last request executes one of them, and is not a ping or a background query
}

var preparedPush = regexp.MustCompile(`(stmtcache_\w+)\x00[^\x00]*queen\.log_(push|replay_spool)_v\d`)

func (b *faultyConn) Write(p []byte) (int, error) {
	b.pushing.Store(slices.ContainsFunc(b.pushes, func(name []byte) bool { return bytes.Contains(p, name) }))
	if match := preparedPush.FindSubmatch(p); match != nil {
		b.pushes = append(b.pushes, bytes.Clone(match[1]))
	}
	if b.pushing.Load() && b.faultInjector.takes("call") {
		b.Close()
		return len(p), nil // as a kernel that took the bytes and a databaseLink that did not
	}
	return b.Conn.Write(p)
}

func (b *faultyConn) Read(p []byte) (int, error) {
	n, err := b.Conn.Read(p)
	if err == nil && b.pushing.Load() && b.faultInjector.takes("answer") {
		b.Close()
		return 0, io.ErrUnexpectedEOF
	}
	return n, err
}

// newFaultyServer returns a server whose connections have a faultInjector.
func newFaultyServer(t *testing.T, change ...func(*Config)) (*testServer, *faultInjector) {
	t.Helper()
	database, th := dbtest.New(t), &faultInjector{}
	cfg := DefaultConfig()
	cfg.DatabaseURL, cfg.PoolSize, cfg.Listen = database.DSN, 2, false
	for _, c := range change {
		c(&cfg)
	}
	config, err := PoolConfig(cfg)
	require.NoError(t, err)
	config.ConnConfig.DialFunc = th.dial
	pool, err := pgxpool.NewWithConfig(context.Background(), config)
	require.NoError(t, err)
	ts := startTestServer(t, cfg, pool)
	ts.db = database
	return ts, th
}

// storedIn lists what a queue holds, in order.
func (ts *testServer) storedIn(queue string) (payloads []string) {
	ts.t.Helper()
	rows, err := ts.db.Pool.Query(context.Background(), `SELECT u.p FROM queen.log_segments s
		JOIN queen.log_partitions l ON l.id = s.partition_id JOIN queen.queues q ON q.id = l.queue_id
		CROSS JOIN LATERAL unnest(s.payloads) WITH ORDINALITY u (p, k) WHERE q.name = $1 ORDER BY l.name, s.base_offset, u.k`, queue)
	require.NoError(ts.t, err)
	defer rows.Close()
	for rows.Next() {
		var payload string
		require.NoError(ts.t, rows.Scan(&payload))
		payloads = append(payloads, payload)
	}
	require.NoError(ts.t, rows.Err())
	return payloads
}

// A push whose response is lost after the commit is found again, also when it made queue and partition, and when
// some of its items were repeats.
func TestPushWithLostResponseIsStoredOnce(t *testing.T) {
	t.Parallel()
	ts, th := newFaultyServer(t)
	first := ts.push(`{"items":[{"queue":"known","payload":0,"transactionId":"old"}]}`)
	for _, queue := range []string{"known", "new"} {
		committed := 0
		th.arm("answer", func() {
			committed = ts.count(`SELECT count(*) FROM queen.log_segments s JOIN queen.log_partitions l ON l.id = s.partition_id WHERE l.name = 'q-` + queue + `'`)
		})
		part := `"queue":"` + queue + `","partition":"q-` + queue + `"`
		results := ts.push(`{"items":[{` + part + `,"payload":1},{` + part + `,"payload":2,"transactionId":"a"},{` + part + `,"payload":3}]}`)
		require.Equal(t, 1, committed, "the answer was stolen after the commit")
		require.Equal(t, []string{"1", "2", "3"}, ts.storedIn(queue)[len(ts.storedIn(queue))-3:])
		for i, m := range ts.popMessages(queue, "q-"+queue) {
			require.Equal(t, results[i].MessageID, m.ID)
			require.Equal(t, results[i].TransactionID, m.TransactionID)
			require.Equal(t, "queued", results[i].Status)
		}
	}

	th.arm("answer", nil)
	results := ts.push(`{"items":[{"queue":"known","payload":7,"transactionId":"b"},{"queue":"known","payload":8,"transactionId":"old"},{"queue":"known","payload":9}]}`)
	statuses := []string{results[0].Status, results[1].Status, results[2].Status}
	require.Equal(t, []string{"queued", "duplicate", "queued"}, statuses)
	require.Equal(t, first[0].MessageID, results[1].MessageID, "a repeat names the original")
	require.Equal(t, []string{"0", "7", "9", "1", "2", "3"}, ts.storedIn("known"))
}

// popMessages takes all of one partition, from the oldest on.
func (ts *testServer) popMessages(queue, partition string) []PoppedMessage {
	ts.t.Helper()
	var got PopResponse
	r := ts.get("/api/v1/pop/queue/" + queue + "/partition/" + partition + "?consumerGroup=all&subscriptionMode=all&autoAck=true")
	require.Equal(ts.t, http.StatusOK, r.Status)
	r.into(ts.t, &got)
	return got.Messages
}

// A push that never got to the database is sent again, and so is one that met a
// session that had ended while nobody used it.
func TestPushThatNeverArrivedIsStoredOnce(t *testing.T) {
	t.Parallel()
	ts, th := newFaultyServer(t)
	for i, payload := range []string{"1", "2", "3"} {
		stolen := false
		th.arm("call", func() { stolen = true })
		ts.pushOne("q", "p", payload)
		require.True(t, stolen)
		require.Equal(t, []string{"1", "2", "3"}[:i+1], ts.storedIn("q"))
	}
	ts.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent'`)
	ts.pushOne("q", "p", "4")
	require.Equal(t, []string{"1", "2", "3", "4"}, ts.storedIn("q"))
}

// A push that waits for a lock when its connection fails could still commit, so its backend is terminated before
// the retry.
func TestPushThatIsStillUnderWayIsEndedBeforeItIsRepeated(t *testing.T) {
	t.Parallel()
	for name, cut := range map[string]func(*testServer, *databaseLink){
		"connection cut": func(ts *testServer, wire *databaseLink) {
			wire.set(true)
			// Not before the driver's own attempt to cancel the call has failed.
			require.Eventually(ts.t, func() bool { wire.mu.Lock(); defer wire.mu.Unlock(); return wire.refused > 5 }, 10*time.Second, 5*time.Millisecond)
			wire.set(false)
		},
		"backend ended": func(ts *testServer, _ *databaseLink) {
			ts.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts, wire := newCutServer(t, func(c *Config) { c.LockTimeout, c.AcquireTimeout = 20*time.Second, 5*time.Second })
			ts.pushOne("q", "p", "0")
			release := ts.holdPartition("q", "p")
			answer := make(chan reply)
			go func() {
				r, _ := ts.try(context.Background(), "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":1}]}`)
				answer <- r
			}()
			first := ts.blocked()
			cut(ts, wire)
			require.Eventually(t, func() bool { now := ts.blocked(); return now != 0 && now != first }, 10*time.Second, 5*time.Millisecond, "it is sent again")
			require.Equal(t, 1, ts.count(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`), "and only that is under way")
			release()
			require.Equal(t, http.StatusCreated, (<-answer).Status)
			require.Equal(t, []string{"0", `"held"`, "1"}, ts.storedIn("q"))
		})
	}
}

// blocked waits until a session of the server waits for a lock, and names it.
func (ts *testServer) blocked() (pid int) {
	ts.t.Helper()
	require.Eventually(ts.t, func() bool {
		pid = ts.count(`SELECT coalesce(max(pid), 0) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`)
		return pid != 0
	}, 10*time.Second, 5*time.Millisecond)
	return pid
}

// While the outcome cannot be determined, the response is 503.
func TestPushWithUnknownOutcomeIs503WhileTheDatabaseIsUnavailable(t *testing.T) {
	t.Parallel()
	ts, wire := newCutServer(t)
	ts.pushOne("q", "p", "0")
	release := ts.holdPartition("q", "p")
	answer := make(chan reply)
	go func() {
		r, _ := ts.try(context.Background(), "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":1,"transactionId":"x"}]}`)
		answer <- r
	}()
	ts.blocked()
	wire.set(true)
	r := <-answer
	require.Equal(t, http.StatusServiceUnavailable, r.Status, "%s", r.Body)
	require.Equal(t, "1", r.Header.Get("Retry-After"))
	release()
	wire.set(false)
	require.Eventually(t, func() bool {
		return ts.post("/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":1,"transactionId":"x"}]}`).Status == http.StatusCreated
	}, 20*time.Second, 50*time.Millisecond)
	require.Equal(t, []string{"0", `"held"`, "1"}, ts.storedIn("q"))
}
