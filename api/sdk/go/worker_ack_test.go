package regent

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go/rest"
)

func TestOnlyFrequentCompletionsThatNothingWaitsForLinger(t *testing.T) {
	for name, change := range map[string]func(*worker, *lease){
		"":                  func(*worker, *lease) {},
		"an ordered queue":  func(_ *worker, l *lease) { l.unordered = false },
		"a failure":         func(_ *worker, l *lease) { l.ending = l.release(0) },
		"a retry":           func(_ *worker, l *lease) { l.messages[0].DeliveryAttempt = 2 },
		"a slot":            func(_ *worker, l *lease) { l.state = leaseFinishing },
		"an old lease":      func(_ *worker, l *lease) { l.renewed = instantOf(time.Now().Add(-50 * time.Second)) },
		"a stop":            func(w *worker, _ *lease) { w.stop() },
		"a limit":           func(w *worker, _ *lease) { w.controls.limits.maxConcurrency = 100 },
		"a limit for a key": func(w *worker, _ *lease) { w.controls.limits.partitionConcurrency = 1 },
		"unknown limits":    func(w *worker, _ *lease) { w.controls.readAt = time.Time{} },
		"a low rate":        func(*worker, *lease) { time.Sleep(20 * time.Millisecond) },
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorker(context.Background(), nil, "q", Consumer{Lease: time.Minute})
			defer w.stop()
			defer w.cancel()
			w.controls.readAt = time.Now()
			woken := func() bool { return isClosed(w.acker.wake) } // it takes the signal
			// complete reports whether a completion is sent at once.
			complete := func() bool {
				l := newLease([]rest.PoppedMessage{{Unordered: new(true), DeliveryAttempt: 1}}, &rest.PopResponse{}, false, time.Now())
				l.state = leaseFinished
				change(w, l)
				w.acker.submit(l)
				return woken()
			}
			require.Equal(t, []bool{true, true, true, name != ""}, []bool{complete(), complete(), complete(), complete()}, name)
			time.Sleep(50 * time.Millisecond)
			synctest.Wait()
			require.Equal(t, name == "", woken(), name)
		})
	}
}

func TestCompletionsThatLingerAfterARequestAreSentToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorker(context.Background(), nil, "q", Consumer{Lease: time.Minute})
		defer w.stop()
		defer w.cancel()
		w.controls.readAt = time.Now()
		for range 2 {
			now := time.Now()
			w.acker.completions = [...]time.Time{now, now, now}
			l := newLease([]rest.PoppedMessage{{Unordered: new(true), DeliveryAttempt: 1}}, &rest.PopResponse{}, false, now)
			l.state, l.completed = leaseFinished, 1
			w.acker.submit(l)
			require.False(t, isClosed(w.acker.wake))
			time.Sleep(ackLinger)
			synctest.Wait()
			require.True(t, isClosed(w.acker.wake))
			require.Len(t, w.acker.collect(), 1)
		}
	})
}
