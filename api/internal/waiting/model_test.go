package waiting

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
)

// The longest waits that the manual promises.
const (
	afterLocalChange = 0
	afterPush        = 20 * time.Millisecond
	// afterUnhintedPush replaces afterPush if other pushes have hints.
	afterUnhintedPush = 50 * time.Millisecond
	afterOtherChange  = 250 * time.Millisecond
	// withoutList replaces afterOtherChange. It is the longest probe interval.
	withoutList = time.Second
	// afterOutage allows for a feed read and a listing that have failed and are repeated.
	afterOutage = 2 * time.Second
)

// model runs random pops, pushes, acks and faults against a Tracker whose periodic repair is off. It fails if a pop
// still waits although a message has been available to it for longer than promised. The fields are guarded by db.mu.
type model struct {
	*testServer
	t          *testing.T
	smallLists bool
	pops       map[*testPop]time.Time // the waiting pops, and when each began
	events     map[subject]*lastEvents
	history    []string

	// Each run uses only some of the possibilities, so that the others do not hide a lost wake-up.
	queues, groups, pushes, statuses []string
	kinds                            []func(queue, group string) testPop
	autoAck, watches                 []bool
	unorderedBatch                   []int32
	steps                            []func(p *fakePartition, group string)
	acks                             []func() // of the last leases
}

// subject is a group on a partition, or on a queue if partition is nil.
type subject struct {
	queue, group string
	partition    *fakePartition
}

// lastEvents says until when the server may still be unaware that a subject has become ready.
type lastEvents struct {
	knownBy time.Time // for the events that are reported at once or by the next read of the feed
	otherAt time.Time // the time of the last of the others
}

func pick[T any](m *model, values ...T) T { return values[m.db.random.IntN(len(values))] }

// some returns a random part of values, with at least one of them.
func some[T any](m *model, values ...T) []T {
	m.db.random.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })
	return values[:1+m.db.random.IntN(1+m.db.random.IntN(len(values)))]
}

// pause returns a time of any order of magnitude. Long ones leave the server nothing that could hide a lost wake-up.
func (m *model) pause() time.Duration {
	return time.Duration(m.db.random.Int64N(int64(pick(m, 3*time.Millisecond, 30*time.Millisecond, 300*time.Millisecond, 3*time.Second))))
}

func (m *model) log(format string, args ...any) {
	m.history = append(m.history, time.Now().Format("04:05.000000 ")+fmt.Sprintf(format, args...))
}

func (m *model) eventsOf(s subject) *lastEvents {
	if m.events[s] == nil {
		m.events[s] = &lastEvents{}
	}
	return m.events[s]
}

// happened records an event after which a pop must be woken within the given time.
func (m *model) happened(s subject, within time.Duration) {
	if e := m.eventsOf(s); within == afterOtherChange {
		e.otherAt = time.Now()
	} else {
		e.knownBy = later(e.knownBy, time.Now().Add(within))
	}
}

// later runs f with the lock after a while.
func (m *model) later(wait time.Duration, f func()) {
	m.tasks.Go(func() {
		select {
		case <-time.After(wait):
			m.db.locked(f)
		case <-m.ctx.Done():
		}
	})
}

// report tells the Tracker about a change, after the response of the database has arrived.
func (m *model) report(f func()) {
	m.tasks.Go(func() {
		m.db.travel()
		f()
	})
}

func (m *model) afterPush() time.Duration {
	if slices.Contains(m.pushes, "with a hint") {
		return afterUnhintedPush
	}
	return afterPush
}

func (m *model) push(p *fakePartition, _ string) {
	m.db.push(p)
	end, how := p.head, pick(m, m.pushes...)
	m.log("push %s/%s %s", p.queue, p.name, how)
	within := m.afterPush()
	switch how {
	case "here":
		within = afterLocalChange
		m.report(func() { m.Written(queueKey(p.queue), p.name, p.id, end) })
	case "in a transaction":
		within = minInterval
		m.report(m.Poke)
	case "with a hint":
		id := pick(m, p.id, p.id, uuid.Nil)
		m.report(func() { m.Hinted(id, end) })
	}
	for _, group := range m.groups {
		m.happened(subject{p.queue, group, p}, within)
	}
}

