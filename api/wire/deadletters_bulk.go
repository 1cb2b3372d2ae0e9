package wire

import "time"

// DeadLetterFilter selects dead letters. Empty fields match everything.
type DeadLetterFilter struct {
	Queue         string `json:"queue,omitempty" query:"queue" doc:"Only this queue." example:"orders"`
	ConsumerGroup string `json:"consumerGroup,omitempty" query:"consumerGroup" doc:"Only this group." example:"billing"`
	Partition     string `json:"partition,omitempty" query:"partition" doc:"Only this partition."`
	TransactionID string `json:"transactionId,omitempty" query:"transactionId" doc:"Only this message."`
	Error         string `json:"error,omitempty" query:"error" doc:"Only errors that contain this text, case-sensitively."`
	Signature     string `json:"signature,omitempty" query:"signature" doc:"Only errors with this signature, as returned by the summary."`
	From          string `json:"from,omitempty" query:"from" doc:"Only failures at or after this time."`
	To            string `json:"to,omitempty" query:"to" doc:"Only failures before this time."`
}

// DeadLetterPage is a page of matching dead letters, newest first.
type DeadLetterPage struct {
	Messages []DeadLetter `json:"messages"`
	Next     string       `json:"next,omitempty" doc:"Pass as after to get the next page. Absent on the last page."`
}

// DeadLetterSummary counts matching dead letters and groups them by error.
type DeadLetterSummary struct {
	At      string            `json:"at" doc:"Time of the count. Pass it as to, so that a redrive or purge leaves later failures alone." example:"2026-07-30T09:12:44.011204Z"`
	Total   int64             `json:"total" doc:"All matching dead letters." example:"5000"`
	Sampled int64             `json:"sampled" doc:"How many of them, newest first, were grouped into causes; at most 10000." example:"5000"`
	Caught  int64             `json:"caught,omitempty" doc:"How many of those are child jobs that a redrive leaves out without includeCaught."`
	Causes  []DeadLetterCause `json:"causes" doc:"The 50 most frequent, most frequent first."`

	NeedRewind int64 `json:"needRewind,omitempty" doc:"How many of the sampled ones are jobs with steps that a redrive leaves out, because they would fail again."`
}

// DeadLetterCause counts the dead letters whose errors differ only in ids, dates and numbers.
type DeadLetterCause struct {
	Signature     string    `json:"signature" doc:"The error with ids, dates and numbers other than status codes replaced, or <none>." example:"card <n> declined"`
	Count         int64     `json:"count" example:"3200"`
	Queues        []string  `json:"queues" doc:"The first five affected queues by name."`
	FirstFailedAt time.Time `json:"firstFailedAt"`
	LastFailedAt  time.Time `json:"lastFailedAt"`
	Functions     []string  `json:"functions,omitempty" doc:"The first five Django tasks by name among the newest 100."`
}

// DeadLetterBatchRequest asks for one step of a redrive or purge.
type DeadLetterBatchRequest struct {
	DeadLetterFilter
	Recipients
	All     bool   `json:"all,omitempty" doc:"Must be true if no queue is given."`
	Limit   *int32 `json:"limit,omitempty" minimum:"1" maximum:"1000" doc:"Dead letters in this step. The default is 100." example:"500"`
	After   string `json:"after,omitempty" doc:"The value of next from the previous step."`
	Details bool   `json:"details,omitempty" doc:"Redrive only: list the result for each dead letter."`

	IncludeCaught bool `json:"includeCaught,omitempty" doc:"Redrive only: also redrive the child jobs whose parents have continued without them."`
}

// RedriveResponse counts the results of one step of a redrive.
type RedriveResponse struct {
	Moved     int              `json:"moved" doc:"Appended to their partitions and deleted." example:"500"`
	Duplicate int              `json:"duplicate" doc:"Kept, because the partition already has the transactionId, or an unfinished job has the unique key." example:"0"`
	Failed    int              `json:"failed" doc:"Kept, because the payload cannot be pushed, or a job with steps would fail again without a rewind." example:"0"`
	Busy      int              `json:"busy" doc:"Kept, because another session held a lock. Another redrive can move them." example:"0"`
	Caught    int              `json:"caught,omitempty" doc:"Left out without includeCaught, and not listed in kept: child jobs whose parents have continued without them."`
	Gone      int              `json:"gone" doc:"Redriven or deleted concurrently." example:"0"`
	Kept      []KeptDeadLetter `json:"kept"`
	Next      string           `json:"next,omitempty" doc:"Pass as after to continue. Absent when the redrive is complete."`
	Results   []RedriveResult  `json:"results,omitempty" doc:"Only with details."`
}

// RedriveResult tells what a redrive has done with one dead letter.
type RedriveResult struct {
	DlqID         string    `json:"dlqId" format:"uuid"`
	Result        string    `json:"result" enum:"moved,duplicate,failed,busy,gone,caught"`
	Queue         string    `json:"queue"`
	Partition     string    `json:"partition"`
	ConsumerGroup string    `json:"consumerGroup"`
	TransactionID string    `json:"transactionId"`
	FailedAt      time.Time `json:"failedAt"`
	Offset        *int64    `json:"offset" nullable:"true" doc:"That of the new message."`
	Error         string    `json:"error,omitempty"`
}

// KeptDeadLetter is a dead letter that a redrive did not move.
type KeptDeadLetter struct {
	ID     string `json:"id" format:"uuid"`
	Result string `json:"result" enum:"duplicate,failed,busy"`
	Error  string `json:"error"`
}

// PurgeResponse is the result of deleting one dead letter, or of one step of a purge.
type PurgeResponse struct {
	Deleted int    `json:"deleted" example:"500"`
	Next    string `json:"next,omitempty" doc:"Pass as after to continue. Absent when the purge is complete."`
}
