package regent

import (
	"context"
	"errors"
	"maps"
	"math"
	"net/http"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// holdRequestTimeout limits the attempts to set a hold. The job's own delay applies even if they fail.
	holdRequestTimeout = 10 * time.Second
	// ownHoldTime is how long a worker remembers its own hold. After that, its reads of the controls show the hold.
	ownHoldTime = 5 * time.Second
)

// ownHolds has the holds that a worker has recently set, by partition, and under uuid.Nil for the whole task. Each has the
// time by which the server had stored it. Leases from before then must not start, even within holdTime. The worker's mutex
// guards it.
type ownHolds map[uuid.UUID]time.Time

// forbid reports whether a lease may have been granted before a hold that applies to it.
func (h ownHolds) forbid(l *lease) bool {
	if len(h) == 0 {
		return false
	}
	precedes := func(at time.Time) bool { return !l.granted.After(at) || !l.renewed.monotonic.After(at) }
	return precedes(h[uuid.Nil]) || precedes(h[l.lane.partition])
}

func (w *worker) noteHold(partition uuid.UUID, storedBy time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	maps.DeleteFunc(w.controls.ownHolds, func(_ uuid.UUID, at time.Time) bool { return time.Since(at) > ownHoldTime })
	w.controls.ownHolds[partition] = storedBy
}

// setHold sets the hold that the error of a call asks for, if any. It must precede the ack, because it needs the lease.
func (w *worker) setHold(err error, d delivery) {
	request, delayed := errors.AsType[*delayError](err)
	if _, isOfStep := errors.AsType[*stepError](err); !delayed || request.hold == "" || request.delay <= 0 || isOfStep {
		return // a step has set its hold when it failed
	}
	m, partition := &d.messages()[0], uuid.Nil
	if request.hold != HoldTask {
		partition = m.PartitionID
	}
	w.noteHold(partition, time.Now().Add(holdRequestTimeout))
	defer func() { w.noteHold(partition, time.Now()) }()

	ctx, cancel := context.WithTimeout(w.canceled, holdRequestTimeout)
	defer cancel()
	body := rest.HoldRequest{
		PartitionID: m.PartitionID.String(), LeaseID: m.LeaseID, ConsumerGroup: optional(m.ConsumerGroup),
		Hold: string(request.hold), DelayMs: min(request.delay.Milliseconds(), math.MaxInt32*1000),
	}
	err = w.retry(ctx, func() error {
		_, err := post[rest.HoldResponse](ctx, w.client.once(), transient, w.client.HoldJobsWithBody, body)
		return err
	})
	if err != nil && !hasStatus(err, http.StatusConflict) { // after a conflict, the ack reports the lost lease
		w.report("hold failed, so only this job is delayed", err, m)
	}
}
