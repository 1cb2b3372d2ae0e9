package wire

import (
	"encoding/json"
	"time"
)

// JournalEntry is a step, wait, signal, spawn or patch of a job. Its kind, name and number identify it.
type JournalEntry struct {
	Kind      string          `json:"kind" doc:"One of step, sleep, signal, signal_wait, spawn, child_wait, patch, mailbox_value, mailbox_wait and mailbox_close. Later releases may add others." example:"step"`
	Name      string          `json:"name" example:"charge"`
	Number    int32           `json:"number" doc:"Counts from 0 the waits for the same signal or children, or for a value under the same name. It is 0 for the other kinds."`
	Call      int32           `json:"call,omitempty" doc:"Orders the steps, waits and spawns as the job's function has called them. A signal has none, and a patch has that of the call before it, if any."`
	State     string          `json:"state" doc:"One of completed, retrying and failed (a step), waiting, timed_out (a wait) and started (a spawn that has not read all of its items). A mailbox_value is unread, received, or returned by mailbox_close." example:"completed"`
	Value     json.RawMessage `json:"value,omitempty" doc:"The result of a step, the value of a signal or the answer of a patch. A mailbox_value, whose name is its id, and the wait that has received it have that value; a mailbox_close has the number of values that it has returned. A completed child_wait has an object with the numbers completed and failed, and the task of the children."`
	Encrypted bool            `json:"encrypted,omitempty" doc:"The value is still encrypted, because this server lacks its key. The routes for workers return 503 instead."`
	Error     *string         `json:"error,omitempty" doc:"The latest error of a step, or for a child_wait that of the first child that has failed."`
	ErrorType *string         `json:"errorType,omitempty" doc:"The name of the type of a step's error." example:"TimeoutError"`
	Errors    int32           `json:"errors,omitempty" doc:"How often a step that is retrying or has failed has had an error."`
	CreatedAt time.Time       `json:"createdAt" doc:"When a step or signal was recorded, or when a wait or spawn began."`
	EndedAt   *time.Time      `json:"endedAt,omitempty" doc:"When the end of a wait or spawn was recorded."`
	Until     *time.Time      `json:"until,omitempty" doc:"When a sleep ends, or a wait times out."`
	Children  *ChildCounts    `json:"children,omitempty" doc:"Only for a spawn, and only when the journal is read by the job's reference."`

	Outputs []json.RawMessage `json:"outputs,omitempty" doc:"Only for a worker, and only if a child_wait has few and small outputs: those of all its children, in order."`

	Returned []MailboxValue `json:"returned,omitempty" doc:"Only for a worker: the values that a mailbox_close returns, in order."`
}

// ChildCounts counts the children of a spawn.
type ChildCounts struct {
	Task       string `json:"task" doc:"The name of their queue." example:"pages"`
	Total      int64  `json:"total"`
	Completed  int64  `json:"completed"`
	Failed     int64  `json:"failed" doc:"Dead letters, and children that were canceled, have expired or have been deleted."`
	Unfinished int64  `json:"unfinished"`
	Canceled   int64  `json:"canceled,omitempty" doc:"Those of the failed ones that were canceled or have expired."`
}

// JournalPage is a page of a job's journal.
type JournalPage struct {
	Entries []JournalEntry `json:"entries" nullable:"false" doc:"In the order in which they were created."`
	Next    string         `json:"next,omitempty" doc:"Pass it as after for the next page."`
}

// Child is the outcome of one child of a job.
type Child struct {
	Index      int32           `json:"index" doc:"Counts from 0 the children of the spawn, in the order in which they were enqueued."`
	Reference  string          `json:"reference" doc:"Identifies the child in other calls."`
	State      string          `json:"state" doc:"One of unfinished, completed, dead_letter, canceled and unknown, which means that it was deleted before it ended." example:"completed"`
	Output     json.RawMessage `json:"output,omitempty" doc:"The output of a completed child, or null if it has returned none."`
	Encrypted  bool            `json:"encrypted,omitempty" hidden:"true"` // only in SQL, which cannot decrypt the output
	OutputLost bool            `json:"outputLost,omitempty" doc:"The child has completed, but its output could not be stored, or the spawn already had 16 MiB of outputs."`
	Error      *string         `json:"error,omitempty" doc:"The beginning of the last error of a child that has failed, or the reason why its output is lost."`
}

// ChildPage is a page of the children of a spawn.
type ChildPage struct {
	Children []Child `json:"children" nullable:"false" doc:"In the order in which they were enqueued."`
	Next     string  `json:"next,omitempty" doc:"Pass it as after for the next page."`
}

// SignalRequest sends a signal to a job.
type SignalRequest struct {
	_     struct{}        `additionalProperties:"false"`
	Name  string          `json:"name" minLength:"1" maxLength:"255" example:"approved"`
	Value json.RawMessage `json:"value,omitempty" doc:"Any JSON value of at most 1 MiB; by default null."`
}

