package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"slices"
	"strings"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// JobPostponed is the state of a job that waits for a time, a signal or children. rest.JobRetrying means that it has failed.
const JobPostponed rest.JobState = "postponed"

const maxPage = 1000

var listedStates = []rest.JobState{
	rest.JobScheduled, rest.JobPending, rest.JobRunning, rest.JobRetrying, JobPostponed, rest.JobDeadLetter, rest.JobCanceled, rest.JobCompleted,
}

// JobFilter holds the conditions of a query, all of which a job must meet. An empty field is no condition.
type JobFilter struct {
	// States are some of scheduled, pending, running, retrying, postponed, dead_letter, canceled and completed.
	States []rest.JobState
	// Match selects the payloads that contain its JSON, such as map[string]any{"account": 7}. The zero fields of a struct
	// are conditions too. On an encrypted task, the query fails.
	Match any
	// Error is a part of the last error, and is case-sensitive.
	Error string
	// Key is the key from OrderBy, OneRunPer or PartitionBy.
	Key string
	// Since and Until select the jobs that finished from Since on and before Until. For an unfinished job, its EnqueuedAt counts.
	Since, Until time.Time
}

// JobPage is a result of [Jobs.Page].
type JobPage[P, R any] struct {
	Jobs []*ListedJob[P, R]
	// Next is the cursor of the next page, or empty after the last.
	Next string
}

// JobCounts has the number of stored jobs in each state.
type JobCounts struct {
	Scheduled, Pending, Running, Retrying, Postponed, DeadLetter, Canceled, Completed int64
}

// JobChanges tells what [Jobs.Cancel], [Jobs.Retry] or [Jobs.Redrive] has done, also before an error.
type JobChanges struct {
	Matched int64
	// Changed leaves out the jobs that were due already, had finished meanwhile, or are kept.
	Changed int64
	// Canceling counts the canceled jobs that a worker still has, or that wait for their children or their hook.
	Canceling int64
	// Kept counts the dead letters that could not be redriven or canceled, and Reason tells why the first of them is kept.
	Kept   int64
	Reason string
}

// Jobs stands for the stored jobs that match a filter. Each method asks the server again, and all but Page go on to the end.
type Jobs[P, R any] struct {
	client       *Client
	queue, group string // empty for all tasks
	filter       JobFilter
}

// filterRequest has the members of the requests of queries.
type filterRequest struct {
	Queue         string    `json:"queue,omitempty"`
	Task          string    `json:"task,omitempty"`
	State         string    `json:"state,omitempty"`
	Match         string    `json:"match,omitempty"`
	Error         string    `json:"error,omitempty"`
	Partition     string    `json:"partition,omitempty"`
	From          time.Time `json:"from,omitzero"`
	To            time.Time `json:"to,omitzero"`
	Limit         int       `json:"limit,omitempty"`
	ID            string    `json:"id,omitempty"`
	UniqueKey     string    `json:"uniqueKey,omitempty"`
	Strict        bool      `json:"strict,omitempty"`
	After         string    `json:"after,omitempty"`
	IncludeCaught bool      `json:"includeCaught,omitempty"`
	FromStep      string    `json:"fromStep,omitempty"`
	ActionID      string    `json:"actionId,omitempty"`
}

// jobResponse has the members of their responses.
type jobResponse struct {
	JobChanges
	Jobs   []rest.StoredJob
	Counts map[rest.JobState]int64
	Next   string
}

// Jobs returns the task's jobs that match a filter, to list, count or change them. It makes no request.
func (t *Task[P, R]) Jobs(c *Client, f JobFilter) *Jobs[P, R] {
	return &Jobs[P, R]{c, t.name, t.group, f}
}

// Jobs is [Task.Jobs] for all tasks, including those of other programs. A change needs a filter.
func (c *Client) Jobs(f JobFilter) *Jobs[json.RawMessage, json.RawMessage] {
	return &Jobs[json.RawMessage, json.RawMessage]{client: c, filter: f}
}

// Counts returns the number of the task's stored jobs in each state.
func (t *Task[P, R]) Counts(ctx context.Context, c *Client) (JobCounts, error) {
	return t.Jobs(c, JobFilter{}).Counts(ctx)
}

