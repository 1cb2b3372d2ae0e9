package wire

import (
	"encoding/json"
	"time"
)

// QueueDefinition is what the code of a task says about its queue. The limits apply to the task's group.
type QueueDefinition struct {
	Ordered        bool   `json:"ordered,omitempty" doc:"Whether the task needs the order of each partition."`
	Conflation     bool   `json:"conflation,omitempty" doc:"Whether the task has one run for each partition. Its workers then use the group tasks instead of queue mode."`
	RetryLimit     *int32 `json:"retryLimit,omitempty" nullable:"true" minimum:"0" doc:"Retries before a job becomes a dead letter; 12 in a new queue." example:"5"`
	RetryBackoffMs *int32 `json:"retryBackoffMs,omitempty" nullable:"true" minimum:"0" doc:"Delay before the first retry; 5000 in a new queue." example:"1000"`

	MaxConcurrency       *int32     `json:"maxConcurrency,omitempty" nullable:"true" minimum:"1" maximum:"1000000" doc:"Jobs that may run at once." example:"4"`
	RateLimit            *RateLimit `json:"rateLimit,omitempty" doc:"Limits deliveries, including repeated ones."`
	PartitionConcurrency *int32     `json:"partitionConcurrency,omitempty" nullable:"true" minimum:"1" maximum:"1000" doc:"Jobs of one partition that may run at once." example:"2"`
	PartitionRate        *RateLimit `json:"partitionRate,omitempty" doc:"Limits the deliveries from each partition."`

	RetryBackoffMaxMs *int32          `json:"retryBackoffMaxMs,omitempty" nullable:"true" minimum:"0" doc:"Longest delay between attempts; 3600000 in a new queue." example:"600000"`
	Schedules         *[]TaskSchedule `json:"schedules,omitempty" doc:"Up to 1000 periodic jobs. The queue has those of the definition in force. A producer's are ignored."`
	Jobs              *JobRules       `json:"jobs,omitempty" doc:"The rules for each job, which apply to all calls but the task's own. Without this member they are unknown."`
}

// JobRules is what the code of a task does to each of its jobs.
type JobRules struct {
	Unique         bool    `json:"unique,omitempty" doc:"A job is a duplicate while one with an equal payload is unfinished."`
	NeedsUniqueKey bool    `json:"needsUniqueKey,omitempty" doc:"The code computes a uniqueKey, so other callers must give it."`
	NeedsPartition bool    `json:"needsPartition,omitempty" doc:"The code computes a partition, so other callers must give it."`
	Priority       *string `json:"priority,omitempty" nullable:"true" doc:"high, normal or low. A job with a partition does not get it." example:"high"`
	ExpiresMs      *int64  `json:"expiresMs,omitempty" nullable:"true" minimum:"1" doc:"Cancels a job unless it starts within this time after it is due." example:"300000"`
	OnCancel       bool    `json:"onCancel,omitempty" doc:"The task has the hook on_cancel, so a job that has been delivered stays canceling until that has run."`
	Mailbox        bool    `json:"mailbox,omitempty" doc:"Each job has a mailbox, which its worker closes before it completes the job."`

	Parameters json.RawMessage `json:"parameters,omitempty" doc:"Describes the function of a Python task, so that each call has one stored form."`
}

// TaskSchedule is a periodic job of a task. Like the rest of a definition, its payload is never encrypted.
type TaskSchedule struct {
	Name      string            `json:"name" doc:"Name of the schedule within its queue." example:"cron"`
	Cron      string            `json:"cron" doc:"As in a schedule." example:"0 6 * * *"`
	Timezone  *string           `json:"timezone,omitempty" nullable:"true" doc:"An IANA name. Defaults to UTC." example:"Europe/Berlin"`
	Payload   json.RawMessage   `json:"payload,omitempty" doc:"Any JSON value; by default null."`
	Partition *string           `json:"partition,omitempty" nullable:"true" doc:"Defaults to Default."`
	Priority  *string           `json:"priority,omitempty" nullable:"true" doc:"high, normal or low."`
	Headers   map[string]string `json:"headers,omitempty"`
	Unique    bool              `json:"unique,omitempty" doc:"Skips a time while a unique job with an equal payload is unfinished."`
	UniqueKey *string           `json:"uniqueKey,omitempty" nullable:"true" doc:"Like unique, with this key in place of the payload."`
	ExpiresMs *int64            `json:"expiresMs,omitempty" nullable:"true" minimum:"1" doc:"Cancels a job unless it starts within this time after it is due."`
}

// EnsureJobQueueResponse tells whether a producer's definition has created its queue.
type EnsureJobQueueResponse struct {
	Created bool `json:"created" doc:"False if the queue already existed."`
}

// DefineJobQueueResponse tells what a worker's definition has changed.
type DefineJobQueueResponse struct {
	Created  bool     `json:"created" doc:"False if the queue already existed."`
	Changed  []string `json:"changed" doc:"The members that were applied because they differ from the previous definition."`
	Warnings []string `json:"warnings" doc:"One sentence for each member in which the queue differs from the definition."`
}

// TaskDefinition is a definition that workers of a task have had.
type TaskDefinition struct {
	Number      int32           `json:"number" doc:"Counts the definitions in the order in which they were first seen."`
	State       string          `json:"state" enum:"in_force,active,lapsed,retired" doc:"The newest active definition is in force. lapsed: it has ended, because it had no worker for five minutes while another had one."`
	Definition  QueueDefinition `json:"definition"`
	FirstSeenAt time.Time       `json:"firstSeenAt"`
	LastSeenAt  time.Time       `json:"lastSeenAt"`
}

// TaskDefinitions lists the definitions of a task.
type TaskDefinitions struct {
	Definitions []TaskDefinition `json:"definitions" doc:"Newest first."`
}

// RetireDefinitionRequest names a definition of a task.
type RetireDefinitionRequest struct {
	Number int32 `json:"number" minimum:"1" doc:"Its number in the list of definitions."`
}

// QueueTask is what a queue has because it is a task.
type QueueTask struct {
	ConsumerGroup string `json:"consumerGroup" doc:"The group that runs its jobs. It cannot be moved or deleted." example:"__QUEUE_MODE__"`
}

// KindChangeRequest asks to make a queue a task, or a task a log.
type KindChangeRequest struct {
	DryRun bool `json:"dryRun,omitempty" doc:"Only report what would be affected."`
}

// KindChange tells what a change of a queue's kind affects.
type KindChange struct {
	Queue         string   `json:"queue" example:"emails"`
	PreviousKind  string   `json:"previousKind" enum:"task,log,undecided"`
	Changed       bool     `json:"changed" doc:"False if there is nothing to change."`
	DryRun        bool     `json:"dryRun"`
	ConsumerGroup string   `json:"consumerGroup" doc:"The group of the task." example:"__QUEUE_MODE__"`
	Jobs          int64    `json:"jobs" doc:"The stored messages that this group has not finished."`
	Approximate   bool     `json:"approximate" doc:"The queue has so many partitions that jobs covers only a sample."`
	Timers        int64    `json:"timers"`
	Schedules     int64    `json:"schedules"`
	OtherGroups   []string `json:"otherGroups" doc:"Up to 100 other groups that read the queue."`
}
