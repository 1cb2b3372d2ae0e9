package regent

import (
	"errors"
	"time"
)

const (
	// signalSpread is the time in which a signal that is sent to all processes of a machine has reached each of them.
	signalSpread = 250 * time.Millisecond
	// signalDelay is the time in which a process has handled its own signal.
	signalDelay = 50 * time.Millisecond
	// stopRepeats limits the attempts beyond the retry limit, because a job may itself be what stops its workers.
	stopRepeats = 10
	// newQueueRetryLimit applies to a task that sets none.
	newQueueRetryLimit = 12
)

// stopExcuses reports whether a job that would fail for good runs again, because the worker is stopping. The same signal
// may have ended a subprocess of the job, even before it has reached the worker. The wait for it is shorter after a short
// call, so that jobs which fail at once hold their slots only briefly.
func (w *worker) stopExcuses(err error, d delivery) bool {
	if errors.Is(err, ErrDead) || err == errGoexit || d.attempt > w.retryLimit+stopRepeats || w.client.isCaptured() {
		return false
	}
	sleep(w.stopping, min(signalDelay+time.Since(d.lease.firstCall), signalSpread))
	return w.stopping.Err() != nil
}
