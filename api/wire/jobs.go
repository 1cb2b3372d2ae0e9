package wire

import (
	"encoding/json"
	"regexp"
	"time"
)

// Job tells what has become of a message in one consumer group.
type Job struct {
	Reference     string          `json:"reference" doc:"Identifies the job in later calls."`
	State         string          `json:"state" enum:"scheduled,pending,running,retrying,canceling,canceled,completed,dead_letter,unknown" doc:"canceling: it will not be retried, but a consumer has it, or its children or its hook on_cancel have not ended. unknown: it was not stored, or has been deleted."`
	Queue         string          `json:"queue" doc:"After a redrive, queue, partition and offset are those of the new message." example:"orders"`
	Partition     string          `json:"partition" example:"customer-17"`
	TransactionID string          `json:"transactionId" example:"order-4711"`
	PartitionID   *string         `json:"partitionId" nullable:"true" doc:"Null unless the message was found."`
	Offset        *int64          `json:"offset" nullable:"true" doc:"Null unless the message was found."`
	ConsumerGroup *string         `json:"consumerGroup" nullable:"true" doc:"The group whose state this is. __QUEUE_MODE__ means consumers without a group." example:"billing"`
	Attempts      *int32          `json:"attempts" nullable:"true" doc:"Deliveries so far. Except on the queue of a task, a completed job has attempts and worker only if it has an output."`
	LastError     *string         `json:"lastError" nullable:"true"`
	Worker        *string         `json:"worker" nullable:"true" doc:"Name of the worker that has it or had it last."`
	RunAt         *time.Time      `json:"runAt" nullable:"true" doc:"The time of its timer or of its next retry."`
	Limited       bool            `json:"limited" doc:"Whether partitionConcurrency, partitionRate or a hold on its key keeps it from starting."`
	DeadLetterID  *string         `json:"deadLetterId" nullable:"true"`
	Output        json.RawMessage `json:"output,omitempty" doc:"The JSON value that its handler has stored. Absent if there is none or it has expired."`
	StartedAt     *time.Time      `json:"startedAt,omitempty" doc:"When it was last delivered."`
	FinishedAt    *time.Time      `json:"finishedAt,omitempty" doc:"When it ended. A completed job has times only on the queue of a task."`
	ReplacedBy    *int64          `json:"replacedBy,omitempty" doc:"The offset of the message that a conflating group has received instead. The job shares its state, error and output."`
	OutputError   *string         `json:"outputError,omitempty" doc:"Why the result of its handler could not be stored as the output."`
	Progress      json.RawMessage `json:"progress,omitempty" doc:"The JSON value that its handler has last reported as its progress."`
	ExpiresAt     *time.Time      `json:"expiresAt,omitempty" doc:"The time after which no attempt starts."`
	Expired       bool            `json:"expired,omitempty" doc:"Whether it is canceled because expiresAt has passed."`
	Why           *JobWait        `json:"why,omitempty" doc:"Only with explain, and while it is scheduled, pending, retrying or canceling."`
	OutputPending bool            `json:"outputPending,omitempty" doc:"Its handler has completed it in a transaction, and the worker has yet to store the result."`
	Postponed     bool            `json:"postponed,omitempty" doc:"Whether it is retrying because it waits for a time, a signal or children, and not because it has failed."`
	Details       *JobDetails     `json:"details,omitempty" doc:"Only with explain, and if the job was found."`
}

