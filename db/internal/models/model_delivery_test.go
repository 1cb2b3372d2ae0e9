package models

import (
	"encoding/json"
	"fmt"
	randv2 "math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// TestModelDelivery holds the database to the promise, with random operations of users, the real maintenance procedure
// and a clock that jumps in both directions. It uses only public functions.
func TestModelDelivery(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(2, 8), func(t *testing.T, seed uint64) {
		r := newDeliveryRun(t, seed)
		defer func() {
			if t.Failed() {
				t.Logf("the last steps were:\n%s", strings.Join(r.trace[max(0, len(r.trace)-40):], "\n"))
			}
		}()
		for range 160 {
			r.step()
		}
		r.finish()
	})
}

// deliveryRun is one run. It borrows the connection, the trace and the random choices of modelRun.
type deliveryRun struct {
	*modelRun
	db         *dbtest.Database
	clock      *dbtest.Clock
	promise    *promise
	partitions int           // names in use
	ahead      time.Duration // by how much the clock is wrong
	longBreaks int
}

func newDeliveryRun(t *testing.T, seed uint64) *deliveryRun {
	db := dbtest.New(t)
	r := &deliveryRun{db: db, clock: db.Clock(t), partitions: 2, promise: &promise{queues: map[string]*promisedQueue{}}}
	r.modelRun = &modelRun{t: t, ctx: t.Context(), rng: randv2.New(randv2.NewPCG(seed, 2)), conn: db.Conn(t)}
	r.q = newQueries(r.conn)
	r.promise.groups = []*promisedGroup{
		{name: "billing", mode: "all"}, {name: "audit", mode: "new"}, {name: queueMode, mode: "all"},
		{name: "mail", mode: "new", namespace: "shop"}, {name: "report", mode: "all", namespace: "shop"},
		{name: "latest", mode: "new", conflates: true},
	}
	// With few groups, messages are completed and deleted more often.
	r.rng.Shuffle(len(r.promise.groups), func(i, j int) {
		r.promise.groups[i], r.promise.groups[j] = r.promise.groups[j], r.promise.groups[i]
	})
	r.promise.groups = r.promise.groups[:2+r.rng.IntN(3)]
	for _, g := range r.promise.groups {
		g.subscriptions = map[string]*promisedSubscription{}
	}
	return r
}

func (r *deliveryRun) step() {
	g, queue := r.promise.groups[r.rng.IntN(len(r.promise.groups))], r.pick("shop.a", "shop.a", "shop.a", "shop.b")
	switch roll := r.rng.IntN(100); {
	case roll < 22:
		r.pushTo(r.conn, queue, r.somePartition())
	case roll < 24:
		r.pushToMany(queue)
	case roll < 54 && g.away:
	case roll < 36:
		r.popOnce(g, queue, int32(1+r.rng.IntN(4)), r.chance(80))
	case roll < 54:
		r.catchUp(g, queue)
	case roll < 58:
		g.away = !g.away
		r.note("%s is away: %t", g.name, g.away)
	case roll < 66:
		r.configureQueue(queue)
	case roll < 80:
		r.stepClock([]time.Duration{2 * time.Second, 15 * time.Second, 15 * time.Second, 20 * time.Minute}[r.rng.IntN(4)])
		r.maintain()
	case roll < 82:
		r.longBreak()
	case roll < 86:
		r.pushWhileClockStepsBack(queue)
	case roll < 90:
		r.misadjustClock()
	case roll < 92:
		r.seekToEnd(g, queue)
	case roll < 94:
		r.note("delete group %s", g.name)
		r.exec(`SELECT queen.delete_consumer_group_v1($1)`, g.name)
		g.hasLabel, g.subscriptions = false, map[string]*promisedSubscription{}
	case roll < 98:
		r.note("delete queue %s", queue)
		r.exec(`SELECT queen.delete_queue_v1($1)`, queue)
		r.promise.deleteQueue(queue, r.clock.Now())
	}
}

