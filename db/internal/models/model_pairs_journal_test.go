package models

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/internal/enginetest"
)

// This file adds steps, waits, signals and children to TestModelPairs. A child is an ordinary job of the same task, so all
// later events can happen to it too.

// jobJournal is what a job has recorded. It belongs to the job that has stored the first message, and so survives redrives.
type jobJournal struct {
	id     string
	step   string // the value of its only step
	waits  []*jobWait
	spawns []*jobSpawn
	// beforeStep counts the waits and spawns, and the signals of all jobs, that are older than the step.
	beforeStep struct{ waits, spawns, signals int }
	formerIDs  []string    // from before its rewinds
	forgotten  []*enqueued // the children of the spawns that those have forgotten
}

type jobWait struct {
	kind, name string
	until      time.Duration // of a sleep
	spawn      *jobSpawn
	hasEnded   bool // a run has seen that
}

type jobSpawn struct {
	name     string
	children []*enqueued
	// states has what the parent knows of each child. Only a dead letter can become unfinished again.
	states  []string
	outputs []string
}

type sentSignal struct {
	to          *enqueued
	name, value string // value is empty once a rewind has forgotten it
}

type journalEntry struct {
	Kind, Name, State string
	Value             json.RawMessage
}

// callWithLease calls a function whose first arguments are the lease of a job. Its further ones begin at $5.
func (r *pairsRun) callWithLease(p *progress, function, arguments string, result any, values ...any) error {
	err := r.conn.QueryRow(r.ctx, `SELECT queen.`+function+`($1, $2, $3, p_group => $4`+arguments+`)`,
		append([]any{p.partitionID, p.offset, p.lease.id, p.group}, values...)...).Scan(result)
	r.note("  %s%v of %s: %v", function, values, p, err)
	return err
}

// openJournal does what a run does at its first call, and checks what it replays.
func (r *pairsRun) openJournal(p *progress) *jobJournal {
	var opened struct {
		JournalID string
		Entries   []journalEntry
		Canceled  bool
	}
	require.NoError(r.t, r.callWithLease(p, "log_open_journal_v1", "", &opened))
	require.Equal(r.t, r.isCanceled(p), opened.Canceled, "whether %s is canceled", p)
	p.expires = 0
	journal := r.journals[p.job]
	if journal == nil {
		for _, other := range r.journals {
			require.NotEqual(r.t, other.id, opened.JournalID, "%s has the keys of another job", p)
		}
		journal = &jobJournal{id: opened.JournalID}
		r.journals[p.job] = journal
	}
	if journal.id == "" {
		require.NotContains(r.t, journal.formerIDs, opened.JournalID, "%s has kept its keys in a rewind", p)
		journal.id = opened.JournalID
	}
	require.Equal(r.t, journal.id, opened.JournalID, "the keys of %s have changed", p)
	var want, got []string
	if journal.step != "" {
		want = append(want, "step "+journal.step)
	}
	for _, w := range journal.waits {
		if w.hasEnded {
			want = append(want, w.kind+" "+w.name)
		}
	}
	for _, s := range journal.spawns {
		want = append(want, "spawn "+s.name)
	}
	for _, e := range opened.Entries {
		got = append(got, e.Kind+" "+map[bool]string{true: string(e.Value), false: e.Name}[e.Kind == "step"])
	}
	require.ElementsMatch(r.t, want, got, "the entries of %s", p)
	return journal
}

func (j jobJournal) hasEntries() bool { return j.step != "" || len(j.waits)+len(j.spawns) > 0 }

