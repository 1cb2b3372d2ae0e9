package regent

import (
	"encoding/json"
	"errors"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// ListedJob is a job as a query has found it. Its fields do not change; [Job.Status] returns the current state.
type ListedJob[P, R any] struct {
	*Job[R]
	// Task is the name of its task.
	Task  string
	State rest.JobState
	// Payload is what the handler receives, unless there is a PayloadError.
	Payload      P
	PayloadError error
	// PayloadText is the payload as JSON, unless it is lost or cannot be decrypted.
	PayloadText string
	ID, Key     string
	Priority    Priority
	Attempts    int
	// LastError has at most 1,000 characters.
	LastError string
	// EnqueuedAt is renewed when a delay ends and by a redrive. It is zero for a dead letter that has outlived its retention.
	EnqueuedAt                   time.Time
	RunAt, StartedAt, FinishedAt time.Time
	Worker                       string
	// Parent is the reference of the job that has spawned it, if any; see [Client.Job].
	Parent string
	// Progress, Output and OutputError are those of [JobStatus].
	Progress    string
	Output      *R
	OutputError string
}

func (j *Jobs[P, R]) listed(row rest.StoredJob) *ListedJob[P, R] {
	job := &ListedJob[P, R]{
		Job:  &Job[R]{jobHandle{client: j.client, reference: row.Reference}, row.Task, j.group},
		Task: row.Task, State: rest.JobState(row.State), PayloadText: orZero(row.PayloadText), ID: row.ID, Key: orZero(row.Key),
		Priority: Priority(row.Priority), Attempts: int(row.Attempts), LastError: orZero(row.LastError), EnqueuedAt: orZero(row.EnqueuedAt),
		RunAt: orZero(row.RunAt), StartedAt: orZero(row.StartedAt), FinishedAt: orZero(row.FinishedAt), Worker: orZero(row.Worker),
		Parent: orZero(row.Parent), Progress: orZero(row.ProgressText),
	}
	status := job.lenientStatus(rest.Job{State: job.State, Output: json.RawMessage(orZero(row.OutputText)), OutputError: row.OutputError})
	job.Output, job.OutputError = status.Output, status.OutputError
	var payload P
	if row.PayloadError != nil {
		job.PayloadError = errors.New(*row.PayloadError)
	} else if err := json.Unmarshal([]byte(job.PayloadText), &payload); err != nil {
		job.PayloadError = undecodableError{"payload", err, describeMismatch[P](err)}
	} else {
		job.Payload = payload
	}
	return job
}
