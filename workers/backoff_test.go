package workers_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/workers"
)

// The interval doubles after each failure, stops growing at 30 s and is reset by a success. The clock is simulated.
func TestLoopBackoff(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var pauses []float64
		last := time.Now()
		loop := workers.Loop{Every: 5 * time.Second, Log: quiet, Step: func(context.Context) (workers.Result, error) {
			pauses, last = append(pauses, time.Since(last).Seconds()), time.Now()
			switch len(pauses) {
			case 5:
				return workers.Result{Done: true}, nil
			case 7:
				cancel()
			}
			return workers.Result{}, errors.New("injected failure")
		}}
		loop.Run(ctx)
		require.Equal(t, []float64{0, 10, 20, 30, 30, 5, 10}, pauses)
	})
}
