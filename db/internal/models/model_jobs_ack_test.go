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

// someLease returns an active lease, or sometimes a recent one that may have ended.
func (r *jobsRun) someLease() *jobLease {
	if active := r.activeLeases(r.someGroup()); len(active) > 0 && r.chance(85) {
		return oneOf(r, active...)
	}
	return oneOf(r, r.granted[max(len(r.granted)-8, 0):]...)
}

func (l *jobLease) String() string {
	return fmt.Sprintf("lease %s in %s of %s", l.id, l.reader.name, l.reader.group)
}

// parts returns a lease in all its partitions.
func (r *jobsRun) parts(id string) []*jobLease {
	return slices.DeleteFunc(slices.Clone(r.granted), func(l *jobLease) bool { return l.id != id })
}

// jobAck acknowledges some messages of a lease, each with its own status.
type jobAck struct {
	lease    *jobLease
	via      string // offsets and ids, as a server calls it, or SQL or transaction
	tasks    []*task
	statuses []string
	delay    time.Duration // negative for none
}

func (r *jobsRun) drawJobAck(l *jobLease) jobAck {
	a := jobAck{lease: l, via: r.pick("offsets", "offsets", "ids", "SQL", "transaction"), delay: -time.Millisecond}
	if l.tasks[0].isDeleted() { // the ids may be gone
		a.via = "offsets"
	}
	if (a.via == "offsets" || a.via == "ids") && r.chance(25) {
		a.delay = oneOf(r, 0, time.Hour, 2*time.Hour)
	}
	chosen := oneOf(r, l.tasks...)
	for _, t := range l.tasks {
		if t == chosen || r.chance(50) {
			status := r.pick("completed", "completed", "completed", "failed", "failed", "failed", "retry", "unstarted", "split", "dlq")
			if a.via == "SQL" && len(a.statuses) > 0 {
				status = a.statuses[0]
			}
			if status == "split" && (a.via == "SQL" || a.via == "transaction") || status == "unstarted" && a.via == "transaction" {
				status = "retry"
			}
			a.tasks, a.statuses = append(a.tasks, t), append(a.statuses, status)
		}
	}
	return a
}

// runAck returns the result of each item, or nil if a transaction was rejected.
func (r *jobsRun) runAck(q queries, a jobAck) (rows []generated.AckRow, err error) {
	l, n := a.lease, len(a.tasks)
	arg := generated.AckParams{PartitionIds: []uuid.UUID{l.reader.id}, ConsumerGroups: []string{l.reader.group}, LeaseIds: []*string{&l.id},
		Counts: []int32{int32(n)}, Statuses: a.statuses, Errors: make([]*string, n), TenantID: enginetest.Tenant}
	for _, t := range a.tasks {
		arg.TransactionIds, arg.RetryAfterMs = append(arg.TransactionIds, t.id), append(arg.RetryAfterMs, int32(a.delay.Milliseconds()))
		if a.via == "offsets" {
			arg.Offsets = append(arg.Offsets, t.offset)
		}
	}
	switch a.via {
	case "SQL":
		return r.ackRows(q, `SELECT * FROM queen.ack_v1($1, $2, $3, $4, $5)`, l.reader.id, arg.TransactionIds, l.id, l.reader.group, a.statuses[0])
	case "transaction":
		done, err := q.TransactionV2(r.ctx, generated.TransactionV2Params{Payloads: []string{}, AckPartitionIds: arg.PartitionIds, AckGroups: arg.ConsumerGroups,
			AckLeaseIds: []string{l.id}, AckCounts: arg.Counts, AckTransactionIds: arg.TransactionIds, AckStatuses: a.statuses,
			AckErrors: arg.Errors, LockTimeoutMs: 10000, TenantID: enginetest.Tenant})
		for _, row := range done {
			rows = append(rows, generated.AckRow{Item: row.Item, Success: row.Success, LeaseReleased: row.LeaseReleased, Dlq: row.Dlq, Noop: row.Noop})
		}
		return rows, unlessConflict(err)
	}
	return q.Ack(r.ctx, arg)
}

func (r *jobsRun) ackRows(q queries, sql string, args ...any) ([]generated.AckRow, error) {
	rows, err := q.db.Query(r.ctx, sql, args...)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowToStructByPos[generated.AckRow])
}

func unlessConflict(err error) error {
	if enginetest.SQLState(err) == "QN409" {
		return nil
	}
	return err
}

