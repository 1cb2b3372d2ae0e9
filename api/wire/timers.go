package wire

// TimersRequest is the body of a call that schedules and cancels timers.
type TimersRequest struct {
	Operations []TimerOperation `json:"operations" doc:"At most 256 by default (QUEEN_TIMERS_MAX_OPS_PER_CALL), and one per timer."`
}

// TimerOperation schedules or cancels one timer.
type TimerOperation struct {
	Op          string   `json:"op" enum:"schedule,reschedule,cancel" doc:"schedule and reschedule both create the timer or replace it." example:"schedule"`
	Queue       string   `json:"queue" minLength:"1" maxLength:"255" doc:"Created with defaults when the timer fires." example:"reminders"`
	TimerKey    string   `json:"timerKey" minLength:"1" maxLength:"1024" doc:"Identifies the timer within its queue." example:"cart-17"`
	DelayMs     *float64 `json:"delayMs,omitempty" doc:"To schedule, give this or deliverAt. Milliseconds from the database's current time; zero or less is due immediately." example:"60000"`
	Payload     *string  `json:"payload,omitempty" doc:"Required to schedule. JSON text in padded standard base64." example:"eyJjYXJ0IjoxN30="`
	Partition   *string  `json:"partition,omitempty" nullable:"true" minLength:"1" maxLength:"255" doc:"Defaults to Default."`
	Txn         *string  `json:"txn,omitempty" nullable:"true" minLength:"1" maxLength:"65535" doc:"The transactionId of the message; defaults to its id. A cancel does not compare it."`
	PayloadZstd bool     `json:"payloadZstd,omitempty" doc:"The JSON text was compressed with Zstandard before base64."`
	Encrypted   bool     `json:"encrypted,omitempty" doc:"Records that the caller encrypted the payload. Not allowed for an encrypted queue."`
	Headers     *Headers `json:"headers,omitempty" maxProperties:"128" doc:"Text that travels with the message and is never encrypted. At most 16384 bytes of names and values."`
	DeliverAt   *string  `json:"deliverAt,omitempty" format:"date-time" doc:"The time to fire, by the database's clock, instead of delayMs. A past time is due immediately."`
	MessageKey  *string  `json:"messageKey,omitempty" minLength:"1" maxLength:"1024" doc:"The key of the message, as key is in a push: it selects a numbered or spread partition, and compaction matches it. Shown as the header regent-message-key until the timer fires."`
}

// TimersResponse has one result per operation, in request order.
type TimersResponse struct {
	Results []TimerResult `json:"results"`
}

// TimerResult is the result of one timer operation.
type TimerResult struct {
	OK        bool    `json:"ok" doc:"False if the status is absent."`
	Status    string  `json:"status" enum:"scheduled,rescheduled,cancelled,absent,duplicate" doc:"A timer that has already fired is absent. One for a task is a duplicate if it repeats the id or unique key of another job, whose ids the result then has."`
	Queue     string  `json:"queue"`
	TimerKey  string  `json:"timerKey"`
	Txn       *string `json:"txn" nullable:"true" doc:"The timer's transaction id; for an absent timer, the one in the request."`
	MessageID string  `json:"messageId,omitempty" format:"uuid" doc:"The id that the message will have."`
	DeliverAt string  `json:"deliverAt,omitempty" format:"date-time" doc:"The message is not pushed before this time."`
	Reference string  `json:"reference,omitempty" doc:"Identifies the scheduled job for status, cancel and retry, also after the timer has fired."`
}

// Timer is a pending timer without its payload.
type Timer struct {
	Queue       string  `json:"queue"`
	TimerKey    string  `json:"timerKey"`
	Partition   string  `json:"partition"`
	DeliverAt   string  `json:"deliverAt" format:"date-time"`
	Txn         string  `json:"txn" doc:"The transactionId that the message will have."`
	MessageID   string  `json:"messageId" format:"uuid" doc:"The id that the message will have."`
	PayloadZstd bool    `json:"payloadZstd" doc:"Always false: payloads are decompressed when they are scheduled."`
	Encrypted   bool    `json:"encrypted" doc:"The stored payload is encrypted."`
	ProducerSub *string `json:"producerSub" nullable:"true" doc:"The authenticated subject that scheduled the timer."`
	Attempts    int32   `json:"attempts" doc:"Failed attempts to fire the timer."`
	LastError   *string `json:"lastError" nullable:"true"`
	Claimed     bool    `json:"claimed" doc:"Always false: a timer fires in one database transaction."`
	CreatedAt   string  `json:"createdAt" format:"date-time"`
	UpdatedAt   string  `json:"updatedAt" format:"date-time" doc:"When the timer was last scheduled."`
}

// TimerLookup is a timer with its payload. Only Found is present if the timer does not exist.
type TimerLookup struct {
	Found bool `json:"found" doc:"If false, no other member is present."`
	*Timer
	Payload string   `json:"payload,omitempty" doc:"The stored JSON text in base64. It is not decrypted."`
	Headers *Headers `json:"headers,omitempty" doc:"Absent if the message has none. Names that start with regent- are added by Regent."`
}

// TimerList is either a page of timers or their number.
type TimerList struct {
	*TimerPage
	Count *int64 `json:"count,omitempty" doc:"The only member with mode=count."`
}

// TimerPage is a page of timers in key order.
type TimerPage struct {
	Rows      []Timer `json:"rows"`
	Truncated bool    `json:"truncated" doc:"More timers follow."`
	NextAfter *string `json:"nextAfter" nullable:"true" doc:"The value of after for the next page."`
}
