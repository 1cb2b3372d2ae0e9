package client

import (
	"time"
)

// SeekTarget holds the parameters of a seek.
type SeekTarget struct {
	Group, Queue, Partition string     // an empty partition is all of them
	To                      *time.Time // the end, if To and Offset are nil
	Offset                  *int64
	DryRun                  bool
}

func (s SeekTarget) toEnd() bool { return s.To == nil && s.Offset == nil }

func formatTime(at *time.Time) *string {
	if at == nil {
		return nil
	}
	text := at.UTC().Format(time.RFC3339Nano)
	return &text
}
