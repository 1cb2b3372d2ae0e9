package regent

import "time"

const (
	// aheadTime is how much work a worker leases beyond its free slots.
	aheadTime = 100 * time.Millisecond
	// maxAhead limits the number of those leases.
	maxAhead = 2000
	// rotationTime is how long a partition keeps a slot. The server may serve it once more before a partition that has
	// become ready meanwhile, which therefore waits for up to twice this time.
	rotationTime = 500 * time.Millisecond
)

// pace estimates how many waiting leases a worker can start within aheadTime.
type pace struct {
	slots int
	mean  time.Duration // moving average of the time that a lease runs; 0 until one is measured
	ahead int
}

// observe records the running time of one lease. The estimate falls at once, but rises by only one
// for each lease, so that a few fast handlers do not make the worker take a whole backlog.
func (p *pace) observe(elapsed time.Duration) {
	if p.mean == 0 {
		p.mean = elapsed
	}
	p.mean = max(p.mean+(elapsed-p.mean)/8, 1)
	if p.mean >= aheadTime {
		p.ahead = 0 // with any number of slots, none may become free in time
		return
	}
	p.ahead = int(min(time.Duration(p.slots)*aheadTime/p.mean, time.Duration(p.ahead+1), maxAhead))
}

// aheadWith returns the estimate for a worker that has only some of its slots.
func (p *pace) aheadWith(slots int) int {
	return min(p.ahead, int(time.Duration(slots)*aheadTime/max(p.mean, 1)))
}

// measured reports whether a lease has run since the latest reset.
func (p *pace) measured() bool { return p.mean > 0 }

// reset stops leasing ahead until further leases have been measured.
func (p *pace) reset() { p.mean, p.ahead = 0, 0 }
