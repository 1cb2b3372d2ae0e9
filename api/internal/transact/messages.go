package transact

import (
	"iter"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// Messages yields the messages that the request schedules.
func (t *Timers) Messages(yield func(ident.Addressed) bool) {
	for _, op := range t.operations {
		if !op.Cancel && !yield(ident.Addressed{Queue: op.Queue, Partition: op.Partition, Headers: codec.Deref(op.Headers)}) {
			return
		}
	}
}

// Messages yields the messages that the transaction pushes or schedules.
func (t *Transaction) Messages(yield func(ident.Addressed) bool) {
	for _, op := range t.operations {
		if op.push != nil && !yield(ident.Addressed{Queue: op.push.queue, Partition: op.push.partition, Headers: codec.Deref(op.headers)}) {
			return
		}
	}
	t.timers.Messages(yield)
}

// JobMessages yields the messages of jobs, with the names of the headers that hold their options.
func JobMessages(r wire.EnqueueRequest) iter.Seq[ident.Addressed] {
	return func(yield func(ident.Addressed) bool) {
		for _, job := range r.Jobs {
			m := ident.Addressed{Queue: r.Queue, Partition: codec.Deref(job.Partition)}
			if job.Unique || job.UniqueKey != nil {
				m.Headers += `"` + wire.UniqueKeyHeader + `"`
			}
			if job.Priority != nil || job.Headers[wire.PriorityHeader] != "" {
				m.Headers += `"` + wire.PriorityHeader + `"`
			}
			if job.ExpiresMs != nil || job.ExpiresAt != nil {
				m.Headers += `"regent-expires-at"`
			}
			if !yield(m) {
				return
			}
		}
	}
}