// Find returns the task's newest stored job with an ID, or nil if there is none.
func (t *Task[P, R]) Find(ctx context.Context, c *Client, id string) (*ListedJob[P, R], error) {
	if id == "" {
		return nil, errors.New("the ID must not be empty")
	}
	return t.Jobs(c, JobFilter{}).find(ctx, filterRequest{ID: id})
}

// FindUnique is [Task.Find] for the jobs that have or had a unique key.
func (t *Task[P, R]) FindUnique(ctx context.Context, c *Client, key string) (*ListedJob[P, R], error) {
	if key == "" {
		return nil, errors.New("the unique key must not be empty")
	}
	return t.Jobs(c, JobFilter{}).find(ctx, filterRequest{UniqueKey: key})
}

func (j *Jobs[P, R]) find(ctx context.Context, r filterRequest) (newest *ListedJob[P, R], _ error) {
	for page, err := range j.responses(ctx, (*rest.ClientWithResponses).QueryJobsWithBody, r) {
		if err != nil {
			return nil, err
		}
		if len(page.Jobs) > 0 && (newest == nil || orZero(page.Jobs[0].EnqueuedAt).After(newest.EnqueuedAt)) {
			newest = j.listed(page.Jobs[0])
		}
	}
	return newest, nil
}

// All yields the jobs, the newest first. It reads them 100 at a time. An error ends the sequence.
func (j *Jobs[P, R]) All(ctx context.Context) iter.Seq2[*ListedJob[P, R], error] {
	return func(yield func(*ListedJob[P, R], error) bool) {
		for page, err := range j.responses(ctx, (*rest.ClientWithResponses).QueryJobsWithBody, filterRequest{}) {
			if err != nil {
				yield(nil, err)
				return
			}
			for _, row := range page.Jobs {
				if !yield(j.listed(row), nil) {
					return
				}
			}
		}
	}
}

// Page returns the newest jobs, at most limit, which is from 1 to 1000. Only the last page has fewer. after is empty for the first
// page, and otherwise the Next of the previous one, which any process can use with the same filter.
func (j *Jobs[P, R]) Page(ctx context.Context, limit int, after string) (JobPage[P, R], error) {
	if limit < 1 || limit > maxPage {
		return JobPage[P, R]{}, fmt.Errorf("limit must be from 1 to %d", maxPage)
	}
	page := JobPage[P, R]{Next: after}
	for {
		response, err := j.send(ctx, (*rest.ClientWithResponses).QueryJobsWithBody, filterRequest{Limit: limit - len(page.Jobs), After: page.Next})
		if err != nil {
			return JobPage[P, R]{}, err
		}
		for _, row := range response.Jobs {
			page.Jobs = append(page.Jobs, j.listed(row))
		}
		page.Next = response.Next
		if page.Next == "" || len(page.Jobs) == limit {
			return page, nil
		}
	}
}

// Count returns the number of jobs.
func (j *Jobs[P, R]) Count(ctx context.Context) (int64, error) {
	n, err := j.Counts(ctx)
	return n.Scheduled + n.Pending + n.Running + n.Retrying + n.Postponed + n.DeadLetter + n.Canceled + n.Completed, err
}

// Counts returns the number of jobs in each state.
func (j *Jobs[P, R]) Counts(ctx context.Context) (n JobCounts, _ error) {
	totals := []*int64{&n.Scheduled, &n.Pending, &n.Running, &n.Retrying, &n.Postponed, &n.DeadLetter, &n.Canceled, &n.Completed}
	for step, err := range j.responses(ctx, (*rest.ClientWithResponses).CountMatchingJobsWithBody, filterRequest{}) {
		if err != nil {
			return JobCounts{}, err
		}
		for i, state := range listedStates {
			*totals[i] += step.Counts[state]
		}
	}
	return n, nil
}

// Cancel cancels the unfinished jobs. Like Retry and Redrive, it leaves those alone that are enqueued meanwhile. If the filter
// has the state dead_letter, it also cancels the dead letters of tasks with OnCancel. Across tasks, it leaves out hooks and their descendants.
func (j *Jobs[P, R]) Cancel(ctx context.Context) (JobChanges, error) {
	return j.change(ctx, (*rest.ClientWithResponses).CancelJobsWithBody, filterRequest{Strict: true})
}

