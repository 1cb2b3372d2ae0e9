package waiting

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// fakeDatabase answers as the stored functions promise to, on the clock of a synctest bubble. The tests of package db
// hold the real functions to the same promises. All its queues have the namespace n.
type fakeDatabase struct {
	db.Querier
	hintsWanted atomic.Int64

	mu          sync.Mutex // held during a call, and by a test that changes or reads the fields below
	random      *rand.Rand
	latency     time.Duration // the longest time that a call spends before, and again after, it takes effect
	stalls      bool          // one call in four takes up to ten times as long
	mixedLeases bool          // half of the leases are shorter
	afterCall   func()        // runs before the answer to a call other than a poll of the feed is on its way
	downUntil   time.Time
	crashes     int
	partitions  map[uuid.UUID]*fakePartition
	queues      map[string][]*fakePartition
	unordered   map[string]bool             // by queue
	controls    map[[2]string]*fakeControls // by queue and group
	arrivals    map[string][]fakeArrival    // by queue
	priorities  map[string]string           // by queue
	afterMove   func(*fakePartition)
	changes     []fakeChange
	unchanged   chan struct{} // nil unless changes are announced
	deaf        bool          // announcements are lost
	calls       map[string]int
	rowsRead    int // partitions and groups that the calls have looked at
	writes      int // counts every change to the data
}

type fakePartition struct {
	id          uuid.UUID
	queue, name string
	head        int64
	writtenAt   time.Time
	cursors     map[string]*fakeCursor
}

// fakeCursor is a cursor, or an open message, which is like a cursor whose lease ends at that message.
type fakeCursor struct {
	committed, leasedTo int64
	lease               string
	claimedAt           time.Time
	blockedUntil        time.Time // end of the lease or back-off
	lockedUntil         time.Time // end of an open transaction
	open                []*fakeCursor
	nextDue             time.Time // no open message is due earlier; completions and extensions leave it as it is
}

type fakeControls struct {
	paused      bool
	slots       int
	tokenEvery  time.Duration
	nextTokenAt time.Time
}

type fakeChange struct {
	kind, queue, group string
	partition          fakePartition
}

// fakeArrival is a job that will be moved to a partition.
type fakeArrival struct {
	target      *fakePartition
	committedAt time.Time
}

var errDown = errors.New("the database is down")

func newFakeDatabase(seed uint64) *fakeDatabase {
	return &fakeDatabase{
		random: rand.New(rand.NewPCG(seed, 1)), partitions: map[uuid.UUID]*fakePartition{}, queues: map[string][]*fakePartition{},
		unordered: map[string]bool{}, controls: map[[2]string]*fakeControls{}, calls: map[string]int{},
		arrivals: map[string][]fakeArrival{}, priorities: map[string]string{}, afterMove: func(*fakePartition) {},
	}
}

func (d *fakeDatabase) locked(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
}

func (d *fakeDatabase) travel() {
	var took time.Duration
	d.locked(func() {
		if took = time.Duration(1 + d.random.Int64N(int64(d.latency)+1000)); d.stalls && d.random.IntN(4) == 0 {
			took *= 10
		}
	})
	time.Sleep(took)
}

func (d *fakeDatabase) Call(ctx context.Context, call func(context.Context, db.Querier) error) (err error) {
	d.travel()
	d.locked(func() {
		if err = errDown; !time.Now().Before(d.downUntil) {
			reads := d.calls["feed"]
			if err = call(ctx, d); d.afterCall != nil && (d.calls["feed"] == reads || d.unchanged != nil) {
				d.afterCall()
			}
		}
	})
	d.travel()
	return err
}

func (d *fakeDatabase) Read(ctx context.Context, call func(context.Context, db.Querier) error) error {
	return d.Call(ctx, call)
}

func (d *fakeDatabase) addPartition(queue string) *fakePartition {
	n := len(d.partitions) + 1
	p := &fakePartition{
		id: uuid.UUID{byte(n), byte(n >> 8), byte(n >> 16)}, queue: queue, name: fmt.Sprint("p", len(d.queues[queue])), head: -1,
		cursors: map[string]*fakeCursor{},
	}
	d.partitions[p.id], d.queues[queue] = p, append(d.queues[queue], p)
	return p
}

