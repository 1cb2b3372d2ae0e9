package regent

import (
	"context"
	"errors"
	"math"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	defaultRollout = 10 * time.Minute
	// refusalRetryMs is the delay of a job that the worker does not understand, if the server cannot be asked.
	refusalRetryMs = 1000
)

// mayRetry reports whether the task's RetryOn allows another attempt after err. It does if it panics, because a dead
// letter needs an operator.
func (w *worker) mayRetry(err error) (retry bool) {
	if w.retryOn == nil || err == errGoexit {
		return true
	}
	defer func() {
		if value := recover(); value != nil {
			w.Logger.Warn("regent: RetryOn has panicked, so the job is retried", "error", value)
			retry = true
		}
	}()
	return w.retryOn(err)
}

// refusalDelay returns the milliseconds for which a job waits for a newer worker after err, or 0 if it fails.
func (w *worker) refusalDelay(m *rest.PoppedMessage, err error) int32 {
	var reason error
	if undecodable, ok := errors.AsType[undecodableError](err); ok {
		reason = undecodable
	} else if unreadable, ok := errors.AsType[unreadableEntryError](err); ok {
		reason = unreadable
	} else if errors.Is(err, errHasJournal) {
		reason = errHasJournal
	}
	if reason == nil || w.rollout <= 0 {
		return 0
	}
	ctx, cancel := context.WithTimeout(w.canceled, controlsTimeout)
	defer cancel()
	request := rest.RefusalRequest{
		PartitionID: m.PartitionID.String(), Offset: orZero(m.Offset), LeaseID: m.LeaseID, ConsumerGroup: optional(m.ConsumerGroup),
		Error: errorText(reason), RolloutSeconds: int32(min(wholeSeconds(w.rollout), math.MaxInt32)),
	}
	var response rest.RefusalResponse
	err = w.sendOptional(ctx, func() (err error) {
		response, err = post[rest.RefusalResponse](ctx, w.client.once(), transient, w.client.RefuseJobWithBody, request)
		return err
	})
	// After a conflict, the ack reports the lost lease.
	if rejected(err) && !hasStatus(err, http.StatusConflict) {
		return 0
	}
	if err != nil {
		return refusalRetryMs
	}
	return response.PostponeMs
}