// Retry ends the back-offs of the retrying jobs. It ends postponements only if the filter has the state postponed.
func (j *Jobs[P, R]) Retry(ctx context.Context) (JobChanges, error) {
	return j.change(ctx, (*rest.ClientWithResponses).RetryJobsWithBody, filterRequest{Strict: true})
}

// Redrive runs the dead letters again, as [Job.Redrive] does. It keeps the children whose failure their parents have gone past,
// and the jobs that would fail again because they have run steps after their failure.
func (j *Jobs[P, R]) Redrive(ctx context.Context) (JobChanges, error) {
	return j.RedriveWith(ctx, JobsRedriveOptions{})
}

// JobsRedriveOptions holds the options of [Jobs.RedriveWith].
type JobsRedriveOptions struct {
	// IncludeCaught also redrives the children whose parents have continued without them.
	IncludeCaught bool
	// FromStep rewinds each job to its step, wait or spawn with this name. A job that has none, or has failed before it, is kept.
	FromStep string
}

// RedriveWith is [Jobs.Redrive] with options.
func (j *Jobs[P, R]) RedriveWith(ctx context.Context, o JobsRedriveOptions) (JobChanges, error) {
	request := filterRequest{Strict: true, IncludeCaught: o.IncludeCaught, FromStep: o.FromStep}
	return j.change(ctx, (*rest.ClientWithResponses).RedriveJobsWithBody, request)
}

func (j *Jobs[P, R]) change(ctx context.Context, route queryRoute, r filterRequest) (n JobChanges, _ error) {
	r.ActionID = newID() // so that a request whose response is lost can be repeated
	for step, err := range j.responses(ctx, route, r) {
		if err != nil {
			return n, err
		}
		n = JobChanges{n.Matched + step.Matched, n.Changed + step.Changed, n.Canceling + step.Canceling, n.Kept + step.Kept, cmp.Or(n.Reason, step.Reason)}
	}
	return n, nil
}

// queryRoute is a bodyRoute as a method expression.
type queryRoute func(*rest.ClientWithResponses, context.Context, string, io.Reader, ...rest.RequestEditorFn) (*http.Response, error)

// responses repeats a request to the end. The caller must stop at an error.
func (j *Jobs[P, R]) responses(ctx context.Context, route queryRoute, r filterRequest) iter.Seq2[jobResponse, error] {
	return func(yield func(jobResponse, error) bool) {
		for {
			response, err := j.send(ctx, route, r)
			if !yield(response, err) || response.Next == "" {
				return
			}
			r.After = response.Next
		}
	}
}

// send adds the filter to a request, and makes it.
func (j *Jobs[P, R]) send(ctx context.Context, route queryRoute, r filterRequest) (jobResponse, error) {
	if err := j.addFilter(&r); err != nil {
		return jobResponse{}, err
	}
	send := func(ctx context.Context, contentType string, body io.Reader, editors ...rest.RequestEditorFn) (*http.Response, error) {
		return route(j.client.ClientWithResponses, ctx, contentType, body, editors...)
	}
	return post[jobResponse](ctx, j.client, transient, send, r)
}

func (j *Jobs[P, R]) addFilter(r *filterRequest) error {
	if j.client == nil {
		return errors.New("a query of jobs needs a client")
	}
	states := make([]string, len(j.filter.States))
	for i, state := range j.filter.States {
		if !slices.Contains(listedStates, state) {
			return fmt.Errorf("a state must be one of %v, not %q", listedStates, state)
		}
		states[i] = string(state)
	}
	r.Queue, r.Task, r.State, r.Error, r.Partition = j.queue, j.queue, strings.Join(states, ","), j.filter.Error, keyPartition(j.filter.Key)
	r.From, r.To = j.filter.Since.UTC(), j.filter.Until.UTC()
	if j.filter.Match != nil {
		match, err := encodeValue(j.filter.Match)
		if err != nil {
			return fmt.Errorf("encode Match: %w", err)
		}
		r.Match = string(match)
	}
	return nil
}
