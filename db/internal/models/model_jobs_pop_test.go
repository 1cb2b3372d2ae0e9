package models

import (
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/internal/enginetest"
)

// jobPop is a plain pop, or a server's claim.
type jobPop struct {
	group, mode, partition       string // mode is a lease mode of a claim; an empty partition means any
	plain, listed, isolate       bool
	byLabel                      bool // for a plain pop of any partition
	batch, limit, unorderedBatch int32
	leaseTime                    time.Duration
}

func (a jobPop) separate() bool { return a.mode == "separate" || a.mode == "ahead" }

func (r *jobsRun) drawJobPop(group string) jobPop {
	a := jobPop{
		group: group, mode: r.pick("separate", "separate", "separate", "separate", "ahead", "shared", "shared", "shared", "shared", "none"),
		batch: oneOf[int32](r, 1, 1, 2, 5), limit: oneOf[int32](r, 1, 2, 4), listed: r.chance(50), leaseTime: oneOf(r, time.Hour, 3*time.Hour),
	}
	if r.chance(30) {
		a.partition = oneOf(r, r.partitions...).name
	}
	if a.separate() {
		a.unorderedBatch, a.isolate = oneOf[int32](r, 0, 1, 1, 3), a.mode == "separate" && r.chance(25)
	} else {
		a.plain, a.byLabel = r.chance(60), a.partition == "" && r.chance(25)
	}
	return a
}

func (r *jobsRun) partitionsOf(a jobPop) []*jobPartition {
	return slices.DeleteFunc(slices.Clone(r.partitions), func(p *jobPartition) bool { return a.partition != "" && p.name != a.partition })
}

// popJobs pops and checks the result. If delivered is not nil, it tells whether anything came.
func (r *jobsRun) popJobs(a jobPop, delivered *bool) modelCall {
	var rows []generated.SliceRow
	return modelCall{
		text: fmt.Sprintf("pop %+v", a),
		run:  func(q queries) (err error) { rows, err = r.runPop(q, a); return err },
		apply: func() {
			if delivered != nil {
				*delivered = len(rows) > 0
			}
			for _, t := range r.newDeadLetters() {
				r.note("  dead letter %s", t)
				require.NotEqual(r.t, impossible, r.exhausted(t), "%s became a dead letter too early: %+v", t, *t)
				t.finish()
			}
			if len(rows) == 0 {
				r.checkNothingReady(a)
				return
			}
			r.checkHalves(a, rows)
			leases := r.receive(a, rows)
			r.checkSkipped(a, rows)
			if a.mode != "none" {
				r.checkLeases(a, leases)
				r.granted = append(r.granted, leases...)
				require.True(r.t, r.slots[a.group] == 0 || len(r.activeLeases(a.group)) <= r.slots[a.group], "more leases than maxConcurrency")
			}
		},
	}
}

func (r *jobsRun) runPop(q queries, a jobPop) ([]generated.SliceRow, error) {
	seconds := int32(a.leaseTime.Seconds())
	if !a.plain {
		arg := generated.ClaimParams{Queue: jobsQueue, ConsumerGroup: a.group, Batch: a.batch, MaxPartitions: a.limit, LeaseMode: a.mode,
			LeaseSeconds: &seconds, IsolateCrashes: a.isolate, UnorderedBatch: a.unorderedBatch, TenantID: enginetest.Tenant}
		if a.listed || a.partition != "" {
			for _, p := range r.partitionsOf(a) {
				arg.PartitionIds = append(arg.PartitionIds, p.id)
			}
		}
		return q.Claim(r.ctx, arg)
	}
	return r.plainPop(q, a, seconds)
}

