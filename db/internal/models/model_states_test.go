package models

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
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

const (
	statesLease     = 90 * time.Minute
	statesRetention = 150 * time.Minute // completedRetentionSeconds
	statesMaxAge    = 390 * time.Minute // retentionSeconds, in the runs that have it
	laterGroup      = "h"
)

// TestModelJobStates checks all that Regent says about jobs against what their producers, handlers and operator have
// done. It does not predict deliveries, as TestModelJobs does, but only forbids those of jobs that have ended.
func TestModelJobStates(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(6, 30), func(t *testing.T, seed uint64) {
		r := newStatesRun(t, seed)
		defer func() {
			if t.Failed() {
				t.Logf("with %+v, the steps were:\n%s", r.statesOptions, strings.Join(r.trace, "\n"))
			}
		}()
		for n := range 140 {
			if r.step(); n%7 == 0 {
				r.checkAll()
			}
		}
		r.finish()
	})
}

// statesOptions are drawn for each run.
type statesOptions struct {
	isTask, conflates, keepsLetters, limitsAge bool
	concurrency, perHour                       int // partitionConcurrency and partitionRate of the main group
}

type statesRun struct {
	*modelRun
	statesOptions
	jobHistory
	clock  *dbtest.Clock
	other  *pgx.Conn
	began  time.Time
	main   string                     // the group of the workers
	starts map[string][]time.Duration // its deliveries from each partition that were not returned unstarted
	// checkDelivery, if set, judges each delivery to the main group.
	checkDelivery func(*progress)
	// payloadOf, if set, returns the payload of a job. Otherwise all payloads differ.
	payloadOf func(*enqueued) string
}

func newStatesRun(t *testing.T, seed uint64) *statesRun {
	db := dbtest.New(t)
	r := &statesRun{clock: db.Clock(t), other: db.Conn(t), began: time.Now(), main: queueMode, starts: map[string][]time.Duration{}}
	r.modelRun = &modelRun{t: t, ctx: t.Context(), rng: rand.New(rand.NewPCG(seed, 4)), conn: db.Conn(t)}
	r.q, r.jobHistory = newQueries(r.conn), newJobHistory()
	r.statesOptions = statesOptions{isTask: seed%4 != 3, conflates: seed%3 == 2, keepsLetters: r.chance(85), limitsAge: r.chance(25),
		concurrency: r.rng.IntN(4), perHour: r.rng.IntN(4) / 3 * 4}
	if r.conflates {
		r.main = "tasks"
	}
	if r.isTask {
		r.exec(`SELECT queen.ensure_job_queue_v1('q', jsonb_build_object('conflation', $1::boolean))`, r.conflates)
	} else { // the first enqueue would make the queue a task
		r.exec(`SELECT queen.configure_queue_v1('q'); UPDATE queen.queues SET kind = 'log'`)
	}
	options := map[string]any{
		"ordered": r.chance(40), "retryLimit": r.rng.IntN(3), "retryBackoffMs": r.rng.IntN(2) * 3_600_000, "retryBackoffMaxMs": 3_600_000,
		"maxDeliveries": r.rng.IntN(3), "dedupWindowSeconds": 1800, "retentionEnabled": true, "completedRetentionSeconds": statesRetention.Seconds(),
	}
	if r.limitsAge {
		options["retentionSeconds"] = statesMaxAge.Seconds()
	}
	if !r.keepsLetters { // nothing would show the end of a job, so every failure is the last
		maps.Copy(options, map[string]any{"deadLetterQueue": false, "dlqAfterMaxRetries": false, "retryLimit": 0, "maxDeliveries": 0})
	}
	r.exec(`SELECT setseed($1), queen.configure_queue_v1('q', $2)`, float64(seed%1000)/1000, options)
	r.subscribe(r.main, "all")
	r.enqueueSome()
	return r
}

