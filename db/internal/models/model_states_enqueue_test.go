package models

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
)

// This file adds calls of enqueue_many_v1 to TestModelJobStates, and with them unique keys and expiry.

// drawOptions makes a job unique, expiring, delayed or urgent, and returns its options.
func (r *statesRun) drawOptions(j *enqueued, unordered bool) map[string]any {
	options := map[string]any{"partition": j.partition}
	if r.isTask && r.chance(60) { // elsewhere, any group may decide whether a job has ended
		j.key = r.pick("k", "l", "m")
		if r.conflates { // TestModelPairs has keys that pass from job to job within a call
			j.key = fmt.Sprint(j.partition, j.number%5)
			j.id = ""
		}
		options["uniqueKey"] = j.key
	}
	if r.chance(50) {
		hours := r.rng.IntN(4)
		if r.conflates && hours > 0 { // the model does not know which jobs a conflated delivery has started
			hours = 1000
		}
		j.expires = r.now + time.Duration(hours)*time.Hour - 5*time.Minute
		options["expiresAt"] = r.began.Add(j.expires)
	}
	if r.chance(30) {
		j.due, j.deduplicates = r.now+time.Duration(r.rng.IntN(3))*time.Hour-10*time.Minute, j.id != ""
		options["deliverAt"] = r.began.Add(j.due)
	} else if unordered && r.chance(25) {
		j.partition, j.id = "Default", ""
		options["partition"], options["priority"] = nil, r.pick("high", "normal", "low")
	}
	if j.id != "" {
		options["transactionId"] = j.id
	}
	return options
}

