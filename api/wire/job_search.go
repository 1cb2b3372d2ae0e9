package wire

import (
	"cmp"
	"encoding/json"
	"time"
)

// JobFilter selects jobs for a search or a bulk action. Empty fields match everything.
type JobFilter struct {
	Queue         string `json:"queue,omitempty" query:"queue" doc:"Only this queue." example:"emails"`
	Task          string `json:"task,omitempty" query:"task" doc:"Only this task: the name of its queue, or the dotted path of a Django task."`
	State         string `json:"state,omitempty" query:"state" doc:"Only these states, separated by commas: scheduled, pending, running, retrying, postponed, dead_letter, canceled or completed. running includes canceling, and retrying includes postponed." example:"retrying"`
	Error         string `json:"error,omitempty" query:"error" doc:"Only jobs whose last error contains this text, case-sensitively."`
	Signature     string `json:"signature,omitempty" query:"signature" doc:"Only retrying jobs and dead letters whose last error has this signature, as returned by the summaries of errors."`
	Match         string `json:"match,omitempty" query:"match" doc:"Only payloads that contain this JSON, as the @> operator of PostgreSQL defines it. Encrypted payloads never match." example:"{\"user\":7}"`
	Text          string `json:"text,omitempty" query:"text" doc:"Only payloads whose JSON text contains this, case-sensitively. Encrypted payloads never match."`
	From          string `json:"from,omitempty" query:"from" doc:"Only jobs that finished at or after this time, or if they have not finished, that were enqueued then."`
	To            string `json:"to,omitempty" query:"to" doc:"Only jobs that finished before this time, or if they have not finished, that were enqueued then."`
	ConsumerGroup string `json:"consumerGroup,omitempty" query:"consumerGroup" doc:"Only this group. The default is the workers of a task, and on other queues each group that reads them."`
	Partition     string `json:"partition,omitempty" query:"partition" doc:"Only partitions with this name."`
	Kind          string `json:"kind,omitempty" query:"kind" doc:"With the value task, only the jobs of tasks, and not the messages of other queues and groups."`

	ExcludePostponed bool `json:"excludePostponed,omitempty" query:"excludePostponed" doc:"Leave out the postponed jobs, so that retrying selects only those that have failed."`
}

// FoundJob is a job in the result of a search.
type FoundJob struct {
	ListedJob
	Task             string  `json:"task" doc:"The dotted path of a Django task, or else the name of the queue." example:"emails"`
	PayloadPreview   *string `json:"payloadPreview" nullable:"true" doc:"The first 200 characters of the payload's JSON text. Null if it is lost, or if it is encrypted and either the key is missing or it is stored in more than 16 KiB."`
	PayloadTruncated bool    `json:"payloadTruncated" doc:"Whether the payload is longer than its preview."`
	IsEncrypted      bool    `json:"isEncrypted" doc:"Whether the payload is stored encrypted."`
	DurationMs       *int64  `json:"durationMs" nullable:"true" doc:"How long it has been running, or how long its last attempt took if it is finished."`

	Awaiting *JobAwaiting `json:"awaiting,omitempty" doc:"What a postponed job with steps waits for."`
}

// LocatedJobs lists the jobs that have an id.
type LocatedJobs struct {
	References []string `json:"references" doc:"At most 20."`
	Partial    bool     `json:"partial,omitempty" doc:"Whether some partitions were not examined, so that further jobs may have the id."`
	Next       string   `json:"next,omitempty" doc:"With partial, pass it as after to search on. A job can be in several results."`
}

// JobSearchPage is a page of the jobs that match a filter.
type JobSearchPage struct {
	Jobs  []FoundJob `json:"jobs"`
	Next  string     `json:"next,omitempty" doc:"Pass it as after for the next page, even if this one is empty."`
	Notes []string   `json:"notes,omitempty" doc:"Sentences that tell why the filter may have missed jobs."`
}

// JobStepRequest asks for one step of a bulk action.
type JobStepRequest struct {
	JobFilter
	All    bool   `json:"all,omitempty" doc:"Must be true if neither queue nor task is given. It selects the jobs of all tasks, and no events."`
	DryRun bool   `json:"dryRun,omitempty" doc:"Only count the jobs, up to 200000 in a step."`
	Before string `json:"before,omitempty" doc:"Leave the jobs alone that were enqueued, or became dead letters, from this time on. Pass the value from a dry run. The default is the time of the first step."`
	Limit  *int32 `json:"limit,omitempty" minimum:"1" maximum:"5000" doc:"Jobs in this step. The default is 1000." example:"1000"`
	After  string `json:"after,omitempty" doc:"The value of next from the previous step."`

	IncludeCaught bool   `json:"includeCaught,omitempty" doc:"Redrive only: also redrive the children whose parents have continued without them."`
	FromStep      string `json:"fromStep,omitempty" doc:"Redrive only: rewind each job to the step, wait or spawn with this name, and keep the jobs that have none. A step then has at most 100 jobs."`
	ActionID      string `json:"actionId,omitempty" doc:"Any text that is unique to this action, such as a UUID. For a week, a step that has changed jobs then only returns its result if it is repeated."`
	Reference     string `json:"reference,omitempty" doc:"Rerun only: apply it to this job alone. Give its queue, and no other filter."`

	Strict     bool   `json:"strict,omitempty" doc:"Read the filter as POST /api/v1/jobs/query does. Any filter then takes the place of all."`
	Parameters string `json:"parameters,omitempty" doc:"As in POST /api/v1/jobs/query."`
}