// arrive enqueues a job in a transaction. The model has no maintenance, so only a pop can move it.
func (m *model) arrive(p *fakePartition, _ string) {
	position := m.db.arrive(p)
	m.log("arrival for %s/%s", p.queue, p.name)
	if pick(m, m.pushes...) == "with a hint" {
		m.report(func() { m.Hinted(fakeQueueID(p.queue), position) })
	}
}

func (m *model) moved(p *fakePartition) {
	m.log("move to %s/%s", p.queue, p.name)
	for _, group := range m.groups {
		m.happened(subject{p.queue, group, p}, m.afterPush())
	}
}

// consume ends the leases of a pop in any way, or lets them expire.
func (m *model) consume(pop testPop, rows []db.SliceRow, here bool) {
	for _, row := range rows {
		p := m.db.partitions[row.PartitionID]
		m.log("deliver %s/%s at %d to %s, lease %q, here %t", p.queue, p.name, row.LastOffset, pop.Group, row.LeaseID, here)
		if row.LeaseID == "" || m.db.random.IntN(8) == 0 {
			continue
		}
		if c := p.cursor(pop.Group); m.db.random.IntN(6) == 0 {
			m.later(m.pause(), func() {
				if holder := c.holder(row.LeaseID); holder != nil {
					holder.blockedUntil = time.Now().Add(4 * time.Second)
				}
			})
		}
		ack := func() { m.ack(p, pop, row.LeaseID, here && m.db.random.IntN(3) > 0) }
		m.acks = append(m.acks[max(len(m.acks)-2, 0):], ack)
		m.later(m.pause(), ack)
	}
}

func (m *model) ack(p *fakePartition, pop testPop, lease string, here bool) {
	c, controls := p.cursor(pop.Group), m.db.controls[[2]string{p.queue, pop.Group}]
	holder, status := c.holder(lease), pick(m, m.statuses...)
	locks := []*fakeCursor{holder}
	if status != "completed" {
		locks = append(locks, c)
	}
	if holder == nil || slices.ContainsFunc(locks, (*fakeCursor).isLocked) {
		return
	}
	// As in the database, whether the feed reports the ack is decided now, and not when its transaction commits.
	recorded := holder.isLong() || holder != c && status != "completed"
	commit := func() {
		m.log("ack %s/%s at %d of %s as %s, here %t", p.queue, p.name, holder.leasedTo, pop.Group, status, here)
		setLocks(locks, time.Time{})
		m.endLease(p, pop.Group, holder, status)
		if status == "unstarted" && controls != nil && controls.tokenEvery > 0 {
			controls.nextTokenAt, recorded = time.Now(), true
		}
		if recorded {
			m.db.record("lease", p, pop.Group)
		}
		within := afterOtherChange
		if here && m.db.random.IntN(4) == 0 { // as an ack in a transaction is reported
			m.report(func() { m.Released(pop.Group, p.id, "", false) })
		} else if here {
			m.report(func() { m.Released(pop.Group, p.id, lease, status == "completed") })
		}
		if here && len(m.kinds) == 1 && !(pop.Pinned && controls != nil) {
			within = afterLocalChange // the server knows which pops can have the partition
		}
		m.happened(subject{p.queue, pop.Group, p}, within)
		m.happened(subject{p.queue, pop.Group, nil}, within)
	}
	if here || m.db.random.IntN(3) > 0 {
		commit()
		return
	}
	open := m.pause()
	setLocks(locks, time.Now().Add(open))
	m.db.writes++
	m.later(open, commit)
}

func setLocks(rows []*fakeCursor, until time.Time) {
	for _, row := range rows {
		row.lockedUntil = until
	}
}

// endLease applies an ack to the cursor or open message that has the lease.
func (m *model) endLease(p *fakePartition, group string, holder *fakeCursor, status string) {
	c := p.cursor(group)
	m.db.writes++
	holder.lease, holder.blockedUntil = "", time.Now()
	if status == "back-off" {
		holder.blockedUntil = time.Now().Add(m.pause())
	}
	switch {
	case holder == c && status == "completed":
		c.committed, c.blockedUntil = c.leasedTo, time.Time{}
	case holder == c && status == "back-off":
		m.db.leaveOrder(p, group)
	case holder == c:
		c.blockedUntil = time.Time{}
	case status == "completed":
		c.finish(holder)
	default:
		c.lowerNextDue(holder.blockedUntil)
	}
}

