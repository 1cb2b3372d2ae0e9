package wire

import "time"

// JobSelection selects jobs of tasks, as the client libraries do.
type JobSelection struct {
	JobFilter
	Parameters string `json:"parameters,omitempty" doc:"JSON that describes the function of each task, so that match applies to arguments by name. names are its parameters, and defaults their default values. bare means that a call with only the first argument stores that as the payload, variadic that it accepts any keyword, and django that a job has args and kwargs." example:"{\"exports\":{\"names\":[\"account\"],\"bare\":true}}"`
	After      string `json:"after,omitempty" doc:"The value of next from the previous response."`
}

// JobQuery asks for a page of the jobs of tasks.
type JobQuery struct {
	JobSelection
	ID        string `json:"id,omitempty" doc:"Find the jobs with this id. It needs queue, and allows no other filter than task."`
	UniqueKey string `json:"uniqueKey,omitempty" doc:"Like id, for the jobs that have or had this unique key."`
	Limit     *int32 `json:"limit,omitempty" minimum:"1" maximum:"1000" doc:"Jobs in a page. The default is 100." example:"100"`
}

// StoredJob is a job of a task with its whole payload. Its members are the columns of the view queen.jobs.
type StoredJob struct {
	Task         string            `json:"task" doc:"The dotted path of a Django task, or else the name of the queue." example:"emails"`
	Queue        string            `json:"queue" example:"emails"`
	Reference    string            `json:"reference" doc:"Identifies the job in later calls."`
	State        string            `json:"state" doc:"scheduled, pending, running, retrying, postponed, dead_letter, canceled or completed." example:"retrying"`
	ID           string            `json:"id" example:"welcome-7"`
	Key          string            `json:"key,omitempty" doc:"Its partition key, if it has one."`
	Priority     string            `json:"priority" doc:"high, normal or low." example:"normal"`
	Attempts     int32             `json:"attempts"`
	LastError    string            `json:"lastError,omitempty" doc:"At most its first 1000 characters."`
	EnqueuedAt   *time.Time        `json:"enqueuedAt,omitempty" doc:"When it was enqueued, or later when its delay ended or it was redriven. Absent for a dead letter that has outlived its message."`
	RunAt        *time.Time        `json:"runAt,omitempty" doc:"When its delay, back-off or postponement ends."`
	StartedAt    *time.Time        `json:"startedAt,omitempty"`
	FinishedAt   *time.Time        `json:"finishedAt,omitempty"`
	Worker       string            `json:"worker,omitempty"`
	Headers      map[string]string `json:"headers,omitempty"`
	PayloadText  string            `json:"payloadText,omitempty" doc:"The payload's JSON as a string, so that one which a client cannot parse does not fail the page." example:"{\"user\":7}"`
	PayloadError string            `json:"payloadError,omitempty" doc:"Why the payload is not available."`
	Parent       string            `json:"parent,omitempty" doc:"The reference of the job that has spawned it."`
	ProgressText string            `json:"progressText,omitempty" doc:"The JSON that its handler has last reported as its progress, as a string. Absent if the server cannot decrypt it."`
	OutputText   string            `json:"outputText,omitempty" doc:"The JSON of its output, as a string."`
	OutputError  string            `json:"outputError,omitempty" doc:"Why the result of its handler could not be stored or decrypted."`
}

// StoredJobPage is a page of StoredJob.
type StoredJobPage struct {
	Jobs []StoredJob `json:"jobs"`
	Next string      `json:"next,omitempty" doc:"Pass it as after for the next page, even if this one is empty."`
}

// JobCountStep is a part of the count of a JobSelection.
type JobCountStep struct {
	Counts map[string]int64 `json:"counts" doc:"The jobs in each state of StoredJob. A state without jobs can be absent."`
	Next   string           `json:"next,omitempty" doc:"Pass it as after, and add up the counts, until it is absent."`
}
