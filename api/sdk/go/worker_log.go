package regent

import (
	"cmp"
	"log/slog"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// logger returns a logger that names the task, or else the queue and the group.
func (r registration) logger(o Consumer) *slog.Logger {
	if r.definition != nil {
		return o.Logger.With("task", r.queue)
	}
	return o.Logger.With("queue", r.queue, "group", o.Group)
}

// messageAttrs names a message in the log. regent job status finds a job by its id alone.
func (w *worker) messageAttrs(m *rest.PoppedMessage) []any {
	if w.isTask {
		return []any{"job", jobID(m)}
	}
	return []any{"partition", m.Partition, "transactionId", m.TransactionID}
}

// retryAttrs describes a failed attempt that is repeated. request is nil unless the handler has chosen the delay. The
// server decides any other, so this is an estimate from the task's definition and the defaults of its queue.
func (w *worker) retryAttrs(attempt int, request *delayError) []any {
	switch {
	case !w.isTask:
		return []any{"attempt", attempt}
	case request != nil:
		return []any{"attempt", attempt, "retryInAbout", request.delay}
	}
	first := int64(*cmp.Or(w.definition.RetryBackoffMs, new(int32(5000))))
	limit := int64(cmp.Or(orZero(w.definition.RetryBackoffMaxMs), 3_600_000))
	ms := min(first<<min(max(attempt-1, 0), 31), max(limit, first))
	return []any{"attempt", attempt, "retryInAbout", time.Duration(ms) * time.Millisecond}
}
