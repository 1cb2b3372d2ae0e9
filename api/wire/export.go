package wire

import "time"

// ExportPage is a page of an export.
type ExportPage struct {
	Records []ExportRecord `json:"records"`
	Next    string         `json:"next,omitempty" doc:"Pass it as after for the next page, even if this one is empty. Absent when the export is complete."`
}

// ExportRecord is an exported message, dead letter or job. Members that do not apply to it are absent.
type ExportRecord struct {
	Queue         string     `json:"queue" example:"orders"`
	Partition     string     `json:"partition" example:"customer-17"`
	IsNumbered    bool       `json:"isNumbered,omitempty" doc:"Whether the partition is a numbered one, as those of a Kafka topic are."`
	TransactionID string     `json:"transactionId" example:"order-4711"`
	Key           string     `json:"key,omitempty" doc:"The message key. The key of a task's job is its partition."`
	Headers       Headers    `json:"headers,omitempty"`
	PartitionID   string     `json:"partitionId,omitempty"`
	Offset        *int64     `json:"offset,omitempty" nullable:"false"`
	ID            string     `json:"id,omitempty" doc:"The message id."`
	TraceID       string     `json:"traceId,omitempty"`
	ProducerSub   string     `json:"producerSub,omitempty"`
	Reference     string     `json:"reference,omitempty" doc:"Identifies a job."`
	Task          string     `json:"task,omitempty"`
	State         string     `json:"state,omitempty" doc:"The state of a job, which can also be postponed."`
	ConsumerGroup string     `json:"consumerGroup,omitempty"`
	DeadLetterID  string     `json:"deadLetterId,omitempty"`
	Attempts      int32      `json:"attempts,omitempty" doc:"The deliveries of a job."`
	RetryCount    int32      `json:"retryCount,omitempty" doc:"Failed attempts before the message became a dead letter."`
	ErrorMessage  string     `json:"errorMessage,omitempty" doc:"The last error. Except for a dead letter, at most its first 1000 characters."`
	Stack         string     `json:"stack,omitempty" doc:"The stack trace of a dead letter."`
	CreatedAt     *time.Time `json:"createdAt,omitempty"`
	RunAt         *time.Time `json:"runAt,omitempty" doc:"When the delay, back-off or postponement of a job ends."`
	FinishedAt    *time.Time `json:"finishedAt,omitempty"`
	FailedAt      *time.Time `json:"failedAt,omitempty"`
	IsEncrypted   bool       `json:"isEncrypted,omitempty" doc:"Whether it is stored encrypted. The export has its plaintext."`
	Payload       *string    `json:"payload,omitempty" nullable:"false" doc:"The payload's exact JSON text, as a string. Absent if it is lost." example:"{\"total\":12.5}"`
}