// finish lets every group read everything. A last message in each partition carries the outstanding reports.
func (r *deliveryRun) finish() {
	for _, queue := range sortedKeys(r.promise.queues) {
		r.pushTo(r.conn, queue, sortedKeys(r.promise.queues[queue].messages)...)
		for _, g := range r.promise.groups {
			r.catchUp(g, queue)
		}
	}
	var violations []string
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT ARRAY(SELECT v::text FROM queen.verify_v1() v)`).Scan(&violations))
	require.Empty(r.t, violations)
}

// somePartition returns a recent partition or a new one.
func (r *deliveryRun) somePartition() string {
	if r.chance(35) {
		r.partitions++
	}
	return fmt.Sprint("p", max(r.partitions-r.rng.IntN(3), 0))
}

// pushTo pushes one message to each partition.
func (r *deliveryRun) pushTo(conn *pgx.Conn, queue string, partitions ...string) {
	for _, partition := range partitions {
		m := r.promise.push(queue, partition, r.pick("", "k", "k", "l"), r.clock.Now())
		if len(partitions) == 1 {
			r.note("push %d to %s/%s, key %q", m.id, queue, partition, m.key)
		}
		_, err := conn.Exec(r.ctx, `SELECT queen.push_v1($1, $2, $3, p_key => nullif($4, ''))`, queue, strconv.Itoa(m.id), partition, m.key)
		require.NoError(r.t, err)
	}
}

// pushToMany writes to so many partitions that pops no longer look at all of them.
func (r *deliveryRun) pushToMany(queue string) {
	names := make([]string, 70)
	for i := range names {
		names[i] = fmt.Sprint("many", i)
	}
	r.note("push from %d on to 70 partitions of %s", len(r.promise.messages), queue)
	r.pushTo(r.conn, queue, names...)
}

func (r *deliveryRun) configureQueue(queue string) {
	sometimes := func(percent, value int) int {
		if r.chance(percent) {
			return value
		}
		return 0
	}
	o := promisedOptions{
		Enabled: true, Completed: sometimes(85, 1), Age: sometimes(20, 600), MaxWait: sometimes(5, 600),
		Messages: sometimes(15, 2), Idle: sometimes(15, 300), Policy: r.pick("delete", "delete", "delete", "compact,delete"),
	}
	options, err := json.Marshal(o)
	require.NoError(r.t, err)
	r.note("configure %s: %+v", queue, o)
	r.exec(`SELECT queen.configure_queue_v1($1, $2::jsonb || '{"namespace": "shop"}')`, queue, options)
	r.promise.queue(queue, r.clock.Now()).options = o
}

func (r *deliveryRun) maintain() {
	r.note("maintenance")
	r.exec(`CALL queen.run_maintenance_v1()`)
	r.promise.maintained(r.clock.Now())
}

func (r *deliveryRun) stepClock(by time.Duration) {
	r.note("step the clock by %v", by)
	r.clock.Step(r.t, by)
	r.promise.clockShows(r.clock.Now())
}

// longBreak lets maintenance remove the empty partitions. Reports are kept for 90 days, so a run has only two breaks.
func (r *deliveryRun) longBreak() {
	if r.longBreaks++; r.longBreaks <= 2 {
		r.stepClock(31 * 24 * time.Hour)
		r.maintain()
	}
}

// pushWhileClockStepsBack pushes in a transaction whose snapshot is older than the groups' latest pops.
func (r *deliveryRun) pushWhileClockStepsBack(queue string) {
	r.pushToMany(queue)
	old := r.db.Conn(r.t)
	_, err := old.Exec(r.ctx, `BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM queen.queues`)
	require.NoError(r.t, err)
	for range 2 {
		r.stepClock(5 * time.Second)
		r.exec(`SELECT queen.log_mark_clock_v1()`)
	}
	for _, g := range r.promise.groups {
		if !g.away && g.subscriptions[queue] != nil {
			r.catchUp(g, queue)
		}
	}
	r.stepClock(-15 * time.Second)
	r.partitions += 3
	r.pushTo(old, queue, fmt.Sprint("p", r.partitions))
	_, err = old.Exec(r.ctx, `COMMIT`)
	require.NoError(r.t, err)
	require.NoError(r.t, old.Close(r.ctx))
}

// misadjustClock sets the clock a day ahead or corrects it, or else runs the repair, which is safe at any time.
func (r *deliveryRun) misadjustClock() {
	switch {
	case r.ahead > 0:
		r.stepClock(-r.ahead)
		r.ahead = 0
	case r.chance(50):
		r.ahead = 24 * time.Hour
		r.stepClock(r.ahead)
		r.maintain()
		return
	}
	if r.chance(60) {
		r.note("repair the clock")
		r.promise.clockRepaired(r.clock.Now())
		r.exec(`SELECT queen.repair_clock_v1()`)
	}
}

func (r *deliveryRun) seekToEnd(g *promisedGroup, queue string) {
	r.note("seek %s to the end of %s", g.name, queue)
	_, err := r.conn.Exec(r.ctx, `SELECT queen.seek_consumer_group_v1($1, $2, p_to_end => true)`, queue, g.name)
	if enginetest.SQLState(err) != "QN404" {
		require.NoError(r.t, err)
	}
	if s := g.subscriptions[queue]; s != nil {
		s.waive()
	}
}

// catchUp pops until nothing comes. Only messages that a limit has removed may then be outstanding.
func (r *deliveryRun) catchUp(g *promisedGroup, queue string) {
	for r.popOnce(g, queue, 1000, true) {
	}
	for name, s := range g.subscriptions {
		if name != queue && g.namespace == "" {
			continue
		}
		for _, p := range s.partitions {
			r.requireOverLimit(g, p.required(p.due))
		}
	}
}

func (r *deliveryRun) requireOverLimit(g *promisedGroup, missed []*promisedMessage) {
	for _, m := range missed {
		require.True(r.t, m.overLimit, "group %s did not receive message %d of %s/%s, and no limit or choice of the user explains it",
			g.name, m.id, m.queue, m.partition)
	}
}

// popOnce pops, checks what came, and completes or returns it. It reports whether anything came.
func (r *deliveryRun) popOnce(g *promisedGroup, queue string, batch int32, complete bool) bool {
	rows := r.popRows(g, queue, batch)
	r.note("%s pops %s: %d segments, completes %t", g.name, queue, len(rows), complete)
	ack := generated.AckUptoParams{Ok: complete}
	for rest := rows; len(rest) > 0; {
		first, got := rest[0], []*promisedMessage{}
		ack.PartitionIds, ack.ConsumerGroups = append(ack.PartitionIds, first.PartitionID), append(ack.ConsumerGroups, g.name)
		ack.LeaseIds, ack.Offsets = append(ack.LeaseIds, first.LeaseID), append(ack.Offsets, 0)
		for ; len(rest) > 0 && rest[0].PartitionID == first.PartitionID; rest = rest[1:] {
			id, err := strconv.Atoi(rest[0].Payloads[0])
			require.NoError(r.t, err)
			got, ack.Offsets[len(ack.Offsets)-1] = append(got, r.promise.messages[id]), rest[0].LastOffset
		}
		r.checkDelivery(g, got, first.Skipped, complete)
	}
	if len(rows) > 0 {
		results, err := r.q.AckUpto(r.ctx, ack)
		require.NoError(r.t, err)
		require.False(r.t, slices.ContainsFunc(results, func(row generated.AckRow) bool { return !row.Success }), "%+v", results)
	}
	return len(rows) > 0
}

func (r *deliveryRun) popRows(g *promisedGroup, queue string, batch int32) (rows []generated.SliceRow) {
	var err error
	now := r.clock.Now()
	if g.namespace == "" {
		r.promise.queue(queue, now)
		r.promise.subscribe(g, queue, now)
		rows, err = slicesOf(r.q.PopV2(r.ctx, generated.PopV2Params{
			Queue: queue, ConsumerGroup: &g.name, Batch: batch, LeaseSeconds: new(int32(60)), SubscriptionMode: &g.mode,
			Conflation: g.conflates, TenantID: enginetest.Tenant,
		}))
	} else {
		g.hasLabel = true
		for name := range r.promise.queues {
			r.promise.subscribe(g, name, now)
		}
		rows, err = slicesOf(r.q.PopDiscoveryV2(r.ctx, generated.PopDiscoveryV2Params{
			Namespace: g.namespace, ConsumerGroup: &g.name, Batch: batch, LeaseSeconds: new(int32(60)), SubscriptionMode: &g.mode,
			TenantID: enginetest.Tenant,
		}))
	}
	require.NoError(r.t, err)
	return rows
}

// checkDelivery checks the messages of one partition, and the number that was reported as skipped with them.
func (r *deliveryRun) checkDelivery(g *promisedGroup, got []*promisedMessage, skipped *int64, completed bool) {
	p := g.subscriptions[got[0].queue].partition(got[0].partition)
	rest, reported := p.due, 0
	if skipped != nil {
		reported = int(*skipped)
	}
	for i, m := range got {
		at := slices.Index(rest, m)
		require.GreaterOrEqual(r.t, at, 0, "group %s received message %d again or out of order", g.name, m.id)
		missed := p.required(rest[:at])
		r.requireOverLimit(g, missed)
		if i > 0 {
			require.Empty(r.t, missed, "group %s found a gap before message %d", g.name, m.id)
		} else {
			p.due, p.passed = rest[at:], p.passed+at
			require.GreaterOrEqual(r.t, reported, len(missed), "group %s was not told what it missed before message %d", g.name, m.id)
			require.LessOrEqual(r.t, reported, p.passed, "group %s was told of messages that it did not miss, with message %d", g.name, m.id)
		}
		rest = rest[at+1:]
	}
	if completed {
		p.due, p.passed = rest, 0
	}
}
