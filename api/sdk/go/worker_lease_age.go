package regent

import "time"

const (
	expiresHeader = "regent-expires-at"
	// expiryWait is how long a job must have waited in the worker before its expiry is checked there. The server has
	// checked it at the pop, and a worker whose clock is fast would otherwise refuse the job until it really expires.
	expiryWait = 100 * time.Millisecond
)

// hasExpiredJob reports whether a message from i to before end has expired while it waited in the worker. The
// worker only releases it, and the server decides.
func (l *lease) hasExpiredJob(i, end int) bool {
	for ; i < end; i++ {
		m := &l.messages[i]
		if m.Headers == nil || orZero(m.HasJournal) || time.Since(l.received) < expiryWait {
			continue
		}
		if expiresAt, err := time.Parse(time.RFC3339, (*m.Headers)[expiresHeader]); err == nil && time.Now().After(expiresAt) {
			return true
		}
	}
	return false
}

// mayExpireUnstarted reports whether message i is the first delivery of a job with an expiry.
func (l *lease) mayExpireUnstarted(i int) bool {
	m := &l.messages[i]
	return m.DeliveryAttempt == 1 && m.Headers != nil && (*m.Headers)[expiresHeader] != ""
}

// instant is a reading of both clocks. The monotonic one may stand still while the machine is suspended, and the wall
// clock can be set back, so neither alone can tell that little time has passed.
type instant struct{ monotonic, wall time.Time }

func instantOf(t time.Time) instant { return instant{t, t.Round(0)} }

// age returns the time since i by the clock that has advanced more.
func (i instant) age() time.Duration {
	now := time.Now()
	return max(now.Sub(i.monotonic), now.Sub(i.wall))
}

// mayStart reports whether the call that begins with message i of a lease may start now.
//
// Once a lease has expired, its messages can be canceled or be running elsewhere. The worker cannot compare its clock
// with the database's, but it knows that the lease was granted or renewed after it sent the request. A call therefore
// starts only within three quarters of the lease time from then. Regular renewals keep a lease much younger, so it
// takes a delay of some kind to make this function wait for another renewal, whose response can be late in turn.
func (w *worker) mayStart(l *lease, i int) bool {
	for w.controls.permit(l, i) {
		w.mu.Lock()
		dropped, recent := l.hold == holdDropped, l.renewed.age() < w.Lease/4*3
		w.mu.Unlock()
		if dropped || recent {
			return !dropped
		}
		// A renewal that fails would leave this delivery counted as the job's start. A release is accepted even if it is late.
		if l.mayExpireUnstarted(i) && w.mayBeLost(l) || !w.renewer.confirm(w.stopping, l) {
			return false
		}
	}
	return false
}

// mayBeLost reports whether a lease may have ended by now.
func (w *worker) mayBeLost(l *lease) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return l.hold == holdDropped || l.renewed.age() >= w.Lease
}