func (r *statesRun) step() {
	defer r.expireJobs()
	switch roll := r.rng.IntN(100); {
	case roll < 6:
		r.enqueueSome()
	case roll < 13:
		r.enqueueMany()
	case roll < 17:
		r.schedule()
	case roll < 24:
		r.elapse()
	case roll < 26:
		r.note("switch order")
		r.exec(`SELECT queen.configure_queue_v1('q', jsonb_build_object('ordered', $1::boolean))`, r.chance(50))
	case roll < 32:
		r.cancel(r.conn, r.recentJob())
	case roll < 35:
		r.cancelInTransaction()
	case roll < 36:
		r.exec(`SELECT queen.retry_job_v1($1)`, r.recentJob().reference)
	case roll < 39:
		r.seek()
	case roll < 43:
		r.handleLetter()
	case roll < 44:
		r.deadLetterNext()
	case roll < 47:
		r.replaceGroup()
	default:
		r.consume()
	}
}

func (r *statesRun) recentJob() *enqueued {
	return r.jobs[len(r.jobs)-1-r.rng.IntN(min(len(r.jobs), 14))]
}

func (r *statesRun) someGroup() string {
	if r.groups[laterGroup] && r.chance(25) {
		return laterGroup
	}
	return r.main
}

func (r *statesRun) subscribe(group, mode string) {
	r.note("subscribe %s to %s", group, mode)
	conflates := r.conflates && group == r.main
	r.exec(`SELECT queen.log_subscribe_v1('q', $1, $2, p_conflation => $3)`, group, mode, conflates)
	r.addGroup(group, mode == "new")
	if group == r.main {
		clear(r.starts)
		r.exec(`SELECT queen.set_group_controls_v1('q', $1, jsonb_build_object('partitionConcurrency', nullif($2, 0),
			'partitionRate', CASE WHEN $3 > 0 THEN jsonb_build_object('messages', $3, 'perSeconds', 3600) END))`, group, r.concurrency, r.perHour)
	}
}

// replaceGroup creates the later group, deletes it, or deletes the main group and creates it again.
func (r *statesRun) replaceGroup() {
	group := r.pick(laterGroup, laterGroup, r.main)
	if !r.groups[group] {
		r.subscribe(group, r.pick("all", "new", "new"))
		return
	}
	r.note("delete %s", group)
	_, err := r.conn.Exec(r.ctx, `SELECT queen.delete_consumer_group_v1($1, 'q')`, group)
	if r.isTask && group == r.main {
		require.Equal(r.t, "QN409", enginetest.SQLState(err), "the deletion of the task's group")
		return
	}
	require.NoError(r.t, err)
	if delete(r.groups, group); group == r.main {
		r.subscribe(group, "all")
	}
}

// drawJob returns a job that often has the id of an earlier one.
func (r *statesRun) drawJob() *enqueued {
	j := &enqueued{number: len(r.jobs), partition: r.pick("a", "a", "b", "c"), id: r.pick("x", "y", "", "", "")}
	if j.id == "" && r.chance(50) {
		j.id = uuid.Must(uuid.NewV7()).String()
	}
	r.jobs = append(r.jobs, j)
	return j
}

func (r *statesRun) enqueueSome() {
	for range 1 + r.rng.IntN(3) {
		j := r.drawJob()
		var isDuplicate bool
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT reference, duplicate FROM queen.enqueue_v2('q', to_json($1::integer),
			jsonb_strip_nulls(jsonb_build_object('partition', $2::text, 'transactionId', nullif($3, ''))))`,
			j.number, j.partition, j.id).Scan(&j.reference, &isDuplicate))
		r.note("enqueue %s", j)
		if r.releaseIDs(j); j.awaitsID {
			r.recordEnqueued([]*enqueued{j}, []generated.EnqueuedJobV2{{Reference: j.reference, Duplicate: isDuplicate}})
			continue
		}
		r.moveArrivals()
		r.readLog(j.partition)
		if j.message != nil {
			r.replaceTimer(j)
		}
		r.findOriginal(j)
	}
}

// schedule enqueues a delayed job as the client libraries do, or sometimes as a plain timer.
func (r *statesRun) schedule() {
	j := r.drawJob()
	j.due = r.now + time.Duration(r.rng.IntN(5)-1)*time.Hour - 20*time.Minute
	j.deduplicates = j.id != "" && (r.chance(80) || r.isTask)
	var isDuplicate bool
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT queen.reference_v1('q', $3, t.transaction_id, p_deliver_at => t.deliver_at), t.status <> 'scheduled'
		FROM queen.schedule_v2('q', to_json($1::integer), $2, CASE WHEN $4 <> '' THEN $3 || '/' || $4 END, $3, nullif($4, ''),
			CASE WHEN $5 THEN '{"regent-deduplicate": "true"}'::jsonb END) t`,
		j.number, r.began.Add(j.due), j.partition, j.id, j.deduplicates).Scan(&j.reference, &isDuplicate))
	r.note("schedule %s for %v", j, j.due)
	if r.isTask {
		r.recordEnqueued([]*enqueued{j}, []generated.EnqueuedJobV2{{Reference: j.reference, Duplicate: isDuplicate}})
	} else {
		r.replaceTimer(j)
	}
}