// replay checks the journal and the signals of a job that a worker has, and asks how its waits have ended.
func (r *pairsRun) replay(p *progress) {
	if r.journals[p.job] != nil {
		for _, w := range r.openJournal(p).waits {
			r.await(p, w)
		}
	}
	if len(r.signals) == 0 {
		return
	}
	var page struct{ Entries []journalEntry }
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT queen.get_journal_v1(queen.reference_v1('q', $1, $2, $3))`, p.partition, p.id, p.offset).Scan(&page))
	got := map[string]string{}
	for _, e := range page.Entries {
		if e.Kind == "signal" {
			got[e.Name] = string(e.Value)
		}
	}
	require.Equal(r.t, r.signalsOf(p.job), got, "the signals of %s", p)
}

// recordStep records the same step each time, which must commit once.
func (r *pairsRun) recordStep() {
	p := r.runningJob()
	journal, value := r.openJournal(p), fmt.Sprint(len(r.trace))
	err := r.callWithLease(p, "record_result_v1", `, p_name => 'step', p_value => $5::text::json`, new(bool), value)
	if journal.step != "" {
		require.Equal(r.t, "QN409", enginetest.SQLState(err), "%s has repeated its step", p)
		return
	}
	require.NoError(r.t, err)
	journal.step = value
	journal.beforeStep.waits, journal.beforeStep.spawns, journal.beforeStep.signals = len(journal.waits), len(journal.spawns), len(r.signals)
}

// rewind makes a dead letter of a job that has its step, and redrives it from there. A refusal must leave the journal as it is.
func (r *pairsRun) rewind() {
	r.recordStep()
	p := r.runningJob()
	r.acknowledgeAs(p, "dlq", nil)
	i := slices.IndexFunc(r.letters, func(l letter) bool { return l.storedMessage == p.storedMessage })
	if i < 0 {
		return // it has been canceled
	}
	l, journal := r.letters[i], r.journals[p.job]
	_, err := r.conn.Exec(r.ctx, `SELECT queen.redrive_job_v1(queen.reference_v1('q', $1, $2, $3), 'step')`, p.partition, p.id, p.offset)
	r.note("rewind %s: %v", p, err)
	if err != nil {
		require.Equal(r.t, "QN409", enginetest.SQLState(err))
		require.True(r.t, r.hasNewerRequest(l.storedMessage) || r.holderOf(l.key) != nil, "%s is not rewound", p)
		return
	}
	var partition string
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT queen._partition_name(x.partition_id) FROM queen.log_redrives x
		WHERE x.origin_partition_id = $1 AND x.origin_offset = $2`, p.partitionID, p.offset).Scan(&partition))
	r.recordMoved(l, partition)
	for _, s := range journal.spawns[journal.beforeStep.spawns:] {
		for _, child := range s.children {
			if journal.forgotten = append(journal.forgotten, child); r.childState(child) == "unfinished" && !child.isShared {
				r.cancelJob(child, "")
			}
		}
	}
	for i := journal.beforeStep.signals; i < len(r.signals); i++ {
		if recipient(r.signals[i].to) == p.job {
			r.signals[i].value = ""
		}
	}
	journal.waits, journal.spawns = journal.waits[:journal.beforeStep.waits], journal.spawns[:journal.beforeStep.spawns]
	journal.formerIDs, journal.id, journal.step = append(journal.formerIDs, journal.id), "", ""
}

// mayBeCaught reports whether a job descends from one that has seen its wait end, has forgotten its spawn, or has been canceled or deleted.
func (r *pairsRun) mayBeCaught(child *enqueued) bool {
	for parent, journal := range r.journals {
		if slices.Contains(journal.forgotten, child) {
			return true
		}
		for _, s := range journal.spawns {
			if slices.Contains(s.children, child) && (r.mayBeCaught(parent) ||
				slices.Contains([]string{"canceling", "canceled", "unknown"}, r.expect(parent, r.main).states[0]) ||
				slices.ContainsFunc(journal.waits, func(w *jobWait) bool { return w.spawn == s && w.hasEnded })) {
				return true
			}
		}
	}
	return false
}

// retryWaiting ends the postponement of the jobs that sleep or wait, which a bulk retry leaves out.
func (r *pairsRun) retryWaiting() {
	for _, j := range r.jobs {
		if len(r.journalOf(j).waits) > 0 {
			r.exec(`SELECT queen.retry_job_v1($1)`, j.reference)
		}
	}
}

