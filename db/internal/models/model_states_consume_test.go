package models

import (
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/internal/enginetest"
)

// consume lets the workers of a group receive or acknowledge something.
func (r *statesRun) consume() {
	defer r.expireJobs()
	group := r.someGroup()
	switch leases := r.liveLeases(group); {
	case len(leases) == 0 || r.chance(30):
		r.claim(group, r.pick("separate", "separate", "separate", "separate", "shared", "shared", "none"))
	case r.chance(15):
		r.completeAll(group)
	default:
		r.rng.Shuffle(len(leases), func(i, k int) { leases[i], leases[k] = leases[k], leases[i] })
		r.acknowledge(group, leases[:1+r.rng.IntN(2)*r.rng.IntN(len(leases))])
	}
}

func (r *statesRun) liveLeases(group string) (leases []*heldLease) {
	for _, m := range r.messages() {
		if p := m.in(group); r.isLeased(p) && !slices.Contains(leases, p.lease) {
			leases = append(leases, p.lease)
		}
	}
	return leases
}

// held returns the messages that still have a lease.
func (r *statesRun) held(l *heldLease) []*progress {
	return slices.DeleteFunc(slices.Clone(l.messages), func(p *progress) bool { return p.lease != l || !r.isLeased(p) })
}

// claim pops in a lease mode, and reports whether anything came.
func (r *statesRun) claim(group, mode string) bool {
	worker := fmt.Sprint("worker ", len(r.trace))
	rows, err := r.q.Claim(r.ctx, generated.ClaimParams{Queue: "q", ConsumerGroup: group, Batch: int32(1 + r.rng.IntN(4)), MaxPartitions: int32(1 + r.rng.IntN(4)),
		LeaseMode: mode, LeaseSeconds: new(int32(statesLease.Seconds())), UnorderedBatch: int32(r.rng.IntN(3)), Workers: []string{worker}, TenantID: enginetest.Tenant})
	if r.isTask && group == r.main && mode == "none" {
		require.Equal(r.t, "QN409", enginetest.SQLState(err), "autoAck in the task's group")
		return false
	}
	require.NoError(r.t, err)
	r.note("%s of %s pops in mode %s", worker, group, mode)
	for _, p := range r.readLetters() {
		r.note("  %s has crashed too often, or would start too late", p)
		isLate := r.isLate(p) && p.starts > 0
		require.True(r.t, p.ending == nil && (p.lease != nil || isLate) && !r.isLeased(p), "%s became a dead letter without an expired lease", p)
		e := r.end(p, "dead_letter", r.isConflated(p))
		e.lastError = map[bool]string{false: "maxDeliveries"}[isLate]
	}
	r.readLateJobs(group)
	var l *heldLease
	all := r.messages()
	for _, row := range rows {
		for offset := row.FirstOffset; offset <= row.LastOffset; offset++ {
			p := all[slices.IndexFunc(all, func(m *storedMessage) bool { return m.partitionID == row.PartitionID && m.offset == int(offset) })].in(group)
			id := "00000000-0000-0000" // mode none has no lease
			if mode != "none" {
				id = leaseOfMessage(row.LeaseID, offset)
			}
			if l == nil || l.id != id || l.messages[0].partition != p.partition {
				l = &heldLease{id: id, worker: worker, since: r.now, until: r.now + statesLease, conflated: r.isConflated(p)}
			}
			p.hasJournal = slices.Contains(row.Journaled, offset)
			r.receive(p, l, int(row.DeliveryAttempt))
			if mode == "none" {
				r.end(p, "completed", l.conflated).leased = false
			}
		}
	}
	return len(rows) > 0
}

