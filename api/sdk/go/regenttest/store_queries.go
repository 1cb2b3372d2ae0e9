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
	After                                                string
}

var changedStates = map[string][]string{
	"cancel": {"scheduled", "pending", "running", "retrying", "postponed"}, "retry": {"retrying", "postponed"}, "redrive": {"dead_letter"},
}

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
	if q == (query{IncludeCaught: q.IncludeCaught}) {
		return refusal(http.StatusBadRequest, "QN400", "a change of the jobs of all tasks needs a filter, such as task or state")
	}
	if action == "retry" && q.State == "" {
		states = []string{"retrying"}
	}
	var n regent.JobChanges
	for _, j := range found {
		if !slices.Contains(states, j.listedState()) || action == "retry" && j.awaiting != nil {
			continue
		}
		n.Matched++
		switch {
		case action != "redrive":
			if s.control(j.status.Reference, action).State == rest.JobCanceling {
				n.Canceling++
			}
		case s.holder(j) != nil:
			n.Kept, n.Reason = n.Kept+1, cmp.Or(n.Reason, keyIsHeld)
		case j.isCaught() && !q.IncludeCaught:
			n.Kept, n.Reason = n.Kept+1, cmp.Or(n.Reason, "its parent has continued without it")
		default:
			s.redrive(j, "")
		}
	}
	n.Changed = n.Matched - n.Kept
	return http.StatusOK, n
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