// elapse lets an hour pass, after which maintenance fires the timers and applies retention.
func (r *statesRun) elapse() {
	r.now += time.Hour
	r.note("it is %v", r.now)
	r.clock.Step(r.t, time.Hour)
	r.fireTimers()
	if r.chance(60) {
		r.applyRetention()
	}
}

func (r *statesRun) fireTimers() {
	r.exec(`SELECT queen.log_fire_timers_step_v1() FROM generate_series(1, 2)`) // one timer can wait for another to fire
	r.readLogs()
	r.expireJobs()
	for _, j := range r.jobs {
		if j.isScheduled() && j.due < r.now && !r.isHeldBack(j) {
			j.timer = "fired"
			if later := r.replacementOf(j); later != nil {
				require.Nil(r.t, j.message, "%s was stored after the later request %s", j, later)
				j.message, j.followsLater = later, true
				continue
			}
			require.True(r.t, j.deduplicates || j.message != nil, "%s did not fire", j)
			r.findOriginal(j)
		}
	}
	r.expireJobs()
}

// findOriginal gives a job that was not stored the message of which it is a duplicate.
func (r *statesRun) findOriginal(j *enqueued) {
	for _, m := range r.messages() {
		if j.message == nil && r.repeatsID(j, m) {
			j.message = m
		}
	}
	require.NotNil(r.t, j.message, "%s was neither stored nor a duplicate", j)
}

// repeatsID reports whether a job has the id of a message within the deduplication window, or of a task's unfinished job.
func (r *statesRun) repeatsID(j *enqueued, m *storedMessage) bool {
	return r.sharesID(j, m.id, m.job.partition) && m.storedAt == r.now && !m.releasedID || r.repeatsUnfinished(j, m)
}

func (r *statesRun) sharesID(j *enqueued, id, partition string) bool {
	return j.id != "" && j.id == id && (j.partition == partition || r.isTask && (j.partition == "Default" || partition == "Default"))
}

// repeatsUnfinished reports whether a job has the id of the last message with that id, and the task has yet to end that one's job.
func (r *statesRun) repeatsUnfinished(j *enqueued, m *storedMessage) bool {
	isLast := !slices.ContainsFunc(r.logs[m.partition][m.offset+1:], func(later *storedMessage) bool { return later.id == m.id })
	return r.isTask && r.sharesID(j, m.id, m.job.partition) && isLast && !m.releasedID && r.holdsKey(&enqueued{message: m})
}

