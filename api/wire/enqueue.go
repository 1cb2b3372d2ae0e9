package wire

import (
	"encoding/json"
	"time"
)

// UniqueKeyHeader is the header in which a job or a schedule has its unique key.
const UniqueKeyHeader = "regent-unique-key"

// ExpiresMsHeader is the header in which a schedule has the time that each of its jobs has to start.
const ExpiresMsHeader = "regent-expires-ms"

// EnqueueRequest stores jobs in one queue, all or nothing.
type EnqueueRequest struct {
	_     struct{} `additionalProperties:"false"`
	Queue string   `json:"queue" minLength:"1" maxLength:"255" example:"emails"`
	Jobs  []NewJob `json:"jobs" nullable:"false" doc:"At most 10000. Those of one partition keep their order."`

	ApplyDefinition *bool `json:"applyDefinition,omitempty" nullable:"true" doc:"A caller that has the task's code sends false, and then only the given options apply."`
}

// NewJob is a job to enqueue.
type NewJob struct {
	_             struct{}          `additionalProperties:"false"`
	Payload       json.RawMessage   `json:"payload,omitempty" required:"true" doc:"Any JSON value, which is stored byte for byte."`
	TransactionID *string           `json:"transactionId,omitempty" nullable:"true" doc:"Jobs with the same id are stored once within the deduplication window, and while the first is unfinished, unless they name different partitions. One that is still scheduled is replaced." example:"welcome-7"`
	Partition     *string           `json:"partition,omitempty" nullable:"true" doc:"Defaults to Default."`
	Priority      *string           `json:"priority,omitempty" nullable:"true" doc:"high, normal or low. It needs an unordered queue, and no partition." example:"high"`
	Headers       map[string]string `json:"headers,omitempty" doc:"The server sets regent-unique-key and regent-expires-at, and drops them here."`
	DelayMs       *int64            `json:"delayMs,omitempty" nullable:"true" doc:"Makes the job a timer that is due after this time."`
	DeliverAt     *time.Time        `json:"deliverAt,omitempty" nullable:"true" doc:"Instead of delayMs."`
	Unique        bool              `json:"unique,omitempty" doc:"Makes the job a duplicate while a unique job with an equal payload is unfinished."`
	UniqueKey     *string           `json:"uniqueKey,omitempty" nullable:"true" doc:"Like unique, with this key in place of the payload. It has at most 1024 bytes. An encrypted queue stores a keyed hash of it." example:"user-7"`
	ExpiresMs     *int64            `json:"expiresMs,omitempty" nullable:"true" minimum:"1" doc:"Cancels the job unless it starts within this time after it is due." example:"300000"`
	ExpiresAt     *time.Time        `json:"expiresAt,omitempty" nullable:"true" doc:"Instead of expiresMs."`
	DebounceKey   *string           `json:"debounceKey,omitempty" nullable:"true" doc:"Replaces the scheduled job with this key and partition, and is then reported as its duplicate. It has at most 512 bytes, and needs a delayed job that is alone in its request."`
}

// EnqueueResponse has a result for each job, in the order of the request.
type EnqueueResponse struct {
	Jobs []EnqueuedJob `json:"jobs"`
}

// EnqueuedJob names a job that has been stored, or the first job of which it is a duplicate.
type EnqueuedJob struct {
	Reference     string `json:"reference" doc:"Identifies the job in later calls."`
	Duplicate     bool   `json:"duplicate" doc:"Whether its id or unique key was taken. reference and transactionId are then those of the first job."`
	TransactionID string `json:"transactionId" example:"welcome-7"`
	Canceling     bool   `json:"canceling,omitempty" doc:"It repeats the id of a job that is canceled or has expired, so its work will not be done."`
}
