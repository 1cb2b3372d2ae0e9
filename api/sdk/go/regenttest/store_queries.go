package regenttest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// A query is the body of a request for the jobs that match a filter. It is applied as the stored functions in
// 3_jobs/job_search do.
type query struct {
	Queue, State, Match, Error, Partition, ID, UniqueKey string
	IncludeCaught                                        bool
	From, To                                             time.Time
	Limit                                                int
	After, FromStep                                      string
}

var changedStates = map[string][]string{
	"cancel": {"scheduled", "pending", "running", "retrying", "postponed", "dead_letter"},
	"retry":  {"retrying", "postponed"}, "redrive": {"dead_letter"},
}

var onlyIfNamed = map[string]string{"cancel": "dead_letter", "retry": "postponed"}

// answerQuery serves the routes query, count, cancel, retry and redrive. The mutex must be held.
func (s *store) answerQuery(action string, r *http.Request) (status int, body any) {
	var q query
	if err := json.NewDecoder(r.Body).Decode(&q); err != nil {
		return refusal(http.StatusBadRequest, "QN400", err.Error())
	}
	if q.Match == "null" || q.Match == "{}" {
		return refusal(http.StatusBadRequest, "QN400", "match must not be empty")
	}
	// A canceled timer leaves no stored job.
	found := slices.DeleteFunc(slices.Clone(s.jobs), func(j *job) bool { return !q.matches(j) || j.wasTimer })
	slices.SortFunc(found, func(a, b *job) int { return a.position().compare(b.position()) })
	if changedStates[action] != nil {
		return s.changeAll(action, q, found)
	}
	if action == "query" {
		return q.page(found)
	}
	counts := map[string]int{}
	for _, j := range found {
		counts[j.listedState()]++
	}
	return http.StatusOK, map[string]any{"counts": counts}
}

// A position orders the jobs of a list. The cursor of a page is that of its first job.
type position struct{ enqueuedAt, offset int64 }

const cursorFormat = "%d-%d"

func (j *job) position() position { return position{j.enqueuedAt.UnixNano(), j.offset} }

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(p.enqueuedAt, other.enqueuedAt), cmp.Compare(p.offset, other.offset))
}

// page answers with the last of the found jobs, or with all if there is no limit.
func (q query) page(found []*job) (status int, body any) {
	if q.After != "" {
		var first position
		if _, err := fmt.Sscanf(q.After, cursorFormat, &first.enqueuedAt, &first.offset); err != nil {
			return refusal(http.StatusBadRequest, "QN400", "after is not a cursor of this list and sort order")
		}
		found = slices.DeleteFunc(found, func(j *job) bool { return j.position().compare(first) > 0 })
	}
	page := rest.StoredJobPage{Jobs: []rest.StoredJob{}}
	for _, j := range slices.Backward(found) {
		if q.Limit > 0 && len(page.Jobs) == q.Limit {
			page.Next = new(fmt.Sprintf(cursorFormat, j.position().enqueuedAt, j.offset))
			break
		}
		page.Jobs = append(page.Jobs, j.row())
	}
	return http.StatusOK, page
}

func (s *store) changeAll(action string, q query, found []*job) (status int, body any) {
	states := changedStates[action]
	for state := range strings.SplitSeq(q.State, ",") {
		if state != "" && !slices.Contains(states, state) {
			return refusal(http.StatusBadRequest, "QN400", fmt.Sprintf("state must be %s, not %q", strings.Join(states, " or "), state))
		}
	}
	if q == (query{IncludeCaught: q.IncludeCaught, FromStep: q.FromStep}) {
		return refusal(http.StatusBadRequest, "QN400", "a change of the jobs of all tasks needs a filter, such as task or state")
	}
	var n regent.JobChanges
	for _, j := range slices.DeleteFunc(found, func(j *job) bool { return !q.appliesTo(action, j) }) {
		n.Matched++
		switch reason := s.reasonToKeep(action, q, j); {
		case reason != "":
			n.Kept, n.Reason = n.Kept+1, cmp.Or(n.Reason, reason)
		case action != "redrive":
			if s.control(j.status.Reference, action).State == rest.JobCanceling {
				n.Canceling++
			}
		case j.state() == rest.JobDeadLetter: // or else the redrive of its parent has included it
			s.redrive(j, q.FromStep)
		}
	}
	n.Changed = n.Matched - n.Kept
	return http.StatusOK, n
}

// appliesTo reports whether a change counts a job that matches its filter.
func (q query) appliesTo(action string, j *job) bool {
	state := j.listedState()
	switch {
	case q.State == "" && state == onlyIfNamed[action], action == "retry" && j.awaiting != nil:
		return false
	case action == "cancel" && q.Queue == "" && j.belongsToHook():
		return false
	}
	return slices.Contains(changedStates[action], state)
}