// readLogs calls readLog for the partitions that have grown.
func (r *statesRun) readLogs() {
	r.moveArrivals()
	var heads map[string]int
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT json_object_agg(name, head_offset) FROM queen.partition_head`).Scan(&heads))
	for _, partition := range slices.Sorted(maps.Keys(heads)) {
		if heads[partition] >= len(r.logs[partition]) {
			r.readLog(partition)
		}
	}
}

// moveArrivals does what maintenance would. TestModelArrivals compares jobs that have not been moved with those that have.
func (r *statesRun) moveArrivals() {
	r.exec(`SELECT queen.log_move_arrivals_step_v1()`)
}

// readLog learns the new messages of partitions. The header job, or else the payload, is the number of its job.
func (r *statesRun) readLog(partitions ...string) {
	for _, partition := range partitions {
		rows, _ := r.conn.Query(r.ctx, `SELECT m.partition_id, m.transaction_id, coalesce(m.headers ->> 'job', m.payload::text)::integer
			FROM queen.partition_head h, queen.read_v2('q', h.name, $2) m WHERE h.name = $1`, partition, len(r.logs[partition]))
		var m storedMessage
		var number int
		_, err := pgx.ForEachRow(rows, []any{&m.partitionID, &m.id, &number}, func() error {
			stored := r.store(partition, m.partitionID, m.id)
			r.note("  %s has job %d", stored, number)
			stored.job = r.jobs[number]
			if stored.key = r.jobs[number].key; !strings.HasPrefix(m.id, "dlq:") {
				r.jobs[number].message, stored.expires = stored, r.jobs[number].expires
			}
			return nil
		})
		require.NoError(r.t, err)
	}
}

func (r *statesRun) applyRetention() {
	r.exec(`SELECT queen.log_sweep_step_v1(s.phase, s.partition_id)
		FROM (SELECT phase, queue_id, array_agg(partition_id) AS ids FROM queen.log_retention_due_v1(p_resume => true) GROUP BY 1, 2) d,
			queen.log_sweep_many_step_v1(d.phase, d.queue_id, d.ids) s, generate_series(1, 2) WHERE s.state <> 'done'`)
	for partition, log := range r.logs {
		var stored []int
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT ARRAY(SELECT generate_series(s.base_offset, s.end_offset)
			FROM queen.log_partitions p JOIN queen.log_segments s ON s.partition_id = p.id
			WHERE p.name = $1 AND s.base_offset >= p.log_start AND s.frames > 0)`, partition).Scan(&stored))
		for offset, m := range log {
			if !m.deleted && !slices.Contains(stored, offset) {
				r.note("retention deletes %s", m)
				r.checkMayBeDeleted(m)
				m.deleted = true
			}
		}
	}
}

func (r *statesRun) cancel(db generated.DBTX, j *enqueued) (undo func()) {
	group, asked := r.pick(r.someGroup(), ""), r.main
	if group != "" {
		asked = group
	}
	var answer string
	require.NoError(r.t, db.QueryRow(r.ctx, `SELECT state FROM queen.cancel_job_v1($1, nullif($2, ''))`, j.reference, group).Scan(&answer))
	r.note("cancel %s for %q: %s", j, group, answer)
	undo = r.cancelJob(j, group)
	if group != "" || r.isTask || len(r.groups) == 1 {
		require.Contains(r.t, r.expect(j, asked).states, answer, "the answer to canceling %s", j)
	}
	return undo
}

func (r *statesRun) cancelInTransaction() {
	tx, err := r.other.Begin(r.ctx)
	require.NoError(r.t, err)
	defer func() { _ = tx.Rollback(r.ctx) }()
	r.note("begin")
	r.committedBefore = r.events + 1
	undo := r.cancel(tx, r.recentJob())
	for range 4 {
		r.consume()
	}
	if r.committedBefore = 0; r.chance(50) {
		r.note("commit")
		require.NoError(r.t, tx.Commit(r.ctx))
		r.readLetters()
	} else {
		r.note("roll back")
		undo()
	}
}

func (r *statesRun) seek() {
	group, partition := r.someGroup(), r.pick("a", "a", "b", "c")
	log := r.logs[partition]
	to := max(len(log)-r.rng.IntN(2)*r.rng.IntN(9), 0)
	if len(log) == 0 || to < len(log) && log[to].deleted {
		return
	}
	r.seekTo(group, map[string]int{partition: to}, `p_partition => $3, p_offset => $4`, partition, to)
}