func (r *statesRun) receive(p *progress, l *heldLease, attempt int) {
	r.note("  receive %s, attempt %d, lease %s", p, attempt, l.id)
	require.True(r.t, r.isUnfinished(p) && !r.isLeased(p), "%s was delivered: %+v", p, *p)
	require.False(r.t, r.isLate(p), "%s was delivered after its expiry", p)
	if p.lease != nil {
		p.lastError = "" // the expiry of its lease may have replaced it
	}
	p.starts++
	p.lease, p.delivered, p.failed, p.attempts, l.messages = l, true, false, 0, append(l.messages, p)
	if l.isUnordered() || len(l.messages) == 1 {
		p.attempts = attempt
	}
	for _, m := range r.logs[p.partition][:p.offset] {
		if earlier := m.in(p.group); l.conflated && earlier.ending == nil {
			earlier.delivered, earlier.failed, earlier.lease, p.lastError = true, false, nil, ""
			earlier.starts++
		}
	}
	for _, m := range r.logs[p.partition][p.offset+1:] {
		if later := m.in(p.group); l.conflated {
			later.failed, later.lastError = false, "" // a partition has one count of attempts and one last error
		}
	}
	if p.group == r.main {
		r.starts[p.partition] = append(r.starts[p.partition], r.now)
		r.checkLimits(p.partition, l)
		if r.checkDelivery != nil {
			r.checkDelivery(p)
		}
	}
}

func (r *statesRun) checkLimits(partition string, last *heldLease) {
	leases := slices.DeleteFunc(r.liveLeases(r.main), func(l *heldLease) bool {
		return l.messages[0].partition != partition || !l.isUnordered()
	})
	require.True(r.t, r.concurrency == 0 || !last.isUnordered() || len(leases) <= r.concurrency, "%d leases in %s", len(leases), partition)
	for i, at := range r.starts[partition] {
		bound := r.perHour * (1 + int((r.now-at)/time.Hour))
		require.True(r.t, r.perHour == 0 || len(r.starts[partition])-i <= bound, "too many deliveries from %s", partition)
	}
}

// readLetters learns which dead letters there are, and returns the messages of the new ones.
func (r *statesRun) readLetters() (added []*progress) {
	rows, _ := r.conn.Query(r.ctx, `SELECT d.id, p.name, d.offset, d.consumer_group FROM queen.log_dlq d
		JOIN queen.log_partitions p ON p.id = d.partition_id ORDER BY d.failed_at`)
	var id uuid.UUID
	var partition, group string
	var offset int
	known := r.letters
	r.letters = nil
	_, err := pgx.ForEachRow(rows, []any{&id, &partition, &offset, &group}, func() error {
		l := letter{id, r.logs[partition][offset].in(group)}
		if i := slices.IndexFunc(known, func(k letter) bool { return k.id == id }); i >= 0 {
			l = known[i]
			known = slices.Delete(known, i, i+1)
		} else {
			added = append(added, l.progress)
			l.lettersFiled++
			require.False(r.t, r.isCommittedCanceled(l.progress), "%s is canceled and became a dead letter", l.progress)
		}
		r.letters = append(r.letters, l)
		return nil
	})
	require.NoError(r.t, err)
	for _, gone := range known {
		require.True(r.t, r.isCanceled(gone.progress), "the dead letter of %s has disappeared", gone.progress)
	}
	return added
}

