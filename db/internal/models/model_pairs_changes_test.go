package models

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

var (
	sceneKinds  = []string{"no key", "partition_by", "order_by", "one_run_per"}
	sceneStarts = []string{"definition first", "job first", "restore first", "change first"}
)

// TestModelPairsOfChanges checks that a job ends only because it ran, or because someone asked for exactly that. Each case has
// a task with jobs in every state, to which it applies some of pairChanges, and a second task. The workers then stay away for six weeks, in
// which maintenance runs and another group reads everything. When they return, each job must run unless a change has named it.
//
// Under make explore, every change meets every kind of task together with every harmless change.
func TestModelPairsOfChanges(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, 1, func(t *testing.T, seed uint64) {
		var db *pairsDatabase
		for i, c := range sceneCases(rand.New(rand.NewPCG(seed, 0)), dbtest.IsExploring()) {
			if i%1000 == 0 { // each case advances the database's clock by six weeks, and times must be before the year 2200
				db = newPairsDatabase(t)
				enginetest.ExecAll(t, db.conn, `CREATE TEMP TABLE jobs (name text, reference text)`, `CREATE TEMP VIEW letter AS
					SELECT d.* FROM queen.log_dlq d JOIN queen.queues q ON q.id = d.queue_id WHERE q.name = 'q'`)
			}
			db.runCase(t, fmt.Sprint(i, ";", c), nil, func(r *modelRun) { (&scene{modelRun: r, sceneCase: c, db: db}).run() })
		}
	})
}

// sceneCase has harmless changes, and last one that ends or repeats jobs.
type sceneCase struct {
	kind, start string
	changes     []pairChange
}

func (c sceneCase) String() string {
	var names []string
	for _, change := range c.changes {
		names = append(names, change.name)
	}
	return c.kind + ";" + c.start + ";" + strings.Join(names, ",")
}

// sceneCases lets each harmless change meet each kind of task, in a case without a change that ends jobs and so could hide its effect.
// The changes that can precede the definition also meet each start.
func sceneCases(rng *rand.Rand, exploring bool) (cases []sceneCase) {
	var harmless, others []pairChange
	for _, c := range pairChanges {
		if c.ends == nil && c.repeats == nil {
			harmless = append(harmless, c)
		} else {
			others = append(others, c)
		}
	}
	for k, kind := range sceneKinds {
		rng.Shuffle(len(harmless), func(a, b int) { harmless[a], harmless[b] = harmless[b], harmless[a] })
		for some := range slices.Chunk(harmless, 6) {
			cases = append(cases, sceneCase{kind, sceneStarts[rng.IntN(len(sceneStarts))], slices.Clone(some)})
		}
		for i, c := range others {
			if exploring || i%len(sceneKinds) == k {
				cases = append(cases, sceneCase{kind, sceneStarts[(i+k)%len(sceneStarts)], []pairChange{harmless[i], c}})
			}
		}
		for i, first := range harmless {
			for _, second := range slices.Concat(harmless[i+1:], others) {
				if exploring {
					cases = append(cases, sceneCase{kind, sceneStarts[rng.IntN(len(sceneStarts))], []pairChange{first, second}})
				}
			}
		}
	}
	comeEarly := slices.DeleteFunc(harmless, func(c pairChange) bool { return c.traits&early == 0 })
	for _, start := range sceneStarts[1:] {
		cases = append(cases, sceneCase{sceneKinds[rng.IntN(2)], start, comeEarly})
	}
	if exploring {
		rng.Shuffle(len(cases), func(a, b int) { cases[a], cases[b] = cases[b], cases[a] })
	}
	return cases
}

// sceneJob is a request, with the state that it had when the changes began.
type sceneJob struct {
	name, state, reference string
	hasStep                bool
	options                map[string]any
	runs                   int // since the workers have returned
}

type sceneTask struct {
	queue   string
	jobs    []*sceneJob
	applied []pairChange
}

type scene struct {
	*modelRun
	sceneCase
	db  *pairsDatabase
	now time.Duration
}