// JobDetails is what a person wants to know about a job beyond its status.
type JobDetails struct {
	Task        string     `json:"task" doc:"The dotted path of a Django task whose payload is not encrypted, or else the name of the queue." example:"emails"`
	CreatedAt   *time.Time `json:"createdAt,omitempty" doc:"When its message or timer was stored."`
	MaxAttempts int64      `json:"maxAttempts,omitempty" doc:"The attempts that it will have had if all remaining ones fail."`
	Postponed   bool       `json:"postponed,omitempty" doc:"Whether it is retrying because its handler has asked for a later time, and not because it has failed."`
	FailedAt    *time.Time `json:"failedAt,omitempty" doc:"The time of the last error of an unfinished job."`
	Stack       string     `json:"stack,omitempty" doc:"The stack trace of the last failure of an unfinished job or a dead letter."`

	HasJournal bool         `json:"hasJournal,omitempty" doc:"Whether its journal has any entry, including a signal."`
	Awaiting   *JobAwaiting `json:"awaiting,omitempty" doc:"What an unfinished job with steps waits for."`
	Parent     string       `json:"parent,omitempty" doc:"The reference of the job that has spawned it."`

	RecentEmittedAfter string `json:"recentEmittedAfter,omitempty" doc:"The cursor after which its latest 500 emitted items begin. Absent if it has never emitted a value."`

	AcceptsValues bool `json:"acceptsValues,omitempty" doc:"Whether it has a mailbox that is open."`
}

// Waits reports whether a job is still to run, but does not run now.
func (j Job) Waits() bool {
	return j.State == "scheduled" || j.State == "pending" || j.State == "retrying"
}

// IsInternalGroup reports whether no user has named a group. It is then queue mode, or that of a task with one run for each key.
func IsInternalGroup(group string) bool {
	return group == "" || group == "__QUEUE_MODE__" || group == "tasks"
}

var internalPartition = regexp.MustCompile(`^Default(-high|-low)?(-[0-9]{1,4})?$`)

// IsInternalPartition reports whether Regent has chosen a partition, and not the producer.
func IsInternalPartition(name string) bool { return internalPartition.MatchString(name) }

// OutputRequest stores the output of a leased message.
type OutputRequest struct {
	PartitionID   string          `json:"partitionId" doc:"The value from the popped message." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Offset        int64           `json:"offset" minimum:"0" doc:"The value from the popped message."`
	LeaseID       string          `json:"leaseId" doc:"The value from the popped message."`
	ConsumerGroup *string         `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the message." example:"billing"`
	Output        json.RawMessage `json:"output" doc:"Any JSON value of at most 64 KiB."`
	TTLSeconds    *int32          `json:"ttlSeconds,omitempty" nullable:"true" minimum:"1" maximum:"31536000" doc:"Seconds until it expires. By default that is a day, and on the queue of a task it stays as long as the job."`
	Error         *string         `json:"error,omitempty" doc:"Why the handler's result cannot be stored. The job then has no output, and this is its outputError unless it is empty."`
}

// ReservationRequest reserves the output of a leased job.
type ReservationRequest struct {
	PartitionID   string  `json:"partitionId" doc:"The value from the popped message." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Offset        int64   `json:"offset" minimum:"0" doc:"The value from the popped message."`
	LeaseID       string  `json:"leaseId" doc:"The value from the popped message."`
	ConsumerGroup *string `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the message." example:"billing"`
}

// ProgressRequest stores the progress of a leased message.
type ProgressRequest struct {
	PartitionID   string          `json:"partitionId" doc:"The value from the popped message." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Offset        int64           `json:"offset" minimum:"0" doc:"The value from the popped message."`
	LeaseID       string          `json:"leaseId" doc:"The value from the popped message."`
	ConsumerGroup *string         `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the message." example:"billing"`
	Progress      json.RawMessage `json:"progress" doc:"Any JSON value of at most 64 KiB."`
}

// RefusalRequest reports that a worker does not understand a leased job.
type RefusalRequest struct {
	PartitionID    string  `json:"partitionId" doc:"The value from the popped message." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Offset         int64   `json:"offset" minimum:"0" doc:"The value from the popped message."`
	LeaseID        string  `json:"leaseId" doc:"The value from the popped message."`
	ConsumerGroup  *string `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the message." example:"billing"`
	Error          string  `json:"error" minLength:"1" doc:"The reason, which the job's status shows in lastError."`
	RolloutSeconds int32   `json:"rolloutSeconds" minimum:"0" doc:"How long after its first refusal the job waits for another worker." example:"600"`
}