func (d *fakeDatabase) push(p *fakePartition) {
	p.head, p.writtenAt = p.head+1, time.Now()
	d.record("write", p, "")
}

func fakeQueueID(queue string) uuid.UUID { return uuid.NewMD5(uuid.Nil, []byte(queue)) }

// arrive commits an arrival, and returns its position. Positions are in no order.
func (d *fakeDatabase) arrive(target *fakePartition) int64 {
	position := d.random.Int64N(1 << 40)
	d.arrivals[target.queue] = append(d.arrivals[target.queue], fakeArrival{target, time.Now()})
	d.record("write", &fakePartition{id: fakeQueueID(target.queue), queue: target.queue, head: position}, "")
	return position
}

// moveArrivals returns the partitions that have received the arrivals of a queue. The feed no longer reports those.
func (d *fakeDatabase) moveArrivals(queue string) (targets []*fakePartition) {
	if len(d.arrivals[queue]) == 0 {
		return nil
	}
	for i, c := range d.changes {
		if c.partition.id == fakeQueueID(queue) {
			d.changes[i].kind = "moved"
		}
	}
	for _, a := range d.arrivals[queue] {
		d.push(a.target)
		d.afterMove(a.target)
		if !slices.Contains(targets, a.target) {
			targets = append(targets, a.target)
		}
	}
	delete(d.arrivals, queue)
	return targets
}

func (d *fakeDatabase) record(kind string, p *fakePartition, group string) {
	d.writes++
	d.changes = append(d.changes, fakeChange{kind, p.queue, group, *p})
	if d.unchanged != nil && !d.deaf {
		time.AfterFunc(time.Duration(d.random.Int64N(int64(d.latency)+1000)), func() {
			d.locked(func() { d.announce(d.unchanged != nil) })
		})
	}
}

// announce closes the channel of Unchanged, and says whether further changes are announced.
func (d *fakeDatabase) announce(further bool) {
	if d.unchanged != nil {
		close(d.unchanged)
	}
	if d.unchanged = nil; further {
		d.unchanged = make(chan struct{})
	}
}

func (d *fakeDatabase) Unchanged() <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.unchanged
}

func (d *fakeDatabase) Interrupt() { d.locked(func() { d.announce(false) }) }

func (d *fakeDatabase) WantHints() { d.hintsWanted.Add(1) }

func (p *fakePartition) cursor(group string) *fakeCursor {
	if p.cursors[group] == nil {
		p.cursors[group] = &fakeCursor{committed: -1}
	}
	return p.cursors[group]
}

func (c *fakeCursor) isLeased() bool { return c.lease != "" && c.blockedUntil.After(time.Now()) }
func (c *fakeCursor) isLocked() bool { return !c.lockedUntil.IsZero() }
func (c *fakeCursor) isLong() bool   { return time.Since(c.claimedAt) > 200*time.Millisecond }

func (c *fakeCursor) isFree() bool { return !c.blockedUntil.After(time.Now()) && !c.isLocked() }

// holders returns everything in a partition that can have a lease.
func (c *fakeCursor) holders() []*fakeCursor { return append([]*fakeCursor{c}, c.open...) }

// holder returns the cursor or open message that has a lease which has not expired, or nil.
func (c *fakeCursor) holder(lease string) *fakeCursor {
	for _, h := range c.holders() {
		if h.lease == lease && h.isLeased() {
			return h
		}
	}
	return nil
}

func (c *fakeCursor) finish(message *fakeCursor) {
	c.open = slices.DeleteFunc(c.open, func(other *fakeCursor) bool { return other == message })
}

func (c *fakeCursor) lowerNextDue(at time.Time) {
	c.nextDue = earlier(cmp.Or(c.nextDue, at), at)
}

// updateNextDue is _update_next_due.
func (c *fakeCursor) updateNextDue() {
	c.nextDue = time.Time{}
	for _, message := range c.open {
		c.lowerNextDue(message.blockedUntil)
	}
}

