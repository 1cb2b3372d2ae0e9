package models

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	pairsMaxConcurrency = 2
	pairsPerHour        = 8
	pairsPostponement   = 20 * 24 * time.Hour
)

// TestModelPairs combines the options of tasks, the ways to create a job and the events of model_pairs_table_test.go, so
// that every pair occurs, and under make explore every option with every two events. The model of TestModelJobStates checks
// that each job runs or is reported as not done. This file adds the other guarantees of the README.
func TestModelPairs(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, 1, func(t *testing.T, seed uint64) {
		db := dbtest.New(t)
		clock, conn, other := db.Clock(t), db.Conn(t), db.Conn(t)
		// The cases share a database and its connections, because compiling the functions takes longer than a case.
		var empty string
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT string_agg(format('DELETE FROM %s;', oid::regclass), '') FROM pg_class
			WHERE relnamespace = 'queen'::regnamespace AND relkind = 'r' AND pg_relation_size(oid) = 0`).Scan(&empty))
		for i, c := range pairCases(rand.New(rand.NewPCG(seed, 0)), dbtest.IsExploring()) {
			t.Run(fmt.Sprint(i, ";", c), func(t *testing.T) {
				r := &pairsRun{way: pairWays[c.way], values: map[*enqueued]string{}, lastRun: map[string]*enqueued{}}
				r.statesRun = &statesRun{clock: clock, other: other, began: clock.Now(), jobHistory: newJobHistory(), starts: map[string][]time.Duration{}}
				r.modelRun = &modelRun{t: t, ctx: t.Context(), rng: rand.New(rand.NewPCG(seed, uint64(i))), conn: conn, q: newQueries(conn)}
				defer func() {
					if t.Failed() {
						t.Logf("the steps were:\n%s", strings.Join(r.trace, "\n"))
					}
				}()
				// The setting turns foreign keys off. It also discards a session's plans, so it needs another connection.
				_, err := db.Pool.Exec(r.ctx, `SET LOCAL session_replication_role = replica;`+empty)
				require.NoError(t, err)
				r.exec(`SELECT setseed(0)`)
				r.run(c)
			})
		}
	})
}

type pairsRun struct {
	*statesRun
	way                             pairWay
	code, firstCode                 taskCode
	subject                         *enqueued            // the last job that the events have requested
	values                          map[*enqueued]string // the payloads
	lastRun                         map[string]*enqueued // by partition, the job of the last delivery
	hasWorker, isPaused, isDeployed bool
	hasSoughtBack                   bool
	orderedFrom                     int // the first job that was enqueued with the current order_by
	hooks                           int // the jobs for on_failure
}

func (r *pairsRun) run(c pairCase) {
	for _, i := range c.options {
		pairOptions[i].set(&r.code)
	}
	r.createTask()
	r.request("on")
	for _, i := range c.events {
		r.note("EVENT: %s", pairEvents[i].name)
		pairEvents[i].happen(r)
		r.expireJobs()
		r.checkStatuses("", r.main)
	}
	r.note("BYSTANDER")
	r.resume()
	r.startWorker()
	r.checkAll()
	r.checkBystander()
	r.note("END")
	r.finishJobs()
	if r.conflates {
		r.request("on")
		r.request("off", "on")
		r.finishJobs()
	}
	r.checkCleanup()
}

func (r *pairsRun) createTask() {
	r.statesOptions = statesOptions{isTask: true, keepsLetters: true, conflates: r.code.keyOption == "one_run_per",
		concurrency: r.code.keyConcurrency, perHour: r.code.keyRate}
	r.main, r.firstCode, r.checkDelivery = queueMode, r.code, r.checkGuarantees
	if r.conflates {
		r.main = "tasks"
	}
	r.define()
	r.exec(`SELECT queen.configure_queue_v1('q', $1)`, map[string]any{"dedupWindowSeconds": 1800, "completedRetentionSeconds": statesRetention.Seconds()})
	if r.code.hasHook {
		r.exec(`SELECT queen.ensure_job_queue_v1('q.on_failure')`)
	}
	r.addGroup(r.main, false)
}

// checkGuarantees checks a delivery against the pause, the limits, uniqueness and order.
func (r *pairsRun) checkGuarantees(p *progress) {
	require.False(r.t, r.isPaused, "%s was delivered during a pause", p)
	require.False(r.t, r.code.hasMaxConcurrency && len(r.liveLeases(r.main)) > pairsMaxConcurrency, "%s exceeds max_concurrency", p)
	require.False(r.t, r.code.hasRateLimit && r.startsThisHour() > pairsPerHour, "%s exceeds rate_limit", p)
	for _, m := range r.messages() {
		other := m.in(r.main)
		if other == p {
			continue
		}
		if p.key != "" && m.key == p.key && !r.hasSoughtBack { // a seek back asks for all jobs again
			require.False(r.t, r.isLeased(other), "%s and %s have the same unique key", p, other)
		}
		if m.partition != p.partition || m.offset > p.offset || !r.isUnfinished(other) || other.lease == p.lease {
			continue
		}
		if r.isConflated(p) {
			require.LessOrEqual(r.t, m.requested, p.requested, "%s replaces the newer job %s", p, other)
		} else if r.conflates || r.code.keyOption == "order_by" && p.partition == "a" && p.job.number >= r.orderedFrom && m.job.number >= r.orderedFrom {
			require.Fail(r.t, "out of order", "%s was delivered before %s", p, other)
		}
	}
	r.lastRun[p.partition] = p.job
}

func (r *pairsRun) startsThisHour() (n int) {
	for _, starts := range r.starts {
		if i := slices.Index(starts, r.now); i >= 0 {
			n += len(starts) - i
		}
	}
	return n
}

// checkBystander checks that the job of another customer runs at once and is deleted on time, whatever has become of the
// others. Only the limits that the task has asked for may delay it.
func (r *pairsRun) checkBystander() {
	if r.chance(40) {
		r.postpone() // most events end the wait of an earlier job
	}
	j := r.enqueueBystander()
	p := j.message.in(r.main)
	r.work(r.main)
	for hours := 0; p.ending == nil && hours < 3; hours++ {
		require.True(r.t, r.code.hasRateLimit || r.code.keyRate > 0 && r.code.keyOption == "", "the bystander %s has to wait", p)
		r.wait(1)
		r.work(r.main)
	}
	r.enqueueBystander() // the newest segment of a partition stays behind a waiting job
	if r.groups[laterGroup] {
		r.work(laterGroup)
	}
	r.wait(3)
	r.applyRetention()
	require.Equal(r.t, "unknown", jobStatuses(r.t, r.conn, []string{j.reference}, "")[0].State, "the bystander %s is not deleted", p)
}

// work completes what a group has and all that it can get.
func (r *pairsRun) work(group string) {
	for len(r.liveLeases(group)) > 0 || r.claim(group, "separate") || r.claim(group, "separate") { // a pop may only pass canceled jobs
		r.completeAll(group)
	}
}

// finishJobs lets all jobs end, and checks that with one_run_per the last request has run last.
func (r *pairsRun) finishJobs() {
	for rounds := 0; rounds == 0 || r.hasUnfinished(); rounds++ {
		require.Less(r.t, rounds, 8, "jobs are left")
		r.wait(max(1, rounds*int(pairsPostponement.Hours())/2))
		for _, group := range []string{r.main, laterGroup}[:len(r.groups)] {
			r.work(group)
		}
	}
	r.checkStatuses("", r.main)
	if m := r.subject.latest().message; m != nil && r.hasOneRunPer(m.partition) {
		p := m.in(r.main)
		isLast := !slices.ContainsFunc(r.jobs, func(j *enqueued) bool { return j.due > r.subject.due })
		if isLast && p.ending != nil && p.ending.state == "completed" && !r.isCanceled(p) {
			require.Equal(r.t, r.values[r.subject], r.values[r.lastRun[m.partition]], "the last request has not run last")
		}
	}
}

// checkCleanup checks that each dead letter has had its job for on_failure, and that retention leaves nothing.
func (r *pairsRun) checkCleanup() {
	r.wait(25)
	letters := 0
	for _, m := range r.messages() {
		letters += m.lettersFiled
	}
	require.True(r.t, !r.code.hasHook || r.hooks == letters, "on_failure has %d jobs for %d dead letters", r.hooks, letters)
	r.applyRetention()
	r.exec(`SELECT queen.delete_dead_letter_v1(id) FROM queen.log_dlq; SELECT queen.log_forget_groups_step_v1()`)
	r.checkNothingIsLeft()
}

// wait lets hours pass, and fires the timers. It takes away those for on_failure, because the model knows only one queue.
func (r *pairsRun) wait(hours int) {
	if r.code.hasHook {
		tag, err := r.conn.Exec(r.ctx, `DELETE FROM queen.log_timers WHERE queue = 'q.on_failure'`)
		require.NoError(r.t, err)
		r.hooks += int(tag.RowsAffected())
	}
	r.now += time.Duration(hours) * time.Hour
	r.note("it is %v", r.now)
	r.clock.Step(r.t, time.Duration(hours)*time.Hour)
	if slices.ContainsFunc(r.jobs, (*enqueued).isScheduled) {
		r.fireTimers()
	}
	r.expireJobs()
}
