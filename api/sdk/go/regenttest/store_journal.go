package regenttest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// The server's limits for a journal.
	maxEntries, maxEntryBytes, maxJournalBytes = 10_000, 1 << 20, 16 << 20
	// longestPostponement is that of a wait without a timeout.
	longestPostponement = 365 * 24 * time.Hour
	// finalYear is the first in which no wait can end.
	finalYear = 2200
)

// journal is what a job with steps has recorded. It follows the stored functions in 3_jobs/journal.
type journal struct {
	id uuid.UUID
	// entries are in the order of their calls. A signal follows those that it has found.
	entries []*rest.JournalEntry
	size    int
	spawns  map[string]*spawn
	// forgottenChildren are those of the spawns that a rewind has forgotten. The job's next call waits for their end.
	forgottenChildren []*job
	// marked has the failures that a redrive forgets.
	marked []*rest.JournalEntry
	// awaiting is the wait that has postponed the job, until its next attempt.
	awaiting *rest.JournalEntry
	// hasNewWait means that the current attempt has begun that wait.
	hasNewWait bool
	mailbox    mailbox
}

// journalRequest has the members of the requests of all routes under /journal, and of a signal.
type journalRequest struct {
	Offset           int64
	Kind, Name       string
	Number, Call     int32
	Value            json.RawMessage
	Error, ErrorType *string
	MayRetry         bool
	RetryLimit       *int32
	TimeoutMs        *int64
}

func (j *journal) entry(kind, name string, number int32) *rest.JournalEntry {
	for _, e := range j.entries {
		if e.Kind == kind && e.Name == name && e.Number == number {
			return e
		}
	}
	return nil
}

// hasEntries leaves out signals, which any job can receive.
func (j *journal) hasEntries() bool {
	return slices.ContainsFunc(j.entries, func(e *rest.JournalEntry) bool { return e.Kind != "signal" })
}

// add returns an error if the entry exceeds a limit.
func (j *journal) add(e *rest.JournalEntry) error {
	switch {
	case len(e.Value) > maxEntryBytes:
		return fmt.Errorf("the value of %s %q is larger than 1 MiB", e.Kind, e.Name)
	case len(j.entries) == maxEntries:
		return fmt.Errorf("the job's journal already has %d entries", maxEntries)
	case j.size+len(e.Value) > maxJournalBytes:
		return fmt.Errorf("the job's journal would be larger than 16 MiB with %s %q", e.Kind, e.Name)
	}
	e.CreatedAt = time.Now()
	i := slices.IndexFunc(j.entries, func(other *rest.JournalEntry) bool {
		return e.Call != nil && other.Call != nil && *other.Call > *e.Call
	})
	if i < 0 {
		i = len(j.entries)
	}
	j.entries, j.size = slices.Insert(j.entries, i, e), j.size+len(e.Value)
	return nil
}

func (j *journal) remove(entries ...*rest.JournalEntry) {
	j.entries = slices.DeleteFunc(j.entries, func(e *rest.JournalEntry) bool {
		if slices.Contains(entries, e) {
			j.size -= len(e.Value)
			return true
		}
		return false
	})
}

// answerJournal serves the routes batch, await and reopen. A captured job runs alone, so a batch has one call. The mutex must be held.
func (s *store) answerJournal(route string, r *http.Request) (status int, body any) {
	var request struct {
		journalRequest
		Calls [1]map[string]journalRequest
	}
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return refusal(http.StatusBadRequest, "QN400", err.Error())
	}
	for action, call := range request.Calls[0] {
		status, body = s.answerCall(action, call)
		if status == http.StatusOK {
			body = map[string]any{"results": []any{map[string]any{action: body}}}
		}
		return status, body
	}
	return s.answerCall(route, request.journalRequest)
}

// answerCall serves the calls open, record, await, end-mailbox and reopen.
func (s *store) answerCall(action string, request journalRequest) (status int, body any) {
	j := s.at(request.Offset)
	if j == nil || !j.isRunning() {
		return refusal(http.StatusConflict, "QN409", "the job is not running")
	}
	switch action {
	case "open":
		return http.StatusOK, j.open()
	case "record":
		return j.recordStep(request)
	case "await":
		if request.Kind == "patch" {
			return j.recordPatch(request)
		}
		return j.await(request)
	case "end-mailbox":
		j.mailbox.hasEnded = true
		return http.StatusOK, rest.EndMailboxResponse{Unread: int64(len(j.unread()))}
	default:
		e := j.entry(request.Kind, request.Name, request.Number)
		if e.Kind != "mailbox_wait" || e.State != "completed" { // such a wait keeps its value
			j.marked = append(j.marked, e)
		}
		if e.Kind == "signal_wait" && e.State == "completed" {
			j.marked = append(j.marked, j.entry("signal", e.Name, 0))
		}
		return http.StatusNoContent, nil
	}
}