// SignalResponse tells whether a signal is the first of its name.
type SignalResponse struct {
	Duplicate bool `json:"duplicate" doc:"Whether the job already had a signal with this name, which it keeps."`
}

// RedriveJobRequest redrives a job that is a dead letter.
type RedriveJobRequest struct {
	_        struct{} `additionalProperties:"false"`
	FromStep *string  `json:"fromStep,omitempty" minLength:"1" maxLength:"255" doc:"The name of a step, wait or spawn. That entry and all later ones are forgotten too." example:"hotel"`
	DryRun   bool     `json:"dryRun,omitempty" doc:"Only list the entries."`
}

// RedriveJobResponse tells what a redrive does to a job's journal.
type RedriveJobResponse struct {
	Kept      []JournalEntry `json:"kept" nullable:"false" doc:"The entries that the job replays, in the order in which they were created."`
	Forgotten []JournalEntry `json:"forgotten" nullable:"false" doc:"The entries that are deleted, so that the job repeats their calls."`

	CanceledChildren int64 `json:"canceledChildren,omitempty" doc:"The unfinished children of the forgotten spawns and their descendants, which are canceled."`
	RedrivenChildren int64 `json:"redrivenChildren,omitempty" doc:"The failed and expired children of the forgotten waits whose spawns are kept. They run again."`
}

// JobLease names a job that a worker holds.
type JobLease struct {
	PartitionID   string  `json:"partitionId" doc:"The value from the popped message." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Offset        int64   `json:"offset" minimum:"0" doc:"The value from the popped message."`
	LeaseID       string  `json:"leaseId" doc:"The value from the popped message."`
	ConsumerGroup *string `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the message." example:"billing"`
}

// OpenJournalRequest asks for the entries that a job replays.
type OpenJournalRequest struct {
	JobLease
	Step *string `json:"step,omitempty" nullable:"true" doc:"Returns only the step with this name. If it has ended, the job gets all of its attempts again, so send this after the commit of a step's transaction."`
}

// OpenJournalResponse has the entries that a job replays.
type OpenJournalResponse struct {
	JournalID   string         `json:"journalId" doc:"A UUID that is unique to the job, and changes only in a redrive with fromStep. The key of a step is the UUID version 5 of its name in this namespace."`
	Entries     []JournalEntry `json:"entries" nullable:"false" doc:"The steps, waits, spawns and patches that have ended. It has no signals."`
	Retrying    []JournalEntry `json:"retrying,omitempty" doc:"The calls that the job will repeat: steps that have had an error, and waits and spawns that have not ended."`
	Emitted     []string       `json:"emitted,omitempty" doc:"The steps that have emitted values and have not ended. When one runs again, its first batch retracts them."`
	PostponeMs  int64          `json:"postponeMs,omitempty" doc:"Children that a rewind has forgotten have not ended, so postpone the job before its first call. It is delivered earlier when they end."`
	Canceled    bool           `json:"canceled,omitempty" doc:"Whether the job has been canceled."`
	LastAttempt bool           `json:"lastAttempt,omitempty" doc:"The job has no retry left. It replaces the value from the popped message."`
}

// RecordResultRequest records the result or an error of a step.
type RecordResultRequest struct {
	JobLease
	Name       string          `json:"name" example:"charge"`
	Call       int32           `json:"call,omitempty" minimum:"0" doc:"One more than the highest call among the entries that this run has reached. By default, the entry follows all others."`
	Value      json.RawMessage `json:"value,omitempty" doc:"Any JSON value of at most 1 MiB; by default null."`
	Error      *string         `json:"error,omitempty" nullable:"true" doc:"The error of the step, in place of a value. It is counted once for each lease."`
	ErrorType  *string         `json:"errorType,omitempty" nullable:"true" doc:"The name of the error's type." example:"TimeoutError"`
	MayRetry   bool            `json:"mayRetry,omitempty" doc:"The error is final only if the step has no retry left. Without this, it is final."`
	RetryLimit *int32          `json:"retryLimit,omitempty" nullable:"true" minimum:"0" doc:"Replaces the limit of the job's task for this step."`
}

// RecordResultResponse tells which result of a step counts. It is never empty, so that it differs from a proxy's response.
type RecordResultResponse struct {
	Earlier      *JournalEntry `json:"earlier,omitempty" doc:"The entry that the step already had. It counts in place of this request."`
	Failure      *JournalEntry `json:"failure,omitempty" doc:"The entry of the step, if the error of this request is final."`
	Retry        bool          `json:"retry,omitempty" doc:"The error is not final. End the attempt with it, and acknowledge the job as failed."`
	RetryAfterMs *int32        `json:"retryAfterMs,omitempty" doc:"The step has its own limit, so acknowledge the job with the status retry and this delay instead."`
	LastAttempt  bool          `json:"lastAttempt,omitempty" doc:"The job has no retry left. It replaces the value from the popped message."`
	Canceled     bool          `json:"canceled" required:"false" doc:"Whether the job has been canceled."`
}