func (m *model) randomPop(p *fakePartition, group string) testPop {
	pop := pick(m, m.kinds...)(p.queue, group)
	pop.autoAck, pop.unorderedBatch = pick(m, m.autoAck...), pick(m, m.unorderedBatch...)
	return pop
}

func (m *model) startWaiting(p *fakePartition, group string) {
	if len(m.pops) >= 200 {
		return // each call can start a pop, and a seek makes every pop call again, so their number could grow without end
	}
	pop, timeout := m.randomPop(p, group), pick(m, time.Hour, time.Hour, m.pause())
	pop.watches = !pop.isDirect() && pick(m, m.watches...)
	m.log("wait for %+v", pop)
	m.pops[&pop] = time.Now()
	m.tasks.Go(func() {
		rows, _ := m.wait(pop, timeout)
		m.db.locked(func() {
			delete(m.pops, &pop)
			m.consume(pop, rows, true)
		})
	})
}

// popWithoutWaiting must receive a message that was available from before it began until it ended.
func (m *model) popWithoutWaiting(p *fakePartition, group string) {
	pop, began, writes, available := m.randomPop(p, group), time.Now(), m.db.writes, false
	for _, p := range m.db.partitionsOf(pop.Source) {
		// The manual makes an exception for a group with many leases, one of which has just ended elsewhere.
		excepted := m.smallLists && time.Since(m.eventsOf(subject{p.queue, pop.Group, p}).otherAt) < afterOtherChange
		available = available || m.db.isDeliverable(p, pop.Group, !pop.autoAck) && !excepted
	}
	m.tasks.Go(func() {
		rows, err := m.attempt(pop, true)
		m.db.locked(func() {
			if available && err == nil && len(rows) == 0 && m.db.writes == writes && len(m.pops) == 0 {
				m.fail("%+v began at %s and found nothing", pop, began.Format("04:05.000000"))
			}
			m.consume(pop, rows, true)
		})
	})
}

func (m *model) seek(p *fakePartition, group string) {
	if c := p.cursor(group); !slices.ContainsFunc(c.holders(), (*fakeCursor).isLocked) {
		m.log("seek %s/%s of %s", p.queue, p.name, group)
		*c = fakeCursor{committed: -1}
		m.db.record("queue", p, "")
		m.happened(subject{p.queue, "", nil}, m.afterPush())
	}
}

func (m *model) setControls(p *fakePartition, group string) {
	controls := pick(m, nil, &fakeControls{paused: true}, &fakeControls{slots: 1}, &fakeControls{slots: 2}, &fakeControls{tokenEvery: 2 * time.Second})
	m.log("controls of %s on %s: %+v", group, p.queue, controls)
	m.db.controls[[2]string{p.queue, group}] = controls
	m.db.record("queue", p, "")
	m.happened(subject{p.queue, "", nil}, m.afterPush())
}

func (m *model) switchOrder(p *fakePartition, _ string) {
	m.db.unordered[p.queue] = !m.db.unordered[p.queue]
	m.log("%s is unordered: %t", p.queue, m.db.unordered[p.queue])
	for _, p := range m.db.queues[p.queue] {
		for _, group := range m.groups {
			m.db.leaveOrder(p, group)
		}
	}
	m.db.record("queue", p, "")
	m.happened(subject{p.queue, "", nil}, m.afterPush())
}

func (m *model) pushSeveral(p *fakePartition, _ string) {
	for range 3 {
		m.push(p, "")
	}
}

func (m *model) pushEverywhere(p *fakePartition, _ string) {
	for _, p := range m.db.queues[p.queue] {
		m.push(p, "")
	}
}

func (m *model) popElsewhere(p *fakePartition, group string) {
	rows := m.db.deliver(m.db.queues[p.queue], group, !pick(m, m.autoAck...), pick(m, 1, 8), pick(m, m.unorderedBatch...) > 0)
	m.consume(wholeQueue(p.queue, group), rows, false)
	m.happened(subject{p.queue, group, nil}, afterOtherChange)
}