func (r *jobsRun) plainPop(q queries, a jobPop, seconds int32) ([]generated.SliceRow, error) {
	if a.byLabel {
		return slicesOf(q.PopDiscoveryV2(r.ctx, generated.PopDiscoveryV2Params{Namespace: r.options.Namespace, ConsumerGroup: &a.group, Batch: a.batch,
			MaxPartitions: a.limit, LeaseSeconds: &seconds, AutoAck: a.mode == "none", SubscriptionMode: new("all"), TenantID: enginetest.Tenant}))
	}
	arg := generated.PopV2Params{Queue: jobsQueue, ConsumerGroup: &a.group, Batch: a.batch, MaxPartitions: a.limit, LeaseSeconds: &seconds,
		AutoAck: a.mode == "none", TenantID: enginetest.Tenant}
	if a.partition != "" {
		arg.Partition = &a.partition
	}
	return slicesOf(q.PopV2(r.ctx, arg))
}

func (r *jobsRun) checkNothingReady(a jobPop) {
	if limit := r.slots[a.group]; limit > 0 && a.mode != "none" && len(r.activeLeases(a.group)) >= limit {
		return
	}
	for _, p := range r.partitionsOf(a) {
		for _, t := range p.readers[a.group].tasks {
			require.NotEqual(r.t, certain, r.ready(t), "the pop came back empty, although %s is ready: %+v", t, *t)
		}
	}
}

// checkHalves checks that neither retries nor new messages are left out of a claim that has room for both.
func (r *jobsRun) checkHalves(a jobPop, rows []generated.SliceRow) {
	if r.options.Ordered || a.partition == "" || a.unorderedBatch == 0 || a.limit < 2 || r.slots[a.group] > 0 {
		return
	}
	tasks := r.partitionsOf(a)[0].readers[a.group].tasks
	if slices.ContainsFunc(tasks, func(t *task) bool { return t.open && r.ready(t) == certain }) {
		require.True(r.t, tasks[rows[0].FirstOffset].received, "new messages have displaced all retries")
	}
	if slices.ContainsFunc(tasks, func(t *task) bool { return !t.received && r.ready(t) == certain }) {
		require.False(r.t, tasks[rows[len(rows)-1].LastOffset].open, "retries have displaced all new messages")
	}
}

// receive checks each delivered message, and returns the leases.
func (r *jobsRun) receive(a jobPop, rows []generated.SliceRow) (leases []*jobLease) {
	for _, row := range rows {
		reader := r.partition(row.PartitionID).readers[a.group]
		r.note("  %s/%d-%d, attempt %d, lease %s, skipped %v", reader.name, row.FirstOffset, row.LastOffset, row.DeliveryAttempt, row.LeaseID, skippedOf(row))
		for i, t := range reader.tasks[row.FirstOffset : row.LastOffset+1] {
			require.Equal(r.t, t.id, *row.TransactionIds[i])
			if a.mode == "none" {
				r.checkReady(t, nil)
				t.autoAcked = true
				t.finish()
				continue
			}
			id := leaseOfMessage(row.LeaseID, t.offset)
			if n := len(leases); n == 0 || leases[n-1].id != id || leases[n-1].reader != reader {
				leases = append(leases, &jobLease{
					id: id, reader: reader, until: r.now + a.leaseTime, ordered: id[14] != '8', ahead: a.mode == "ahead", shared: a.isolate,
				})
			}
			r.lease(t, leases[len(leases)-1], int(row.DeliveryAttempt))
		}
	}
	return leases
}

// leaseOfMessage returns the lease of a message. If each has one of its own, the slice has that of its first.
func leaseOfMessage(sliceLease string, offset int64) string {
	if sliceLease[14:18] != "8001" {
		return sliceLease
	}
	return fmt.Sprintf("%08x-%04x%s", offset>>16, offset&0xffff, sliceLease[13:])
}

func skippedOf(row generated.SliceRow) int64 {
	if row.Skipped == nil {
		return 0
	}
	return *row.Skipped
}

