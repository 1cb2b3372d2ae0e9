package wire

// PushRequest is the body of a push.
type PushRequest struct {
	Items []PushItem `json:"items" doc:"Messages for any queues and partitions. Messages for one partition keep their order. At most 250000 by default (REGENT_MAX_ITEMS). They are stored in atomic parts of up to 10000 messages and 4 MiB for one partition."`
}

// PushItem is one message to store.
type PushItem struct {
	Queue         *string          `json:"queue" nullable:"false" maxLength:"255" doc:"Created with defaults on first use." example:"orders"`
	Partition     *string          `json:"partition,omitempty" nullable:"true" maxLength:"255" doc:"Defaults to Default. Order is kept inside a partition." example:"customer-17"`
	Payload       any              `json:"payload" doc:"Any JSON value, including null. It is delivered byte for byte."`
	TransactionID *string          `json:"transactionId,omitempty" nullable:"true" maxLength:"65535" doc:"The deduplication key. Defaults to the message id." example:"order-4711"`
	Key           *string          `json:"key,omitempty" nullable:"true" maxLength:"1024" doc:"Message key. Compacted queues keep the latest message of each key."`
	Headers       *Headers         `json:"headers,omitempty" maxProperties:"128" doc:"Text that travels with the message and is never encrypted. At most 16384 bytes of names and values."`
	Definition    *QueueDefinition `json:"definition,omitempty" separate:"true" doc:"For the job of a task whose queue may not exist yet. It is applied first, as by POST /api/v1/resources/queues/{queue}/definition, and is spooled with the job."`

	ApplyDefinition *bool `json:"applyDefinition,omitempty" nullable:"true" doc:"By default, a message for a task gets the uniqueness, priority and expiry of its stored definition, and must have the keys that its code computes. A caller that has the task's code sends false."`
	Ordered         *bool `json:"ordered,omitempty" nullable:"true" doc:"Says that the message is a job of a task with order_by or one_run_per, and must not be spooled."`
}

// PushResult is the result for one item of a push.
type PushResult struct {
	Index         int    `json:"index" doc:"Position in the request."`
	MessageID     string `json:"message_id" format:"uuid" doc:"The message id. For a duplicate, the id of the original, or all zeros if that was deleted. For a buffered message, the generated transaction id, or all zeros if the client sent one."`
	TransactionID string `json:"transaction_id" doc:"The deduplication key that was used."`
	QueueName     string `json:"queueName"`
	Status        string `json:"status" enum:"queued,duplicate,buffered,failed" doc:"queued: stored. duplicate: already stored, or its task is unique and has such a job. buffered: on the server's disk, to be stored exactly once when the database accepts it. failed: not stored."`
	Error         string `json:"error,omitempty" doc:"Why it failed."`
	Reference     string `json:"reference,omitempty" doc:"Identifies the job for status, cancel and retry. Absent if it failed."`
}