func (r *jobsRun) ackItems(l *jobLease) modelCall {
	a := r.drawJobAck(l)
	var rows []generated.AckRow
	return modelCall{
		text: fmt.Sprintf("ack %v as %v by %s, delay %v, %s", a.tasks, a.statuses, a.via, a.delay, l),
		run:  func(q queries) (err error) { rows, err = r.runAck(q, a); return err },
		apply: func() {
			if rows == nil {
				require.True(r.t, slices.ContainsFunc(a.tasks, func(t *task) bool { return !r.holds(l, t) }), "the transaction was rejected")
				return
			}
			require.Len(r.t, rows, len(a.tasks))
			for i, t := range a.tasks {
				r.checkAnswer(l, t, rows[i], a.statuses[i] == "completed" && (a.via == "offsets" || a.via == "ids"))
				require.True(r.t, a.via != "transaction" || l.ordered || r.holds(l, t), "a transaction has committed without its lease on %s", t)
			}
			active, dead := r.isActive(l), r.applyItems(a, rows)
			require.ElementsMatch(r.t, dead, r.newDeadLetters(), "dead letters")
			require.True(r.t, !rows[0].Success || rows[0].Noop || rows[0].LeaseReleased == (active && !r.isActive(l)), "leaseReleased: %+v", rows)
		},
	}
}

// checkAnswer checks the result for one message. mayRepeat tells whether an unordered one may be completed again.
func (r *jobsRun) checkAnswer(l *jobLease, t *task, row generated.AckRow, mayRepeat bool) {
	switch {
	case r.holds(l, t):
		require.True(r.t, row.Success && !row.Noop, "the ack of %s failed: %s %+v", t, deref(row.Error), row)
	case row.Success:
		require.True(r.t, row.Noop && !t.isPending() && (mayRepeat || l.ordered), "%s was acknowledged without its lease: %+v", t, row)
	case mayRepeat && !l.ordered && l.until > r.now:
		require.False(r.t, t.finished, "the repeated completion of %s failed: %s", t, deref(row.Error))
	}
}

// applyItems returns the messages that must have become dead letters. Under an ordered lease, a completion includes the
// earlier messages, and the first item with another status ends the lease.
func (r *jobsRun) applyItems(a jobAck, rows []generated.AckRow) (dead []*task) {
	for i, t := range a.tasks {
		switch {
		case !r.holds(a.lease, t):
		case a.statuses[i] == "completed" && a.lease.ordered:
			r.completeUpTo(a.lease, t.offset)
		case a.statuses[i] == "completed":
			t.finish()
		default:
			if !r.giveBack(t, a.statuses[i], a.delay, rows[i].Dlq) {
				dead = append(dead, t)
			}
			require.Equal(r.t, t.finished, rows[i].Dlq, "whether %s is a dead letter: %+v", t, *t)
			if a.lease.ordered {
				r.endOrderedLease(a.lease, t)
			}
		}
	}
	return dead
}

// endOrderedLease ends a lease at a message that was not completed. If that is a dead letter, the earlier ones are finished
// too. Otherwise its back-off applies to the first that is left.
func (r *jobsRun) endOrderedLease(l *jobLease, last *task) {
	if last.finished {
		r.completeUpTo(l, last.offset)
	}
	for _, t := range slices.Backward(l.tasks) {
		if r.holds(l, t) {
			if t.lease = nil; t.offset < last.offset {
				t.earliest, t.latest, t.open, last.earliest, last.latest, last.open = last.earliest, last.latest, last.open, 0, 0, false
				last = t
			}
		}
	}
}

func (r *jobsRun) completeUpTo(l *jobLease, offset int64) {
	for _, t := range l.tasks {
		if t.offset <= offset && r.holds(l, t) {
			t.finish()
		}
	}
}

// ackPosition acknowledges without listing the messages.
func (r *jobsRun) ackPosition(l *jobLease) modelCall {
	switch roll := r.rng.IntN(10); {
	case roll < 3:
		return r.ackOffset(l, oneOf(r, l.tasks...))
	case roll < 5:
		return r.ackLease(l)
	case roll < 6:
		return r.release(l)
	}
	return r.completeLeases(slices.Compact([]*jobLease{l, r.someLease()}))
}

const ackOffsetSQL = `SELECT queen.ack_offset_v1($1, $2, $3, $4)`

func (r *jobsRun) ackOffset(l *jobLease, t *task) modelCall {
	var accepted, released bool
	return modelCall{
		text: fmt.Sprintf("ack up to %s in SQL, %s", t, l),
		run: func(q queries) error {
			err := q.db.QueryRow(r.ctx, ackOffsetSQL, l.reader.id, t.offset, l.id, l.reader.group).Scan(&released)
			accepted = err == nil
			return unlessConflict(err)
		},
		apply: func() {
			require.Equal(r.t, r.holds(l, t), accepted, "whether the ack of %s was accepted", t)
			if accepted {
				r.completeUpTo(l, t.offset)
				require.Equal(r.t, !r.isActive(l), released, "whether the lease has ended")
			}
		},
	}
}