// suspend lets a running job begin a wait, and postpones it.
func (r *pairsRun) suspend(p *progress, w *jobWait) {
	journal := r.openJournal(p)
	if r.conflates {
		err := r.callWithLease(p, "log_await_entry_v1", `, p_kind => $5, p_name => $6, p_timeout_ms => 1`, new(any), w.kind, w.name)
		require.Equal(r.t, "QN400", enginetest.SQLState(err), "%s may wait although a newer job would replace it", p)
		return
	}
	var isOrdered bool
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT ordered FROM queen.queues WHERE name = 'q' AND deleted_at IS NULL`).Scan(&isOrdered))
	if w.kind == "child_wait" && isOrdered {
		err := r.callWithLease(p, "log_await_entry_v1", `, p_kind => $5, p_name => $6`, new(any), w.kind, w.name)
		require.Equal(r.t, "QN400", enginetest.SQLState(err), "%s may wait for children of its own ordered task", p)
		return
	}
	journal.waits = append(journal.waits, w)
	delay := min(r.await(p, w), pairsPostponement)
	p.attempts, p.lastError = 0, ""              // they count anew
	if w.kind == "signal_wait" && r.chance(30) { // the checks find the job still running, and must look again
		r.signal(p.job, w.name)
		r.runChecks()
	}
	r.acknowledgeAs(p, "unstarted", new(int32(delay.Milliseconds())))
	p.postponedUntil = r.now + delay
}

// await checks the state of a wait, and returns for how long the job must be postponed.
func (r *pairsRun) await(p *progress, w *jobWait) time.Duration {
	var until *time.Time
	if w.kind == "sleep" {
		until = new(r.began.Add(w.until))
	}
	var answer struct {
		Entry      journalEntry
		PostponeMs int64
	}
	require.NoError(r.t, r.callWithLease(p, "log_await_entry_v1", `, p_kind => $5, p_name => $6, p_until => $7`, &answer, w.kind, w.name, until))
	// A child that has been redriven since the last check is already unfinished again.
	w.hasEnded = w.hasEnded || r.isOver(p.job, w)
	require.Equal(r.t, map[bool]string{true: "completed", false: "waiting"}[w.hasEnded], answer.Entry.State, "the %s %s of %s", w.kind, w.name, p)
	return time.Duration(answer.PostponeMs) * time.Millisecond
}

func (r *pairsRun) isOver(j *enqueued, w *jobWait) bool {
	switch w.kind {
	case "sleep":
		return r.now > w.until
	case "signal_wait":
		return r.signalsOf(j)[w.name] != ""
	}
	for i, state := range w.spawn.states {
		if state == "unfinished" || state == "dead_letter" && r.childState(w.spawn.children[i]) != state {
			return false
		}
	}
	return true
}

func (r *pairsRun) sleep() {
	r.suspend(r.runningJob(), &jobWait{kind: "sleep", name: fmt.Sprint("sleep ", len(r.trace)), until: r.now + 150*time.Minute})
}

func (r *pairsRun) waitForSignal() {
	r.suspend(r.runningJob(), &jobWait{kind: "signal_wait", name: fmt.Sprint("signal ", len(r.trace))})
}

// recipient returns the job that has the signals of j: the one that has replaced it, or of which it is a duplicate.
func recipient(j *enqueued) *enqueued {
	if j = j.latest(); j.message != nil {
		return j.message.job
	}
	return j
}

func (r *pairsRun) signalsOf(j *enqueued) map[string]string {
	signals := map[string]string{}
	for _, s := range r.signals {
		if recipient(s.to) == j && s.value != "" && signals[s.name] == "" {
			signals[s.name] = s.value
		}
	}
	return signals
}

// signalAwaited sends each signal that a job waits for, or else one to the last job.
func (r *pairsRun) signalAwaited() {
	sent := len(r.signals)
	for _, j := range r.jobs {
		for _, w := range r.journalOf(j).waits {
			if w.kind == "signal_wait" && !r.isOver(j, w) {
				r.signal(j, w.name)
			}
		}
	}
	if len(r.signals) == sent {
		r.signal(r.subject, fmt.Sprint("signal ", len(r.trace)))
	}
	for _, l := range r.liveLeases(r.main) {
		for _, p := range r.held(l) {
			r.replay(p)
		}
	}
}

func (r *pairsRun) signalDelayed() {
	j := r.newJob("later")
	j.due = r.now + 50*time.Minute
	r.submit(j)
	r.signal(j, fmt.Sprint("signal ", len(r.trace)))
}

// signal sends a signal twice. The first counts, unless the job has ended.
func (r *pairsRun) signal(j *enqueued, name string) {
	for _, value := range []string{"1", "2"} {
		isDuplicate, err := r.q.SignalJob(r.ctx, generated.SignalJobParams{Reference: j.reference, Name: name, Value: json.RawMessage(value)})
		r.note("send %s to %s: %t %v", name, j, isDuplicate, err)
		refusals := map[string]string{"completed": "QN409", "canceled": "QN409", "unknown": "QN404"}
		state := jobStatuses(r.t, r.conn, []string{j.reference}, "")[0].State // which checkStatuses compares with the model
		if refusal := refusals[state]; refusal != "" {
			require.Equal(r.t, refusal, enginetest.SQLState(err), "a signal for %s, which is %s", j, state)
			return
		}
		require.NoError(r.t, err)
		require.Equal(r.t, value == "2", isDuplicate)
		r.signals = append(r.signals, sentSignal{j, name, value})
	}
}

// spawn gives a running job two children of other customers, with the task's options. It may then wait for them.
func (r *pairsRun) spawn(waits bool) {
	p := r.runningJob()
	journal, s := r.openJournal(p), &jobSpawn{name: fmt.Sprint("spawn ", len(r.trace))}
	for range 2 {
		j := r.newJob(fmt.Sprint("part ", len(r.jobs)))
		if r.code.keyOption != "" {
			j.partition = fmt.Sprint("child", j.number)
		}
		s.children, s.states, s.outputs = append(s.children, j), append(s.states, "unfinished"), append(s.outputs, "")
	}
	way, subject := r.way, r.subject
	r.way.store = func(r *pairsRun, _ []*enqueued) { r.storeChildren(p, s) }
	r.submit(s.children...)
	if r.way = way; r.chance(60) { // otherwise the next events are about a child
		r.subject = subject
	}
	journal.spawns = append(journal.spawns, s)
	if waits {
		r.suspend(p, &jobWait{kind: "child_wait", name: s.name, spawn: s})
	}
}

func (r *pairsRun) storeChildren(p *progress, s *jobSpawn) {
	var payloads []string
	var options []map[string]any
	for _, j := range s.children {
		payloads, options = append(payloads, string(r.payload(j))), append(options, r.allOptions(j))
	}
	for range 2 { // as after a lost response
		require.NoError(r.t, r.callWithLease(p, "log_spawn_jobs_v1", `, p_name => $5, p_position => 0, p_last => true, p_queue => 'q',
			p_payloads => $6, p_items => $6, p_options => $7`, new(any), s.name, payloads, options))
	}
	var rows []generated.EnqueuedJobV2
	for _, child := range r.listChildren(p.job, s) {
		rows = append(rows, generated.EnqueuedJobV2{Reference: child.Reference})
	}
	r.recordEnqueued(s.children, rows)
}

// cancelParentOfShared lets a job spawn children, requests one of them again, and cancels the parent.
func (r *pairsRun) cancelParentOfShared() {
	parent := r.runningJob().job
	r.spawn(false)
	spawns := r.journals[parent].spawns
	r.subject = spawns[len(spawns)-1].children[0]
	j := r.newJob(r.values[r.subject])
	j.partition = r.subject.partition
	r.submit(j)
	r.cancel(r.conn, parent)
}

type listedChild struct {
	Reference, State string
	Output           json.RawMessage
}

func (r *pairsRun) listChildren(parent *enqueued, s *jobSpawn) []listedChild {
	var page struct{ Children []listedChild }
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT queen.list_children_v1($1, $2)`, parent.reference, s.name).Scan(&page), "the children of %s", parent)
	require.Len(r.t, page.Children, len(s.children))
	return page.Children
}