// leaveOrder is _leave_order for a cursor in a back-off.
func (d *fakeDatabase) leaveOrder(p *fakePartition, group string) {
	if c := p.cursor(group); d.unordered[p.queue] && c.lease == "" && c.blockedUntil.After(time.Now()) && !c.isLocked() {
		c.committed++
		c.open = append(c.open, &fakeCursor{leasedTo: c.committed, blockedUntil: c.blockedUntil})
		c.lowerNextDue(c.blockedUntil)
		c.blockedUntil = time.Time{}
	}
}

// state is _pending_row.
func (p *fakePartition) state(group string, item int) []db.PendingPartitionRow {
	c := p.cursor(group)
	if p.head == c.committed && len(c.open) == 0 {
		return nil
	}
	at := cmp.Or(c.claimedAt, p.writtenAt)
	if c.blockedUntil.After(time.Now()) {
		at = c.blockedUntil
	} else if p.head == c.committed && c.nextDue.After(time.Now()) {
		at = c.nextDue
	}
	row := db.PendingPartitionRow{
		Item: int32(item), PartitionID: p.id, HeadOffset: p.head, Leased: c.isLeased(), ReadyInSeconds: time.Until(at).Seconds(),
		CaughtUp: p.head == c.committed,
	}
	if row.DueInSeconds = row.ReadyInSeconds; row.Leased && (!c.isLong() || c.isLocked()) {
		row.DueInSeconds = min(row.DueInSeconds, 0.2)
	}
	return []db.PendingPartitionRow{row}
}

// refusal is log_check_controls_v2.
func (d *fakeDatabase) refusal(queue, group string, leases bool) db.RefusalRow {
	controls := d.controls[[2]string{queue, group}]
	switch {
	case controls == nil:
		return db.RefusalRow{}
	case controls.paused:
		return db.RefusalRow{Seconds: math.Inf(1)}
	case controls.nextTokenAt.After(time.Now()):
		return db.RefusalRow{Seconds: time.Until(controls.nextTokenAt).Seconds()}
	}
	held, recorded, seconds := 0, 0, math.Inf(1)
	for _, p := range d.queues[queue] {
		for _, c := range p.cursor(group).holders() {
			if !c.isLeased() {
				continue
			}
			if held++; c.isLong() && !c.isLocked() {
				recorded, seconds = recorded+1, min(seconds, time.Until(c.blockedUntil).Seconds())
			}
		}
	}
	if !leases || controls.slots == 0 || held < controls.slots {
		return db.RefusalRow{}
	} else if recorded < controls.slots {
		seconds = 0.05
	}
	return db.RefusalRow{Seconds: seconds, LeasesOnly: true}
}

func (d *fakeDatabase) leaseTime() time.Duration {
	if d.mixedLeases && d.random.IntN(2) == 0 {
		return time.Second
	}
	return 4 * time.Second
}

// hasNew reports whether a new message may be delivered. After order has been turned on, it waits for the open ones.
func (d *fakeDatabase) hasNew(p *fakePartition, group string) bool {
	c := p.cursor(group)
	return p.head > c.committed && (d.unordered[p.queue] || len(c.open) == 0)
}

func (d *fakeDatabase) isDeliverable(p *fakePartition, group string, leases bool) bool {
	c := p.cursor(group)
	return c.isFree() && (d.hasNew(p, group) || slices.ContainsFunc(c.open, (*fakeCursor).isFree)) &&
		d.refusal(p.queue, group, leases).Seconds == 0
}

// deliver takes up to limit messages: one of each partition, or with several, any number of an unordered one.
func (d *fakeDatabase) deliver(from []*fakePartition, group string, leases bool, limit int, several bool) (rows []db.SliceRow) {
	for _, p := range from {
		if len(rows) == limit {
			break
		}
		d.rowsRead++
		c := p.cursor(group)
		visited := c.isFree() && d.refusal(p.queue, group, leases).Seconds == 0
		if visited && !d.unordered[p.queue] {
			c.updateNextDue()
		}
		for more := true; more && len(rows) < limit && d.isDeliverable(p, group, leases); {
			rows = append(rows, d.deliverOne(p, group, leases))
			more = several && IsUnordered(rows[len(rows)-1].LeaseID)
		}
		if visited && !c.nextDue.After(time.Now()) {
			c.updateNextDue()
		}
	}
	return rows
}

