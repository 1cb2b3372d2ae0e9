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
	// Connect receives the function that turns a regent.AnyTask into that task and its hooks.
	Connect(prepare func(task any, logger *slog.Logger) ([]Task, error))
	// Enqueue stores a job that has been checked.
	Enqueue(Job) (reference string, duplicate, canceling bool)
	// Spawn stores children of a running job. It returns an error for those that the server would refuse.
	Spawn(Chunk) error
	// IsCanceling reports whether the running job with an offset has been canceled.
	IsCanceling(offset int64) bool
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
	Ordered       bool
	HasMailbox    bool
	// Options is a regent.EnqueueOptions that includes what the task and the middleware add.
	Options any
}

// Chunk is a part of the children of a spawn.
type Chunk struct {
	// Parent is a reference, Name that of the spawn, and Queue that of the children.
	Parent, Name, Queue string
	// Call is the number of the spawn among the parent's calls.
	Call int32
	// IsFirst means that the parent's run has sent no children of this spawn before.
	IsFirst, IsLast bool
	Jobs            []Job
	// Task is the children's regent.AnyTask, or nil if it has no handler.
	Task any
}

// Task is a task that is ready to run.
type Task struct {
	Name       string
	Definition rest.QueueDefinition
	Steps      bool
	// Call makes one attempt. After an error, it also returns the ack that a worker would send.
	Call func(context.Context, rest.PoppedMessage) (*rest.AckItem, error)
}