// JournalCall has exactly one of its members.
type JournalCall struct {
	Open   *OpenJournalRequest  `json:"open,omitempty"`
	Record *RecordResultRequest `json:"record,omitempty"`
}

// JournalBatchRequest has calls of one or more jobs.
type JournalBatchRequest struct {
	Calls []JournalCall `json:"calls" nullable:"false" minItems:"1" maxItems:"64" doc:"Each has either open or record. Their order is not significant."`
}

// JournalAnswer has exactly one of its members.
type JournalAnswer struct {
	Open   *OpenJournalResponse  `json:"open,omitempty"`
	Record *RecordResultResponse `json:"record,omitempty"`
	Alone  bool                  `json:"alone,omitempty" doc:"The call would fail, or would delay the others. Repeat it as the only call of a request."`
}

// JournalBatchResponse answers a JournalBatchRequest.
type JournalBatchResponse struct {
	Results []JournalAnswer `json:"results" nullable:"false" doc:"One for each call, in the same order."`
}

// SpawnRequest enqueues a chunk of a job's children.
type SpawnRequest struct {
	JobLease
	Name     string            `json:"name" example:"pages"`
	Call     int32             `json:"call,omitempty" minimum:"0" doc:"One more than the highest call among the entries that this run has reached. By default, the entry follows all others."`
	Queue    string            `json:"queue" minLength:"1" maxLength:"255" doc:"The queue of the children's task, which the caller has already defined." example:"pages"`
	Position int32             `json:"position" minimum:"0" doc:"The number of items that this lease has sent in its earlier chunks."`
	Last     bool              `json:"last,omitempty" doc:"Whether this chunk ends the spawn. It may be empty."`
	Jobs     []NewJob          `json:"jobs" nullable:"false" maxItems:"1000" doc:"An id identifies a job only within the spawn, unless the job has an element in items. The request is safe to repeat without ids."`
	Items    []json.RawMessage `json:"items,omitempty" maxItems:"1000" doc:"For jobs whose id or payload has a generated part: one value for each job, by which a later run recognizes it. null means its id, or else its payload."`
}

// SpawnResponse tells a worker whether to continue. It is never empty, so that it differs from a proxy's response.
type SpawnResponse struct {
	Canceled bool `json:"canceled" required:"false" doc:"Whether the parent has been canceled."`
}

// AwaitRequest begins a wait, or asks how it has ended. It also asks for the answer of a patch.
type AwaitRequest struct {
	JobLease
	Kind      string     `json:"kind" enum:"sleep,signal_wait,child_wait,patch,mailbox_wait,mailbox_close"`
	Name      string     `json:"name" doc:"The name of the sleep, signal, spawn, patch or mailbox_wait. That of a mailbox_close is close_mailbox." example:"approved"`
	Number    int32      `json:"number,omitempty" minimum:"0" doc:"How often the job's function has already waited for this signal or these children, or for a value under this name."`
	Call      int32      `json:"call,omitempty" minimum:"0" doc:"One more than the highest call among the entries that this run has reached. By default, the entry follows all others. A patch needs it, and leaves the number to the next call."`
	TimeoutMs *int64     `json:"timeoutMs,omitempty" nullable:"true" minimum:"0" doc:"The duration of a sleep, or the timeout of another wait. Only the request that begins the wait counts."`
	Until     *time.Time `json:"until,omitempty" nullable:"true" doc:"Instead of timeoutMs."`
}

// AwaitResponse has the result of a wait, or else the time for which the worker postpones the job.
type AwaitResponse struct {
	Entry       JournalEntry `json:"entry"`
	PostponeMs  int64        `json:"postponeMs,omitempty" doc:"Only while the state is waiting; at most 365 days. The job is delivered earlier if its signal arrives or its children end."`
	LastAttempt bool         `json:"lastAttempt,omitempty" doc:"The job has no retry left. It replaces the value from the popped message."`
	Canceled    bool         `json:"canceled,omitempty" doc:"Whether the job has been canceled."`
}

// ReopenRequest names an entry whose failure ends the run of a job.
type ReopenRequest struct {
	JobLease
	Kind   string `json:"kind" enum:"step,signal_wait,child_wait,mailbox_wait"`
	Name   string `json:"name" example:"approved"`
	Number int32  `json:"number,omitempty" minimum:"0"`
}

// JobAwaiting is the wait that a job has begun and not yet seen end.
type JobAwaiting struct {
	Kind  string     `json:"kind" doc:"One of sleep, signal_wait, mailbox_wait and child_wait." example:"signal_wait"`
	Name  string     `json:"name" example:"approved"`
	Until *time.Time `json:"until,omitempty" doc:"When the sleep ends, or the wait times out."`
}
