//test:slow
package notify

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
)

// These tests mostly wait for quietAfter. The tests of package db cover prepared transactions.
func TestMain(m *testing.M) {
	dbtest.Main(m, dbtest.WithParallelism(8), dbtest.WithSetting("max_prepared_transactions", "0"))
}

// patience only keeps a broken test from hanging.
const patience = 2 * time.Minute

type testDatabase struct {
	*dbtest.Database
	t        *testing.T
	listener *pgx.Conn
}

func newTestDatabase(t *testing.T) *testDatabase {
	t.Parallel()
	d := &testDatabase{Database: dbtest.New(t), t: t}
	var prepared string
	require.NoError(t, d.Pool.QueryRow(t.Context(), `SHOW max_prepared_transactions`).Scan(&prepared))
	if prepared != "0" {
		t.Skip("the server of REGENT_TEST_DSN has prepared transactions")
	}
	d.listener = d.Conn(t)
	d.execOn(d.listener, `LISTEN queen_wake`)
	return d
}

func (d *testDatabase) execOn(conn db.DBTX, statements string) {
	d.t.Helper()
	_, err := conn.Exec(d.t.Context(), statements)
	require.NoError(d.t, err, statements)
}

func (d *testDatabase) exec(statements string) { d.t.Helper(); d.execOn(d.Pool, statements) }

// request asks for announcements as a server that has seen no push.
func (d *testDatabase) request(renewal bool) string {
	d.t.Helper()
	row, err := db.New(d.Pool).RequestAnnouncements(d.t.Context(), db.RequestAnnouncementsParams{Position: 1 << 62, Renewal: renewal, Echo: "echo"})
	require.NoError(d.t, err)
	return row.Outcome
}

// heard returns the notifications since the last call. They arrive in the order of their commits.
func (d *testDatabase) heard() (payloads []string) {
	d.exec(`NOTIFY queen_wake, 'end'`)
	for {
		note, err := d.listener.WaitForNotification(d.t.Context())
		require.NoError(d.t, err)
		if note.Payload == "end" {
			return payloads
		}
		payloads = append(payloads, note.Payload)
	}
}

// changes has each kind of change that a server would otherwise poll for, after the statements that prepare for it.
var changes = map[string][2]string{
	"push":       {``, `SELECT queen.push_v1('q', '1')`},
	"batch":      {``, `SELECT queen.push_many_v1('q', '{1,2}', '{a,b}')`},
	"unordered":  {`SELECT queen.configure_queue_v1('u', '{"ordered": false}')`, `SELECT queen.push_v1('u', '1')`},
	"options":    {`SELECT queen.configure_queue_v1('o')`, `SELECT queen.configure_queue_v1('o', '{"leaseTime": 7}')`},
	"feed":       {`SELECT queen.configure_queue_v1('topic', '{"numberedPartitions": 1}')`, `SELECT queen.configure_queue_v1('f', '{"feedQueue": "topic"}')`},
	"deletion":   {`SELECT queen.configure_queue_v1('d')`, `SELECT queen.delete_queue_v1('d')`},
	"pause":      {`SELECT queen.configure_queue_v1('p')`, `SELECT queen.pause_queue_v1('p')`},
	"seek":       {`SELECT queen.push_v1('s', '1'); SELECT queen.pop_v1('s', 1, 'g')`, `SELECT queen.seek_consumer_group_v1('s', 'g', true)`},
	"timer":      {``, `SELECT queen.schedule_v1('t', '1', now() + '1 h', 'new')`},
	"earlier":    {`SELECT queen.schedule_v1('t', '1', now() + '1 h', 'k')`, `SELECT queen.schedule_v1('t', '1', now(), 'k')`},
	"schedule":   {``, `SELECT queen.set_schedule_v1('t', 'new', '* * * * *', '1')`},
	"resumption": {`SELECT queen.set_schedule_v1('t', 's', '* * * * *', '1', p_paused => true)`, `SELECT queen.pause_schedule_v1('t', 's', false)`},
	"switch":     {`SELECT queen.set_kv_switches_v1(p_timers_fire => false)`, `DELETE FROM queen.system_state`},
	"all pops":   {``, `SELECT queen.set_maintenance_v1(p_pop_paused => true)`},
	"long lease": {
		`SELECT queen.push_v1('l', '1'); CREATE TABLE lease AS SELECT lease_id FROM queen.pop_v1('l', 1, 'g'); SELECT pg_sleep(0.21)`,
		`SELECT queen.ack_lease_v1(lease_id, 'g') FROM lease`,
	},
}