// handleLetter deletes or redrives a dead letter.
func (r *statesRun) handleLetter() {
	if len(r.letters) == 0 {
		return
	}
	i := r.rng.IntN(len(r.letters))
	l := r.letters[i]
	if r.chance(30) {
		r.note("delete the dead letter of %s", l.progress)
		r.exec(`SELECT queen.delete_dead_letter_v1($1)`, l.id)
		r.letters = slices.Delete(r.letters, i, i+1)
		return
	}
	onlyGroup := r.chance(50)
	var result, partition string
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT result, partition FROM queen.replay_dead_letter_v1($1, p_partition => nullif($2, ''),
		p_only_group => $3)`, l.id, r.pick("", "", "b"), onlyGroup).Scan(&result, &partition))
	r.note("redrive %s, only to its group %t: %s", l.progress, onlyGroup, result)
	isOutdated := partition == l.partition && (!onlyGroup || l.group == r.main) && r.hasNewerRequest(l.storedMessage)
	if result != "moved" { // its payload or its group may be gone
		if !isOutdated {
			r.checkRedrivenKey(l.key, result, nil)
		}
		return
	}
	require.False(r.t, isOutdated, "%s would replace a newer job", l.progress)
	r.readLog(partition)
	moved := r.logs[partition][len(r.logs[partition])-1]
	r.checkRedrivenKey(l.key, result, moved)
	r.recordRedrive(i, moved, onlyGroup)
}

// deadLetterNext lets the operator give up on a message, which is refused unless the group is at it.
func (r *statesRun) deadLetterNext() {
	m, group := r.recentJob().message, r.someGroup()
	if m == nil || m.deleted || r.isCanceled(m.in(group)) {
		return
	}
	_, err := r.conn.Exec(r.ctx, `SELECT queen.dead_letter_message_v1('q', $1, $2, $3, 'given up')`, group, m.partition, m.offset)
	r.note("dead-letter %s: %v", m.in(group), err)
	if state := enginetest.SQLState(err); state != "QN409" && state != "QN404" {
		require.NoError(r.t, err)
		p := m.in(group)
		r.endLease(p.lease, p)
		r.end(p, "dead_letter", r.isConflated(p)).lastError = "given up"
		r.readLetters()
	}
}

// isConflated reports whether a message replaces the earlier ones of its partition. A task's jobs without a key do not.
func (r *statesRun) isConflated(p *progress) bool {
	return r.conflates && p.group == r.main && (!r.isTask || r.hasOneRunPer(p.partition))
}

func (r *statesRun) hasOneRunPer(partition string) bool {
	return r.conflates && r.isTask && !strings.HasPrefix(partition, "Default")
}

// hasNewerRequest reports whether a later job with the one_run_per key of a message is unfinished.
func (r *statesRun) hasNewerRequest(m *storedMessage) bool {
	return r.hasOneRunPer(m.partition) && slices.ContainsFunc(r.logs[m.partition], func(other *storedMessage) bool {
		return other.requested > m.requested && r.isUnfinished(other.in(r.main))
	})
}

// finish checks that every job that is not canceled ends, and that retention then leaves nothing of any.
func (r *statesRun) finish() {
	for hours := 0; r.hasUnfinished(); hours++ {
		require.Less(r.t, hours, 60, "jobs are left")
		r.elapse()
		for _, group := range slices.Sorted(maps.Keys(r.groups)) {
			for r.claim(group, "separate") {
				r.completeAll(group)
			}
		}
	}
	r.checkAll()
	enginetest.CheckInvariants(r.t, r.conn)
	for range 2 {
		for group := range r.groups {
			r.claim(group, "separate") // passes the canceled messages at the end
		}
		r.now += 4 * time.Hour
		r.clock.Step(r.t, 4*time.Hour)
		r.applyRetention()
	}
	r.checkAll()
	r.exec(`SELECT queen.delete_dead_letter_v1(id) FROM queen.log_dlq`)
	r.exec(`SELECT queen.log_forget_groups_step_v1()`)
	r.checkNothingIsLeft()
}

func (j *enqueued) String() string {
	return fmt.Sprintf("job %d with id %q in %s", j.number, j.id, j.partition)
}
