package dbtest

import (
	"runtime"
	"time"
)

// The reference work takes a little less than referenceTime on an idle core of 2 GHz. It is longer than a time slice of
// the scheduler, so it also takes longer if other processes compete for the core.
const (
	referenceSteps = 3_000_000
	referenceTime  = 10 * time.Millisecond
)

// Scaled lengthens a time by as much as the machine is now slower than an idle one. Use it where a test can only watch
// that nothing happens for a while: in a fixed time, a slow machine would not get to the fault, and the test would pass.
func Scaled(d time.Duration) time.Duration {
	began, x := time.Now(), uint64(1)
	for range referenceSteps {
		x ^= x << 13
		x ^= x >> 7
		x ^= x << 17
	}
	runtime.KeepAlive(x)
	return max(d, time.Duration(float64(d)*float64(time.Since(began))/float64(referenceTime)))
}