// readLateJobs learns which started jobs a pop has ended at their expiry without leaving a dead letter.
func (r *statesRun) readLateJobs(group string) {
	for _, m := range r.messages() {
		p := m.in(group)
		if p.starts == 0 || p.ending != nil || p.deleted || r.isLeased(p) || r.isCanceled(p) || !r.isLate(p) {
			continue
		}
		var state string
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT state FROM queen._states($1, $2, $3, $3, clock_timestamp())`,
			p.partitionID, group, p.offset).Scan(&state))
		if state == "canceled" {
			require.False(r.t, p.failed, "%s has failed, but was canceled at its expiry", p)
			r.events++
			p.expiredAt = r.events
		} else if state == "discarded" {
			require.False(r.t, r.keepsLetters, "%s has ended without a dead letter", p)
			r.end(p, "dead_letter", r.isConflated(p)).lastError = ""
		}
	}
}

func (r *statesRun) isCommittedCanceled(p *progress) bool {
	return p.canceledAt() > 0 && p.canceledAt() != r.committedBefore
}

// setOutput sometimes stores an output, as a handler does before its ack.
func (r *statesRun) setOutput(p *progress) {
	if r.chance(40) {
		p.output = fmt.Sprint(len(r.trace))
		r.note("  output %s of %s", p.output, p)
		r.exec(`SELECT queen.set_output_v1($1, $2, $3, $4::text::json, $5, $6)`, p.partitionID, p.offset, p.lease.id, p.output, p.group,
			map[bool]*int32{false: new(int32(30 * 86400))}[r.isTask])
	}
}

// completeAll completes the leases of a group in one call, as a server does.
func (r *statesRun) completeAll(group string) {
	arg := generated.CompleteParams{TenantID: enginetest.Tenant}
	leases := r.liveLeases(group)
	for _, l := range leases {
		held := r.held(l)
		last := held[len(held)-1]
		r.setOutput(last)
		arg.PartitionIds, arg.ConsumerGroups = append(arg.PartitionIds, last.partitionID), append(arg.ConsumerGroups, group)
		arg.LeaseIds, arg.Offsets = append(arg.LeaseIds, l.id), append(arg.Offsets, int64(last.offset))
	}
	rows, err := r.q.Complete(r.ctx, arg)
	require.NoError(r.t, err)
	require.Len(r.t, rows, len(leases))
	for _, row := range rows {
		require.Nil(r.t, row.Error)
		for _, p := range r.held(leases[row.Item]) {
			r.note("complete %s", p)
			r.end(p, "completed", r.isConflated(p))
		}
	}
}

// acknowledge completes the first messages of each lease, and gives the next one any status, all in one call.
func (r *statesRun) acknowledge(group string, leases []*heldLease) {
	arg := generated.AckParams{TenantID: enginetest.Tenant, SkipLocked: r.chance(70)}
	var items []*progress
	for _, l := range leases {
		held := r.held(l)
		held = held[:1+r.rng.IntN(len(held))]
		arg.PartitionIds, arg.ConsumerGroups = append(arg.PartitionIds, held[0].partitionID), append(arg.ConsumerGroups, group)
		arg.LeaseIds, arg.Counts = append(arg.LeaseIds, &l.id), append(arg.Counts, int32(len(held)))
		for i, p := range held {
			status := "completed"
			if i == len(held)-1 {
				status = r.pick("completed", "completed", "failed", "failed", "failed", "dlq", "unstarted", "retry")
			}
			r.setOutput(p)
			items, arg.Statuses, arg.Errors = append(items, p), append(arg.Statuses, status), append(arg.Errors, nil)
			if status == "failed" || status == "dlq" {
				arg.Errors[len(items)-1] = new(fmt.Sprint("error ", len(r.trace), " of ", p))
			}
			arg.TransactionIds, arg.Offsets = append(arg.TransactionIds, p.id), append(arg.Offsets, int64(p.offset))
		}
	}
	rows, err := r.q.Ack(r.ctx, arg)
	require.NoError(r.t, err)
	require.Len(r.t, rows, len(items))
	slices.SortFunc(rows, func(a, b generated.AckRow) int { return int(a.Item - b.Item) })
	for i, p := range items {
		r.note("ack %s as %s: %+v", p, arg.Statuses[i], rows[i])
		require.True(r.t, rows[i].Success && !rows[i].Noop)
		r.applyAck(p, arg.Statuses[i], arg.Errors[i], rows[i].Dlq)
	}
	r.readLetters()
}

func (r *statesRun) applyAck(p *progress, status string, reason *string, deadLettered bool) {
	l := p.lease
	if reason != nil {
		p.lastError = *reason
	}
	switch {
	case status == "completed":
		r.end(p, "completed", l.conflated)
		return
	case deadLettered, status == "failed" && !r.keepsLetters && !r.isCommittedCanceled(p):
		r.end(p, "dead_letter", l.conflated)
	case status == "unstarted" && p.group == r.main:
		r.returnTokens(p)
	}
	if p.failed = status == "failed"; status == "unstarted" {
		for _, m := range r.logs[p.partition][:p.offset+1] {
			if covered := m.in(p.group); covered == p || l.conflated && covered.ending == nil {
				covered.starts--
			}
		}
	}
	r.endLease(l, p)
}

func (r *statesRun) returnTokens(first *progress) {
	for _, p := range r.held(first.lease) {
		if i := slices.Index(r.starts[p.partition], p.lease.since); i >= 0 && (p == first || !p.lease.isUnordered()) {
			r.starts[p.partition] = slices.Delete(r.starts[p.partition], i, i+1)
		}
	}
}