// popAndRollBack locks a cursor for a while.
func (m *model) popAndRollBack(p *fakePartition, group string) {
	if c, open := p.cursor(group), m.pause(); !c.isLocked() && !c.isLeased() {
		m.log("lock %s/%s of %s for %s", p.queue, p.name, group, open)
		c.lockedUntil = time.Now().Add(open)
		m.db.writes++
		m.later(open, func() {
			c.lockedUntil = time.Time{}
			m.happened(subject{p.queue, group, p}, afterOtherChange)
		})
	}
}

func (m *model) outage(*fakePartition, string) {
	if m.db.random.IntN(4) == 0 {
		m.db.downUntil = time.Now().Add(m.pause())
		m.db.crashes += m.db.random.IntN(2)
		m.log("outage until %s", m.db.downUntil.Format("04:05.000000"))
	}
}

// switchAnnouncements begins or ends them, as a granted request and a withdrawal or a lost connection do.
func (m *model) switchAnnouncements(*fakePartition, string) {
	m.db.announce(m.db.unchanged == nil)
	m.log("changes are announced: %t", m.db.unchanged != nil)
}

func (m *model) step() {
	pick(m, m.steps...)(pick(m, m.db.queues[pick(m, m.queues...)]...), pick(m, m.groups...))
}

// overtake sometimes makes a change that the answer to a call is too early for.
func (m *model) overtake() {
	switch n := m.db.random.IntN(16); {
	case n == 0:
		m.step()
	case n == 1:
		m.push(pick(m, m.db.queues[pick(m, m.queues...)]...), "")
	case n < 5 && len(m.acks) > 0:
		pick(m, m.acks...)()
	}
}

// unblockedAt returns the end of the last lease or back-off that a deliverable partition had to wait for.
func (d *fakeDatabase) unblockedAt(p *fakePartition, group string) time.Time {
	c, due := p.cursor(group), never
	if d.hasNew(p, group) {
		return c.blockedUntil
	}
	for _, message := range c.open {
		if message.isFree() {
			due = earlier(due, message.blockedUntil)
		}
	}
	return due
}

// deadline returns by when a pop must have been served, given that a partition of a queue is available to it. Without a
// partition, the queue has an arrival that the server must know of by knownBy.
func (m *model) deadline(pop testPop, p *fakePartition, queue string, knownBy time.Time) time.Time {
	subjects, times := []subject{{queue, "", nil}}, []time.Time{}
	if p != nil {
		subjects, times = append(subjects, subject{queue, pop.Group, p}), append(times, m.db.unblockedAt(p, pop.Group))
	}
	controls := m.db.controls[[2]string{queue, pop.Group}]
	if controls != nil {
		subjects, times = append(subjects, subject{queue, pop.Group, nil}), append(times, controls.nextTokenAt)
		for _, other := range m.db.queues[queue] {
			for _, holder := range other.cursor(pop.Group).holders() {
				times = append(times, holder.blockedUntil)
			}
		}
	}
	other, deadline := afterOtherChange, later(knownBy, m.db.downUntil.Add(afterOutage))
	if pop.isDirect() || pop.watches || m.smallLists {
		other = withoutList
	}
	for _, s := range subjects {
		deadline, times = later(deadline, m.eventsOf(s).knownBy), append(times, m.eventsOf(s).otherAt)
	}
	if controls != nil { // if a slot is freed just after it has refused a claim, the partitions seem to be locked
		deadline = deadline.Add(firstRetry)
	}
	for _, at := range times {
		if !at.After(time.Now()) {
			deadline = later(deadline, at.Add(other))
		}
	}
	if pop.watches { // a write may wake another watch first
		deadline = deadline.Add(handOver + checkStep + watchGap)
	}
	if pop.Queue == ident.DiscoveryQueue { // even the server's own pushes reach it through the feed
		deadline = deadline.Add(minInterval)
	}
	return deadline
}