func (r *pairsRun) journalOf(j *enqueued) jobJournal {
	if journal := r.journals[j]; journal != nil {
		return *journal
	}
	return jobJournal{}
}

func (r *pairsRun) childState(j *enqueued) string {
	if state := r.expect(j, r.main).states[0]; slices.Contains([]string{"completed", "dead_letter", "canceled", "unknown"}, state) {
		return state
	}
	return "unfinished"
}

func (r *modelRun) runDueChecks() {
	for worked := 1; worked > 0; {
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT worked FROM queen.log_check_jobs_step_v1()`).Scan(&worked))
	}
}

// runChecks does the maintenance of journals, and checks its effects: the children of a canceled job are canceled,
// parents know how their children have ended, and no job is postponed for a wait that is over.
func (r *pairsRun) runChecks() {
	if len(r.journals)+len(r.signals) == 0 {
		r.quietAt = r.clock.Now()
		return
	}
	r.passCheckDelay()
	r.runDueChecks()
	r.noteCheckDelay()
	for _, j := range r.jobs { // a parent precedes its children
		for _, s := range r.journalOf(j).spawns {
			for i, child := range s.children {
				parent := r.expect(j, r.main).states[0]
				if s.states[i] == "completed" || s.states[i] == "canceled" || parent != "canceled" && parent != "canceling" {
					continue
				}
				if child.isShared {
					r.note("%s is released by its canceled parent %s", child, j)
					s.states[i] = "canceled"
				} else if r.childState(child) == "unfinished" {
					r.note("%s follows its canceled parent %s", child, j)
					r.cancelJob(child, "")
				}
			}
		}
	}
	for _, j := range r.jobs {
		for _, s := range r.journalOf(j).spawns {
			r.checkChildren(j, s)
		}
		for _, w := range r.journalOf(j).waits {
			if p := r.expect(j, r.main).progress; w.kind != "sleep" && !w.hasEnded && r.isOver(j, w) && r.isUnfinished(p) && !r.isLeased(p) {
				var isPostponed bool
				require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT (queen.describe_job_v1($1) ->> 'postponed')::boolean IS TRUE`, j.reference).Scan(&isPostponed))
				require.False(r.t, isPostponed, "%s still waits for %s", j, w.name)
				p.postponedUntil = 0
			}
		}
	}
}