func (s *scene) run() {
	task, other := &sceneTask{queue: "q"}, &sceneTask{queue: "q2"}
	// Counting changes no job, and would take most of the time of maintenance.
	s.exec(`DELETE FROM jobs; INSERT INTO queen.maintenance_leases (task, period_ms, enabled)
		SELECT unnest('{stats_refresh,retained_bytes}'::text[]), 10000, false`)
	late := s.begin(task)
	s.define(task)
	s.addEarlierJobs(task)
	s.define(other)
	s.finishAttempt(other, s.enqueue(other, "retrying", nil), "failed", new(int32(86_400_000)))
	s.enqueue(other, "pending", nil)
	s.enqueue(other, "delayed", map[string]any{"delayMs": 86_400_000}).state = "scheduled"
	parent := s.addParent(other, task)
	s.wait(time.Hour)
	s.finishAttempt(task, s.enqueue(task, "later", nil), "completed", nil)
	s.enqueue(task, "newest", nil)
	for _, c := range late {
		s.apply(task, c)
	}
	for range 2 {
		s.wait(490 * time.Hour)
		s.maintain()
	}
	for _, c := range slices.Backward(task.applied) {
		s.exec(c.undo)
	}
	if task.has(holdsWork | feeds) { // a feed also waits while its queue is paused
		s.wait(2 * time.Hour)
		s.maintain()
	}
	for _, t := range []*sceneTask{task, other} {
		s.drain(t)
		s.checkJobs(t)
		s.runDueChecks() // the parent can now run
	}
	s.checkChild(parent, task)
	s.checkIDs(task)
	s.checkFeed(task)
}

func (s *scene) group() string {
	if s.kind == "one_run_per" {
		return "tasks"
	}
	return queueMode
}

func (s *scene) isOrdered() bool { return s.kind == "order_by" || s.kind == "one_run_per" }

func (s *scene) definition() string {
	return fmt.Sprintf(`{"ordered": %t, "conflation": %t}`, s.isOrdered(), s.kind == "one_run_per")
}

func (s *scene) wait(d time.Duration) {
	s.now += d
	s.note("it is %v", s.now)
	s.db.clock.Step(s.t, d)
}

// begin does what precedes the definition, and returns the changes that are left.
func (s *scene) begin(task *sceneTask) (late []pairChange) {
	comesEarly := early
	switch s.start {
	case "definition first":
		comesEarly = 0
	case "job first":
		s.enqueue(task, "first", map[string]any{"partition": "first"})
	case "restore first":
		s.exec(`SELECT queen.log_restore_v1('q', 'file', 0, 1, '{first}', '{1}', '{"\"first\""}', '{first}', NULL, NULL, NULL)`)
		task.jobs = append(task.jobs, &sceneJob{name: "first", state: "pending"})
		require.NoError(s.t, s.conn.QueryRow(s.ctx, `INSERT INTO jobs VALUES ('first', queen.reference_v1('q', 'first', 'first', 0))
			RETURNING reference`).Scan(&task.jobs[0].reference))
	}
	for _, c := range s.changes {
		if c.traits&comesEarly != 0 {
			s.apply(task, c)
		} else {
			late = append(late, c)
		}
	}
	return late
}

func (s *scene) define(task *sceneTask) {
	var result struct{ Warnings []string }
	require.NoError(s.t, s.conn.QueryRow(s.ctx, `SELECT queen.define_job_queue_v1($1, $2)`, task.queue, s.definition()).Scan(&result))
	require.Empty(s.t, result.Warnings, "the queue has not become the task's")
	s.exec(`SELECT queen.configure_queue_v1($1, '{"dedupWindowSeconds": 7776000}'), queen.log_subscribe_v1($1, 'audit', 'all')`, task.queue)
}

// addEarlierJobs gives a task a job in each state, and a schedule for each of two users.
func (s *scene) addEarlierJobs(task *sceneTask) {
	expiring := func() map[string]any { return map[string]any{"expiresMs": 1_800_000} }
	s.finishAttempt(task, s.enqueue(task, "completed", expiring()), "completed", nil)
	s.finishAttempt(task, s.enqueue(task, "failed", nil), "dlq", nil)
	s.finishAttempt(task, s.enqueue(task, "retrying", nil), "failed", new(int32(86_400_000)))
	s.finishAttempt(task, s.enqueue(task, "postponed", nil), "unstarted", new(int32(86_400_000)))
	s.finishAttempt(task, s.enqueue(task, "running", nil), "", nil)
	s.enqueue(task, "pending", map[string]any{"partition": "backlog"})
	s.enqueue(task, "delayed", map[string]any{"delayMs": 86_400_000}).state = "scheduled"
	s.exec(`SELECT queen.signal_job_v1(reference, 'early') FROM jobs WHERE name = 'delayed'`)
	for _, user := range []string{"user-1", "user-2"} {
		s.exec(`SELECT queen.set_schedule_v1($1, $2, '@every 489h', to_json($2::text), p_partition => $3, p_catch_up => 'all')`, task.queue, user, s.keyOf(user))
		task.jobs = append(task.jobs, &sceneJob{name: user, state: "scheduled"})
	}
}

