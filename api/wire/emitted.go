package wire

import "encoding/json"

// EmittedBatch holds consecutive values of one run of a step, or of a job without steps.
type EmittedBatch struct {
	JobLease
	Step   string            `json:"step,omitempty" doc:"The name of the running step. A job without steps has none." example:"answer"`
	Run    int64             `json:"run,omitempty" minimum:"0" doc:"Raise it when the step or job runs again under the same lease."`
	Batch  int32             `json:"batch" minimum:"0" doc:"Counts the batches of the run. Send the next one only when this one is stored."`
	Values []json.RawMessage `json:"values" nullable:"false" maxItems:"1000" doc:"JSON values of at most 1 MiB each."`
}

// EmitRequest stores the values that several leased jobs have emitted.
type EmitRequest struct {
	Batches []EmittedBatch `json:"batches" nullable:"false" minItems:"1" maxItems:"64" doc:"At most one for each step or job."`
}

// EmitResult tells what has become of a batch.
type EmitResult struct {
	Status string `json:"status" doc:"One of these. stored: the job has the values. busy: send the batch again. dropped: send no further values of this run, because the job has 16 MiB of them or the step has been recorded. lease_lost: the lease has ended. refused: the batch cannot be stored." example:"stored"`
	Error  string `json:"error,omitempty" doc:"Why it is refused."`
}

// EmitResponse answers an EmitRequest.
type EmitResponse struct {
	Results []EmitResult `json:"results" nullable:"false" doc:"In the order of the batches."`
}

// EmittedItem is a value that a job has emitted, or a notice about the values of a step.
type EmittedItem struct {
	Cursor    string          `json:"cursor" doc:"Pass it as after to continue behind this item." example:"17"`
	Step      string          `json:"step,omitempty" doc:"Absent for a job without steps." example:"answer"`
	Value     json.RawMessage `json:"value,omitempty" doc:"Absent from a notice."`
	Retracted bool            `json:"retracted,omitempty" doc:"Discard the earlier items of this step, because it runs again or a rewind has forgotten it."`
	Truncated bool            `json:"truncated,omitempty" doc:"The further values of this step were dropped, because the job has 16 MiB of them."`
	Encrypted bool            `json:"encrypted,omitempty" doc:"The value is missing, because it is encrypted. Only the command line gets such items, when it uses no server."`
}

// Line returns the item for a person to read: its step, and its value or notice. A text has no quotation marks.
func (i EmittedItem) Line() string {
	text := string(i.Value)
	switch {
	case i.Retracted:
		text = "(the earlier values are retracted)"
	case i.Truncated:
		text = "(the further values were dropped, because the job has 16 MiB of them)"
	case i.Encrypted:
		text = "(encrypted)"
	default:
		_ = json.Unmarshal(i.Value, &text) // any other value stays JSON
	}
	if i.Step == "" {
		return text
	}
	return i.Step + ": " + text
}

// EmittedPage is a page of the items of a job.
type EmittedPage struct {
	Items  []EmittedItem `json:"items" nullable:"false"`
	Cursor string        `json:"cursor" doc:"Pass it as after in the next request." example:"17"`
	State  string        `json:"state" doc:"The state of the job when the page was read." example:"running"`
	More   bool          `json:"more" doc:"Further items are stored, so the next request need not wait."`
	Ended  bool          `json:"ended" doc:"The job has ended or is unknown, and has no further items."`
}

// JobUpdate answers a request that waits for news of a job.
type JobUpdate struct {
	Version string       `json:"version" doc:"Changes with the state, attempts and progress of the job. Pass it in the next request." example:"5f2b7c01e9a4d388"`
	Job     *Job         `json:"job,omitempty" doc:"The status, unless the request has had this version."`
	Emitted *EmittedPage `json:"emitted,omitempty" doc:"Only if the request has asked for it."`
}
