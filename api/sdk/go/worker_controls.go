package regent

import (
	"cmp"
	"context"
	"sync"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// holdTime is how long a worker may act on what the server has last told it. Within this time of its pop, a message
	// may start. After that it needs a read of the group's controls that is as recent, or else it is released. This one
	// rule makes a pause or a lower limit take effect, and keeps tokens from being saved up for a burst.
	holdTime = 500 * time.Millisecond
	// controlsTimeout is how long the handlers wait for that read.
	controlsTimeout = 5 * time.Second
	// shareInterval is how long leasing ahead and lingering acks rely on a read.
	shareInterval = 5 * time.Second
	// shareDivisor is the part of maxConcurrency that one worker may lease ahead. A waiting lease uses one of the
	// group's slots, which another worker could use to run a handler.
	shareDivisor = 16
)

// limits is a group's controls. The zero value means none.
type limits struct {
	paused         bool
	maxConcurrency int32
	rate           rest.RateLimit

	partitionConcurrency int32
	partitionRate        rest.RateLimit

	lastHoldMs int64 // changes with each hold, so that the leases from before it are released
}

// controls is what a worker knows of its group's controls.
type controls struct {
	*worker
	reading sync.Mutex // held during a read, so that runners share one; lock it before the worker's mutex

	limits            limits
	failed            bool      // the latest read has failed, so limits may be out of date
	readAt, changedAt time.Time // when the latest read ended, and the latest that found other limits
	ownHolds          ownHolds
}

// permit reports whether the call that begins with message i of a lease may start now.
//
// Under either rate limit, or if the read has failed, only the first call may be late. That lets a slow connection make
// progress, and exceeds the limit by at most one call for each slot.
func (c *controls) permit(l *lease, i int) bool {
	isLate := time.Since(l.granted) >= holdTime
	if isLate {
		c.refresh(holdTime)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	onlyFirst := c.failed || c.limits.rate.Messages != 0 || c.limits.partitionRate.Messages != 0
	if c.ownHolds.forbid(l) || isLate && (c.limits.paused || !l.granted.After(c.changedAt) || i > 0 && onlyFirst) {
		l.call = callRefused
	}
	return l.call != callRefused
}

// share returns the number of leases that the group's maxConcurrency allows ahead. The mutex must be held.
func (c *controls) share() int {
	if c.limits.maxConcurrency == 0 {
		return maxAhead
	}
	return int(c.limits.maxConcurrency) / shareDivisor
}

// mayLimitConcurrency reports whether one lease may keep another from being granted. The mutex must be held.
func (c *controls) mayLimitConcurrency() bool {
	return c.failed || c.limits.maxConcurrency != 0 || c.limits.partitionConcurrency != 0
}

// refresh reads the controls unless the latest read is younger than maxAge, and reports whether it has done so.
func (c *controls) refresh(maxAge time.Duration) bool {
	c.reading.Lock()
	defer c.reading.Unlock()
	if time.Since(c.readAt) < maxAge {
		return false
	}
	ctx, cancel := context.WithTimeout(c.stopping, controlsTimeout)
	defer cancel()
	// A rejection means no limits. The next pop or ack reports any other problem.
	read, err := receive[rest.GroupControls](c.client.GetGroupControls(ctx, cmp.Or(c.Group, queueMode), c.queue))
	found := limits{
		read.Paused || read.QueuePaused, orZero(read.MaxConcurrency), orZero(read.RateLimit),
		orZero(read.PartitionConcurrency), orZero(read.PartitionRate), 0,
	}
	if read.Holds != nil {
		found.lastHoldMs = read.Holds.LastSetAt.UnixMilli()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readAt, c.failed = time.Now(), err != nil && !rejected(err)
	if !c.failed && found != c.limits {
		c.limits, c.changedAt = found, c.readAt
	}
	return true
}
