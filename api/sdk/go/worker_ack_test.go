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
				l := newLease([]rest.PoppedMessage{{Unordered: new(true), DeliveryAttempt: 1}}, &rest.PopResponse{}, time.Now())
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
			l := newLease([]rest.PoppedMessage{{Unordered: new(true), DeliveryAttempt: 1}}, &rest.PopResponse{}, now)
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

func TestTheOutputsOfAnOrderedLeaseShareARequest(t *testing.T) {
	for _, hold := range []holdState{holdValid, holdDropped} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorker(context.Background(), nil, "q", Consumer{Lease: time.Minute})
			defer w.stop()
			defer w.cancel()
			w.isTask = true
			messages := []rest.PoppedMessage{{TransactionID: "a"}, {TransactionID: "b"}, {TransactionID: "c"}}
			l := newLease(messages, &rest.PopResponse{}, time.Now())
			for i := range 2 {
				w.deliverOutput(delivery{l, i, i + 1, 1}, jobOutput{Value: []byte("1")}, false)
				require.True(t, w.acker.progress(l)) // no ack is answered, so it must not wait for one
			}
			l.hold, l.ending = hold, l.release(2)
			w.acker.submit(l)
			parts := w.acker.collect()
			require.Len(t, parts[0].items, 2)
			require.True(t, parts[0].items[0].exists() && parts[0].items[1].exists())
			w.acker.finishRequest(parts, false)
			require.Equal(t, hold == holdValid, len(w.acker.collect()) == 1, "the release follows")
		})
	}
}