// JobStep is the result of one step of a bulk action.
type JobStep struct {
	Matched   int64           `json:"matched" doc:"The jobs that this step has found." example:"1000"`
	Changed   int64           `json:"changed" doc:"Those whose back-off it has ended, or that it has canceled, redriven or enqueued again. The others were due, had finished meanwhile, were duplicates, or are kept." example:"1000"`
	Canceling int64           `json:"canceling" doc:"Those of the canceled jobs that a consumer has, or that wait for their children or their hook." example:"0"`
	Kept      int64           `json:"kept" doc:"The jobs to which the action could not be applied, or that it has left out, such as caught children." example:"0"`
	Reason    string          `json:"reason,omitempty" doc:"Why the first of those is kept."`
	Queues    []JobStateCount `json:"queues" doc:"The jobs that it has found, by queue and state."`
	Before    string          `json:"before" doc:"The time from which on later jobs are left alone." example:"2026-07-30T09:12:44.011204Z"`
	Next      string          `json:"next,omitempty" doc:"Pass it as after to continue, even if this step has found nothing. Absent when the action is complete."`
	Notes     []string        `json:"notes,omitempty" doc:"Sentences that tell why the filter may have missed jobs."`
	Postponed int64           `json:"postponed,omitempty" doc:"Those of the matched jobs that were only postponed, and had not failed."`

	Unaffected int64 `json:"unaffected,omitempty" doc:"With dryRun: the matched jobs that would stay as they are. A retry leaves out those that are due, sleep or wait, a redrive the caught children and the jobs that need another fromStep, a cancellation the dead letters without on_cancel, and a rerun with one_run_per those whose key has a newer job."`
	Caught     int64 `json:"caught,omitempty" doc:"With dryRun: those of the unaffected jobs that includeCaught would add to a redrive."`
	Children   int64 `json:"children,omitempty" doc:"With dryRun: the unfinished children of the matched jobs and their descendants, which a cancellation or a redrive with fromStep would cancel."`
}

// JobStateCount counts the matching jobs of a queue that have one state.
type JobStateCount struct {
	Queue     string `json:"queue" example:"emails"`
	State     string `json:"state" example:"retrying"`
	Jobs      int64  `json:"jobs" example:"1000"`
	Events    int64  `json:"events,omitempty" doc:"How many of them are events of consumer groups, on a queue that is not a task's."`
	Postponed int64  `json:"postponed,omitempty" doc:"With the state retrying, how many of them are only postponed."`
}

// JobWait tells why a job does not run.
type JobWait struct {
	Cause     string     `json:"cause" doc:"One of scheduled, paused, no_worker, no_key, backoff, behind, hold, limit, delay, sleep, signal, mailbox, children and ready, or for a canceling job running, children and hook. Later releases may add others." example:"no_worker"`
	Text      string     `json:"text" doc:"The reason in one sentence." example:"No worker has this task."`
	Until     *time.Time `json:"until,omitempty" doc:"When this cause ends, if that is known."`
	BlockedBy *string    `json:"blockedBy,omitempty" doc:"The reference of the job that must finish first."`
}

// Document returns the filter as the stored functions take it. Its times must be in RFC 3339, and its match valid JSON.
func (f JobFilter) Document(all bool) ([]byte, error) {
	return json.Marshal(struct {
		JobFilter
		Match json.RawMessage `json:"match,omitempty"`
		All   bool            `json:"all,omitempty"`
	}{f, json.RawMessage(f.Match), all})
}

// WithOptions adds the options of the action to a result of Document.
func (r JobStepRequest) WithOptions(filter []byte) ([]byte, error) {
	options, err := json.Marshal(struct {
		IncludeCaught bool   `json:"includeCaught,omitempty"`
		FromStep      string `json:"fromStep,omitempty"`
		ActionID      string `json:"actionId,omitempty"`
		Reference     string `json:"reference,omitempty"`
	}{r.IncludeCaught, r.FromStep, r.ActionID, r.Reference})
	if err != nil || string(options) == "{}" {
		return filter, err
	}
	var members map[string]json.RawMessage
	if err := cmp.Or(json.Unmarshal(filter, &members), json.Unmarshal(options, &members)); err != nil {
		return nil, BadField("match", "is nested too deeply")
	}
	return json.Marshal(members)
}

// SetMember adds a field to the match of a filter. It reports false if the member, or one above it, already has a value.
func SetMember(object map[string]any, path []string, value json.RawMessage) bool {
	existing, exists := object[path[0]]
	if len(path) == 1 {
		object[path[0]] = value
		return !exists
	} else if !exists {
		existing = map[string]any{}
		object[path[0]] = existing
	}
	inner, isObject := existing.(map[string]any)
	return isObject && SetMember(inner, path[1:], value)
}
