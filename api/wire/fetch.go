package wire

import "time"

// FetchRequest is the body of a fetch.
type FetchRequest struct {
	Entries   []FetchEntry `json:"entries" maxItems:"1024" doc:"What to read, answered in this order."`
	MaxWaitMs *int64       `json:"maxWaitMs,omitempty" doc:"Longest wait for minBytes, in milliseconds; clamped to between 0 and 30000." example:"5000"`
	MinBytes  *int64       `json:"minBytes,omitempty" default:"1" doc:"Payload bytes, of all entries, that end the wait. 0: never wait." example:"1"`
}

// FetchEntry is one partition to read from.
type FetchEntry struct {
	Queue     *string `json:"queue" nullable:"false" maxLength:"255" example:"orders"`
	Partition *string `json:"partition,omitempty" nullable:"true" maxLength:"255" doc:"Partition name. Required if the queue is unordered or has spreadPartitions or numberedPartitions; otherwise Default if omitted. A number is read as text." example:"customer-17"`
	Offset    *int64  `json:"offset" nullable:"false" minimum:"0" doc:"First offset to read." example:"1400"`
	MaxBytes  *int64  `json:"maxBytes,omitempty" default:"1048576" doc:"Payload bytes as they are stored, compressed; clamped to between 1 and 8388608. Whole segments of up to 1000 messages are read; only the first one of a call may be larger." example:"1048576"`
}

// FetchResponse has one element per entry, in request order.
type FetchResponse struct {
	Entries  []FetchedEntry `json:"entries"`
	Timeline int64          `json:"timeline,omitempty" doc:"The PostgreSQL timeline. If it changes, a failover may have reused offsets. Absent if unknown." example:"1"`
}

// FetchedEntry is what one partition had.
type FetchedEntry struct {
	Queue          string          `json:"queue"`
	Partition      string          `json:"partition"`
	Records        []FetchedRecord `json:"records" doc:"At most 10000 records in offset order. Continue after the last one."`
	HighWatermark  int64           `json:"highWatermark" doc:"The offset that the next message gets. To read from there is valid, and empty for now."`
	LogStartOffset int64           `json:"logStartOffset" doc:"The oldest retained offset."`
	Error          string          `json:"error,omitempty" enum:"UNKNOWN_TOPIC_OR_PARTITION,OFFSET_OUT_OF_RANGE,REPLICA_LAG" doc:"No such queue, or an offset below logStartOffset or above highWatermark. A partition that nobody pushed to is an empty log. A standby reports a queue or offset that it has not received as REPLICA_LAG."`
}

// FetchedRecord is one message.
type FetchedRecord struct {
	Offset        int64     `json:"offset" doc:"Ascends; after compaction some are missing."`
	TransactionID string    `json:"transactionId"`
	Key           string    `json:"key,omitempty" doc:"The key that it was pushed with; absent without one."`
	Payload       any       `json:"payload" doc:"Byte for byte as pushed."`
	TS            time.Time `json:"ts" doc:"When it was stored; microseconds, UTC."`
	Headers       *Headers  `json:"headers,omitempty" doc:"Absent if the message has none. Names that start with regent- are added by Regent."`
}
