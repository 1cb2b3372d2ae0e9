package regent

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTheRemovalOfAWorkerFollowsItsLastReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &supervisor{Worker: NewWorker(lateResponse(`{"warnings": [], "removed": true}`).client(t))}
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		defer cancel()
		began := time.Now()
		s.report(ctx)
		require.Equal(t, 2*time.Second, time.Since(began), "each of the two requests takes a second")
	})
}
