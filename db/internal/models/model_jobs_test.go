package models

import (
	"encoding/json"
	"fmt"
	randv2 "math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const jobsQueue = "jobs"

// TestModelJobs holds an unordered queue to its promises, also while its order is turned on and off under load.
func TestModelJobs(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(2, 8), func(t *testing.T, seed uint64) {
		r := newJobsRun(t, seed)
		defer func() {
			if t.Failed() {
				t.Logf("with %+v and slots %v, the last steps were:\n%s", r.options, r.slots, strings.Join(r.trace[max(0, len(r.trace)-60):], "\n"))
			}
		}()
		for n := range 200 {
			r.step()
			if n%3 == 0 {
				r.checkCounts()
			}
			if n%20 == 0 {
				enginetest.CheckInvariants(t, r.conn)
			}
		}
		r.finish()
	})
}

// jobsRun is one run. It borrows the connection, the trace, the random choices and the crashes of modelRun.
type jobsRun struct {
	*modelRun
	jobQueue
	clock       *dbtest.Clock
	other       *pgx.Conn // for transactions that stay open
	switches    bool
	deadLetters map[uuid.UUID]*task
}

func oneOf[T any](r *jobsRun, values ...T) T { return values[r.rng.IntN(len(values))] }

func newJobsRun(t *testing.T, seed uint64) *jobsRun {
	const hourMs = 3_600_000
	db := dbtest.New(t)
	r := &jobsRun{clock: db.Clock(t), other: db.Conn(t), switches: seed%3 > 0, deadLetters: map[uuid.UUID]*task{}}
	r.modelRun = &modelRun{t: t, ctx: t.Context(), rng: randv2.New(randv2.NewPCG(seed, 3)), dsn: db.DSN, conn: db.Conn(t)}
	r.q, r.slots = newQueries(r.conn), map[string]int{}
	r.exec("SELECT setseed($1)", float64(seed%1000)/1000)
	r.options = jobOptions{
		Namespace: "n", RetryLimit: r.rng.IntN(4), BackoffMs: oneOf(r, 0, hourMs), BackoffMaxMs: 3 * hourMs, MaxDeliveries: oneOf(r, 0, 1, 2, 3),
		Delay: oneOf(r, 0, 0, 0, 3600), Retention: true, Completed: oneOf(r, 0, 1800, 1800), Age: oneOf(r, 0, 0, 16200), Messages: oneOf(r, 0, 0, 8),
	}
	r.setOrder(r.switches && r.chance(50))
	for _, group := range jobGroups {
		r.exec(`SELECT queen.log_subscribe_v1($1, $2, 'all')`, jobsQueue, group)
	}
	if r.chance(25) {
		r.slots["g"] = 2 + r.rng.IntN(3)
		r.exec(`SELECT queen.set_group_controls_v1($1, 'g', jsonb_build_object('maxConcurrency', $2::integer))`, jobsQueue, r.slots["g"])
	}
	for i := range 1 + r.rng.IntN(3) {
		p := &jobPartition{name: fmt.Sprint("p", i), readers: map[string]*jobReader{}}
		for _, group := range jobGroups {
			p.readers[group] = &jobReader{jobPartition: p, group: group}
		}
		r.partitions = append(r.partitions, p)
		r.pushJobs(p, 2)
		require.NoError(t, r.conn.QueryRow(r.ctx, `SELECT id FROM queen.partition_head WHERE name = $1`, p.name).Scan(&p.id))
	}
	return r
}

func (r *jobsRun) step() {
	switch roll := r.rng.IntN(100); {
	case roll < 12:
		r.pushJobs(oneOf(r, r.partitions...), oneOf(r, 1, 1, 2, 5))
	case roll < 19:
		r.elapse(oneOf(r, time.Hour, time.Hour, 2*time.Hour))
	case roll < 24 && r.switches:
		r.setOrder(!r.options.Ordered)
	case roll < 27:
		r.drain(r.someGroup(), r.chance(30))
	case roll < 30:
		r.applyRetention()
	case roll < 32:
		r.advanceWatermarks()
	case roll < 34:
		r.redriveJob()
	case roll < 37:
		r.completeInTransaction()
	case roll < 41:
		r.crash(r.drawCall())
	default:
		r.do(r.drawCall())
	}
}

// drawCall returns a random call that can be interrupted.
func (r *jobsRun) drawCall() modelCall {
	switch roll := r.rng.IntN(100); {
	case roll < 42 || len(r.granted) == 0:
		return r.popJobs(r.drawJobPop(r.someGroup()), nil)
	case roll < 70:
		return r.ackItems(r.someLease())
	case roll < 90:
		return r.ackPosition(r.someLease())
	case roll < 96:
		return r.extendLease(r.someLease())
	case roll < 98:
		return r.deadLetterJob(oneOf(r, r.someLease().tasks...))
	}
	return r.seekJobs()
}

func (r *jobsRun) someGroup() string { return r.pick("g", "g", "H") }

func (r *jobsRun) setOrder(ordered bool) {
	r.note("ordered: %t", ordered)
	r.options.Ordered, r.wasOrdered = ordered, r.wasOrdered || ordered
	options, err := json.Marshal(r.options)
	require.NoError(r.t, err)
	r.exec(`SELECT queen.configure_queue_v1($1, $2)`, jobsQueue, options)
	for _, p := range r.partitions {
		for _, reader := range p.readers {
			for _, t := range reader.tasks {
				r.leaveOrder(t)
			}
		}
	}
}

