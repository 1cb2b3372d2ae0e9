// Package capture connects a client to the jobs that regenttest keeps in memory, without adding to the client's API.
package capture

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
)

// LeaseID is that of every captured job. No database knows such a job, which completes when its handler returns.
const LeaseID = "regent-captured-job"

// Store is the transport of a client that has no server. It answers the requests about jobs.
type Store interface {
	http.RoundTripper
	// Connect receives the function that turns a regent.AnyTask into that task and its failure hook, if it has one.
	Connect(prepare func(task any, logger *slog.Logger) ([]Task, error))
	// Enqueue stores a job that has been checked.
	Enqueue(Job) (reference string, duplicate, canceling bool)
	// Await is called before a wait for a job. It returns an error if the wait could never end.
	Await(ctx context.Context, reference string) error
}

// Job is a job that is being enqueued.
type Job struct {
	Task, Partition string
	Payload         json.RawMessage
	// UniquePayload means that the payload is its unique key.
	UniquePayload bool
	DebounceKey   string
	OneRunPer     bool
	// Options is a regent.EnqueueOptions that includes what the task and the middleware add.
	Options any
}

// Task is a task that is ready to run.
type Task struct {
	Name       string
	Definition rest.QueueDefinition
	// Call makes one attempt. After an error, it also returns the ack that a worker would send.
	Call func(context.Context, rest.PoppedMessage) (*rest.AckItem, error)
}