// noteCheckDelay bounds when the check of a running job is repeated: after as long as it has been requested, but from 20 ms to
// an hour.
func (r *pairsRun) noteCheckDelay() {
	if slices.ContainsFunc(r.messages(), func(m *storedMessage) bool { return r.journals[m.job] != nil && r.isLeased(m.in(r.main)) }) {
		r.checkDelay = min(max(r.clock.Now().Sub(r.quietAt), 20*time.Millisecond), time.Hour)
	} else {
		r.quietAt, r.checkDelay = r.clock.Now(), 0
	}
}

// passCheckDelay lets that time pass for the checks of jobs alone. A check with a longer delay does not become due, and so
// its job is found still waiting.
func (r *pairsRun) passCheckDelay() {
	if r.checkDelay > 0 {
		r.exec(`UPDATE queen.job_checks SET due_at = due_at - $1::interval WHERE item = 0 AND timer_reference IS NULL`, r.checkDelay)
	}
}

func (r *pairsRun) checkChildren(parent *enqueued, s *jobSpawn) {
	for i, child := range s.children {
		if s.states[i] == "unfinished" || s.states[i] == "dead_letter" {
			if s.states[i] = r.childState(child); s.states[i] == "completed" {
				s.outputs[i] = cmp.Or(r.expect(child, r.main).progress.ending.of.output, "null")
			}
		}
	}
	if slices.Contains(r.expect(parent, r.main).states, "unknown") {
		return
	}
	for i, got := range r.listChildren(parent, s) {
		require.Equal(r.t, s.states[i], got.State, "the child %s of %s", s.children[i], parent)
		require.Equal(r.t, s.outputs[i], string(got.Output), "the output of the child %s of %s", s.children[i], parent)
	}
}

// checkNoJournalIsLeft checks that the journals have gone with their jobs.
func (r *pairsRun) checkNoJournalIsLeft() {
	if len(r.journals)+len(r.signals) > 0 {
		r.clock.Step(r.t, time.Hour)
		r.runDueChecks()
		r.requireEmpty("job_journal", "job_spawns", "job_children", "job_child_keys", "job_child_counts", "job_checks")
	}
}
