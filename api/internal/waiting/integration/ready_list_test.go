package integration

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// startListing makes the server follow a queue for group g, which has nothing pending.
func startListing(ts *apitest.Server, queue string) {
	ts.T.Helper()
	// The feed may still report a change of the queue, after which only another pop starts a listing.
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		require.Empty(ts.T, ts.Pop(queue, apitest.GroupG).Messages)
		if ts.Waiting.IsListed(apitest.QueueKey(queue), "g") {
			return
		}
		require.True(ts.T, time.Now().Before(deadline), "the group has no list")
	}
}

// flushStatistics makes each of the server's connections report its counts.
func flushStatistics(ts *apitest.Server) {
	ts.T.Helper()
	pool, flushed := ts.Pool.Pgx(), map[uint32]bool{}
	for deadline := time.Now().Add(time.Minute); len(flushed) < int(pool.Stat().TotalConns()); time.Sleep(time.Millisecond) {
		require.True(ts.T, time.Now().Before(deadline), "a connection stays busy")
		for _, conn := range pool.AcquireAllIdle(context.Background()) {
			_, err := conn.Exec(context.Background(), `SELECT pg_stat_force_next_flush()`)
			flushed[conn.Conn().PgConn().PID()] = true
			conn.Release()
			require.NoError(ts.T, err)
		}
	}
}

// rowsRead returns the rows and index entries that all sessions have read in the tables of the log.
func rowsRead(ts *apitest.Server) int {
	ts.T.Helper()
	flushStatistics(ts)
	return ts.QueryInt(`SELECT sum(pg_stat_get_tuples_returned(c.oid))::int FROM pg_class c
		WHERE c.relnamespace = 'queen'::regnamespace AND c.relname ~ '^log_(partitions|consumers|segments|txns)'`)
}

// A search would read each of the 3,000 partitions on every pop, because an open transaction holds
// the scan watermark back.
func TestPopCostDoesNotDependOnRecentWrites(t *testing.T) {
	t.Parallel()
	const partitions, rounds = 3000, 10
	ts, other := apitest.TwoServers(t, apitest.WithNewDatabase)
	old, err := ts.DB.Pool.Begin(t.Context())
	require.NoError(t, err)
	defer old.Rollback(t.Context())
	_, err = old.Exec(t.Context(), `SELECT pg_current_xact_id()`)
	require.NoError(t, err)
	conn := ts.DB.Conn(t)
	_, err = conn.Exec(t.Context(), `SELECT queen.push_many_v1('q', array_agg('0'::json), array_agg('p' || i)) FROM generate_series(1, $1::int) i`, partitions)
	require.NoError(t, err)
	_, err = conn.Exec(t.Context(), `SELECT queen.pop_v1('q', 1, 'g', p_subscription_mode => 'new'), pg_stat_force_next_flush()`)
	require.NoError(t, err)
	startListing(ts, "q")

	before := rowsRead(ts)
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	responses := make(chan apitest.PopResult)
	wait := func() {
		go func() {
			select {
			case responses <- <-ts.PopUntil(ctx, "/api/v1/pop/queue/q?"+apitest.GroupG+"wait=true&timeout=60000"):
			case <-ctx.Done():
			}
		}()
	}
	for range 50 {
		wait()
	}
	pushers := []func(partition string){
		func(p string) { ts.PushOne("q", p, "1") },
		func(p string) { other.PushOne("q", p, "1") },
		func(p string) { ts.Exec(`SELECT queen.push_v1('q', '1', $1)`, p) },
	}
	for i := range rounds * len(pushers) {
		ts.WaitForWaiters(50)
		pushers[i%len(pushers)](fmt.Sprint("p", i+1))
		var got wire.PopResponse
		(<-responses).Decode(t, &got)
		require.Equal(t, fmt.Sprint("p", i+1), got.Partition)
		ts.AckAll(got, "completed")
		require.Empty(t, ts.Pop("q", apitest.GroupG).Messages)
		wait()
	}
	// On a slow machine, a periodic listing or two may fall into the test. Each reads about four
	// rows per partition, while searching would read that many in each of more than 100 pops.
	require.Less(t, rowsRead(ts)-before, 10*partitions)
}

// A pop sees whatever was committed before it, by any route. The longer timeout ends before the periodic listing.
func TestPopSeesChangesMadeInSQL(t *testing.T) {
	t.Parallel()
	const push = `SELECT queen.push_v1('q', '1', 'p');`
	const lease = push + `SELECT queen.pop_v1('q', 1, 'g');`
	const consumed = push + `SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true);`
	for name, c := range map[string]struct{ before, change string }{
		"push":             {`SELECT`, push},
		"ack":              {lease + push, `SELECT queen.ack_lease_v1(worker_id, 'g') FROM queen.log_consumers`},
		"lease expiry":     {lease, `UPDATE queen.log_consumers SET lease_expires_at = now()`},
		"seek":             {consumed, `SELECT queen.seek_consumer_group_v1('q', 'g', p_timestamp => '2000-01-01')`},
		"deleted cursors":  {consumed, `SELECT queen.delete_consumer_group_v1('g', p_delete_metadata => false)`},
		"deleted group":    {consumed, `SELECT queen.delete_consumer_group_v1('g')`},
		"recreated queue":  {consumed, `SELECT queen.delete_queue_v1('q');` + push},
		"shortened delay":  {`SELECT queen.configure_queue_v1('q', '{"delayedProcessing": 3600}');` + push, `SELECT queen.configure_queue_v1('q', '{"delayedProcessing": 0}')`},
		"savepoint's push": {`SELECT`, `BEGIN; SAVEPOINT s;` + push + `RELEASE s; COMMIT`},
	} {
		for _, wait := range []string{"wait=false", "wait=true&timeout=1", "wait=true&timeout=9000"} {
			t.Run(name+"/"+wait, func(t *testing.T) {
				t.Parallel()
				ts := apitest.NewServer(t)
				startListing(ts, "q")
				ts.Exec(c.before)
				startListing(ts, "q")
				ts.Exec(c.change)
				ts.Pause.ExpireAfter(time.Hour) // a read of the flags would count toward the timeout
				require.Len(t, ts.Pop("q", apitest.GroupG+"&"+wait).Messages, 1)
			})
		}
	}
}