// checkReady checks that a message may be delivered, under a lease or with autoAck.
func (r *jobsRun) checkReady(t *task, l *jobLease) {
	ready := r.ready(t)
	if l != nil && l.ordered && len(l.tasks) > 0 { // the rest of a batch follows its first message
		between := t.reader.tasks[l.tasks[len(l.tasks)-1].offset+1 : t.offset]
		ready = min(r.due(t), certainIf(t.isPending() && !slices.ContainsFunc(between, (*task).isPending)))
	}
	require.NotEqual(r.t, impossible, ready, "%s was delivered, although it is not ready: %+v", t, *t)
	for _, earlier := range t.reader.tasks[:t.offset] {
		earlier.open = earlier.open || earlier.isPending() && (l == nil || !l.ordered)
	}
}

// lease checks the delivery of a message and gives it its lease.
func (r *jobsRun) lease(t *task, l *jobLease, attempt int) {
	r.checkReady(t, l)
	require.NotEqual(r.t, certain, r.exhausted(t), "%s should be a dead letter: %+v", t, *t)
	if l.ordered {
		require.True(r.t, r.options.Ordered, "%s has an ordered lease", t)
		// The counters of an ordered partition are reset only by the ack that ends a lease.
		t.inexact = t.inexact || len(l.tasks) > 0 || t.reader.hasStaleCounters(t)
	} else {
		require.True(r.t, !r.options.Ordered || t.received, "the order does not apply to %s", t)
	}
	if !t.inexact {
		require.Equal(r.t, t.attempts+1, attempt, "delivery attempt of %s", t)
	}
	r.countExpiry(t)
	l.tasks = append(l.tasks, t)
	t.lease, t.received, t.open, t.attempts = l, true, !l.ordered, t.attempts+1
	l.tasks[0].inexact = l.tasks[0].inexact || l.ordered && len(l.tasks) > 1
}

// hasStaleCounters reports whether the last message that was received before t was passed without an ack.
func (r *jobReader) hasStaleCounters(t *task) bool {
	for _, earlier := range slices.Backward(r.tasks[:t.offset]) {
		if earlier.received {
			return !earlier.finished || earlier.autoAcked
		}
	}
	return false
}

// checkLeases checks how the messages of a pop are divided into leases.
func (r *jobsRun) checkLeases(a jobPop, leases []*jobLease) {
	messages, partitions := map[string]int32{}, map[uuid.UUID]int{}
	for _, l := range leases {
		messages[l.id] += int32(len(l.tasks))
		partitions[l.reader.id]++
	}
	require.LessOrEqual(r.t, len(leases), int(a.limit), "leases")
	require.Len(r.t, messages, map[bool]int{true: len(leases), false: 1}[a.separate()], "lease ids")
	for _, l := range leases {
		l.single = messages[l.id] == 1
		size := a.batch
		if a.separate() && !l.ordered {
			size = max(a.unorderedBatch, 1)
		}
		require.LessOrEqual(r.t, messages[l.id], size, "messages of lease %s", l.id)
		require.True(r.t, partitions[l.reader.id] == 1 || a.unorderedBatch > 0 && !l.ordered, "several leases in %s", l.reader.name)
		for _, t := range l.tasks {
			alone := t.expiries > 0 || a.separate() && !l.ordered && t.attempts > 1
			require.True(r.t, l.single || t.inexact || !alone, "%s must have a lease of its own: %+v", t, *t)
		}
	}
}

// checkSkipped checks what a pop reports about messages that retention has deleted. One that the group has received
// may be reported later. An ordered partition repeats its report until the group has completed a message.
func (r *jobsRun) checkSkipped(a jobPop, rows []generated.SliceRow) {
	for _, row := range rows {
		r.partition(row.PartitionID).readers[a.group].reported += skippedOf(row)
	}
	for _, row := range rows {
		reader := r.partition(row.PartitionID).readers[a.group]
		missed := reader.count(func(t *task) bool { return t.isDeleted() && !t.finished && !t.received && !t.isForeign() })
		require.GreaterOrEqual(r.t, reader.reported, missed, "skipped messages of %s", reader.name)
		if !r.wasOrdered {
			lost := reader.count(func(t *task) bool { return t.isDeleted() && !t.finished && !r.isLeased(t) })
			require.LessOrEqual(r.t, reader.reported, lost, "skipped messages of %s", reader.name)
		}
	}
}