// RefusalResponse tells a worker what to do with a job that it does not understand.
type RefusalResponse struct {
	PostponeMs int32 `json:"postponeMs" doc:"Acknowledge the job as unstarted, with this as defaultRetryAfterMs. 0 means that its time is over, so it fails."`
}

// CancellationsRequest names the messages that a consumer holds.
type CancellationsRequest struct {
	ConsumerGroup *string       `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the messages." example:"billing"`
	Ranges        []OffsetRange `json:"ranges" maxItems:"10000" doc:"One range for each lease."`
}

// OffsetRange is a run of messages in a partition.
type OffsetRange struct {
	PartitionID string `json:"partitionId" example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	FirstOffset int64  `json:"firstOffset" minimum:"0"`
	LastOffset  int64  `json:"lastOffset" minimum:"0" doc:"The range includes it."`
}

// CancellationsResponse lists the canceled messages among those that a consumer holds.
type CancellationsResponse struct {
	Canceled []CanceledMessage `json:"canceled" doc:"At most 10000."`
}

// CanceledMessage identifies a message that has been canceled.
type CanceledMessage struct {
	PartitionID string `json:"partitionId" example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Offset      int64  `json:"offset"`
	Deferred    bool   `json:"deferred,omitempty" doc:"Do not interrupt its handler, because the hook on_cancel must see what that does. Keep asking: a forced cancellation ends this."`
}

// JobCounts counts the timers and stored messages of a queue by their state in one group.
type JobCounts struct {
	Scheduled  int64 `json:"scheduled" doc:"Timers of the queue."`
	Pending    int64 `json:"pending"`
	Running    int64 `json:"running" doc:"Includes those that are canceling."`
	Retrying   int64 `json:"retrying"`
	DeadLetter int64 `json:"dead_letter"`
	Canceled   int64 `json:"canceled"`
	Completed  int64 `json:"completed"`
	Partial    bool  `json:"partial,omitempty" doc:"Whether maxPartitions has stopped the count. All counts but scheduled are then lower bounds."`
}

// ListedJob is a Job without its output and progress.
type ListedJob struct {
	Job
	CreatedAt *time.Time `json:"createdAt" nullable:"true" doc:"When the message was stored; null if only its dead letter remains."`
	Parent    string     `json:"parent,omitempty" doc:"The reference of the job that has spawned it."`

	RecentEmittedAfter string `json:"recentEmittedAfter,omitempty" doc:"The cursor after which its latest 500 emitted items begin. Absent if it has never emitted a value."`
}

// JobPage is a page of the jobs that have one state.
type JobPage struct {
	Jobs []ListedJob `json:"jobs"`
	Next string      `json:"next,omitempty" doc:"Pass it as after for the next page, even if this one is empty."`
}

// LimitedPartition is a partition whose messages wait for a limit of their group.
type LimitedPartition struct {
	Partition   string     `json:"partition" example:"customer-17"`
	PartitionID string     `json:"partitionId"`
	Limit       string     `json:"limit" enum:"partitionConcurrency,partitionRate" doc:"The control that it has reached."`
	Waiting     int64      `json:"waiting" doc:"Pending messages without a lease."`
	NextTokenAt *time.Time `json:"nextTokenAt" nullable:"true" doc:"When partitionRate allows the next delivery; null if it does now."`
}

// LimitedPartitionPage is a page of LimitedPartition.
type LimitedPartitionPage struct {
	Partitions []LimitedPartition `json:"partitions"`
	Next       string             `json:"next,omitempty" doc:"Pass it as after for the next page."`
	Partial    bool               `json:"partial,omitempty" doc:"Whether the queue is too large to scan, so that further partitions may be at a limit."`
}
