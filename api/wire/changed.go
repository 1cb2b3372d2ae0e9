package wire

import "time"

// ChangedRequest is the body of a list of changed partitions, for the document.
type ChangedRequest struct {
	Entries []ChangedQuery `json:"entries" maxItems:"64" doc:"Queues to list. Without any, the answer has the safe time only."`
}

// ChangedQuery asks for one page of one queue.
type ChangedQuery struct {
	Queue string     `json:"queue" minLength:"1" maxLength:"255" example:"orders"`
	Since *time.Time `json:"since,omitempty" nullable:"true" doc:"Partitions written at or after it, by time and name; no overlap is needed, the server adds some. Without it all partitions, by name. Finer than a microsecond is cut off." example:"2025-01-31T12:00:00.000000Z"`
	After *string    `json:"after,omitempty" nullable:"true" doc:"next of the page before. Do not look inside."`
	Limit *int64     `json:"limit,omitempty" nullable:"true" default:"1000" doc:"Partitions of a page; kept within 1 and 1000." example:"1000"`
}

// ChangedResponse has one element an entry, in request order.
type ChangedResponse struct {
	SafeTime         time.Time      `json:"safeTime" doc:"No message with an earlier time can become visible any more. Once next is null, take it as the next since."`
	SafeTimeDegraded bool           `json:"safeTimeDegraded" doc:"Some transactions cannot be seen (masked by privileges, or prepared), so safeTime is a floor that the server noted before any of them."`
	SafeTimeHeldBy   string         `json:"safeTimeHeldBy,omitempty" doc:"What holds safeTime back, when it is more than five seconds old."`
	Entries          []ChangedEntry `json:"entries"`
}

// ChangedEntry is a page, or why there is none.
type ChangedEntry struct {
	Queue      string             `json:"queue"`
	Partitions []ChangedPartition `json:"partitions,omitempty" doc:"Absent with an error."`
	Next       *string            `json:"next,omitempty" nullable:"true" doc:"The after of the next page; null when the page is not full: that is the end. Absent with an error."`
	Error      string             `json:"error,omitempty" enum:"UNKNOWN_TOPIC_OR_PARTITION,BAD_CURSOR" doc:"No such queue, or an after of another mode or queue, or that was not given out."`
}

// ChangedPartition tells where a partition stands.
type ChangedPartition struct {
	Name        string    `json:"name"`
	LastOffset  int64     `json:"lastOffset" doc:"The last offset that was given, -1 before the first."`
	LogStart    int64     `json:"logStart" doc:"The oldest offset that is still there."`
	LastWriteAt time.Time `json:"lastWriteAt" doc:"Up to a second before the newest message."`
}
