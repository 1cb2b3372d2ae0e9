package models

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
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
// that every pair occurs, and under make explore every option with every two events in both orders. The model of TestModelJobStates checks
// that each job runs or is reported as not done. This file adds the other guarantees of docs/reference/guarantees.md.
func TestModelPairs(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, 1, func(t *testing.T, seed uint64) {
		db := newPairsDatabase(t)
		for i, c := range pairCases(rand.New(rand.NewPCG(seed, 0)), dbtest.IsExploring()) {
			db.runCase(t, fmt.Sprint(i, ";", c), rand.New(rand.NewPCG(seed, uint64(i))), func(m *modelRun) {
				r := &pairsRun{way: pairWays[c.way], values: map[*enqueued]string{}, requestedAt: map[*enqueued]int{}, startedAt: map[*progress]int{},
					journals: map[*enqueued]*jobJournal{}}
				r.statesRun = &statesRun{modelRun: m, clock: db.clock, other: db.other, began: db.clock.Now(), jobHistory: newJobHistory(),
					starts: map[string][]time.Duration{}, payloadOf: func(j *enqueued) string { return r.values[j] }}
				r.run(c)
			})
		}
	})
}

// pairsDatabase is shared by all cases, together with its connections, because compiling the functions takes longer than a case.
type pairsDatabase struct {
	*dbtest.Database
	clock       *dbtest.Clock
	conn, other *pgx.Conn
	empty       string // deletes the rows of a case
}

func newPairsDatabase(t *testing.T) *pairsDatabase {
	db := &pairsDatabase{Database: dbtest.New(t)}
	db.clock, db.conn, db.other = db.Clock(t), db.Conn(t), db.Conn(t)
	require.NoError(t, db.conn.QueryRow(t.Context(), `SELECT string_agg(format('DELETE FROM %s;', oid::regclass), '') FROM pg_class
		WHERE relnamespace::regnamespace::text IN ('queen', 'queen_streams') AND relkind = 'r' AND pg_relation_size(oid) = 0`).Scan(&db.empty))
	return db
}

func (db *pairsDatabase) runCase(t *testing.T, name string, rng *rand.Rand, run func(*modelRun)) {
	t.Run(name, func(t *testing.T) {
		r := &modelRun{t: t, ctx: t.Context(), rng: rng, conn: db.conn, q: newQueries(db.conn)}
		defer func() {
			if t.Failed() {
				t.Logf("the steps were:\n%s", strings.Join(r.trace, "\n"))
			}
		}()
		// The setting turns foreign keys off. It also discards a session's plans, so it needs another connection.
		_, err := db.Pool.Exec(r.ctx, `SET LOCAL session_replication_role = replica;`+db.empty)
		require.NoError(t, err)
		r.exec(`SELECT setseed(0)`)
		run(r)
	})
}

var guaranteesPage = sync.OnceValues(func() ([]byte, error) { return os.ReadFile("../../../docs/reference/guarantees.md") })

// excuse precedes each place at which a case accepts less than a guarantee says. The manual must list an exception with
// that name. With -v, the log shows all that are used.
func excuse(t *testing.T, exception string) {
	t.Helper()
	page, err := guaranteesPage()
	require.NoError(t, err)
	require.True(t, bytes.Contains(page, []byte("\n- **"+exception+".**")), "docs/reference/guarantees.md has no exception %q", exception)
	t.Log("excused:", exception)
}

type pairsRun struct {
	*statesRun
	way                                pairWay
	code, firstCode                    taskCode
	subject                            *enqueued            // the last job that the events have requested
	values                             map[*enqueued]string // the payloads
	requestedAt                        map[*enqueued]int    // the step of each request
	startedAt                          map[*progress]int    // the step of each message's last delivery
	isSubscribed, isPaused, isDeployed bool
	heldUntil                          map[string]time.Duration // by partition, and under "" for the task
	orderedFrom                        int                      // the first job that was enqueued with the current order_by
	hooks                              int                      // the jobs for on_failure
	journals                           map[*enqueued]*jobJournal
	signals                            []sentSignal
	quietAt                            time.Time     // when checks last found no job with a journal running
	checkDelay                         time.Duration // the longest delay that the latest checks may have chosen, if they found one running
}

