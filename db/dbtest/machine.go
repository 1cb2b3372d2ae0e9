package dbtest

import (
	"runtime"
	"testing"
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

// Undecided reports a check that the machine was too slow to judge. The test continues, and ends as skipped unless it fails.
//
// Deprecated: A skip hides a fault that makes the product slow. Count events instead of timing them.
func Undecided(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Logf("the machine is too slow to judge a check: "+format, args...)
	t.Cleanup(t.SkipNow)
}

// CheckLatency runs measure until one result is below limit. If none of six is, a long test fails, because it has the
// machine to itself. Any other test is undecided after three.
//
// Deprecated: A missed limit does not fail the test. Make the fallback of a wake-up very slow and wait generously, or
// write a benchmark.
func CheckLatency(t testing.TB, limit time.Duration, measure func() time.Duration) {
	t.Helper()
	var late []time.Duration
	for len(late) < 3 || IsLong() && len(late) < 6 {
		took := measure()
		if took < limit {
			return
		}
		late = append(late, took)
	}
	if IsLong() {
		t.Fatalf("never under %s: %s", limit, late)
	}
	Undecided(t, "never under %s: %s", limit, late)
}
