package wire

import "time"

// TransactionRequest is the body of a transaction.
type TransactionRequest struct {
	Operations     []TransactionOperation `json:"operations" doc:"May be empty if there are kv or timers operations. Pushes and acknowledgments for any queues, partitions and groups. At most 250000 messages and acknowledgments by default (REGENT_MAX_ITEMS)."`
	RequiredLeases []string               `json:"requiredLeases,omitempty" nullable:"true" doc:"Leases under which the acknowledged messages were delivered."`
	KV             []KVOperation          `json:"kv,omitempty" nullable:"true" separate:"true" doc:"At most 64 key-value operations on 256 keys, without getPrefix. They run first."`
	Timers         []TimerOperation       `json:"timers,omitempty" nullable:"true" separate:"true" doc:"Timers to schedule or cancel."`
}

// TransactionOperation is a push of several items, a push of one message or an acknowledgment.
type TransactionOperation struct {
	Type  string            `json:"type" enum:"push,ack" example:"push"`
	Items []TransactionItem `json:"items,omitempty" nullable:"true" doc:"push: the messages. If omitted, the operation itself is the message."`
	TransactionItem
	TransactionAck
}

// TransactionAck has the members that only an acknowledgment has.
type TransactionAck struct {
	PartitionID   string  `json:"partitionId,omitempty" doc:"ack: as delivered." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Status        *string `json:"status,omitempty" nullable:"true" doc:"ack: completed (also success, acked, ok, or none), retry, unstarted, dlq; anything else is failed." example:"completed"`
	ConsumerGroup *string `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"ack: the group that received the message." example:"billing"`
	LeaseID       *string `json:"leaseId,omitempty" nullable:"true" doc:"ack: as delivered. Defaults to the group's current lease on the partition, if the request names any lease."`
	Error         *string `json:"error,omitempty" nullable:"true" doc:"ack: reason, kept with a dead letter."`
}

// TransactionItem is one message to store.
type TransactionItem struct {
	Queue         string   `json:"queue,omitempty" maxLength:"255" doc:"Created with defaults on first use." example:"orders"`
	Partition     *string  `json:"partition,omitempty" nullable:"true" maxLength:"255" doc:"Defaults to Default." example:"customer-17"`
	Payload       any      `json:"payload,omitempty" doc:"Any JSON value, including null. Defaults to data, then to an empty object."`
	Data          any      `json:"data,omitempty" doc:"Alternative name for payload."`
	TransactionID *string  `json:"transactionId,omitempty" nullable:"true" maxLength:"65535" doc:"push: the deduplication key; the message id if omitted or empty. ack: as delivered." example:"order-4711"`
	TraceID       any      `json:"traceId,omitempty" doc:"A UUID that is delivered with the message; anything else is dropped."`
	Key           *string  `json:"key,omitempty" nullable:"true" maxLength:"1024" doc:"Message key. Compacted queues keep the latest message of each key."`
	Headers       *Headers `json:"headers,omitempty" maxProperties:"128" doc:"Text that travels with the message and is never encrypted. At most 16384 bytes of names and values."`
}

// TransactionResponse reports whether a transaction committed.
type TransactionResponse struct {
	TransactionID string              `json:"transactionId" format:"uuid" doc:"Identifies this request."`
	Success       bool                `json:"success" doc:"False if the transaction was rolled back."`
	Reason        string              `json:"reason,omitempty" enum:"duplicate,ack_rejected,kv_precondition,payload_too_large,db_error" doc:"Why the transaction was rolled back."`
	Error         string              `json:"error,omitempty" doc:"The reason as text. Begins with QDUP when a pushed transactionId already exists, with QTXN when an acknowledgment cannot be applied."`
	Results       []TransactionResult `json:"results" doc:"One result per message and acknowledgment, in request order, then per kv operation, then per timer operation. Empty after a rollback."`

	OK          *bool  `json:"ok,omitempty" doc:"kv_precondition: false."`
	FailedIndex *int   `json:"failedIndex,omitempty" doc:"kv_precondition: the index that the result of the required operation would have had."`
	KVReason    string `json:"kvReason,omitempty" doc:"kv_precondition: why it was not applied."`
	Version     *int64 `json:"version,omitempty" doc:"kv_precondition: the current version of its key; 0 if absent."`
	Value       any    `json:"value,omitempty" doc:"kv_precondition: the current value of its key."`
}

// TransactionResult is the result for one message, acknowledgment, key-value operation or timer operation.
type TransactionResult struct {
	Index         int     `json:"index"`
	Type          string  `json:"type" enum:"push,ack,kv,timer"`
	Success       bool    `json:"success" doc:"False only for an ack with a status other than completed for an already completed message, which has no effect."`
	TransactionID string  `json:"transactionId" doc:"Empty for kv and timer."`
	MessageID     string  `json:"messageId,omitempty" format:"uuid" doc:"push, timer: id of the message."`
	QueueName     *string `json:"queueName,omitempty" doc:"push: its queue."`
	Duplicate     bool    `json:"duplicate,omitempty" doc:"push: the message repeats an earlier one in this request and has its id."`
	Error         *string `json:"error,omitempty" nullable:"true" doc:"ack: always null."`
	DLQ           *bool   `json:"dlq,omitempty" doc:"ack: the message is a dead letter now."`
	OpIndex       *int    `json:"opIndex,omitempty" doc:"kv, timer: position in the operation's own array."`

	Op        string     `json:"op,omitempty" doc:"kv: the operation. The other kv members are those of KVResult."`
	Key       string     `json:"key,omitempty" doc:"kv: the key."`
	Found     *bool      `json:"found,omitempty" doc:"kv: whether the key exists."`
	Applied   *bool      `json:"applied,omitempty" doc:"kv: whether the write took effect."`
	Reason    string     `json:"reason,omitempty" doc:"kv: why it did not."`
	Value     any        `json:"value,omitempty" doc:"kv: the value."`
	Version   *int64     `json:"version,omitempty" doc:"kv: the version."`
	ExpiresAt *time.Time `json:"expiresAt,omitempty" nullable:"true" doc:"kv: the expiry, or null."`
	UpdatedAt *time.Time `json:"updatedAt,omitempty" doc:"kv: the time of the last write."`
	Rows      *[]KVEntry `json:"rows,omitempty" doc:"kv: the keys that getMany found."`
	Missing   *[]string  `json:"missing,omitempty" doc:"kv: the keys that it did not find."`
	Truncated *bool      `json:"truncated,omitempty" doc:"kv: whether it omitted rows."`

	OK        *bool   `json:"ok,omitempty" doc:"timer: false if the status is absent."`
	Status    string  `json:"status,omitempty" doc:"timer: scheduled, rescheduled, cancelled or absent."`
	Queue     string  `json:"queue,omitempty" doc:"timer: its queue."`
	TimerKey  string  `json:"timerKey,omitempty" doc:"timer: its key."`
	Txn       *string `json:"txn,omitempty" nullable:"true" doc:"timer: the transactionId of its message."`
	DeliverAt string  `json:"deliverAt,omitempty" format:"date-time" doc:"timer: when it is due."`

	Reference string `json:"reference,omitempty" doc:"push, scheduled timer: identifies the job for status, cancel and retry."`
}