// enqueueMany enqueues several jobs with one call, which is sometimes rolled back.
func (r *statesRun) enqueueMany() {
	var unordered bool
	require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT NOT ordered FROM queen.queues WHERE name = 'q'`).Scan(&unordered))
	first := len(r.jobs)
	var payloads []string
	var options []map[string]any
	for range 1 + r.rng.IntN(5) {
		j := r.drawJob()
		options, payloads = append(options, r.drawOptions(j, unordered)), append(payloads, fmt.Sprint(j.number))
	}
	encoded, _ := json.Marshal(options)
	r.note("enqueue the jobs from %d on: %s", first, encoded)
	tx, err := r.other.Begin(r.ctx)
	require.NoError(r.t, err)
	result, _ := tx.Query(r.ctx, `SELECT * FROM queen.enqueue_many_v1('q', $1::text[]::json[], $2)`, payloads, encoded)
	rows, err := pgx.CollectRows(result, pgx.RowToStructByNameLax[generated.EnqueuedJobV2])
	require.NoError(r.t, err)
	if r.chance(15) {
		r.note("roll back")
		r.jobs = r.jobs[:first]
		require.NoError(r.t, tx.Rollback(r.ctx))
		return
	}
	require.NoError(r.t, tx.Commit(r.ctx))
	r.recordEnqueued(r.jobs[first:], rows)
}

// recordEnqueued predicts which jobs of a call are duplicates. The stored messages are read only afterward.
func (r *statesRun) recordEnqueued(jobs []*enqueued, rows []generated.EnqueuedJobV2) {
	require.Len(r.t, rows, len(jobs))
	// Each call is followed by the next event at once, so a job that it has repeated is still waiting. The races test the rest.
	r.exec(`DELETE FROM queen.log_timers WHERE repeated_job IS NOT NULL AND key_role <> 'repeats_child'`)
	// The timer of a child's duplicate lasts until a check has marked the child.
	r.exec(`SELECT queen._share_child(k, k.timer_reference) FROM queen.job_checks k WHERE k.item > 0 AND k.timer_reference IS NOT NULL`)
	for i, j := range jobs {
		if inCall, _ := r.findID(j, jobs[:i]); inCall < 0 {
			r.releaseIDs(j)
		}
	}
	var stored []*enqueued
	replaced := r.releaseReplaced(jobs)
	holders := map[string]*enqueued{}
	for _, j := range jobs {
		holders[j.key] = r.holderOf(j.key)
	}
	for i, j := range jobs {
		j.reference = rows[i].Reference
		sameID, known := r.findID(j, jobs[:i])
		switch {
		case sameID >= 0:
			j.replacedBy = jobs[sameID]
		case known >= 0:
			j.message = r.messages()[known]
		case r.followerWithID(j) != nil:
			j.replacedBy = r.followerWithID(j)
		case holders[j.key] != nil && !r.takesKey(j, holders[j.key], jobs, rows[i].Duplicate):
			j.replacedBy = holders[j.key]
			j.replacedBy.isShared = true
		default:
			stored = append(stored, j)
			if j.key != "" {
				r.passKey(j.key, holders[j.key], j)
				holders[j.key] = j
			}
			isReplacement := r.replaceTimer(j)
			if j.due == 0 && j.key != "" && r.predecessors[j.key] != nil {
				j.due, j.timer, j.follows = r.now-time.Second, "scheduled", true
			}
			require.Equal(r.t, j.due != 0 && isReplacement, rows[i].Duplicate, "whether %s, whose key is free, replaces a timer", j)
			continue
		}
		require.True(r.t, rows[i].Duplicate, "%s repeats %v or %v", j, j.replacedBy, j.message)
	}
	for _, j := range replaced {
		if j.replacedBy == nil {
			j.timer = "canceled" // its replacement is the duplicate of another job
		}
	}
	r.readLogs()
	for _, j := range stored {
		if j.due == 0 {
			require.NotNil(r.t, j.message, "%s was not stored", j)
		}
	}
}

// releaseIDs frees a job's id from canceled jobs if it has a time or another payload. It must wait for one that is still canceling.
func (r *statesRun) releaseIDs(j *enqueued) {
	mustWait := false
	for _, m := range r.messages() {
		if !r.isTask || !r.sharesID(j, m.id, m.job.partition) {
			continue
		}
		state := r.expect(&enqueued{message: m}, r.main).states[0]
		differs := !m.deleted && (r.payloadOf == nil || r.payloadOf(j) != r.payloadOf(m.job))
		if (state == "canceled" || state == "canceling") && (j.due != 0 && !j.awaitsID || differs) {
			m.releasedID = true
		}
		mustWait = mustWait || m.releasedID && state == "canceling"
	}
	if mustWait && j.due == 0 {
		j.due, j.deduplicates, j.awaitsID, j.follows = r.now-time.Second, true, true, j.key != ""
	}
}

// findID returns the positions of the earlier job of a call and of the message that a job repeats by its id, or -1.
func (r *statesRun) findID(j *enqueued, earlier []*enqueued) (inCall, stored int) {
	inCall = slices.IndexFunc(earlier, func(e *enqueued) bool { return j.id != "" && e.id == j.id && e.partition == j.partition })
	return inCall, slices.IndexFunc(r.messages(), func(m *storedMessage) bool {
		return r.repeatsID(j, m) && j.due <= r.now || r.repeatsUnfinished(j, m)
	})
}

// followerWithID returns the job that waits for its predecessor and has the id of a unique or delayed one, or nil.
func (r *statesRun) followerWithID(j *enqueued) *enqueued {
	for _, earlier := range r.jobs {
		if (j.key != "" || j.due != 0) && (earlier.follows || earlier.awaitsID) && earlier.isScheduled() && r.sharesID(j, earlier.id, earlier.partition) {
			return earlier
		}
	}
	return nil
}

// releaseReplaced returns the scheduled jobs that the jobs of a call replace, and frees their unique keys.
func (r *statesRun) releaseReplaced(jobs []*enqueued) (replaced []*enqueued) {
	for i, j := range jobs {
		inCall, stored := r.findID(j, jobs[:i])
		if k := slices.IndexFunc(r.jobs, func(e *enqueued) bool { return r.replaces(j, e) }); k >= 0 && inCall < 0 && stored < 0 &&
			r.followerWithID(j) == nil {
			earlier := r.jobs[k]
			replaced = append(replaced, earlier)
			if holder := r.holders[earlier.key]; holder != nil && holder.latest() == earlier {
				delete(r.holders, earlier.key)
			}
		}
	}
	return replaced
}

func (j *enqueued) isScheduled() bool { return j.timer == "scheduled" && j.replacedBy == nil }

func (r *statesRun) replaces(j, earlier *enqueued) bool {
	switch {
	case !earlier.isScheduled() || j == earlier:
		return false
	case j.debounceKey != "":
		return earlier.debounceKey == j.debounceKey && earlier.partition == j.partition
	default:
		return r.sharesID(j, earlier.id, earlier.partition) && (j.due != 0 || r.isTask && earlier.deduplicates)
	}
}

// replaceTimer records that a job has been stored or scheduled, and reports whether an earlier one with its id was scheduled.
func (r *statesRun) replaceTimer(j *enqueued) (replaced bool) {
	for _, earlier := range r.jobs {
		if !r.replaces(j, earlier) {
			continue
		}
		if holder := r.holders[earlier.key]; j.due == 0 && holder != nil && holder.latest() == earlier {
			delete(r.holders, earlier.key)
		}
		if replaced = true; j.due != 0 && earlier.partition != j.partition {
			earlier.timer = "canceled"
		} else {
			earlier.replacedBy = j
		}
	}
	if j.due != 0 {
		j.timer = "scheduled"
	}
	return replaced
}

// holdsKey reports whether the job that last took a key is unfinished, and will not expire before it is due.
func (r *statesRun) holdsKey(j *enqueued) bool {
	if j == nil {
		return false
	}
	j = j.latest()
	return strings.Contains("scheduled pending running retrying canceling", r.expect(j, r.main).states[0]) &&
		(j.timer != "scheduled" || j.expires == 0 || j.expires > j.due)
}

// holderOf returns the unfinished job that has a unique key, or nil.
func (r *statesRun) holderOf(key string) *enqueued {
	for _, j := range []*enqueued{r.holders[key], r.predecessors[key]} {
		if r.holdsKey(j) {
			return j
		}
	}
	return nil
}

// passKey records that a job takes a unique key. from is nil if that was free.
func (r *statesRun) passKey(key string, from, to *enqueued) {
	if earlier := r.predecessors[key]; from != nil && r.sharesOneRun(from, to) && r.holdsKey(earlier) {
		from = earlier // the job that it replaces was still waiting for this one
	}
	r.holders[key], r.predecessors[key] = to, nil
	if from != nil && !r.sharesOneRun(from, to) {
		r.predecessors[key] = from
	}
}

func (r *statesRun) sharesOneRun(a, b *enqueued) bool {
	return r.hasOneRunPer(a.partition) && a.partition == b.partition
}

// hasWorker reports whether a worker has a job, or one that is to replace it.
func (r *statesRun) hasWorker(j *enqueued) bool {
	if j.message == nil {
		return false
	}
	e := r.expect(j, r.main)
	return e.states[0] == "running" || e.progress != nil && r.isLeased(e.progress)
}

// takesKey reports whether a job of a call takes its unique key from an unfinished one. If that is running, it must do so with
// one_run_per or a debounce key, or after a cancellation. It must if that has expired between two attempts. With one_run_per, it must
// also if another job would run between them, or if the other could start before the call commits. It may if there is a job between
// them at all, so the answer isDuplicate then decides. The job of a schedule has no call.
func (r *statesRun) takesKey(j, holder *enqueued, call []*enqueued, isDuplicate bool) bool {
	holder = holder.latest()
	var isEnding bool
	if m := holder.message; m != nil {
		states := r.expect(holder, r.main).states
		isEnding = states[0] == "canceling" || slices.Contains(states, "retrying") && r.hasPassed(m.expires)
	}
	switch {
	case isEnding || r.hasWorker(holder):
		return isEnding || r.conflates || j.debounceKey != ""
	case !r.sharesOneRun(j, holder):
		return false
	case call != nil && j.due == 0 && holder.message != nil:
		return true
	}
	if m := holder.message; m != nil && m.partition == j.partition && (m.offset+1 < len(r.logs[m.partition]) || m.key != j.key) {
		return true
	}
	return !isDuplicate && slices.ContainsFunc(r.jobs, func(other *enqueued) bool {
		return other != j && other != holder && other.partition == j.partition &&
			(other.timer == "scheduled" || slices.Contains(call, other) || (holder.debounceKey != "" || holder.follows) && other.number > holder.number)
	})
}

// isHeldBack reports whether a due job stays scheduled, because the job from which it took its unique key or its id is unfinished.
// Once it has been held back, Regent may take a minute to look again.
func (r *statesRun) isHeldBack(j *enqueued) bool {
	if holder := r.holders[j.key]; holder != nil && holder.latest() == j && r.holdsKey(r.predecessors[j.key]) {
		require.Nil(r.t, j.message, "%s was stored while %s is unfinished", j, r.predecessors[j.key])
		j.heldAt = r.now
	}
	for _, m := range r.messages() {
		if m.releasedID && j.deduplicates && r.sharesID(j, m.id, m.job.partition) && r.holdsKey(&enqueued{message: m}) {
			require.Nil(r.t, j.message, "%s was stored while %s is canceling", j, m)
			j.heldAt = r.now
		}
	}
	return j.heldAt == r.now && j.heldAt != 0 && j.message == nil
}

// replacementOf returns the message that replaces a debounced job when that is due: the newest with a later request for its
// one_run_per key, unless that has ended without a run.
func (r *statesRun) replacementOf(j *enqueued) *storedMessage {
	if j.debounceKey == "" && !j.follows || !r.hasOneRunPer(j.partition) || r.hasPassed(j.expires) {
		return nil
	}
	for _, m := range slices.Backward(r.logs[j.partition]) {
		p := m.in(r.main)
		firesTogether := j.heldAt == 0 || j.heldAt < r.now && m.storedAt == r.now
		firesLater := firesTogether && m.job.due >= j.due // so it was not stored yet
		isBefore := j.message == nil && !firesLater || j.message != nil && m.offset < j.message.offset
		if isBefore && m.job.number > j.number && m.requested == m.offset && !m.deleted && !r.isCanceled(p) && (p.ending == nil || p.ending.state != "skipped") {
			return m
		}
	}
	return nil
}

// comesBetween reports whether, with one_run_per, another job may run between the holder of a key and a redriven message.
// If the holder is redriven too, that job can still be a dead letter.
func (r *statesRun) comesBetween(holder *enqueued, moved *storedMessage) bool {
	m := holder.message
	return r.hasOneRunPer(moved.partition) && (m != nil && m.partition == moved.partition &&
		(m.offset+1 < moved.offset || strings.HasPrefix(m.id, "dlq:") || m.key != moved.key) ||
		slices.ContainsFunc(r.jobs, func(j *enqueued) bool { return j != holder && j.partition == moved.partition && j.timer == "scheduled" }))
}

// checkRedrivenKey checks that a dead letter is kept exactly if its key is held. moved is its new message, or nil.
func (r *statesRun) checkRedrivenKey(key, result string, moved *storedMessage) {
	if key != "" && result != "failed" {
		holder := r.holderOf(key)
		isHeld := holder != nil && (moved == nil || !r.comesBetween(holder.latest(), moved))
		require.Equal(r.t, isHeld, result == "duplicate", "whether key %s is held", key)
	}
	if key != "" && moved != nil {
		r.passKey(key, nil, &enqueued{number: -1, partition: moved.partition, message: moved})
	}
}

// expireJobs cancels, in each group, the jobs whose time has passed before they have started there.
func (r *statesRun) expireJobs() {
	for _, m := range r.messages() {
		for group := range r.groups {
			if p := m.in(group); r.isLate(p) && p.expiredAt == 0 && p.starts == 0 && p.ending == nil {
				r.events++
				p.expiredAt = r.events
			}
		}
	}
}

// isLate reports whether a message's expiry has passed and applies to the group: on a task, only to that of the workers.
func (r *statesRun) isLate(p *progress) bool {
	return r.hasPassed(p.expires) && (!r.isTask || p.group == r.main)
}

func (h *jobHistory) hasPassed(expiry time.Duration) bool { return expiry != 0 && expiry < h.now }