// deliverOne takes the next message of a deliverable partition. Due and new messages take turns at random.
func (d *fakeDatabase) deliverOne(p *fakePartition, group string, leases bool) db.SliceRow {
	d.writes++
	c, now := p.cursor(group), time.Now()
	holder, lease, until := c, fmt.Sprint(d.writes), now.Add(d.leaseTime())
	c.claimedAt, c.lease = now, ""
	switch due := slices.IndexFunc(c.open, (*fakeCursor).isFree); {
	case due >= 0 && (!d.hasNew(p, group) || d.random.IntN(2) == 0):
		holder = c.open[due]
	case d.unordered[p.queue] && (leases || !c.nextDue.IsZero()):
		c.committed++
		holder = &fakeCursor{leasedTo: c.committed}
		c.open = append(c.open, holder)
	default:
		c.leasedTo = c.committed + 1
	}
	row := db.SliceRow{PartitionID: p.id, Partition: p.name, HeadOffset: p.head, LastOffset: holder.leasedTo, Payloads: []string{"1"}}
	if holder != c {
		lease = fmt.Sprintf("00000000-0000-8001-8000-%012d", d.writes)
		if leases {
			c.lowerNextDue(until)
		}
		row.DueInSeconds = new(time.Until(c.nextDue).Seconds())
	}
	switch {
	case leases:
		row.LeaseID, holder.lease, holder.claimedAt, holder.blockedUntil = lease, lease, now, until
	case holder == c:
		c.committed++
	default:
		c.finish(holder)
		if !d.unordered[p.queue] {
			c.blockedUntil = now // the new messages have waited for it
		}
	}
	if controls := d.controls[[2]string{p.queue, group}]; controls != nil {
		controls.nextTokenAt = now.Add(controls.tokenEvery)
	}
	return row
}

// partitionsOf returns the partitions that a pop from a source can receive.
func (d *fakeDatabase) partitionsOf(s Source) []*fakePartition {
	if s.Queue == ident.DiscoveryQueue {
		return slices.Concat(d.queues["a"], d.queues["b"])
	}
	return slices.DeleteFunc(slices.Clone(d.queues[s.Queue]), func(p *fakePartition) bool { return s.Pinned && p.name != s.Partition })
}

func (d *fakeDatabase) Subscribe(_ context.Context, args db.SubscribeParams) ([]db.SubscriptionRow, error) {
	d.calls["subscribe"]++
	return []db.SubscriptionRow{{QueueID: fakeQueueID(args.Queue), HasControls: d.controls[[2]string{args.Queue, args.ConsumerGroup}] != nil}}, nil
}

func (d *fakeDatabase) Claim(_ context.Context, args db.ClaimParams) ([]db.SliceRow, error) {
	d.calls["claim"]++
	from := d.queues[args.Queue]
	var moved []*fakePartition
	if len(args.PartitionIds) == 0 || slices.Contains(args.PartitionIds, fakeQueueID(args.Queue)) {
		moved = d.moveArrivals(args.Queue)
	}
	if len(args.PartitionIds) > 0 {
		from = nil
		for i, id := range args.PartitionIds {
			// A partition that has been served since the server saw it ready waits for its next turn.
			if p := d.partitions[id]; p != nil && time.Since(p.cursor(args.ConsumerGroup).claimedAt).Seconds() > args.ReadySeconds[i] {
				from = append(from, p)
			}
		}
		from = append(from, slices.DeleteFunc(moved, func(p *fakePartition) bool { return slices.Contains(args.PartitionIds, p.id) })...)
	}
	return d.deliver(from, args.ConsumerGroup, args.LeaseMode != NoLease, int(args.MaxPartitions), args.UnorderedBatch > 0), nil
}