// keyOf returns the partition of a job. Under partition_by all have the same, and must still be independent.
func (s *scene) keyOf(name string) string {
	return map[string]string{"no key": "Default", "partition_by": "customer", "order_by": name, "one_run_per": name}[s.kind]
}

func (s *scene) enqueue(task *sceneTask, name string, options map[string]any) *sceneJob {
	j := &sceneJob{name: name, state: "pending",
		options: map[string]any{"partition": s.keyOf(name), "transactionId": name}}
	maps.Copy(j.options, options)
	require.NoError(s.t, s.conn.QueryRow(s.ctx, `SELECT reference FROM queen.enqueue_v2($1, to_json($2::text), $3)`, task.queue, name, j.options).Scan(&j.reference))
	if task.jobs = append(task.jobs, j); task.queue == "q" {
		s.exec(`INSERT INTO jobs VALUES ($1, $2)`, name, j.reference)
	}
	return j
}

// finishAttempt runs the job that was enqueued last. Without a status, it keeps running.
func (s *scene) finishAttempt(task *sceneTask, j *sceneJob, status string, delayMs *int32) {
	var partitionID, lease, name string
	require.NoError(s.t, s.conn.QueryRow(s.ctx, `SELECT m.partition_id::text, m.lease_id, m.transaction_id FROM queen.get_job_v2($1) j,
		queen.pop_v2(j.queue, 1, $2, j.partition, 7200) m`, j.reference, s.group()).Scan(&partitionID, &lease, &name), "%s does not start", j.name)
	require.Equal(s.t, j.name, name)
	if task.queue == "q" {
		s.exec(`SELECT queen.record_result_v1($1, j.offset, $2, 'early', '1', $3) FROM queen.get_job_v2($4) j`, partitionID, lease, s.group(), j.reference)
		j.hasStep = true
	}
	j.state = map[string]string{"": "running", "completed": "completed", "dlq": "dead_letter", "failed": "retrying", "unstarted": "retrying"}[status]
	if status != "" {
		s.exec(`SELECT queen.log_ack_v2(ARRAY[$1::uuid], ARRAY[$2], ARRAY[$3], '{1}', ARRAY[$4], ARRAY[$5], p_retry_after_ms => ARRAY[coalesce($6, -1)])`,
			partitionID, s.group(), lease, name, status, delayMs)
	}
}

func (s *scene) apply(task *sceneTask, c pairChange) {
	sql := strings.NewReplacer("$group", "'"+s.group()+"'", "$definition", "'"+s.definition()+"'").Replace(c.sql)
	_, err := s.conn.Exec(s.ctx, sql)
	s.note("%s: %v", c.name, err)
	state := enginetest.SQLState(err)
	if c.traits&isRefused != 0 {
		require.Equal(s.t, "QN409", state)
		return
	}
	if c.traits&storesPayload != 0 && task.has(encrypts) && (err == nil || state == "QN409") {
		if c.repeats != nil {
			excuse(s.t, "Dead letters that stay")
		}
		return
	}
	if c.traits&mayBeRefused != 0 && (state == "QN400" || state == "QN409") || task.has(holdsWork) && state == "QN503" {
		return
	}
	require.NoError(s.t, err)
	task.applied = append(task.applied, c)
	for _, j := range task.jobs {
		if c.traits&endsWaits != 0 && j.state == "retrying" && jobStatuses(s.t, s.conn, []string{j.reference}, "")[0].State == "pending" {
			j.state = "pending"
		}
	}
}

func (s *scene) maintain() {
	s.exec(`SELECT count(*) FROM unnest('{q,q2}'::text[]) q, queen.pop_v2(q, 100, 'audit', p_auto_ack => true, p_max_partitions => 0)`)
	s.exec(`CALL queen.run_maintenance_v1()`)
}

func (task *sceneTask) has(traits changeTraits) bool {
	return slices.ContainsFunc(task.applied, func(c pairChange) bool { return c.traits&traits != 0 })
}