func (r *jobsRun) ackLease(l *jobLease) modelCall {
	var rows []generated.AckRow
	return modelCall{
		text: fmt.Sprint("complete all of ", l),
		run: func(q queries) (err error) {
			rows, err = r.ackRows(q, `SELECT * FROM queen.ack_lease_v1($1, $2)`, l.id, l.reader.group)
			return err
		},
		apply: func() {
			active := slices.DeleteFunc(r.parts(l.id), func(part *jobLease) bool { return !r.isActive(part) })
			require.Len(r.t, slices.DeleteFunc(rows, func(row generated.AckRow) bool { return !row.Success || row.Noop && l.ordered }), len(active), "completed partitions")
			for _, part := range active {
				r.completeUpTo(part, int64(len(part.reader.jobs)))
			}
		},
	}
}

func (r *jobsRun) release(l *jobLease) modelCall {
	return modelCall{
		text: fmt.Sprint("release ", l),
		run: func(q queries) error {
			_, err := q.AckUpto(r.ctx, generated.AckUptoParams{PartitionIds: []uuid.UUID{l.reader.id}, ConsumerGroups: []string{l.reader.group},
				LeaseIds: []string{l.id}, Offsets: []int64{l.tasks[len(l.tasks)-1].offset}})
			return err
		},
		apply: func() {
			for _, t := range l.tasks {
				if r.holds(l, t) {
					r.giveBack(t, "retry", -1, false)
				}
			}
		},
	}
}

// completeLeases completes leases up to their last offsets in one call, as a server does.
func (r *jobsRun) completeLeases(leases []*jobLease) modelCall {
	arg := generated.CompleteParams{TenantID: enginetest.Tenant, SkipLocked: r.chance(50)}
	for _, l := range leases {
		arg.PartitionIds, arg.ConsumerGroups = append(arg.PartitionIds, l.reader.id), append(arg.ConsumerGroups, l.reader.group)
		arg.LeaseIds, arg.Offsets = append(arg.LeaseIds, l.id), append(arg.Offsets, l.tasks[len(l.tasks)-1].offset)
	}
	var rows []generated.CompletionRow
	return modelCall{
		text: fmt.Sprint("complete ", leases),
		run:  func(q queries) (err error) { rows, err = q.Complete(r.ctx, arg); return err },
		apply: func() {
			require.Len(r.t, rows, len(leases))
			for _, row := range rows {
				l := leases[row.Item]
				last := l.tasks[len(l.tasks)-1]
				r.checkAnswer(l, last, generated.AckRow{Success: row.Error == nil, Error: row.Error, Noop: row.Noop}, true)
				r.completeUpTo(l, last.offset)
			}
		},
	}
}

func (r *jobsRun) extendLease(l *jobLease) modelCall {
	by := oneOf(r, time.Hour, 2*time.Hour)
	arg := generated.ExtendLeasesParams{LeaseIds: []string{l.id}, Seconds: int32(by.Seconds()), Alone: r.chance(50), TimedOut: new(r.chance(30)), TenantID: enginetest.Tenant}
	var rows []generated.ExtensionRow
	return modelCall{
		text: fmt.Sprintf("extend %s by %v, alone %t, timed out %t", l, by, arg.Alone, *arg.TimedOut),
		run:  func(q queries) (err error) { rows, err = q.ExtendLeases(r.ctx, arg); return err },
		apply: func() {
			active := slices.DeleteFunc(r.parts(l.id), func(part *jobLease) bool { return !r.isActive(part) })
			require.EqualValues(r.t, len(active), rows[0].Renewed, "extended partitions")
			for _, part := range active {
				part.until, part.ahead, part.shared, part.timedOut = max(part.until, r.now+by), false, part.shared && !arg.Alone, *arg.TimedOut
			}
		},
	}
}

// completeInTransaction completes an unordered message in a transaction that stays open for a while, perhaps beyond
// the end of the lease. The message must not be delivered again meanwhile, and the others must not wait for it.
func (r *jobsRun) completeInTransaction() {
	group := r.someGroup()
	leases := slices.DeleteFunc(r.activeLeases(group), func(l *jobLease) bool { return l.ordered })
	if len(leases) == 0 || r.slots[group] > 0 {
		return
	}
	l := oneOf(r, leases...)
	t := l.tasks[slices.IndexFunc(l.tasks, func(t *task) bool { return r.holds(l, t) })]
	r.note("begin to complete %s", t)
	tx, err := r.other.Begin(r.ctx)
	require.NoError(r.t, err)
	defer func() { _ = tx.Rollback(r.ctx) }()
	_, err = tx.Exec(r.ctx, ackOffsetSQL, l.reader.id, t.offset, l.id, group)
	require.NoError(r.t, err)
	if t.locked = true; r.chance(50) {
		r.elapse(3 * time.Hour)
	}
	r.drain(group, false)
	if t.locked = false; r.chance(50) {
		r.note("commit")
		require.NoError(r.t, tx.Commit(r.ctx))
		t.finish()
	}
}