//test:quick
func TestEveryChangeIsAnnounced(t *testing.T) {
	d := newTestDatabase(t)
	for name, change := range changes {
		d.exec(change[0])
		require.Equal(t, "granted", d.request(false))
		d.heard()
		d.exec(change[1])
		require.Equal(t, []string{"changed"}, d.heard(), name)
	}
}

// A change that was made before the request is not announced, so no server may stop polling until it has ended.
func TestAnOpenChangeRefusesTheRequest(t *testing.T) {
	d := newTestDatabase(t)
	open := d.Conn(t)
	for name, change := range changes {
		d.exec(`SELECT queen.log_withdraw_announcements_v1();` + change[0])
		d.heard()
		d.execOn(open, `BEGIN; SAVEPOINT s;`+change[1]+`; RELEASE s`)
		require.Equal(t, "busy", d.request(false), name)
		require.Equal(t, "busy", d.request(true), "%s, and a renewal that is too late", name)
		d.exec(`SELECT setval('queen.announce_until', 4000000000)`) // by a server that had looked for locks just before the change
		require.Equal(t, "busy", d.request(false), name)
		d.execOn(open, `COMMIT`)
		require.Empty(t, d.heard(), name)
		require.Equal(t, "granted", d.request(false), name)
	}
}

func TestAnnouncementsLastFromTheRequestToItsEnd(t *testing.T) {
	d := newTestDatabase(t)
	const push = `SELECT queen.push_v1('q', '1');`
	d.exec(push)
	row, err := db.New(d.Pool).RequestAnnouncements(t.Context(), db.RequestAnnouncementsParams{})
	require.NoError(t, err)
	require.Equal(t, "busy", row.Outcome, "there has been a push since the position")
	require.Empty(t, d.heard())

	open := d.Conn(t)
	d.execOn(open, `BEGIN ISOLATION LEVEL SERIALIZABLE; CREATE TABLE unrelated ()`)
	require.Equal(t, "granted", d.request(false))
	d.execOn(open, `SAVEPOINT s;`+push+`ROLLBACK TO s;`+push)
	require.Equal(t, "granted", d.request(true), "the open push has seen the request")
	d.execOn(open, `COMMIT`)
	require.Equal(t, []string{"echo", "echo", "changed"}, d.heard(), "a snapshot that is older than the request")

	d.exec(`CALL queen.run_maintenance_v1()`)
	require.Empty(t, d.heard())

	d.exec(`SELECT queen.log_withdraw_announcements_v1()`)
	d.exec(push)
	require.Equal(t, []string{"poll"}, d.heard())

	require.Equal(t, "granted", d.request(false))
	d.exec(`SELECT setval('queen.announce_until', last_value - 31) FROM queen.announce_until;` + push)
	require.Equal(t, []string{"echo"}, d.heard(), "the request of a server that has died")
}

type testServer struct {
	*Notifier
	marks   chan string
	written chan string
}

// startServer starts a Notifier that listens at url, or on the database if url is empty.
func (d *testDatabase) startServer(url string) *testServer {
	cfg := pool.Config{URL: d.DSN, Size: 2, ExecMode: "cache_statement", AcquireTimeout: patience}
	conns, err := pool.Open(d.t.Context(), cfg)
	require.NoError(d.t, err)
	s := &testServer{New(pool.New(cfg, conns, func(error) {}), slog.New(slog.DiscardHandler)), make(chan string, 1000), make(chan string, 1000)}
	var tasks sync.WaitGroup
	d.t.Cleanup(func() { tasks.Wait(); conns.Close() })
	tasks.Go(func() { s.Send(d.t.Context()) })
	tasks.Go(func() {
		s.Listen(d.t.Context(), url, Handlers{
			Connected: func() {}, Pushed: func() {}, Encrypted: func(mark string) { s.marks <- mark },
			Written: func(partition uuid.UUID, end int64) { s.written <- fmt.Sprint(partition, end) },
		})
	})
	return s
}

func (s *testServer) awaitQuiet(t *testing.T) (unchanged <-chan struct{}) {
	t.Helper()
	require.Eventually(t, func() bool { unchanged = s.Unchanged(); return unchanged != nil }, patience, 5*time.Millisecond)
	return unchanged
}

func awaitClosed(t *testing.T, unchanged <-chan struct{}) {
	t.Helper()
	select {
	case <-unchanged:
	case <-time.After(patience):
		t.Fatal("the channel stays open")
	}
}

