package s3sink

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// The clock is simulated.
func TestPausesOfABucketGrowUntilThereIsProgress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var pauses []float64
		last, b := time.Now(), &bucket{patience: patience{limit: time.Minute}}
		err := b.persist(t.Context(), func(context.Context, watchdog) (advanced bool, err error) {
			pauses, last = append(pauses, time.Since(last).Seconds()), time.Now()
			return len(pauses) == 9, io.ErrUnexpectedEOF
		})
		require.ErrorIs(t, err, ErrUnavailable)
		for i, want := range []float64{0, 0.1, 0.2, 0.4, 0.8, 1.6, 3.2, 4, 4, 0.1, 0.2} {
			require.InDelta(t, want, pauses[i], want/2, i)
		}
	})
}
