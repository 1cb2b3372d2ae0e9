package regent

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"net/http"
	"strings"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	defaultRollout = 10 * time.Minute
	// refusalRetryMs is the delay of a job that the worker does not understand, if the server cannot be asked.
	refusalRetryMs = 1000
	// hookSuffix makes the name of the task to which the server reports the dead letters of another.
	hookSuffix = ".on_failure"
)

// Failure is a job that has become a dead letter; see TaskOptions.OnFailure.
type Failure[P any] struct {
	// Payload is nil if Data cannot be decoded.
	Payload *P
	Data    json.RawMessage
	// Error has the first 2000 characters of the last error.
	Error string
	// Reference is that of the job, for [Task.Job].
	Reference string
	// DeadLetterID is the same if the hook runs again for the same failure.
	DeadLetterID string
	// Headers are those of the job, except for Regent's own.
	Headers Headers
}

// failureHook returns the task that runs OnFailure, or nil.
func (t *Task[P, R]) failureHook() AnyTask {
	if t.options.OnFailure == nil {
		return nil
	}
	return hookTask(t.name, t.options.Steps, func(ctx context.Context, m Message[json.RawMessage]) error {
		failure := Failure[P]{
			Payload: new(P), Data: m.Value, Error: m.Headers["regent-failure-error"],
			Reference: m.Headers["regent-failure-reference"], DeadLetterID: m.Headers["regent-failure-dead-letter"], Headers: maps.Clone(m.Headers),
		}
		maps.DeleteFunc(failure.Headers, func(name, _ string) bool { return strings.HasPrefix(name, "regent-") })
		if json.Unmarshal(m.Value, failure.Payload) != nil {
			failure.Payload = nil
		}
		return t.options.OnFailure(ctx, failure)
	})
}

func hookTask(task string, steps bool, handle func(context.Context, Message[json.RawMessage]) error) AnyTask {
	return NewTask(task+hookSuffix, TaskOptions[json.RawMessage]{Steps: steps}, handle)
}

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
	// Unlike in rest.RefusalResponse, the member can be missing, as it is in a proxy's own response.
	type postponement struct {
		Ms *int32 `json:"postponeMs"`
	}
	var response postponement
	err = w.sendOptional(ctx, func() (err error) {
		response, err = post[postponement](ctx, w.client.once(), transient, w.client.RefuseJobWithBody, request)
		return err
	})
	// After a conflict, the ack reports the lost lease.
	if rejected(err) && !hasStatus(err, http.StatusConflict) {
		return 0
	}
	if err != nil || response.Ms == nil {
		return refusalRetryMs
	}
	return *response.Ms
}
