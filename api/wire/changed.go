package wire

import "time"

// ChangedRequest is the body of a list of changed partitions.
type ChangedRequest struct {
	Entries []ChangedQuery `json:"entries" maxItems:"64" doc:"Queues to list. Without any, the response has the safe time only."`
}

// ChangedQuery asks for one page of one queue.
type ChangedQuery struct {
	Queue *string `json:"queue" nullable:"false" minLength:"1" maxLength:"255" example:"orders"`
	Since *string `json:"since,omitempty" format:"date-time" nullable:"true" doc:"Partitions written at or after it, by time and name; no overlap is needed, the server adds some. Without it all partitions, by name. Finer than a microsecond is cut off." example:"2025-01-31T12:00:00.000000Z"`
	After *string `json:"after,omitempty" nullable:"true" doc:"The opaque next value of the previous page."`
	Limit *int64  `json:"limit,omitempty" nullable:"true" default:"1000" doc:"Partitions of a page; clamped to between 1 and 1000." example:"1000"`
}

// ChangedResponse has one element per entry, in request order.
type ChangedResponse struct {
	SafeTime         time.Time      `json:"safeTime" doc:"No message with an earlier time can become visible any more. Once next is null, take it as the next since."`
	SafeTimeDegraded bool           `json:"safeTimeDegraded" doc:"Some transactions are prepared or hidden by privileges, so safeTime is a time recorded before any of them began to write."`
	SafeTimeHeldBy   string         `json:"safeTimeHeldBy,omitempty" doc:"What holds safeTime back, when it is more than five seconds old."`
	Entries          []ChangedEntry `json:"entries"`
	Timeline         int64          `json:"timeline,omitempty" doc:"The PostgreSQL timeline. If it changes, a failover may have reused offsets. Absent if unknown." example:"1"`
}

// ChangedEntry is a page, or why there is none.
type ChangedEntry struct {
	Queue      string             `json:"queue"`
	Partitions []ChangedPartition `json:"partitions,omitempty" doc:"Absent with an error."`
	Next       *string            `json:"next,omitempty" nullable:"true" doc:"Pass as after to get the next page; null on the last page. Absent with an error."`
	Error      string             `json:"error,omitempty" enum:"UNKNOWN_TOPIC_OR_PARTITION,BAD_CURSOR,REPLICA_LAG" doc:"The queue does not exist, or after is not valid for this queue and mode. A standby reports a queue that it has not received as REPLICA_LAG."`
}

// ChangedPartition holds the offset range of a partition.
type ChangedPartition struct {
	Name        string    `json:"name"`
	LastOffset  int64     `json:"lastOffset" doc:"The newest offset, or -1 if there is none."`
	LogStart    int64     `json:"logStart" doc:"The oldest retained offset."`
	LastWriteAt time.Time `json:"lastWriteAt" doc:"Up to a second before the newest message."`
}