func (d *fakeDatabase) CheckControlsV2(_ context.Context, args db.CheckControlsV2Params) (db.RefusalRow, error) {
	d.calls["controls"]++
	return d.refusal(args.Queue, args.ConsumerGroup, args.Leases), nil
}

func (d *fakeDatabase) CheckPartitions(_ context.Context, ids []uuid.UUID, groups []string) (rows []db.PendingPartitionRow, _ error) {
	d.calls["check"]++
	d.rowsRead += len(ids)
	for i, id := range ids {
		if p := d.partitions[id]; p != nil { // the stored function returns no row for another id, such as that of a queue
			rows = append(rows, p.state(groups[i], i)...)
		}
	}
	return rows, nil
}

func (d *fakeDatabase) ListPendingV2(_ context.Context, args db.ListPendingV2Params) (rows []db.PendingPartitionRow, _ error) {
	d.calls["list"]++
	for i, queue := range args.Queues {
		var own []db.PendingPartitionRow
		d.rowsRead++
		for _, p := range d.queues[queue] {
			if args.ScanAll[i] || len(own) < int(args.MaxRows) {
				d.rowsRead++
				own = append(own, p.state(args.ConsumerGroups[i], i)...)
			}
		}
		slices.SortStableFunc(own, func(a, b db.PendingPartitionRow) int { return cmp.Compare(a.DueInSeconds, b.DueInSeconds) })
		if len(d.arrivals[queue]) > 0 {
			rows = append(rows, db.PendingPartitionRow{Item: int32(i), PartitionID: fakeQueueID(queue)})
		}
		rows = append(rows, own[:min(len(own), int(args.MaxRows))]...)
	}
	return rows, nil
}

func (d *fakeDatabase) SecondsUntilReady(_ context.Context, args db.SecondsUntilReadyParams) (all []float64, _ error) {
	d.calls["probe"]++
	for i, group := range args.ConsumerGroups {
		source, seconds := Source{Queue: ident.DiscoveryQueue}, math.Inf(1)
		if args.Queues[i] != nil {
			source.Queue = *args.Queues[i]
		}
		if source.Pinned = args.Partitions[i] != nil; source.Pinned {
			source.Partition = *args.Partitions[i]
		}
		d.rowsRead++
		for _, p := range d.partitionsOf(source) {
			d.rowsRead++
			if refused := d.refusal(p.queue, group, false).Seconds; refused > 0 && !math.IsInf(refused, 1) {
				seconds = min(seconds, refused, 0.75)
			} else if refused == 0 && !source.Pinned && len(d.arrivals[p.queue]) > 0 {
				seconds = min(seconds, 0)
			} else if rows := p.state(group, 0); refused == 0 && rows != nil {
				seconds = min(seconds, rows[0].DueInSeconds)
			}
		}
		all = append(all, seconds)
	}
	return all, nil
}

func (d *fakeDatabase) TouchGroups(_ context.Context, args db.TouchGroupsParams) error {
	d.calls["touch"]++
	d.calls["touched groups"] += len(args.ConsumerGroups)
	return nil
}

func (d *fakeDatabase) ListChangesV2(_ context.Context, position string, _ int32) (row db.ChangesRowV2, _ error) {
	d.calls["feed"]++
	var crashes, seen int
	_, err := fmt.Sscan(position, &crashes, &seen)
	row.Position, row.Complete = fmt.Sprint(d.crashes, len(d.changes)), err == nil && crashes == d.crashes
	for _, c := range d.changes[seen:] {
		if c.kind == "moved" {
			continue
		}
		row.Kinds, row.TenantIds, row.Queues = append(row.Kinds, c.kind), append(row.TenantIds, uuid.Nil), append(row.Queues, c.queue)
		row.Namespaces, row.Tasks, row.ConsumerGroups = append(row.Namespaces, "n"), append(row.Tasks, "t"), append(row.ConsumerGroups, c.group)
		row.PartitionIds, row.Partitions = append(row.PartitionIds, c.partition.id), append(row.Partitions, c.partition.name)
		row.EndOffsets = append(row.EndOffsets, c.partition.head)
	}
	if !row.Complete {
		row = db.ChangesRowV2{Position: row.Position}
	}
	return row, nil
}
