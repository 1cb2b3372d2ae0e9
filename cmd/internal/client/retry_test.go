package client

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// outage is the error of a call that was not sent.
type outage struct{}

func (outage) Error() string                 { return "unavailable" }
func (outage) retry() (later, unsent bool)   { return true, true }
func (outage) retryAfterHint() time.Duration { return 0 }

// The clock is simulated.
func TestPausesBetweenAttemptsDoubleUpToALimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var pauses []time.Duration
		last := time.Now()
		err := Retrier{limit: 10 * time.Minute}.do(t.Context(), RetryUnsent, func() error {
			pauses, last = append(pauses, time.Since(last)), time.Now()
			return outage{}
		})
		require.ErrorIs(t, err, outage{})
		require.Greater(t, len(pauses), 64, "enough to overflow")
		want := firstBackoff
		for i, pause := range pauses[1:] {
			require.InDelta(t, want, pause, float64(want/2), i)
			want = min(2*want, maxBackoff)
		}
	})
}
