package client

import (
	"time"
)

// SeekTarget holds the parameters of a seek.
type SeekTarget struct {
	Group, Queue, Partition string     // an empty partition is all of them
	To                      *time.Time // nil is the end
}

func (s SeekTarget) text() *string {
	if s.To == nil {
		return nil
	}
	text := s.To.UTC().Format(time.RFC3339Nano)
	return &text
}
