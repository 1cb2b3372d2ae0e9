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
	from := len(j.entries)
	if request.FromStep != "" {
		from = slices.IndexFunc(j.entries, func(e *rest.JournalEntry) bool { return e.Name == request.FromStep && e.Kind != "signal" })
	}
	if from < 0 {
		return refusal(http.StatusBadRequest, "QN400", fmt.Sprintf("the job's journal has no step, wait or spawn %q", request.FromStep))
	}
	response, forgotten := rest.RedriveJobResponse{}, j.forgotten(from)
	for i, e := range j.listEntries() {
		if slices.Contains(forgotten, j.entries[i]) {
			response.Forgotten = append(response.Forgotten, e)
		} else {
			response.Kept = append(response.Kept, e)
		}
	}
	if !request.DryRun {
		s.redrive(j, from)
	}
	return http.StatusOK, response
}

// forgotten returns the entries that a redrive deletes: the marked ones, with a signal of the wrong type, and all from an index on.
func (j *journal) forgotten(from int) []*rest.JournalEntry {
	entries := slices.Concat(j.entries[from:], j.marked)
	for _, e := range j.marked {
		if e.Kind == "signal_wait" && e.State == "completed" {
			entries = append(entries, j.entry("signal", e.Name, 0))
		}
	}
	return entries
}

// redrive makes a dead letter a new pending job, which keeps no entry from an index on.
func (s *store) redrive(j *job, from int) {
	forgotten := j.forgotten(from)
	if from < len(j.entries) {
		j.id = uuid.New()
	}
	for _, e := range forgotten {
		if e.Kind == "spawn" {
			j.spawns[e.Name].cancel()
			delete(j.spawns, e.Name)
		}
	}
	for _, e := range j.marked {
		if e.Kind == "child_wait" && j.spawns[e.Name] != nil {
			s.redriveChildren(j.spawns[e.Name])
		}
	}
	j.remove(forgotten...)
	old, options := j.status, j.options
	j.status = rest.Job{Reference: old.Reference, Queue: old.Queue, Partition: old.Partition, TransactionID: old.TransactionID}
	j.schedule(j.Job, regent.EnqueueOptions{})
	s.requests++
	j.options, j.attempts, j.skipped, j.request, j.marked = options, 0, nil, s.requests, nil
	s.claimKey(j)
}

func (s *store) redriveChildren(sp *spawn) {
	for _, child := range sp.children {
		if child.state() == rest.JobDeadLetter || child.status.Expired != nil {
			s.redrive(child, len(child.entries))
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