func (m *model) checkWaitingPops() {
	// Waking a pop can take a few calls in a row, and another pop may be ahead of it.
	slack := 24*m.db.latency + time.Millisecond
	for pop, began := range m.pops {
		for _, p := range m.db.partitionsOf(pop.Source) {
			if m.db.isDeliverable(p, pop.Group, !pop.autoAck) && time.Since(later(began, m.deadline(*pop, p, p.queue, time.Time{}))) > slack {
				m.fail("%+v has waited since %s, although %s/%s is available", *pop, began.Format("04:05.000000"), p.queue, p.name)
				return
			}
			arrivals := m.db.arrivals[p.queue]
			if len(arrivals) > 0 && !pop.Pinned && m.db.refusal(p.queue, pop.Group, !pop.autoAck).Seconds == 0 {
				if time.Since(later(began, m.deadline(*pop, nil, p.queue, arrivals[0].committedAt.Add(m.afterPush())))) > slack {
					m.fail("%+v has waited since %s, although %s has an arrival", *pop, began.Format("04:05.000000"), p.queue)
					return
				}
			}
		}
	}
}

func (m *model) fail(format string, args ...any) {
	if !m.t.Failed() {
		m.log(format, args...)
		for _, line := range m.history[max(len(m.history)-40, 0):] {
			m.t.Log(line)
		}
		m.t.Fail()
	}
}

func runModel(t *testing.T, seed uint64) {
	m := &model{testServer: newTestServer(newFakeDatabase(seed), 0), t: t, pops: map[*testPop]time.Time{}, events: map[subject]*lastEvents{}}
	defer m.stop()
	m.db.latency, m.db.afterCall = pick(m, 0, 0, time.Millisecond, 10*time.Millisecond), m.overtake
	if m.smallLists = m.db.random.IntN(3) == 0; m.smallLists {
		m.SetCapacity(pick(m, 2, 4))
	}
	if seed%2 == 0 {
		m.longList = 0
	}
	m.queues, m.groups, m.autoAck = some(m, "a", "b"), some(m, "g", "h"), some(m, false, false, true)
	m.pushes, m.statuses = some(m, "here", "in a transaction", "with a hint", "elsewhere"), some(m, "completed", "completed", "retry", "back-off", "unstarted")
	m.kinds = some(m, wholeQueue, wholeQueue, wholeQueue, func(queue, group string) testPop { return onePartition(queue, "p0", group) },
		func(_, group string) testPop { return byLabels("n", "", group) }, func(_, group string) testPop { return byLabels("n", "t", group) })
	m.watches = some(m, false, false, true)
	m.unorderedBatch, m.db.mixedLeases = some[int32](m, 0, 1), pick(m, false, true)
	m.steps = append(some(m, m.pushEverywhere, m.pushSeveral, m.popWithoutWaiting, m.popElsewhere, m.popElsewhere, m.popAndRollBack, m.seek, m.setControls,
		m.setControls, m.outage, m.startWaiting), m.push, m.startWaiting, m.startWaiting)
	if m.db.random.IntN(3) == 0 {
		m.steps = append(m.steps, m.switchOrder)
	}
	if m.db.random.IntN(2) == 0 {
		m.steps, m.db.afterMove = append(m.steps, m.arrive, m.arrive, m.arrive), m.moved
	}
	if m.db.random.IntN(2) == 0 {
		m.db.announce(true)
		m.steps = append(m.steps, some(m, m.switchAnnouncements, m.startWaiting)...)
	}
	for _, queue := range m.queues {
		m.db.unordered[queue] = pick(m, false, true)
		for range pick(m, 1, 3, 8) {
			m.db.addPartition(queue)
		}
	}
	for steps, next := 0, time.Now(); steps < 30 && !t.Failed(); time.Sleep(min(13*time.Millisecond, time.Until(next))) {
		m.db.locked(func() {
			if m.checkWaitingPops(); !time.Now().Before(next) {
				m.step()
				steps, next = steps+1, time.Now().Add(m.pause())
			}
		})
	}
}

//test:slow
func TestModelLosesNoWakeUp(t *testing.T) {
	t.Parallel()
	first, seeds := uint64(0), uint64(500)
	if dbtest.IsExploring() {
		first, seeds = rand.Uint64()>>1, 30_000
	}
	if seed, err := strconv.ParseUint(os.Getenv("REGENT_MODEL_SEED"), 10, 64); err == nil {
		first, seeds = seed, 1
	}
	for seed := first; seed < first+seeds; seed++ {
		synctest.Test(t, func(t *testing.T) {
			if runModel(t, seed); t.Failed() {
				t.Logf("replay with REGENT_MODEL_SEED=%d", seed)
			}
		})
	}
}