// drain runs all jobs. Each round takes what it can get before it completes anything, so the first must get all of them.
func (s *scene) drain(task *sceneTask) {
	for round := 0; ; round++ {
		var leases []string
		for misses := 0; misses < 2; { // a pop may only pass canceled jobs
			var name, lease string
			err := s.conn.QueryRow(s.ctx, `SELECT payload #>> '{}', lease_id FROM queen.pop_v2($1, 1, $2, p_lease_seconds => 600, p_conflation => $2 = 'tasks')`,
				task.queue, s.group()).Scan(&name, &lease)
			if errors.Is(err, pgx.ErrNoRows) {
				misses++
				continue
			}
			require.NoError(s.t, err)
			s.note("round %d of %s runs %s", round, task.queue, name)
			j := task.jobs[slices.IndexFunc(task.jobs, is(name))]
			if j.hasStep || j.name == "delayed" && task.queue == "q" {
				s.checkEntryIsKept(j)
			}
			j.runs, leases, misses = j.runs+1, append(leases, lease), 0
			if round > 0 && j.runs == 1 && !task.has(limitsJobs) {
				s.excuseWaiting(task, j)
			}
		}
		if leases == nil {
			return
		}
		s.exec(`SELECT queen.ack_lease_v1(l, $2) FROM unnest($1::text[]) l`, leases, s.group())
	}
}

// excuseWaiting fails unless a job may have had to wait for another.
func (s *scene) excuseWaiting(task *sceneTask, j *sceneJob) {
	isOrdered := enginetest.Scalar[bool](s.t, s.db.Database, `SELECT ordered FROM queen.queues WHERE name = $1 AND deleted_at IS NULL`, task.queue)
	switch {
	case s.kind == "no key" && task.has(movesKeyless) && isOrdered:
		excuse(s.t, "Jobs without a key")
	case isOrdered && (s.kind == "partition_by" || j.name == "failed"):
		excuse(s.t, "Jobs with the same key")
	default:
		require.Fail(s.t, "a job has waited for another", j.name)
	}
}

// checkJobs compares the runs since the workers have returned with the requests.
func (s *scene) checkJobs(task *sceneTask) {
	var last pairChange
	for _, c := range task.applied {
		if c.ends != nil || c.repeats != nil || c.traits&resetsOptions != 0 {
			last = c
		}
	}
	for _, j := range task.jobs {
		isEnded, isRepeated := last.ends != nil && last.ends(j), last.repeats != nil && last.repeats(j)
		what := fmt.Sprintf("the runs of the job %s of %s", j.name, task.queue)
		switch {
		case isEnded && last.traits&mayEndFewer != 0:
		case isEnded:
			require.Zero(s.t, j.runs, what)
		case strings.HasPrefix(j.name, "user"):
			require.Positive(s.t, j.runs, what)
		case isRepeated || j.state != "completed" && j.state != "dead_letter":
			require.Equal(s.t, 1, j.runs, what)
		default:
			require.Zero(s.t, j.runs, what)
		}
		if j.reference == "" {
			continue
		}
		status := jobStatuses(s.t, s.conn, []string{j.reference}, "")[0]
		require.True(s.t, status.State != "completed" || j.runs > 0 || j.state == "completed", "%s is completed without a run", j.name)
		if j.name == "failed" && !isRepeated {
			require.Equal(s.t, !isEnded, status.DeadLetterID != "", "whether the dead letter is kept")
		}
	}
}

// checkIDs checks that the ids of completed jobs count for the whole window.
func (s *scene) checkIDs(task *sceneTask) {
	if task.has(forgetsIDs) {
		return
	}
	j := task.jobs[slices.IndexFunc(task.jobs, is("completed"))]
	var isDuplicate bool
	require.NoError(s.t, s.conn.QueryRow(s.ctx, `SELECT duplicate FROM queen.enqueue_v2($1, '"again"', $2)`, task.queue, j.options).Scan(&isDuplicate))
	require.True(s.t, isDuplicate, "%s has forgotten an id", task.queue)
}

// checkFeed checks that a feed, which first ran after three weeks, has copied the jobs that nobody has ended.
func (s *scene) checkFeed(task *sceneTask) {
	if !task.has(feeds) || task.has(resetsOptions) || slices.ContainsFunc(task.applied, func(c pairChange) bool { return c.ends != nil }) {
		return
	}
	copies := enginetest.Column[string](s.t, s.db.Database, `SELECT payload #>> '{}' FROM queen.read_v2('copies', 'Default-0', 0, 100)`)
	for _, j := range task.jobs {
		require.Contains(s.t, copies, j.name, "the copies of the feed")
	}
}
