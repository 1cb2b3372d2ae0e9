package db

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// TestModelCancel checks cancellations, the limits of each partition, and the status, lists and counts of jobs against
// what a consumer has seen, while order is turned on and off and transactions that cancel stay open.
func TestModelCancel(t *testing.T) {
	dbtest.Slow(t)
	t.Parallel()
	forSeeds(t, sized(2, 200), func(t *testing.T, seed uint64) {
		r := newCancelRun(t, seed)
		defer func() {
			if t.Failed() {
				t.Logf("the last steps were:\n%s", strings.Join(r.trace[max(0, len(r.trace)-50):], "\n"))
			}
		}()
		for n := range 150 {
			if r.step(); n%5 == 0 {
				r.checkLists()
			}
		}
		r.finish()
	})
}

type cancelRun struct {
	*modelRun
	clock       *dbtest.Clock
	other       *pgx.Conn
	now         time.Duration
	jobs        []*seenJob
	concurrency int
	perHour     int                        // partitionRate
	starts      map[string][]time.Duration // the deliveries of each partition that were not returned unstarted
}

// seenJob is what the consumer and the caller of cancel have seen of a message.
type seenJob struct {
	partition, id string
	partitionID   uuid.UUID
	offset        int64
	lease         string
	until         time.Duration
	canceled      bool   // a cancellation has answered, and has not rolled back
	end           string // completed or dead_letter
}

func newCancelRun(t *testing.T, seed uint64) *cancelRun {
	db := dbtest.New(t)
	r := &cancelRun{clock: db.Clock(t), other: db.Conn(t), starts: map[string][]time.Duration{}}
	r.modelRun = &modelRun{t: t, ctx: t.Context(), rng: rand.New(rand.NewPCG(seed, 4)), conn: db.Conn(t)}
	r.q, r.concurrency, r.perHour = New(r.conn), r.rng.IntN(4), r.rng.IntN(2)*4
	r.exec(`SELECT setseed($1), queen.configure_queue_v1('q', $2)`, float64(seed%1000)/1000, map[string]any{
		"ordered": r.chance(50), "retryLimit": r.rng.IntN(3), "retryBackoffMs": r.rng.IntN(2) * 3_600_000, "retryBackoffMaxMs": 3_600_000,
	})
	r.exec(`SELECT queen.set_group_controls_v1('q', 'g', jsonb_build_object('partitionConcurrency', nullif($1, 0),
		'partitionRate', CASE WHEN $2 > 0 THEN jsonb_build_object('messages', $2, 'perSeconds', 3600) END))`, r.concurrency, r.perHour)
	r.exec(`SELECT queen.log_subscribe_v1('q', 'g', 'all')`)
	r.pushSome()
	return r
}

func (r *cancelRun) step() {
	j := r.jobs[len(r.jobs)-1-r.rng.IntN(min(len(r.jobs), 12))]
	switch roll := r.rng.IntN(100); {
	case roll < 12:
		r.pushSome()
	case roll < 18:
		r.elapse()
	case roll < 21:
		r.note("switch order")
		r.exec(`SELECT queen.configure_queue_v1('q', jsonb_build_object('ordered', $1::boolean))`, r.chance(50))
	case roll < 33:
		r.cancel(r.conn, j)
	case roll < 39:
		r.cancelInTransaction(j)
	case roll < 42:
		r.exec(`SELECT queen.retry_job_v1(queen.reference_v1('q', $1, $2))`, j.partition, j.id)
	case roll < 70:
		r.claim()
	default:
		r.ackNext(r.pick("completed", "completed", "failed", "failed", "dlq", "unstarted", "retry"))
	}
}

func (r *cancelRun) elapse() {
	r.note("an hour passes")
	r.now += time.Hour
	r.clock.Step(r.t, time.Hour)
}

