package wire

import "encoding/json"

// SendRequest adds a value to the mailbox of a job.
type SendRequest struct {
	_     struct{}        `additionalProperties:"false"`
	Value json.RawMessage `json:"value,omitempty" doc:"Any JSON value of at most 1 MiB; by default null."`
	ID    *string         `json:"id,omitempty" minLength:"1" maxLength:"255" doc:"The job keeps the first value with each id, which makes the request safe to retry. It is not encrypted." example:"message-17"`
}

// SendResponse tells whether a value is the first with its id.
type SendResponse struct {
	Duplicate bool `json:"duplicate" doc:"Whether the job already had a value with this id, which it keeps."`
}

// MailboxValue is a value that a job gets when it closes its mailbox.
type MailboxValue struct {
	Value     json.RawMessage `json:"value"`
	Encrypted bool            `json:"encrypted,omitempty" hidden:"true"` // only in SQL, which cannot decrypt the value
}

// EndMailboxResponse tells a worker whether it may complete a job.
type EndMailboxResponse struct {
	Unread int64 `json:"unread" doc:"The number of values that the job has not received."`
}