func (j *job) belongsToHook() bool { return j != nil && (j.hookOf != nil || j.parent.belongsToHook()) }

// reasonToKeep returns why a change leaves a job that it counts, or "".
func (s *store) reasonToKeep(action string, q query, j *job) string {
	isNamed := func(e *rest.JournalEntry) bool { return e.Name == q.FromStep && !isSent(e) }
	switch {
	case j.state() != rest.JobDeadLetter, action == "cancel" && j.cancelsAsDeadLetter():
		return ""
	case action == "cancel":
		return "its task has no on_cancel"
	case s.holder(j) != nil:
		return keyIsHeld
	case q.FromStep != "" && !slices.ContainsFunc(j.entries, isNamed):
		return fmt.Sprintf("it has no step, wait or spawn %q", q.FromStep)
	case j.keepsFailure(q.FromStep):
		return "it would fail again, because it has run steps after its failure; rewind it further with FromStep"
	case j.isCaught() && !q.IncludeCaught:
		return "its parent has continued without it"
	}
	return ""
}

// keepsFailure reports whether a redrive, or a rewind unless fromStep is empty, would keep the failure that has ended a job.
func (j *job) keepsFailure(fromStep string) bool {
	endsJob := isFailure
	if !slices.ContainsFunc(j.entries, isFailure) { // a value has had the wrong type
		endsJob = func(e *rest.JournalEntry) bool { return e.Kind == "signal_wait" || e.Kind == "mailbox_wait" }
	}
	return strings.Contains(*cmp.Or(j.status.LastError, new("")), "a redrive needs FromStep") &&
		(fromStep == "" || !slices.ContainsFunc(j.forgotten(fromStep), endsJob))
}

func isFailure(e *rest.JournalEntry) bool {
	var children struct{ Failed int }
	return e.State == "failed" || e.State == "timed_out" || e.Kind == "child_wait" && json.Unmarshal(e.Value, &children) == nil && children.Failed > 0
}

func (j *job) listedState() string {
	switch state := j.state(); {
	case state == rest.JobCanceling:
		return string(rest.JobRunning)
	case state == rest.JobRetrying && j.isPostponed:
		return string(regent.JobPostponed)
	default:
		return string(state)
	}
}

func (j *job) row() rest.StoredJob {
	return rest.StoredJob{
		Task: j.Task, Queue: j.Task, Reference: j.status.Reference, State: j.listedState(), ID: j.status.TransactionID, Key: &j.Partition,
		Priority: cmp.Or(string(j.options.Priority), "normal"), Attempts: j.attempts, LastError: j.status.LastError, EnqueuedAt: &j.enqueuedAt,
		RunAt: j.status.RunAt, StartedAt: j.status.StartedAt, FinishedAt: j.status.FinishedAt, PayloadText: new(string(j.Payload)),
		Parent: new(j.options.Headers["regent-parent"]), ProgressText: new(string(j.status.Progress)),
		OutputText: new(string(j.status.Output)), OutputError: j.status.OutputError,
	}
}

func (q query) matches(j *job) bool {
	for _, pair := range [][2]string{{q.Queue, j.Task}, {q.Partition, j.Partition}, {q.ID, j.status.TransactionID}, {q.UniqueKey, j.key[1]}} {
		if pair[0] != "" && pair[0] != pair[1] {
			return false
		}
	}
	if state := j.listedState(); q.State != "" && !slices.Contains(strings.Split(q.State, ","), state) {
		return false
	}
	if !strings.Contains(*cmp.Or(j.status.LastError, new("")), q.Error) {
		return false
	}
	if at := *cmp.Or(j.status.FinishedAt, &j.enqueuedAt); at.Before(q.From) || !q.To.IsZero() && !at.Before(q.To) {
		return false
	}
	if q.Match == "" {
		return true
	}
	value, part := exactNumbers(parse(j.Payload)), exactNumbers(parse([]byte(q.Match)))
	if _, isArray := value.([]any); isArray && !strings.ContainsAny(q.Match[:1], "[{") {
		part = []any{part}
	}
	return containsJSON(value, part)
}

// containsJSON follows the operator @> of jsonb below the top level.
func containsJSON(value, part any) bool {
	switch part := part.(type) {
	case map[string]any:
		members, isObject := value.(map[string]any)
		for name, wanted := range part {
			if member, exists := members[name]; !exists || !containsJSON(member, wanted) {
				return false
			}
		}
		return isObject
	case []any:
		elements, isArray := value.([]any)
		for _, wanted := range part {
			if !slices.ContainsFunc(elements, func(element any) bool { return containsJSON(element, wanted) }) {
				return false
			}
		}
		return isArray
	}
	return value == part
}