const endListeners = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
	WHERE datname = current_database() AND application_name = 'regent listen'`

func TestFrequentChangesMakeAllServersPoll(t *testing.T) {
	d := newTestDatabase(t)
	a, b := d.startServer(""), d.startServer("")
	a.awaitQuiet(t)
	b.awaitQuiet(t)
	require.Eventually(t, func() (polling bool) {
		d.exec(`SELECT queen.push_v1('q', '1')`)
		require.NoError(t, d.Pool.QueryRow(t.Context(), `SELECT NOT queen._is_announcing()`).Scan(&polling))
		return polling && a.Unchanged() == nil && b.Unchanged() == nil
	}, patience, time.Millisecond)
	// A sequence changes before the commit that sends the notification.
	require.Eventually(t, func() bool { return slices.Contains(d.heard(), "poll") }, patience, time.Millisecond)
}

// Notifying transactions commit one at a time, so with a distant synchronous standby even a heavy load is announced slowly.
func TestChangesWithoutAPauseAreFrequentHoweverSlowlyTheyCommit(t *testing.T) {
	for gap, withdrawals := range map[time.Duration]int{60 * time.Millisecond: 3, 900 * time.Millisecond: 3, quietAfter: 0} {
		synctest.Test(t, func(t *testing.T) {
			a, raised := newAnnouncements(), 0
			for range 3 * maxAnnouncements {
				time.Sleep(gap)
				a.changed()
				select {
				case <-a.frequent:
					raised++
				default:
				}
			}
			require.Equal(t, withdrawals, raised, "commits that take %s", gap)
		})
	}
}

func TestServerPollsWhileItsListenerIsLost(t *testing.T) {
	d := newTestDatabase(t)
	s := d.startServer("")
	unchanged := s.awaitQuiet(t)
	d.exec(endListeners)
	awaitClosed(t, unchanged)
	unchanged = s.awaitQuiet(t)
	d.exec(`SELECT queen.push_v1('q', '1')`)
	awaitClosed(t, unchanged)
}

// That is what a server sees behind a transaction pooler, or with a listener that has stayed on the old primary.
func TestServerThatHearsNothingKeepsPolling(t *testing.T) {
	d := newTestDatabase(t)
	s := d.startServer(dbtest.NewEmpty(t).DSN)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for _, want := range []string{eventHello, eventEcho} {
		note, err := d.listener.WaitForNotification(ctx)
		require.NoError(t, err)
		require.Equal(t, want+" "+s.id, note.Payload)
	}
	require.Nil(t, s.Unchanged())
	d.exec(`SELECT queen.push_v1('q', '1')`)
	require.NotContains(t, d.heard(), "changed") // the server repeats its echo
}

// Transactions push, stay open and commit while two servers begin and end announcements. A channel that a server had
// before a commit must be closed when the server has heard a mark that was sent after it.
func TestModelAnnouncesEveryCommit(t *testing.T) {
	d := newTestDatabase(t)
	servers := []*testServer{d.startServer(""), d.startServer("")}
	conn, wanted, seed := d.Conn(t), 8, uint64(1)
	if dbtest.IsExploring() {
		wanted, seed = 200, rand.Uint64()
	}
	t.Log("seed", seed)
	rng := rand.New(rand.NewPCG(seed, 0))
	pause := func() {
		time.Sleep([]time.Duration{time.Millisecond, 3 * quietAfter}[rng.IntN(2)] * time.Duration(rng.IntN(100)) / 100)
	}
	for round, checked := 0, 0; checked < wanted; round++ {
		switch rng.IntN(6) {
		case 0:
			d.exec(endListeners)
		case 1:
			d.exec(`SELECT queen.log_withdraw_announcements_v1()`)
		case 2:
			servers[0].Interrupt()
		}
		pause()
		d.execOn(conn, `BEGIN; SELECT queen.push_v1('q', '1')`)
		pause()
		before := []<-chan struct{}{servers[0].Unchanged(), servers[1].Unchanged()}
		d.execOn(conn, `COMMIT`)
		d.exec(`NOTIFY queen_wake, 'sealed - ` + strconv.Itoa(round) + `'`)
		for i, s := range servers {
			if before[i] != nil {
				require.True(t, s.closesBefore(before[i], strconv.Itoa(round)), "round %d", round)
				checked++
			}
		}
	}
}

// closesBefore reports whether a channel is closed by the time that the server hears a mark.
func (s *testServer) closesBefore(unchanged <-chan struct{}, mark string) bool {
	for heard := ""; ; {
		select {
		case <-unchanged:
			return true
		default:
		}
		if heard == mark {
			return false
		}
		select {
		case <-unchanged:
		case heard = <-s.marks:
		}
	}
}
