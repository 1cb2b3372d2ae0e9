package regenttest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/google/uuid"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

const keyIsHeld = "an unfinished job has its unique key"

// answerRedrive serves the route redrive of a job, which may be nil. The mutex must be held, as for all methods in this file.
func (s *store) answerRedrive(j *job, r *http.Request) (status int, body any) {
	var request struct {
		FromStep string
		DryRun   bool
	}
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return refusal(http.StatusBadRequest, "QN400", err.Error())
	}
	switch {
	case j == nil:
		return refusal(http.StatusNotFound, "QN404", "the job is unknown")
	case j.state() != rest.JobDeadLetter:
		return refusal(http.StatusConflict, "QN409", fmt.Sprintf("the job is %s, and only a dead letter can be redriven", j.state()))
	case s.holder(j) != nil:
		return refusal(http.StatusConflict, "QN409", keyIsHeld)
	}
	isNamed := func(e *rest.JournalEntry) bool { return e.Name == request.FromStep && !isSent(e) }
	if request.FromStep != "" && !slices.ContainsFunc(j.entries, isNamed) {
		return refusal(http.StatusBadRequest, "QN400", fmt.Sprintf("the job has no step, wait or spawn %q", request.FromStep))
	}
	response, forgotten := rest.RedriveJobResponse{}, j.forgotten(request.FromStep)
	for i, e := range j.listEntries() {
		if slices.Contains(forgotten, j.entries[i]) {
			response.Forgotten = append(response.Forgotten, e)
		} else {
			response.Kept = append(response.Kept, e)
		}
	}
	if !request.DryRun {
		s.redrive(j, request.FromStep)
	}
	return http.StatusOK, response
}

// forgotten returns the entries that a redrive deletes, or a rewind to a step unless that is empty.
func (j *journal) forgotten(fromStep string) (entries []*rest.JournalEntry) {
	from := slices.IndexFunc(j.entries, func(e *rest.JournalEntry) bool { return e.Name == fromStep && !isSent(e) })
	for _, e := range j.entries {
		isLater := from >= 0 && !isSent(e) && rewindOrder(e) >= rewindOrder(j.entries[from]) ||
			from >= 0 && e.Kind == "signal" && e.CreatedAt.After(j.entries[from].CreatedAt)
		if isLater || e.Name == fromStep && e.Kind != "mailbox_value" || e.State == "retrying" || slices.Contains(j.marked, e) {
			entries = append(entries, e)
		}
	}
	for _, e := range j.entries { // a wait cannot outlast its signal
		if e.Kind == "signal_wait" && e.State == "completed" && slices.Contains(entries, j.entry("signal", e.Name, 0)) {
			entries = append(entries, e)
		}
	}
	return entries
}

// rewindOrder puts a patch between the call whose number it shares and the next one.
func rewindOrder(e *rest.JournalEntry) int32 {
	if e.Kind == "patch" {
		return 2**e.Call + 1
	}
	return 2 * *e.Call
}

// redrive makes a dead letter a new pending job.
func (s *store) redrive(j *job, fromStep string) {
	forgotten := j.forgotten(fromStep)
	if fromStep != "" {
		j.id = uuid.New()
	}
	for _, e := range forgotten {
		if e.Kind == "spawn" {
			for _, child := range j.spawns[e.Name].ownChildren() {
				s.cancel(child, false)
				j.forgottenChildren = append(j.forgottenChildren, child)
			}
			delete(j.spawns, e.Name)
		}
	}
	for _, e := range forgotten {
		if e.Kind == "child_wait" && j.spawns[e.Name] != nil {
			s.redriveChildren(j.spawns[e.Name])
		}
	}
	j.mailbox.forget(forgotten)
	j.remove(forgotten...)
	if fromStep != "" {
		for _, step := range j.unfinishedEmitters() {
			j.emitted.retract(step)
		}
	}
	for _, e := range j.entries { // a spawn must read its items again if a forgotten call was among them
		if e.Kind == "spawn" && e.EndedAt != nil && slices.ContainsFunc(forgotten, func(f *rest.JournalEntry) bool {
			return f.Kind != "signal" && f.CreatedAt.After(e.CreatedAt) && f.CreatedAt.Before(*e.EndedAt)
		}) {
			e.State, e.EndedAt = "started", nil
		}
	}
	old, options := j.status, j.options
	j.status = rest.Job{Reference: old.Reference, Queue: old.Queue, Partition: old.Partition, TransactionID: old.TransactionID}
	j.schedule(j.Job, regent.EnqueueOptions{})
	s.requests++
	j.options, j.attempts, j.skipped, j.request, j.marked = options, 0, nil, s.requests, nil
	j.cancellation, j.hook = notCanceled, nil
	s.claimKey(j)
}

func (s *store) redriveChildren(sp *spawn) {
	for _, child := range sp.children {
		if child.state() == rest.JobDeadLetter || child.hasEnded() && child.status.Expired != nil {
			s.redrive(child, "")
		}
	}
}

// isCaught reports whether the parent of a failed job has received that failure and gone past it.
func (j *job) isCaught() bool {
	return j.parent != nil && slices.ContainsFunc(j.parent.entries, func(e *rest.JournalEntry) bool {
		return e.Kind == "child_wait" && e.State == "completed" && slices.Contains(j.parent.spawns[e.Name].children, j) &&
			!(j.parent.state() == rest.JobDeadLetter && slices.Contains(j.parent.marked, e))
	})
}