func (j *job) open() map[string]any {
	j.marked, j.status.ExpiresAt = nil, nil
	isOpen := func(e rest.JournalEntry) bool {
		return e.State == "waiting" || e.State == "started" || e.State == "retrying"
	}
	ended := slices.DeleteFunc(j.listEntries(), func(e rest.JournalEntry) bool { return isSent(&e) || isOpen(e) })
	retrying := slices.DeleteFunc(j.listEntries(), func(e rest.JournalEntry) bool { return !isOpen(e) })
	response := map[string]any{"journalId": j.id, "entries": ended, "retrying": retrying, "emitted": j.unfinishedEmitters()}
	if !haveEnded(j.forgottenChildren) {
		j.awaiting, j.hasNewWait = &rest.JournalEntry{Kind: "rewind"}, false
		response["postponeMs"] = longestPostponement.Milliseconds()
	}
	return response
}

func (j *job) recordStep(request journalRequest) (status int, body any) {
	e := &rest.JournalEntry{Kind: "step", Name: request.Name, State: "completed", Value: request.Value, Error: request.Error, ErrorType: request.ErrorType}
	e.Call = &request.Call
	errors := int32(1)
	if earlier := j.entry("step", e.Name, 0); earlier != nil {
		errors += *earlier.Errors
		j.remove(earlier)
	}
	response := rest.RecordResultResponse{}
	hasRetries := errors <= *cmp.Or(request.RetryLimit, &j.retryLimit) && (request.RetryLimit != nil || !j.isLastAttempt())
	switch {
	case e.Error == nil:
		j.attempts = 1
	case request.MayRetry && hasRetries:
		e.State, e.Errors, response.Retry = "retrying", &errors, new(true)
		if request.RetryLimit != nil {
			response.RetryAfterMs = new(int32)
		}
	default:
		e.State, e.Errors, response.Failure, j.attempts = "failed", &errors, e, 1
	}
	if err := j.journal.add(e); err != nil {
		return refusal(http.StatusRequestEntityTooLarge, "QN413", err.Error())
	}
	j.status.Attempts, response.LastAttempt = new(j.attempts), new(j.isLastAttempt())
	return http.StatusOK, response
}

func (j *job) recordPatch(request journalRequest) (status int, body any) {
	e := &rest.JournalEntry{Kind: "patch", Name: request.Name, Call: new(request.Call - 1), State: "completed"}
	e.Value = strconv.AppendBool(nil, !j.hasPassed(request.Call))
	if err := j.journal.add(e); err != nil {
		return refusal(http.StatusRequestEntityTooLarge, "QN413", err.Error())
	}
	return http.StatusOK, map[string]any{"entry": e}
}

// hasPassed reports whether a step, wait or spawn follows those that a run has reached. See _has_passed in patches.sql.
func (j *journal) hasPassed(nextCall int32) bool {
	var previous int32
	var spawnsEnded time.Time
	for _, e := range j.entries {
		if isSent(e) || e.Kind == "patch" {
			continue
		}
		if *e.Call >= nextCall && e.CreatedAt.After(spawnsEnded) {
			return true
		}
		if e.Kind == "spawn" && *e.Call < nextCall && *e.Call > previous && e.EndedAt != nil && e.EndedAt.After(spawnsEnded) {
			spawnsEnded = *e.EndedAt
		}
		previous = *e.Call
	}
	return false
}

func (j *job) await(request journalRequest) (status int, body any) {
	if sp := j.spawns[request.Name]; request.Kind == "child_wait" && j.Ordered && sp.task == j.Task && sp.counts().Unfinished > 0 {
		return refusal(http.StatusBadRequest, "QN400", fmt.Sprintf("the job cannot wait for the children %q, because they are jobs of its own ordered task", request.Name))
	}
	if request.Kind == "mailbox_wait" {
		if j.hasClosedMailbox() {
			return refusal(http.StatusBadRequest, "QN400", fmt.Sprintf("the job cannot receive %q, because it has closed its mailbox", request.Name))
		}
		j.mailbox.hasEnded = false
	}
	e := j.entry(request.Kind, request.Name, request.Number)
	isNew := e == nil
	if isNew {
		e = &rest.JournalEntry{Kind: request.Kind, Name: request.Name, Number: request.Number, Call: &request.Call, State: "waiting"}
		if request.TimeoutMs != nil {
			e.Until = new(time.Now().Add(time.Duration(min(*request.TimeoutMs, math.MaxInt64/1_000_000)) * time.Millisecond))
			if e.Until.UTC().Year() >= finalYear {
				return refusal(http.StatusBadRequest, "QN400", fmt.Sprintf("the wait %q must end before the year %d", e.Name, finalYear))
			}
		}
		if err := j.journal.add(e); err != nil {
			return refusal(http.StatusRequestEntityTooLarge, "QN413", err.Error())
		}
	}
	if e.State, e.Value = j.outcomeOf(e); e.State != "waiting" {
		e.EndedAt = new(time.Now())
		j.takeValues(e)
		if e.Kind == "child_wait" && e.State == "completed" {
			e.Error = j.spawns[e.Name].firstError()
		}
		return http.StatusOK, map[string]any{"entry": e}
	}
	j.awaiting, j.hasNewWait = e, isNew
	delay := longestPostponement
	if e.Until != nil {
		delay = min(delay, time.Until(*e.Until))
	}
	response := map[string]any{"entry": e, "postponeMs": delay.Milliseconds()}
	if e.Kind == "sleep" { // a test may have thousands
		return http.StatusOK, response
	}
	// As in a worker, other goroutines must have time to begin their spawns, or a call that may not overlap this wait.
	return http.StatusOK, slowResponse(response)
}