func (r *cancelRun) pushSome() {
	partition := r.pick("a", "b", "c")
	for range 1 + r.rng.IntN(4) {
		j := &seenJob{partition: partition, id: fmt.Sprint(partition, len(r.jobs))}
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT "offset" FROM queen.push_v1('q', '1', $1, $2)`, partition, j.id).Scan(&j.offset))
		r.note("push %s at %d", j.id, j.offset)
		r.jobs = append(r.jobs, j)
	}
}

func (r *cancelRun) isLeased(j *seenJob) bool { return j.lease != "" && j.until > r.now }

func (r *cancelRun) cancel(db DBTX, j *seenJob) {
	var answer string
	require.NoError(r.t, db.QueryRow(r.ctx, `SELECT state FROM queen.cancel_job_v1(queen.reference_v1('q', $1, $2, $3), nullif($4, ''))`,
		j.partition, j.id, j.offset, r.pick("g", "")).Scan(&answer))
	r.note("cancel %s: %s", j.id, answer)
	j.canceled = j.canceled || j.end == ""
	require.Equal(r.t, r.states(j)[0], answer)
}

func (r *cancelRun) cancelInTransaction(j *seenJob) {
	tx, err := r.other.Begin(r.ctx)
	require.NoError(r.t, err)
	defer func() { _ = tx.Rollback(r.ctx) }()
	before := j.canceled
	r.cancel(tx, j)
	for range 3 {
		r.claim()
	}
	if r.chance(50) {
		r.note("commit")
		require.NoError(r.t, tx.Commit(r.ctx))
	} else {
		r.note("roll back")
		j.canceled = before
	}
}

func (r *cancelRun) claim() (delivered bool) {
	rows, err := r.q.Claim(r.ctx, ClaimParams{Queue: "q", ConsumerGroup: "g", Batch: int32(1 + r.rng.IntN(4)), MaxPartitions: int32(1 + r.rng.IntN(4)),
		LeaseMode: r.pick("separate", "separate", "shared"), LeaseSeconds: new(int32(5400)), UnorderedBatch: int32(r.rng.IntN(3)), TenantID: modelTenant})
	require.NoError(r.t, err)
	for _, row := range rows {
		for _, id := range row.TransactionIds {
			j := r.jobs[slices.IndexFunc(r.jobs, func(j *seenJob) bool { return j.id == *id })]
			r.note("receive %s, lease %s", j.id, row.LeaseID)
			require.False(r.t, j.canceled || j.end != "" || r.isLeased(j), "%+v was delivered", *j)
			j.partitionID, j.lease, j.until = row.PartitionID, leaseOfMessage(row.LeaseID, j.offset), r.now+90*time.Minute
			r.starts[j.partition] = append(r.starts[j.partition], r.now)
			r.checkLimits(j.partition)
		}
	}
	return len(rows) > 0
}

func (r *cancelRun) checkLimits(partition string) {
	leases := map[string]bool{}
	for _, j := range r.jobs {
		if j.partition == partition && r.isLeased(j) {
			leases[j.lease] = true
		}
	}
	require.True(r.t, r.concurrency == 0 || len(leases) <= r.concurrency, "%d leases in %s", len(leases), partition)
	for i, at := range r.starts[partition] {
		bound := r.perHour * (1 + int((r.now-at)/time.Hour))
		require.True(r.t, r.perHour == 0 || len(r.starts[partition])-i <= bound, "too many deliveries from %s", partition)
	}
}

// ackNext gives the first message of some lease a status. In an ordered lease, any but completed releases the rest.
func (r *cancelRun) ackNext(status string) bool {
	leased := slices.DeleteFunc(slices.Clone(r.jobs), func(j *seenJob) bool { return !r.isLeased(j) })
	if len(leased) == 0 {
		return false
	}
	chosen := leased[r.rng.IntN(len(leased))]
	batch := slices.DeleteFunc(leased, func(j *seenJob) bool { return j.lease != chosen.lease || j.partition != chosen.partition })
	j := batch[0]
	rows, err := r.q.Ack(r.ctx, AckParams{PartitionIds: []uuid.UUID{j.partitionID}, ConsumerGroups: []string{"g"}, LeaseIds: []*string{&j.lease},
		Counts: []int32{1}, TransactionIds: []string{j.id}, Statuses: []string{status}, Errors: []*string{nil}, TenantID: modelTenant})
	require.NoError(r.t, err)
	r.note("ack %s as %s: %+v", j.id, status, rows[0])
	require.True(r.t, rows[0].Success)
	require.False(r.t, j.canceled && rows[0].Dlq, "%s is canceled and became a dead letter", j.id)
	if status == "completed" || j.lease[14] == '8' {
		batch = batch[:1]
	}
	for _, ended := range batch {
		if starts := r.starts[j.partition]; status == "unstarted" {
			i := slices.Index(starts, ended.until-90*time.Minute)
			r.starts[j.partition] = slices.Delete(starts, i, i+1)
		}
		ended.lease = ""
	}
	if rows[0].Dlq {
		j.end = "dead_letter"
	} else if status == "completed" {
		j.end = status
	}
	return true
}

// states returns those that a job may have.
func (r *cancelRun) states(j *seenJob) []string {
	switch {
	case j.end != "":
		return []string{j.end}
	case j.canceled && r.isLeased(j):
		return []string{"canceling"}
	case j.canceled:
		return []string{"canceled"}
	case r.isLeased(j) && j.lease[14] == '8':
		return []string{"running"}
	case r.isLeased(j):
		return []string{"running", "pending"}
	case j.until == 0:
		return []string{"pending"}
	}
	return []string{"pending", "retrying"}
}

func jobStatus(t *testing.T, conn *pgx.Conn, queue, partition, id string, offset int64, group string) JobRow {
	rows, _ := conn.Query(t.Context(), `SELECT * FROM queen.get_job_v1(queen.reference_v1($1, $2, $3, $4), $5)`, queue, partition, id, offset, group)
	job, err := pgx.CollectExactlyOneRow(rows, pgx.RowToStructByPos[JobRow])
	require.NoError(t, err)
	return job
}

// checkLists checks the status of each job, and that the lists and counts agree with them.
func (r *cancelRun) checkLists() {
	want := map[string][]string{}
	for _, j := range r.jobs {
		state := jobStatus(r.t, r.conn, "q", j.partition, j.id, j.offset, "g").State
		require.Contains(r.t, r.states(j), state, "%+v", *j)
		state = strings.Replace(state, "canceling", "running", 1)
		want[state] = append(want[state], j.id)
	}
	var counts map[string]int
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT queen.count_jobs_v1('q', 'g')`).Scan(&counts))
	for _, state := range []string{"pending", "running", "retrying", "dead_letter", "canceled", "completed"} {
		var listed []string
		for arg := (ListJobsParams{Queue: "q", State: state, ConsumerGroup: new("g"), MaxRows: 5}); arg.After != nil || listed == nil; {
			raw, err := r.q.ListJobs(r.ctx, arg)
			require.NoError(r.t, err)
			var page struct {
				Jobs []struct{ TransactionID string }
				Next *string
			}
			require.NoError(r.t, json.Unmarshal(raw, &page))
			listed, arg.After = append([]string{}, listed...), page.Next
			for _, job := range page.Jobs {
				listed = append(listed, job.TransactionID)
			}
		}
		require.ElementsMatch(r.t, want[state], listed, state)
		require.Len(r.t, listed, counts[state], "the count of %s", state)
	}
}

// finish checks that every job that is not canceled is delivered in the end.
func (r *cancelRun) finish() {
	for hours := 0; slices.ContainsFunc(r.jobs, func(j *seenJob) bool { return j.end == "" && !j.canceled }); hours++ {
		require.Less(r.t, hours, 40, "jobs are left")
		for r.elapse(); r.claim(); {
			for r.ackNext("completed") {
			}
		}
	}
	r.checkLists()
	checkInvariants(r.t, r.conn)
}
