package wire

// TransactionRequest is the body of a transaction.
type TransactionRequest struct {
	Operations     []TransactionOperation `json:"operations" minItems:"1" doc:"Pushes and acknowledgments for any queues, partitions and groups. At most 250000 messages and acknowledgments by default (REGENT_MAX_ITEMS)."`
	RequiredLeases []string               `json:"requiredLeases,omitempty" nullable:"true" doc:"Leases under which the acknowledged messages were delivered."`
}

// TransactionOperation is a push of several items, a push of one message or an acknowledgment.
type TransactionOperation struct {
	Type  string            `json:"type" enum:"push,ack" example:"push"`
	Items []TransactionItem `json:"items,omitempty" nullable:"true" doc:"push: the messages. If omitted, the operation itself is the message."`
	TransactionItem
	PartitionID   string  `json:"partitionId,omitempty" doc:"ack: as delivered." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Status        *string `json:"status,omitempty" nullable:"true" doc:"ack: completed (also success, acked, ok, or none), retry, dlq; anything else is failed." example:"completed"`
	ConsumerGroup *string `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"ack: the group that received the message." example:"billing"`
	LeaseID       *string `json:"leaseId,omitempty" nullable:"true" doc:"ack: as delivered. Defaults to the group's current lease on the partition, if the request names any lease."`
	Error         *string `json:"error,omitempty" nullable:"true" doc:"ack: reason, kept with a dead letter."`
}

// TransactionItem is one message to store.
type TransactionItem struct {
	Queue         string  `json:"queue,omitempty" maxLength:"255" doc:"Created with defaults on first use." example:"orders"`
	Partition     *string `json:"partition,omitempty" nullable:"true" maxLength:"255" doc:"Defaults to Default." example:"customer-17"`
	Payload       any     `json:"payload,omitempty" doc:"Any JSON value, including null. Defaults to data, then to an empty object."`
	Data          any     `json:"data,omitempty" doc:"Alternative name for payload."`
	TransactionID *string `json:"transactionId,omitempty" nullable:"true" maxLength:"65535" doc:"push: the deduplication key; the message id if omitted or empty. ack: as delivered." example:"order-4711"`
	TraceID       any     `json:"traceId,omitempty" doc:"A UUID that is delivered with the message; anything else is dropped."`
	Key           *string `json:"key,omitempty" nullable:"true" maxLength:"1024" doc:"Message key. Compacted queues keep the latest message of each key."`
}

// TransactionResponse reports whether a transaction committed.
type TransactionResponse struct {
	TransactionID string              `json:"transactionId" format:"uuid" doc:"Identifies this request."`
	Success       bool                `json:"success" doc:"False if the transaction was rolled back."`
	Reason        string              `json:"reason,omitempty" enum:"duplicate,ack_rejected,payload_too_large,db_error" doc:"Why the transaction was rolled back."`
	Error         string              `json:"error,omitempty" doc:"The reason as text. Begins with QDUP when a pushed transactionId already exists, with QTXN when an acknowledgment cannot be applied."`
	Results       []TransactionResult `json:"results" doc:"One result per message and acknowledgment, in request order. Empty after a rollback."`
}

// TransactionResult is the result for one message or acknowledgment.
type TransactionResult struct {
	Index         int     `json:"index"`
	Type          string  `json:"type" enum:"push,ack"`
	Success       bool    `json:"success" doc:"False only for an ack with a status other than completed for an already completed message, which has no effect."`
	TransactionID string  `json:"transactionId"`
	MessageID     string  `json:"messageId,omitempty" format:"uuid" doc:"push: id of the message."`
	QueueName     *string `json:"queueName,omitempty" doc:"push: its queue."`
	Duplicate     bool    `json:"duplicate,omitempty" doc:"push: the message repeats an earlier one in this request and has its id."`
	Error         *string `json:"error,omitempty" nullable:"true" doc:"ack: always null."`
	DLQ           *bool   `json:"dlq,omitempty" doc:"ack: the message is a dead letter now."`
}
