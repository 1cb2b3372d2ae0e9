package wire

import "time"

// SinkList is the state of the archive.
type SinkList struct {
	Sinks []SinkStatus `json:"sinks" nullable:"false" doc:"One entry per sink and queue; empty if nothing is archived."`
}

// SinkStatus is the progress of one sink on one queue.
type SinkStatus struct {
	Sink           string     `json:"sink" example:"default"`
	Queue          string     `json:"queue" example:"orders"`
	State          string     `json:"state" doc:"ok; failing (it is retried); conflict (it needs an operator); paused; stopped (no server runs it); or missing (the queue does not exist)." example:"ok"`
	Destination    *string    `json:"destination" nullable:"true" example:"s3://archive/queen"`
	Owner          *string    `json:"owner" nullable:"true" doc:"The server that is working on the queue, or did so last."`
	ArchivedUntil  *time.Time `json:"archivedUntil" nullable:"true" doc:"The pointer: the sink has processed every earlier message."`
	LagSeconds     int64      `json:"lagSeconds" doc:"Age of the pointer. Up to the maximum window age is normal."`
	Windows        int64      `json:"windows" doc:"Number of the last committed window."`
	Records        int64      `json:"records" doc:"Messages archived."`
	Bytes          int64      `json:"bytes" doc:"Size of the objects written."`
	RecordsLost    int64      `json:"recordsLost" doc:"Messages deleted before they were archived."`
	Hold           bool       `json:"hold" doc:"Whether the queue's retention waits for this sink."`
	LastCommitAt   *time.Time `json:"lastCommitAt" nullable:"true"`
	LastError      *string    `json:"lastError" nullable:"true" doc:"The latest failure. It remains after the sink has recovered."`
	LastErrorAt    *time.Time `json:"lastErrorAt" nullable:"true"`
	SafeTimeHeldBy *string    `json:"safeTimeHeldBy" nullable:"true" doc:"The open transaction that the sink is waiting for."`
}