func (r *jobsRun) elapse(by time.Duration) {
	r.now += by
	r.note("it is %v", r.now)
	r.clock.Step(r.t, by)
}

func (r *jobsRun) pushJobs(p *jobPartition, n int) {
	r.note("push %d to %s at %d", n, p.name, len(p.jobs))
	arg := generated.PushManyParams{Queue: jobsQueue}
	for i := range n {
		j := &job{id: fmt.Sprint(p.name, "-", len(p.jobs)), offset: int64(len(p.jobs)), endsPush: i == n-1, pushedAt: r.now}
		arg.Payloads, arg.Partitions, arg.TransactionIds = append(arg.Payloads, []byte("1")), append(arg.Partitions, p.name), append(arg.TransactionIds, j.id)
		p.store(j)
	}
	_, err := r.q.PushMany(r.ctx, arg)
	require.NoError(r.t, err)
}

func (r *jobsRun) seekJobs() modelCall {
	p, group := oneOf(r, r.partitions...), r.someGroup()
	to := max(p.start, int64(len(p.jobs)-r.rng.IntN(8)))
	return modelCall{
		text: fmt.Sprintf("seek %s of %s to %d", p.name, group, to),
		run: func(q queries) error {
			_, err := q.db.Exec(r.ctx, `SELECT queen.seek_consumer_group_v1($1, $2, p_partition => $3, p_offset => $4)`, jobsQueue, group, p.name, to)
			return err
		},
		apply: func() { p.readers[group].seek(to) },
	}
}

// deadLetterJob lets an operator set an open message aside, which must not affect the others.
func (r *jobsRun) deadLetterJob(t *task) modelCall {
	if !t.open || !t.isPending() {
		return r.seekJobs()
	}
	return modelCall{
		text: fmt.Sprint("dead-letter ", t),
		run: func(q queries) error {
			_, err := q.db.Exec(r.ctx, `SELECT queen.dead_letter_message_v1($1, $2, $3, $4)`, jobsQueue, t.reader.group, t.reader.name, t.offset)
			return err
		},
		apply: func() {
			require.Equal(r.t, []*task{t}, r.newDeadLetters())
			t.finished, t.lease = true, nil // like a seek, it does not count as consumed
		},
	}
}

func (r *jobsRun) redriveJob() {
	arg := generated.RedriveMatchingStepParams{MaxRows: 1, AllGroups: !r.chance(50), TenantID: enginetest.Tenant}
	rows, err := r.q.RedriveMatchingStep(r.ctx, arg)
	require.NoError(r.t, err)
	if len(rows) == 0 || rows[0].Result != "moved" { // retention may have deleted the payload
		return
	}
	t := r.deadLetters[rows[0].DlqID]
	j := &job{id: "dlq:" + rows[0].DlqID.String(), offset: int64(len(t.reader.jobs)), endsPush: true, pushedAt: r.now}
	if !arg.AllGroups {
		j.onlyGroup = t.reader.group
	}
	r.note("redrive %s to %d, only for %q", t, j.offset, j.onlyGroup)
	t.reader.store(j)
	delete(r.deadLetters, rows[0].DlqID)
}

// newDeadLetters returns the messages that have got a dead letter since the last call.
func (r *jobsRun) newDeadLetters() (added []*task) {
	rows, err := r.conn.Query(r.ctx, `SELECT id, partition_id, consumer_group, "offset" FROM queen.log_dlq`)
	require.NoError(r.t, err)
	var id, partition uuid.UUID
	var group string
	var offset int64
	_, err = pgx.ForEachRow(rows, []any{&id, &partition, &group, &offset}, func() error {
		if r.deadLetters[id] == nil {
			r.deadLetters[id] = r.partition(partition).readers[group].tasks[offset]
			r.deadLetters[id].deadLetter = id
			added = append(added, r.deadLetters[id])
		}
		return nil
	})
	require.NoError(r.t, err)
	return added
}

func (r *jobsRun) partition(id uuid.UUID) *jobPartition {
	for _, p := range r.partitions {
		if p.id == id {
			return p
		}
	}
	require.FailNow(r.t, "unknown partition")
	return nil
}

// drain pops until nothing comes, and optionally completes what it receives.
func (r *jobsRun) drain(group string, complete bool) {
	for delivered := true; delivered; {
		known := len(r.granted)
		r.do(r.popJobs(r.drawJobPop(group), &delivered))
		if complete && len(r.granted) > known {
			r.do(r.completeLeases(r.granted[known:]))
		}
	}
}

// finish lets every group finish everything. A last message in each partition carries the outstanding reports.
func (r *jobsRun) finish() {
	for range 2 {
		for _, p := range r.partitions {
			r.pushJobs(p, 1)
		}
		r.elapse(4 * time.Hour)
		for _, p := range r.partitions {
			for _, group := range jobGroups {
				for tries := 0; p.readers[group].count((*task).isPending) > 0; tries++ {
					require.Less(r.t, tries, 100, "%s does not finish %s", group, p.name)
					r.drain(group, true)
				}
			}
		}
	}
	for _, p := range r.partitions {
		for _, reader := range p.readers {
			lost := reader.count(func(t *task) bool { return !t.finished && !t.isForeign() })
			require.GreaterOrEqual(r.t, reader.reported, lost, "%s was not told of all that it missed in %s", reader.group, p.name)
		}
	}
	enginetest.CheckInvariants(r.t, r.conn)
}