// A transaction that commits long after later ones is still reported, once it is visible.
func TestWaitingPopGetsALateCommit(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	startListing(ts, "q")
	late, err := ts.DB.Pool.Begin(t.Context())
	require.NoError(t, err)
	defer late.Rollback(t.Context())
	_, err = late.Exec(t.Context(), `SELECT queen.push_v1('q', '1', 'late')`)
	require.NoError(t, err)
	ts.Exec(`SELECT queen.push_v1('q', '1', 'early')`)
	require.Equal(t, "early", ts.Pop("q", apitest.GroupG+"autoAck=true").Partition)
	require.Empty(t, ts.Pop("q", apitest.GroupG).Messages)
	require.NoError(t, late.Commit(t.Context()))
	// The timeout ends before the periodic listing, which would also find the message.
	require.Equal(t, "late", ts.Pop("q", apitest.GroupG+"wait=true&timeout=9000").Partition)
}

// Nothing reports a cursor that is moved by hand. The periodic listing finds it.
func TestPeriodicListingRepairsTheList(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "p", "1")
	require.Len(t, ts.Pop("q", apitest.GroupG+"autoAck=true").Messages, 1)
	startListing(ts, "q")
	ts.Exec(`UPDATE queen.log_consumers SET committed = -1`)
	require.Len(t, ts.Pop("q", apitest.GroupG+"wait=true&timeout=120000").Messages, 1)
}

// With P ready partitions and one consumer, each is served within 2P pops, whichever servers the
// pops and acks go to and whether or not the backlog fits into their lists.
func TestEveryReadyPartitionIsServedInTurn(t *testing.T) {
	t.Parallel()
	const partitions = 12
	one := apitest.NewServer(t, apitest.WithoutListener)
	all := []*apitest.Server{one, apitest.NewServerOn(t, one.DB, apitest.WithoutListener), apitest.NewServerOn(t, one.DB, apitest.WithoutListener)}
	for name, c := range map[string]struct {
		capacity   int
		pops, acks string // the servers that they go to, in turns
	}{
		"one server":                {100, "0", "0"},
		"three servers":             {100, "012", "012"},
		"acks go elsewhere":         {100, "0", "001"},
		"larger than the lists":     {5, "01", "10"},
		"larger than one list":      {0, "01", "0"},
		"larger, in runs of pops":   {5, "0000011111", "01"},
		"listed, in runs of pops":   {100, "0000011111", "01"},
		"one list, in runs of pops": {0, "0000011111", "01"},
	} {
		t.Run(name, func(t *testing.T) {
			queue := name
			var servers []*apitest.Server
			for i, ts := range all {
				if i >= 2 && !strings.Contains(c.pops, fmt.Sprint(i)) {
					break
				}
				capacity := c.capacity
				if capacity == 0 { // only the first server's list is too small
					capacity = []int{5, 50_000}[i]
				}
				ts.Waiting.SetCapacity(capacity)
				servers = append(servers, ts.For(t))
				startListing(servers[i], queue)
			}
			first := servers[0]
			first.Fill(queue, partitions, 20)
			// A small list overflows when the server reads the feed, and all the pops can take less time than that.
			isListed := func() bool { return first.Waiting.IsListed(apitest.QueueKey(queue), "g") }
			require.Eventually(t, func() bool { return c.capacity == 100 || !isListed() }, time.Minute, time.Millisecond)
			servedAt := map[string]int{}
			for i := 1; i <= 6*partitions; i++ {
				got := servers[c.pops[i%len(c.pops)]-'0'].Pop(queue, apitest.GroupG+"batch=1")
				require.Len(t, got.Messages, 1)
				require.True(t, servers[c.acks[i%len(c.acks)]-'0'].AckWith("", got.Messages...)[0].Success)
				for p := range partitions {
					require.LessOrEqual(t, i-servedAt[fmt.Sprint("p", p)], 2*partitions, "p%d at pop %d", p, i)
				}
				servedAt[got.Partition] = i
				first.PushOne(queue, fmt.Sprint("p", i%3), "1")
			}
			require.Equal(t, c.capacity == 100, isListed())
		})
	}
}

// After an overflow the group searches, and gets a list again when it has caught up.
func TestListOverflowLosesNoMessage(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Waiting.SetCapacity(5)
	startListing(ts, "q")
	ts.Fill("q", 40, 1)
	for received := 0; received < 40; {
		r := ts.Get("/api/v1/pop/queue/q?" + apitest.GroupG + "partitions=3&autoAck=true&wait=true&timeout=9000")
		require.Equal(t, http.StatusOK, r.Status)
		var got wire.PopResponse
		r.Decode(t, &got)
		received += len(got.Messages)
	}
	startListing(ts, "q")
}