// outcomeOf returns the state and value that a wait has now.
func (j *journal) outcomeOf(wait *rest.JournalEntry) (state string, value json.RawMessage) {
	isLate := func(t *time.Time) bool { return wait.Until != nil && t.After(*wait.Until) && t.After(wait.CreatedAt) }
	switch wait.Kind {
	case "rewind":
		if haveEnded(j.forgottenChildren) {
			return "completed", nil
		}
	case "signal_wait":
		if signal := j.entry("signal", wait.Name, 0); signal != nil && !isLate(&signal.CreatedAt) {
			return "completed", signal.Value
		}
	case "mailbox_wait":
		if unread := j.unread(); len(unread) > 0 && !isLate(&unread[0].CreatedAt) {
			return "completed", unread[0].Value
		}
	case "mailbox_close":
		return "completed", nil
	case "child_wait":
		sp := j.spawns[wait.Name]
		if n := sp.counts(); n.Unfinished == 0 && !slices.ContainsFunc(sp.children, func(c *job) bool { return isLate(c.status.FinishedAt) }) {
			value, _ = json.Marshal(n)
			return "completed", value
		}
	}
	switch {
	case wait.Until == nil || wait.Until.After(time.Now()):
		return "waiting", nil
	case wait.Kind == "sleep":
		return "completed", nil
	}
	return "timed_out", nil
}

// isSuspended reports whether the job is postponed by a wait that has not ended.
func (j *job) isSuspended() bool {
	if j.awaiting == nil || !j.due.After(time.Now()) {
		return false
	}
	state, _ := j.outcomeOf(j.awaiting)
	return state == "waiting"
}

func (j *journal) listEntries() []rest.JournalEntry {
	entries := make([]rest.JournalEntry, len(j.entries))
	for i, e := range j.entries {
		entries[i] = *e
		if e.Kind == "spawn" {
			entries[i].Children = new(j.spawns[e.Name].counts())
		}
	}
	return entries
}

// answerAboutSteps serves the routes signals, mailbox, journal and children of a job, which may be nil. The mutex must be held.
func (j *job) answerAboutSteps(action string, r *http.Request) (status int, body any) {
	switch {
	case j == nil || j.wasTimer && j.hasEnded(): // a canceled timer leaves no stored job
		return refusal(http.StatusNotFound, "QN404", "the job is unknown")
	case action == "signals":
		return j.signal(r)
	case action == "mailbox":
		return j.send(r)
	case action == "journal":
		return http.StatusOK, rest.JournalPage{Entries: j.listEntries()}
	case j.spawns[r.URL.Query().Get("name")] == nil:
		return http.StatusNotFound, map[string]string{"error": "the job has no spawn with this name", "code": "QN404", "invalid": "name"}
	}
	return http.StatusOK, rest.ChildPage{Children: j.spawns[r.URL.Query().Get("name")].outcomes()}
}

func (j *job) signal(r *http.Request) (status int, body any) {
	var request journalRequest
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return refusal(http.StatusBadRequest, "QN400", err.Error())
	}
	if earlier := j.entry("signal", request.Name, 0); j.state() == rest.JobDeadLetter && slices.Contains(j.marked, earlier) {
		j.remove(earlier) // it has the wrong type
	} else if earlier != nil {
		return http.StatusOK, rest.SignalResponse{Duplicate: true}
	}
	if state := j.state(); state == rest.JobCompleted || state == rest.JobCanceled {
		return refusal(http.StatusConflict, "QN409", fmt.Sprintf("the job is %s, so it takes no new signal", state))
	}
	if err := j.journal.add(&rest.JournalEntry{Kind: "signal", Name: request.Name, State: "completed", Value: request.Value}); err != nil {
		return refusal(http.StatusRequestEntityTooLarge, "QN413", err.Error())
	}
	return http.StatusOK, rest.SignalResponse{}
}