func (r *pairsRun) run(c pairCase) {
	for _, i := range c.options {
		pairOptions[i].set(&r.code)
	}
	r.quietAt = r.clock.Now()
	r.createTask()
	r.request("on")
	for _, i := range c.events {
		r.note("EVENT: %s", pairEvents[i].name)
		pairEvents[i].happen(r)
		r.expireJobs()
		r.runChecks()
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
	if r.code.isJobFirst {
		j := r.newJob("first")
		j.id, j.key, j.due = "", "", 0
		r.enqueueByDefinition([]*enqueued{j})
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
	require.GreaterOrEqual(r.t, r.now, max(r.heldUntil[""], r.heldUntil[p.partition]), "%s was delivered during a hold", p)
	require.False(r.t, r.code.hasMaxConcurrency && len(r.liveLeases(r.main)) > pairsMaxConcurrency, "%s exceeds max_concurrency", p)
	require.False(r.t, r.code.hasRateLimit && r.startsThisHour() > pairsPerHour, "%s exceeds rate_limit", p)
	for _, m := range r.messages() {
		other := m.in(r.main)
		if other == p {
			continue
		}
		require.False(r.t, p.key != "" && m.key == p.key && r.isLeased(other), "%s and %s have the same unique key", p, other)
		if m.partition != p.partition || m.offset > p.offset || !r.isUnfinished(other) || other.lease == p.lease {
			continue
		}
		if r.isConflated(p) {
			isRedriven := m.requested != m.offset || p.requested != p.offset
			require.True(r.t, m.requested <= p.requested && (isRedriven || m.job.number < p.job.number), "%s replaces the later request %s", p, other)
		} else if r.conflates || r.code.keyOption == "order_by" && p.partition == "a" {
			require.Less(r.t, min(p.job.number, m.job.number), r.orderedFrom, "%s was delivered before %s", p, other)
			excuse(r.t, "Jobs from before `order_by`")
		}
	}
	r.startedAt[p] = len(r.trace) - 1
	require.Equal(r.t, r.journalOf(p.job).hasEntries(), p.hasJournal, "whether %s is delivered with hasJournal", p)
	r.replay(p)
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

// finishJobs lets all jobs end, and checks the runs against the requests.
func (r *pairsRun) finishJobs() {
	for rounds := 0; rounds == 0 || r.hasUnfinished(); rounds++ {
		require.Less(r.t, rounds, 8, "jobs are left")
		r.wait(max(1, rounds*int(pairsPostponement.Hours())/2))
		for _, group := range []string{r.main, laterGroup}[:len(r.groups)] {
			r.work(group)
		}
	}
	r.checkStatuses("", r.main)
	for _, j := range r.jobs {
		r.checkRunFollows(j)
	}
	r.checkLastRun()
}

// lastAttempt returns the message whose attempt has ended a job, or nil if the job has ended without one.
func (r *pairsRun) lastAttempt(j *enqueued) *progress {
	if p := r.expect(j, r.main).progress; p != nil && p.ending != nil && p.ending.leased && !r.isCanceled(p) {
		return p.ending.of
	}
	return nil
}

// checkRunFollows checks that with one_run_per or a debounce key, the run that has ended a job began after its request.
// A job that repeats an id is no new request.
func (r *pairsRun) checkRunFollows(j *enqueued) {
	p := r.lastAttempt(j)
	repeatsID := j.id != "" && slices.ContainsFunc(r.jobs[:j.number], func(earlier *enqueued) bool { return earlier.id == j.id })
	if p != nil && !repeatsID && (r.hasOneRunPer(j.partition) || j.debounceKey != "") {
		require.GreaterOrEqual(r.t, r.startedAt[p], r.requestedAt[j], "no run has followed %s", j)
	}
}

// checkLastRun checks that with one_run_per, no earlier request has run after the last one.
func (r *pairsRun) checkLastRun() {
	last := r.lastAttempt(r.subject)
	if last == nil || !r.hasOneRunPer(last.partition) {
		return
	}
	for p, at := range r.startedAt {
		if p.partition != last.partition || at <= r.startedAt[last] || p.job.number >= r.subject.number {
			continue
		}
		isDelayed := p.job.due != 0 && (p.job.debounceKey == "" || p.job.due <= r.subject.due) && p.offset > last.offset
		require.True(r.t, isDelayed || p.requested != p.offset, "%s has run after the later request %s", p, r.subject)
		excuse(r.t, map[bool]string{true: "Delayed jobs under `one_run_per`", false: "Redrives under `one_run_per`"}[isDelayed])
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
	if len(r.journals) > 0 { // a dead letter has kept its expired children
		r.runDueChecks()
		r.applyRetention()
	}
	r.checkNothingIsLeft()
	r.checkNoJournalIsLeft()
}

// wait lets hours pass, fires the timers and runs the checks. It takes away those for on_failure, because the model knows only one queue.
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
	r.runChecks()
}
